package io.ashlar.benchmarks.peers;

import io.ashlar.benchmarks.tools.BenchmarkException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** All results, stored in a file so that a long run can be split, and their Markdown tables. */
final class Figures {
    private static final String BEGIN = "<!-- bench peers -->";
    private static final String END = "<!-- end -->";
    private static final String IDLE_WITH = "idle-with-";

    private final Path file;
    private final SortedMap<String, Of> stores = new TreeMap<>();

    /**
     * One store's results.
     *
     * @param version its version, and the time of the measurement
     * @param rows by id
     * @param counts by the row's id
     */
    record Of(
            String version,
            SortedMap<String, Measurement> rows,
            SortedMap<String, Counts> counts) {}

    /**
     * @param keep whether to keep the file's earlier results
     */
    Figures(Path file, boolean keep) {
        this.file = file;
        if (keep && Files.exists(file)) {
            stores.putAll(
                    JsonMapper.shared()
                            .readValue(file, new TypeReference<TreeMap<String, Of>>() {}));
        }
    }

    void put(Contestant store, String version, Row row, Measurement measurement) {
        put(store, version, row.id(), measurement);
    }

    /** Records an idle store with this many additional volumes. */
    void putIdle(Contestant store, String version, int volumes, Measurement measurement) {
        put(store, version, IDLE_WITH + volumes, measurement);
    }

    private void put(Contestant store, String version, String row, Measurement measurement) {
        Of former = stores.get(store.id());
        var rows = new TreeMap<String, Measurement>(former == null ? Map.of() : former.rows());
        rows.put(row, measurement);
        // Earlier rows that may not be published must not pass for those of a later run.
        String cited =
                former == null || Publishable.is(former.version()) ? version : former.version();
        stores.put(
                store.id(),
                new Of(cited, rows, former == null ? new TreeMap<>() : former.counts()));
        save();
    }

    /** Records the counts of a row that was measured. */
    void putCounts(Contestant store, Row row, Counts counts) {
        Objects.requireNonNull(stores.get(store.id())).counts().put(row.id(), counts);
        save();
    }

    /**
     * @throws BenchmarkException if any result may not be published
     */
    void checkPublishable() {
        stores.values().forEach(of -> Publishable.check(of.version()));
    }

    private void save() {
        try {
            Files.writeString(file, JsonMapper.shared().writeValueAsString(stores));
        } catch (IOException e) {
            throw new BenchmarkException(file + " cannot be written: " + e.getMessage());
        }
    }

    private @Nullable Measurement get(Contestant store, Row row) {
        Of of = stores.get(store.id());
        return of == null ? null : of.rows().get(row.id());
    }

    @Override
    public String toString() {
        return loads() + "\n" + ratios() + counts() + others() + "\n" + versions();
    }

    /**
     * Replaces the text between {@code <!-- bench peers -->} and {@code <!-- end -->} in a document
     * with the tables.
     */
    void publish(Path document) {
        checkPublishable();
        try {
            String text = Files.readString(document);
            int from = text.indexOf(BEGIN) + BEGIN.length();
            int to = text.indexOf(END, from);
            if (from < BEGIN.length() || to < 0) {
                throw new BenchmarkException(document + " lacks the line " + BEGIN + " or " + END);
            }
            Files.writeString(
                    document, text.substring(0, from) + "\n\n" + this + "\n" + text.substring(to));
        } catch (IOException e) {
            throw new BenchmarkException(document + " cannot be written: " + e.getMessage());
        }
    }

    private String loads() {
        List<List<String>> lines = new ArrayList<>();
        lines.add(
                List.of(
                        "load, in flight",
                        "store",
                        "per second",
                        "/ Ceph",
                        "goal",
                        "CPU us each",
                        "/ Ceph",
                        "goal",
                        "p50 us",
                        "p99",
                        "p99.9",
                        "disk bytes per byte"));
        for (Row row : Row.values()) {
            for (Contestant store : Contestant.values()) {
                Measurement measured = get(store, row);
                if (row.isSteadyLoad() && measured != null) {
                    lines.add(line(row, store, measured, get(Contestant.CEPH, row)));
                }
            }
        }
        return table(lines);
    }

    private static List<String> line(
            Row row, Contestant store, Measurement measured, @Nullable Measurement ceph) {
        boolean isCompared = store.isAshlar() && ceph != null;
        Initiator.Report load = measured.load();
        long diskBytes =
                row.load().isWrite()
                        ? measured.diskBytes()
                        : row.isUncached() ? measured.diskBytesRead() : -1;
        return List.of(
                row.text(),
                store.text(),
                number(measured.perSecond()),
                isCompared && ceph != null ? ratio(measured.perSecond() / ceph.perSecond()) : "",
                store.isAshlar() ? goal(row.rateGoal()) : "",
                number(measured.cpuMicros()),
                isCompared && ceph != null ? ratio(measured.cpuMicros() / ceph.cpuMicros()) : "",
                store.isAshlar() ? goal(row.cpuGoal()) : "",
                number(load.p50()),
                number(load.p99()),
                number(load.p999()),
                diskBytes >= 0
                        ? String.format(Locale.ROOT, "%.1f", (double) diskBytes / load.bytes())
                        : "");
    }

    /** Ashlar relative to the floor and to a baseline build, and NVMe/TCP relative to iSCSI. */
    private String ratios() {
        List<List<String>> lines = new ArrayList<>();
        lines.add(List.of("load, in flight", "ratio", "rate", "goal", "CPU each", "goal"));
        for (Row row : Row.values()) {
            if (row.isSteadyLoad()) {
                Measurement ashlar = get(Contestant.ASHLAR, row);
                addRatio(
                        lines,
                        row,
                        "Ashlar / floor",
                        ashlar,
                        get(Contestant.FLOOR, row),
                        row.floorRateGoal(),
                        row.floorCpuGoal());
                addRatio(
                        lines,
                        row,
                        "Ashlar / baseline",
                        ashlar,
                        get(Contestant.BASELINE, row),
                        0,
                        0);
                addRatio(lines, row, "NVMe/TCP / iSCSI", get(Contestant.NVME, row), ashlar, 1, 0);
            }
        }
        return lines.size() > 1 ? table(lines) + "\n" : "";
    }

    private static void addRatio(
            List<List<String>> lines,
            Row row,
            String name,
            @Nullable Measurement measured,
            @Nullable Measurement reference,
            double rateGoal,
            double cpuGoal) {
        if (measured != null && reference != null) {
            lines.add(
                    List.of(
                            row.text(),
                            name,
                            String.format(
                                    Locale.ROOT,
                                    "%.2f",
                                    measured.perSecond() / reference.perSecond()),
                            goal(rateGoal),
                            String.format(
                                    Locale.ROOT,
                                    "%.2f",
                                    measured.cpuMicros() / reference.cpuMicros()),
                            goal(cpuGoal)));
        }
    }

    /** The busiest thread of each load, and the work per write. */
    private String counts() {
        List<String> head = new ArrayList<>(List.of("load, in flight", "store"));
        Arrays.stream(Counts.Event.values()).forEach(event -> head.add(event.text()));
        head.addAll(List.of("busiest thread, CPU us", "its name"));
        List<List<String>> lines = new ArrayList<>(List.of(head));
        for (Row row : Row.values()) {
            for (Contestant store : Contestant.values()) {
                Measurement measured = get(store, row);
                if (row.isSteadyLoad()
                        && store.isCounted()
                        && measured != null
                        && measured.busiest().cpuSeconds() > 0) {
                    lines.add(countsLine(row, store, measured));
                }
            }
        }
        return lines.size() > 1 ? table(lines) + "\n" : "";
    }

    private List<String> countsLine(Row row, Contestant store, Measurement measured) {
        Counts counts = Objects.requireNonNull(stores.get(store.id())).counts().get(row.id());
        List<String> line = new ArrayList<>(List.of(row.text(), store.text()));
        for (Counts.Event event : Counts.Event.values()) {
            Double count = counts == null ? null : counts.perRequest().get(event);
            line.add(count == null ? "" : count < 1 ? ratio(count) : number(count));
        }
        line.addAll(List.of(number(measured.busiestMicros()), measured.busiest().name()));
        return line;
    }

    private String others() {
        List<List<String>> lines = new ArrayList<>();
        lines.add(List.of("besides", "store", "measured", "goal"));
        for (Contestant store : Contestant.values()) {
            Measurement first = get(store, Row.FIRST);
            if (first != null) {
                lines.add(firstLine(store, first));
            }
            Measurement rebuild = get(store, Row.REBUILD);
            if (rebuild != null) {
                String rate =
                        number(rebuild.perSecond())
                                + " MiB/s, "
                                + number(rebuild.load().operations())
                                + " MiB";
                lines.add(List.of(Row.REBUILD.text(), store.text(), rate, ""));
            }
            Of of = stores.get(store.id());
            for (Map.Entry<String, Measurement> row :
                    of == null ? List.<Map.Entry<String, Measurement>>of() : of.rows().entrySet()) {
                if (row.getKey().startsWith(Row.IDLE.id())) {
                    lines.add(
                            List.of(
                                    row.getKey().equals(Row.IDLE.id())
                                            ? "idle"
                                            : "idle, with "
                                                    + row.getKey().substring(IDLE_WITH.length())
                                                    + " volumes",
                                    store.text(),
                                    String.format(
                                            Locale.ROOT,
                                            "%.3f of a processor, %s MiB resident",
                                            row.getValue().cores(),
                                            number(row.getValue().memoryBytes() / 1048576.0)),
                                    store.isAshlar() ? ratio(Row.IDLE.cpuGoal()) : ""));
                }
            }
        }
        return lines.size() > 1 ? table(lines) : "";
    }

    private List<String> firstLine(Contestant store, Measurement first) {
        Measurement warm = get(store, Row.WRITE_4K_32);
        String share =
                warm == null
                        ? ""
                        : ", " + ratio(first.perSecond() / warm.perSecond()) + " of the warm rate";
        return List.of(
                Row.FIRST.text(),
                store.text(),
                number(first.perSecond()) + " per second" + share,
                ratio(Row.FIRST.rateGoal()));
    }

    private String versions() {
        StringBuilder text = new StringBuilder("- On ").append(processors()).append("\n");
        stores.forEach((id, of) ->
                text.append("- ")
                        .append(Contestant.of(id).text())
                        .append(": ")
                        .append(of.version())
                        .append("\n"));
        // The documentation's lines have at most 120 characters.
        return text.toString().replaceAll("(?m)^(?=.{121})(.{1,120}) ", "$1\n  ");
    }

    private static String processors() {
        int count = Runtime.getRuntime().availableProcessors();
        try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
            String model =
                    lines.filter(line -> line.startsWith("model name"))
                            .findFirst()
                            .map(line -> ", " + line.substring(line.indexOf(':') + 1).strip())
                            .orElse("");
            return count + " processors" + model;
        } catch (IOException e) {
            return count + " processors";
        }
    }

    private static String goal(double goal) {
        return goal == 0 ? "" : ratio(goal);
    }

    private static String ratio(double value) {
        return value < 0.1
                ? String.format(Locale.ROOT, "%.3f", value)
                : value < 1
                        ? String.format(Locale.ROOT, "%.2f", value)
                        : String.format(Locale.ROOT, "%.1f", value);
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value < 10 ? "%.1f" : "%,.0f", value);
    }

    private static String table(List<List<String>> lines) {
        int columns = lines.getFirst().size();
        int[] widths = new int[columns];
        for (List<String> line : lines) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], line.get(i).length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < lines.size(); at++) {
            for (int i = 0; i < columns; i++) {
                String cell = lines.get(at).get(i);
                String blanks = " ".repeat(widths[i] - cell.length());
                boolean isText = i < 2 || columns < 5;
                text.append("| ").append(isText ? cell + blanks : blanks + cell).append(" ");
            }
            text.append("|\n");
            if (at == 0) {
                for (int i = 0; i < columns; i++) {
                    text.append(i < 2 || columns < 5 ? "| " : "|").append("-".repeat(widths[i]));
                    text.append(i < 2 || columns < 5 ? " " : "-:");
                }
                text.append("|\n");
            }
        }
        return text.toString();
    }
}
