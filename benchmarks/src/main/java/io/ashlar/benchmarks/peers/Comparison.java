package io.ashlar.benchmarks.peers;

import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Stores that run side by side and are loaded in turn, in short rounds, so that a change in the
 * machine's speed affects all alike. The median round of each is recorded.
 */
final class Comparison {
    private static final Duration CALM = Duration.ofSeconds(10);

    /**
     * A running store.
     *
     * @param cluster null unless it is a volume of Ashlar
     */
    record Subject(Contestant contestant, Store store, @Nullable AshlarCluster cluster) {}

    private final Workplace place;
    private final Initiator initiator;
    private final Figures figures;

    Comparison(Workplace place, Initiator initiator, Figures figures) {
        this.place = place;
        this.initiator = initiator;
        this.figures = figures;
    }

    /** Runs each of a subject's loads for an equal share of the time, without recording it. */
    void warmUp(Subject subject, List<Row> rows, int seconds) {
        List<Row> loads = rows.stream().filter(subject.contestant::runs).toList();
        for (Row row : seconds == 0 ? List.<Row>of() : loads) {
            once(subject, row, Math.max(1, seconds / loads.size()));
        }
    }

    void measure(List<Subject> subjects, Row row, int rounds, int seconds) {
        record Rounds(Subject subject, List<Measurement> results) {}
        List<Rounds> all =
                subjects.stream()
                        .filter(subject -> subject.contestant.runs(row))
                        .map(subject -> new Rounds(subject, new ArrayList<>()))
                        .toList();
        for (Rounds one : all) {
            if (row.isCachedRead() && one.subject.cluster != null) {
                initiator.fillCache(one.subject.store.lun());
            }
        }
        List<Rounds> order = new ArrayList<>(all);
        for (int round = 0; round < rounds; round++) {
            order.forEach(one -> one.results.add(once(one.subject, row, seconds)));
            Collections.rotate(order, 1);
        }
        for (Rounds one : all) {
            one.results.sort(Comparator.comparingDouble(Measurement::perSecond));
            Measurement median = one.results.get(rounds / 2);
            figures.put(one.subject.contestant, version(one.subject), row, median);
            say(
                    one.subject,
                    row.text(),
                    String.format(
                            Locale.ROOT,
                            "%,.0f per second (%,.0f to %,.0f), CPU us each: %.0f, initiator %.0f, others %.0f",
                            median.perSecond(),
                            one.results.getFirst().perSecond(),
                            one.results.getLast().perSecond(),
                            median.cpuMicros(),
                            median.load().cpuSeconds() * 1e6 / median.load().operations(),
                            median.otherCpuSeconds() * 1e6 / median.load().operations()));
        }
    }

    private Measurement once(Subject subject, Row row, int seconds) {
        if (subject.store instanceof Floor floor && row.isUncached()) {
            return floor.read(row.load(), seconds);
        }
        if (subject.cluster != null && row.isUncached()) {
            subject.cluster.evictPageCache();
        }
        Lun lun = subject.store.lun();
        return new Meter(place, subject.store).of(() -> initiator.run(lun, row.load(), seconds));
    }

    /** Measures how fast a node that has lost its disk gets its replicas back. */
    void rebuild(Subject subject, AshlarCluster cluster) {
        AshlarCluster.Rebuild rebuild = cluster.rebuildNode();
        double seconds = rebuild.duration().toNanos() / 1e9;
        var copied =
                new Initiator.Report(
                        rebuild.bytes() >> 20, rebuild.bytes(), seconds, 0, 0, 0, 0, 0, 0);
        var measured = new Measurement(copied, seconds, 0, 0, -1, -1, 0);
        figures.put(subject.contestant, version(subject), Row.REBUILD, measured);
        say(
                subject,
                Row.REBUILD.text(),
                String.format(Locale.ROOT, "%,.0f MiB/s", measured.perSecond()));
    }

    /**
     * Measures a store without load.
     *
     * @param volumes how many were created for this measurement
     */
    void idle(Subject subject, int volumes) {
        Workplace.sleep(CALM);
        Measurement measured = new Meter(place, subject.store).idle(CALM);
        if (volumes == 0) {
            figures.put(subject.contestant, version(subject), Row.IDLE, measured);
        } else {
            figures.putIdle(subject.contestant, version(subject), volumes, measured);
        }
        String what = "idle" + (volumes == 0 ? "" : ", " + volumes + " volumes");
        say(subject, what, String.format(Locale.ROOT, "%.3f of a processor", measured.cores()));
    }

    private static String version(Subject subject) {
        return subject.store.version()
                + ", "
                + DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT)
                        .format(LocalDateTime.now());
    }

    private static void say(Subject subject, String what, String measured) {
        System.out.println(subject.contestant.text() + ": " + what + ": " + measured);
    }
}
