package io.ashlar.systemtests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Samples the process and the files of a cluster's node 1. */
final class NodeSampler {
    private static final double MIB = 1 << 20;
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

    private static final Pattern FILLER =
            Pattern.compile("(\\d+) +\\S*jdk[.]internal[.]vm[.]Filler");

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)");

    private final String name;
    private final DevCluster cluster;
    private final Administrator admin;
    private final long pid;
    private final Path results;

    /**
     * @param results gets a class histogram of each sample, to show what has grown
     */
    NodeSampler(String name, DevCluster cluster, Path results) throws IOException {
        this.name = name;
        this.cluster = cluster;
        this.admin = new Administrator(cluster);
        this.pid = cluster.pid(1);
        this.results = results;
    }

    void sample(Curves curves, double minute) throws IOException, InterruptedException {
        assertThat(cluster.pid(1)).as("the process of the sampled node").isEqualTo(pid);
        Path process = Path.of("/proc", Long.toString(pid));
        String status = Files.readString(process.resolve("status"));
        File directory = cluster.directory().resolve("node1").toFile();
        String state = admin.get("/v1/recovery/backup").required("contents").asString();

        curves.add(Quantity.RESIDENT, name, minute, number(status, "VmRSS:\\s+(\\d+) kB") / 1024.0);
        curves.add(
                Quantity.DESCRIPTORS,
                name,
                minute,
                children(process.resolve("fd").toFile()).length);
        curves.add(Quantity.THREADS, name, minute, (double) number(status, "Threads:\\s+(\\d+)"));
        curves.add(
                Quantity.INDEX,
                name,
                minute,
                presentBytes(directory, NodeSampler::isOfRocksDb) / MIB);
        curves.add(
                Quantity.RAFT_LOG,
                name,
                minute,
                presentBytes(directory, file -> file.getName().startsWith("log_")) / MIB);
        curves.add(
                Quantity.CONTROL_STATE,
                name,
                minute,
                Base64.getDecoder().decode(state).length / 1024.0);
    }

    /** The number of entries that Raft has purged from its log. */
    long firstRaftIndex() {
        return files(cluster.directory().resolve("node1").toFile())
                .map(file -> SEGMENT.matcher(file.getName()))
                .filter(Matcher::lookingAt)
                .mapToLong(segment -> Long.parseLong(segment.group(1)))
                .min()
                .orElseThrow();
    }

    /** The full collection and the histogram stop the node, for long enough to cause a failover. */
    void sampleHeap(Curves curves, double minute) throws IOException, InterruptedException {
        String histogram =
                Program.run(
                                Duration.ofMinutes(1),
                                JCMD.toString(),
                                "-J-XX:TieredStopAtLevel=1",
                                Long.toString(pid),
                                "GC.class_histogram")
                        .orThrow()
                        .output();
        Files.writeString(
                results.resolve("heap-%s-%03d.txt".formatted(name, (int) minute)), histogram);
        // The parallel collector leaves dead space in place, as filler objects.
        long filler =
                FILLER.matcher(histogram)
                        .results()
                        .mapToLong(row -> Long.parseLong(row.group(1)))
                        .sum();
        long total = number(histogram, "Total\\s+\\d+\\s+(\\d+)");
        curves.add(Quantity.HEAP, name, minute, (total - filler) / MIB);
    }

    private static long number(String text, String pattern) {
        Matcher found = Pattern.compile("(?m)^" + pattern).matcher(text);
        assertThat(found.find()).as("%s in %s", pattern, text).isTrue();
        return Long.parseLong(found.group(1));
    }

    private static boolean isOfRocksDb(File file) {
        return new File(file.getParentFile(), "CURRENT").exists();
    }

    /** Fails for none, which would pass as level. */
    private static long presentBytes(File directory, Predicate<File> counts) {
        long bytes = files(directory).filter(counts).mapToLong(File::length).sum();
        assertThat(bytes).as("bytes of the sampled files").isPositive();
        return bytes;
    }

    /** With {@link File}, a file that is deleted meanwhile counts as empty. */
    private static Stream<File> files(File file) {
        return file.isDirectory()
                ? Stream.of(children(file)).flatMap(NodeSampler::files)
                : Stream.of(file);
    }

    private static File[] children(File directory) {
        return Objects.requireNonNullElse(directory.listFiles(), new File[0]);
    }
}
