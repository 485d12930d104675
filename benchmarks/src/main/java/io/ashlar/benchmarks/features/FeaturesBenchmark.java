package io.ashlar.benchmarks.features;

import io.ashlar.benchmarks.peers.stores.AshlarCluster;
import io.ashlar.benchmarks.tools.BenchmarkException;
import io.ashlar.benchmarks.tools.Programs;
import io.ashlar.benchmarks.tools.SourceTree;
import io.ashlar.benchmarks.tools.Workplace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Times each feature through the interface that users call, beside its reference. A feature first
 * runs on other data, which warms up the nodes and whose copies are verified.
 */
@Command(
        name = "bin/test bench features",
        description = "Prints the time, CPU time and memory of every way to move data.",
        mixinStandardHelpOptions = true)
final class FeaturesBenchmark implements Runnable {
    /**
     * A mirror adds a cluster, and a rebuild restarts a node, so each follows all other
     * measurements.
     */
    private static final List<Set<Feature>> PHASES =
            List.of(
                    EnumSet.complementOf(EnumSet.of(Feature.MIRROR, Feature.REBUILD)),
                    EnumSet.of(Feature.MIRROR),
                    EnumSet.of(Feature.REBUILD));

    @Option(
            names = "--mebibytes",
            split = ",",
            description =
                    "The volumes' sizes; default: 1024. It needs eight times as much disk space.")
    private List<Integer> sizes = List.of(1024);

    @Option(
            names = "--data",
            split = ",",
            description = "Of ${COMPLETION-CANDIDATES}; default: FRESH.")
    private List<Subject.Kind> kinds = List.of(Subject.Kind.FRESH);

    @Option(
            names = "--only",
            split = ",",
            description = "Of ${COMPLETION-CANDIDATES}; default: all.")
    private List<Feature> only = List.of(Feature.values());

    @Option(
            names = "--rounds",
            description = "Per row, of which the median counts; default: ${DEFAULT-VALUE}.")
    private int rounds = 1;

    @Option(
            names = "--warm-up",
            description = "MiB that each feature moves first; default: ${DEFAULT-VALUE}.")
    private int warmUpMebibytes = 2048;

    @Option(
            names = "--round-trips",
            split = ",",
            paramLabel = "NODES,S3",
            description =
                    "Send the traffic between nodes, and that to S3, through delay lines with these round-trip times in milliseconds. Compare with 0,0, since the lines take CPU time.")
    private List<Integer> roundTrips = List.of();

    @Option(
            names = "--build",
            required = true,
            description =
                    "An unpacked package or a built source tree; default: a package of this tree.")
    private Path build = SourceTree.HOME;

    @Option(
            names = "--jvm-option",
            description = "For each node, such as one that starts a profiler.")
    private List<String> jvmOptions = List.of();

    public static void main(String[] arguments) {
        System.exit(Programs.run(new FeaturesBenchmark(), arguments));
    }

    @Override
    public void run() {
        if (rounds < 1
                || warmUpMebibytes < 1
                || !(roundTrips.isEmpty() || roundTrips.size() == 2)) {
            throw new BenchmarkException(
                    "--rounds and --warm-up must be at least 1, and --round-trips takes two times");
        }
        Set<Feature> features = EnumSet.copyOf(only);
        only.forEach(feature -> features.addAll(feature.references));
        try (Workplace place = new Workplace()) {
            if (!roundTrips.isEmpty()) {
                DelayLine.start(place, 1, AshlarCluster.PEER_PORTS, roundTrips.getFirst());
                DelayLine.start(place, 2, Integer.toString(Rig.S3_PORT), roundTrips.getLast());
            }
            var rig =
                    new Rig(
                            place,
                            build.toAbsolutePath(),
                            jvmOptions.stream().map(option -> "--jvm-option=" + option).toList());

            List<Subject> subjects = new ArrayList<>();
            for (int mebibytes : sizes) {
                for (Subject.Kind kind : kinds) {
                    subjects.add(
                            new Subject(
                                    rig,
                                    kind.name().toLowerCase(Locale.ROOT) + "-" + mebibytes + "m",
                                    mebibytes,
                                    kind,
                                    false));
                }
            }
            System.out.println(
                    SourceTree.version(
                            place, Files.exists(build.resolve(".git")) ? build : place.home()));
            var warmUp = new Subject(rig, "warm-up", warmUpMebibytes, Subject.Kind.FRESH, true);
            try {
                for (Set<Feature> phase : PHASES) {
                    List<Feature> chosen = features.stream().filter(phase::contains).toList();
                    measure(chosen, warmUp, 1);
                    subjects.forEach(data -> measure(chosen, data, rounds));
                }
            } finally {
                subjects.forEach(data -> System.out.printf("%n%s%n%n%s", data.name, data.results));
            }
        }
    }

    private static void measure(List<Feature> features, Subject data, int rounds) {
        for (Feature feature : features) {
            for (int round = 0; round < rounds; round++) {
                feature.measure(data, data.rig);
            }
        }
        data.deleteVolume();
        data.deleteImage();
    }
}
