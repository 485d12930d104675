package io.ashlar.benchmarks.features;

import static java.util.Comparator.comparingDouble;

import io.ashlar.benchmarks.tools.BenchmarkException;
import io.ashlar.benchmarks.tools.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Times work, and prints the median round of each row. */
final class Results {
    /**
     * @param nodesMebibytes the highest resident set of any node
     */
    private record Sample(
            double seconds, double nodesSeconds, long nodesMebibytes, Client client) {}

    /** The CPU time and the highest resident set of the program that asked for the work. */
    record Client(double seconds, long mebibytes) {}

    private final Map<Row, List<Sample>> samples = new EnumMap<>(Row.class);
    private final int mebibytes;

    Results(int mebibytes) {
        this.mebibytes = mebibytes;
    }

    void time(Row row, List<Long> nodes, Supplier<Client> work) {
        try {
            for (long node : nodes) {
                Files.writeString(Path.of("/proc/" + node + "/clear_refs"), "5");
            }
            double before = cpuSeconds(nodes);
            long begun = System.nanoTime();
            Client client = work.get();
            double seconds = (System.nanoTime() - begun) / 1e9;
            long peak = 0;
            for (long node : nodes) {
                String status = Files.readString(Path.of("/proc/" + node + "/status"));
                peak =
                        Math.max(
                                peak,
                                Long.parseLong(
                                                status.replaceFirst(
                                                        "(?s).*VmHWM:\\s*(\\d+).*", "$1"))
                                        >> 10);
            }
            samples.computeIfAbsent(row, _ -> new ArrayList<>())
                    .add(new Sample(seconds, cpuSeconds(nodes) - before, peak, client));
            System.err.printf(Locale.ROOT, "%s, %d MiB: %.2f s%n", row.label, mebibytes, seconds);
        } catch (IOException e) {
            throw new BenchmarkException("a node has ended: " + e.getMessage());
        }
    }

    private static double cpuSeconds(List<Long> pids) {
        return pids.stream()
                        .flatMap(pid -> ProcessHandle.of(pid).stream())
                        .flatMap(process -> process.info().totalCpuDuration().stream())
                        .mapToLong(Duration::toMillis)
                        .sum()
                / 1e3;
    }

    private Sample median(Row row) {
        List<Sample> rounds = Objects.requireNonNull(samples.get(row));
        return rounds.stream()
                .sorted(comparingDouble(Sample::seconds))
                .toList()
                .get(rounds.size() / 2);
    }

    @Override
    public String toString() {
        var table =
                new Table(
                        1,
                        "",
                        "s",
                        "MiB/s",
                        "ratio",
                        "nodes: CPU s",
                        "MiB",
                        "client: CPU s",
                        "MiB");
        for (Row row : samples.keySet()) {
            Sample sample = median(row);
            table.add(
                    row.label,
                    decimal(sample.seconds),
                    row == Row.COMMAND_START
                            ? ""
                            : Long.toString(Math.round(mebibytes / sample.seconds)),
                    row.reference == null
                            ? ""
                            : decimal(median(row.reference).seconds / sample.seconds),
                    decimal(sample.nodesSeconds),
                    Long.toString(sample.nodesMebibytes),
                    decimal(sample.client.seconds),
                    Long.toString(sample.client.mebibytes));
        }
        return table.toString();
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
