package io.ashlar.node.smart;

import java.util.ArrayList;
import java.util.List;

/** Builds reports in the format of {@code smartctl --json}, with single quotes. */
final class Reports {
    private Reports() {}

    /** The collector's file. */
    static String collected(String... fields) {
        return ("{'diskseq': '7', 'slot': 'Slot 1', 'smartctl': {"
                        + String.join(", ", fields)
                        + "}}")
                .replace('\'', '"');
    }

    static String health(boolean passed) {
        return "'smart_status': {'passed': " + passed + "}";
    }

    static String nvme(int warning, int used, int errors) {
        return health(warning == 0)
                + ", 'nvme_smart_health_information_log': {'critical_warning': %d, 'percentage_used': %d, 'media_errors': %d, 'available_spare': 100, 'available_spare_threshold': 10}"
                        .formatted(warning, used, errors);
    }

    /** ATA device statistics, each as page, offset and value. */
    static String statistics(long... values) {
        List<String> pages = new ArrayList<>();
        for (int i = 0; i < values.length; i += 3) {
            pages.add(
                    "{'number': %d, 'table': [{'offset': %d, 'value': %d}]}"
                            .formatted(values[i], values[i + 1], values[i + 2]));
        }
        return "'ata_device_statistics': {'pages': " + pages + "}";
    }

    static String wear(int percent) {
        return statistics(7, 8, percent);
    }

    /**
     * Each row has the id, the name, P for pre-failure or -, the value, the threshold and the raw
     * value.
     */
    static String attributes(String... rows) {
        List<String> table = new ArrayList<>();
        for (String row : rows) {
            String[] cells = row.split(" ", 6);
            int threshold = Integer.parseInt(cells[4]);
            boolean fails = threshold > 0 && Integer.parseInt(cells[3]) <= threshold;
            // smartctl shows the further words of a raw value in parentheses.
            String[] words = cells[5].split("[ ()]+", -1);
            long raw =
                    Long.parseLong(words[0])
                            | (words.length > 1 ? Long.parseLong(words[1]) << 32 : 0);
            table.add(
                    "{'id': %s, 'name': '%s', 'flags': {'prefailure': %s}, 'value': %s, 'thresh': %s, 'when_failed': '%s', 'raw': {'value': %d, 'string': '%s'}}"
                            .formatted(
                                    cells[0],
                                    cells[1],
                                    cells[2].equals("P"),
                                    cells[3],
                                    threshold,
                                    fails ? "now" : "",
                                    raw,
                                    cells[5]));
        }
        return "'ata_smart_attributes': {'table': " + table + "}";
    }

    /** An ATA self-test log, newest first: each test as its type and its result. */
    static String selfTests(String log, int... values) {
        List<String> table = new ArrayList<>();
        for (int i = 0; i < values.length; i += 2) {
            table.add(
                    "{'type': {'value': %d}, 'status': {'value': %d}}"
                            .formatted(values[i], values[i + 1] << 4));
        }
        return "'ata_smart_self_test_log': {'%s': {'table': %s}}".formatted(log, table);
    }
}
