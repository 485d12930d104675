package io.ashlar.benchmarks.peers;

import io.ashlar.benchmarks.tools.BenchmarkException;
import io.ashlar.benchmarks.tools.Programs;
import io.ashlar.benchmarks.tools.Workplace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Three clusters side by side, loaded in turn: open, encrypting, and authenticating only. */
@Command(
        name = "bin/test bench tls",
        description = "Prints the rate and CPU time of secure clusters, relative to an open one.",
        mixinStandardHelpOptions = true)
final class TlsBenchmark implements Runnable {
    private static final List<Row> ROWS =
            List.of(Row.WRITE_4K_1, Row.WRITE_4K_32, Row.READ_4K_32, Row.WRITE_256K_8);
    private static final int MEBIBYTES = 256;

    @Option(names = "--rounds", description = "Per row; default: ${DEFAULT-VALUE}.")
    private int rounds = 6;

    @Option(names = "--seconds", description = "Of each measurement; default: ${DEFAULT-VALUE}.")
    private int seconds = 2;

    @Option(
            names = "--warm-up",
            description = "Seconds per row and cluster; default: ${DEFAULT-VALUE}.")
    private int warmUpSeconds = 12;

    private record Subject(String name, Store store, List<Measurement> results) {}

    public static void main(String[] arguments) {
        System.exit(Programs.run(new TlsBenchmark(), arguments));
    }

    @Override
    public void run() {
        if (rounds < 1 || seconds < 1 || warmUpSeconds < 1) {
            throw new BenchmarkException("--rounds, --seconds and --warm-up must be at least 1");
        }
        Path home = Path.of(System.getProperty("ashlar.home", "")).toAbsolutePath();
        try (Workplace place = new Workplace(home)) {
            Initiator initiator = new Initiator(place, false);
            List<Subject> subjects =
                    List.of(
                            start(place, "open", 0, ""),
                            start(place, "TLS", 1, "{directory: tls}"),
                            start(
                                    place,
                                    "encryptData: false",
                                    2,
                                    "{directory: tls, encryptData: false}"));
            for (Subject subject : subjects) {
                initiator.fill(subject.store.lun());
                ROWS.forEach(row -> initiator.run(subject.store.lun(), row.load(), warmUpSeconds));
            }
            for (Row row : ROWS) {
                measure(place, initiator, row, subjects);
                print(row, subjects);
            }
        }
    }

    private static Subject start(Workplace place, String name, int slot, String security) {
        Store store = new AshlarCluster(place, MEBIBYTES, slot, security).volume("demo");
        return new Subject(name, store, new ArrayList<>());
    }

    /** The order rotates, so that no cluster always follows the same one. */
    private void measure(Workplace place, Initiator initiator, Row row, List<Subject> subjects) {
        subjects.forEach(subject -> subject.results.clear());
        List<Subject> order = new ArrayList<>(subjects);
        for (int round = 0; round < rounds; round++) {
            Collections.rotate(order, 1);
            for (Subject subject : order) {
                Lun lun = subject.store.lun();
                subject.results.add(
                        new Meter(place, subject.store)
                                .of(() -> initiator.run(lun, row.load(), seconds)));
            }
        }
    }

    private void print(Row row, List<Subject> subjects) {
        Subject open = subjects.getFirst();
        double rate =
                GuardBenchmark.median(open.results.stream().map(Measurement::perSecond).toList());
        System.out.printf(Locale.ROOT, "%s: open, %,.0f per second%n", row.text(), rate);
        for (Subject subject : subjects.subList(1, subjects.size())) {
            System.out.printf(
                    "  %s: rate %s, CPU per operation %s%n",
                    subject.name,
                    ratio(subject, open, Measurement::perSecond),
                    ratio(subject, open, Measurement::cpuMicros));
        }
    }

    /** The median of the rounds, with their range. */
    private String ratio(Subject subject, Subject open, ToDoubleFunction<Measurement> value) {
        List<Double> ratios =
                IntStream.range(0, rounds)
                        .mapToObj(i ->
                                value.applyAsDouble(subject.results.get(i))
                                        / value.applyAsDouble(open.results.get(i)))
                        .toList();
        return String.format(
                Locale.ROOT,
                "%.2f (%.2f to %.2f)",
                GuardBenchmark.median(ratios),
                Collections.min(ratios),
                Collections.max(ratios));
    }
}
