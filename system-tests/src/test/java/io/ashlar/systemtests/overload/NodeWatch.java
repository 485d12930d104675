package io.ashlar.systemtests.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Follows one node's memory and log under load, from this object's creation on. */
public final class NodeWatch {
    private static final Pattern TROUBLE =
            Pattern.compile("OutOf(Direct)?MemoryError| ERROR |stream to .* ended|halting");

    private final DevCluster cluster;
    private final int node;
    private final Path directory;
    private final Path status;
    private final int logLines;
    private final long startBytes;
    private long peakBytes;
    private long peakHostBytes;
    private long peakQueuedBytes;

    public NodeWatch(DevCluster cluster, int node) throws IOException {
        this.cluster = cluster;
        this.node = node;
        this.directory = cluster.directory().resolve("node" + node);
        String pid = Files.readString(directory.resolve("pid")).split(" ")[0];
        this.status = Path.of("/proc", pid, "status");
        this.logLines = log().size();
        this.startBytes = residentBytes();
    }

    private List<String> log() throws IOException {
        return Files.readAllLines(directory.resolve("node.log"), StandardCharsets.ISO_8859_1);
    }

    /** The heap is touched at the start, so any growth is outside it. */
    private long residentBytes() throws IOException {
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("RssAnon:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .sum();
    }

    /** Records the memory, and fails if the node has logged an error or lost a link. */
    public void sample() throws IOException, InterruptedException {
        assertThat(log().stream().skip(logLines).filter(TROUBLE.asPredicate()).limit(5))
                .as("the log of node %d", node)
                .isEmpty();
        peakBytes = Math.max(peakBytes, residentBytes());
        var metrics = cluster.api(node).metrics();
        peakHostBytes =
                Math.max(
                        peakHostBytes,
                        metrics.getOrDefault("ashlar_host_memory_bytes", 0.0).longValue());
        peakQueuedBytes =
                Math.max(
                        peakQueuedBytes,
                        metrics.getOrDefault("ashlar_peer_queue_bytes", 0.0).longValue());
    }

    /** The highest sample of the memory for hosts' commands and responses. */
    public long peakHostBytes() {
        return peakHostBytes;
    }

    /** The highest sample of the queues to other nodes. */
    public long peakQueuedBytes() {
        return peakQueuedBytes;
    }

    /** By how much the process has grown at most. */
    public long peakGrowthBytes() {
        return peakBytes - startBytes;
    }

    @Override
    public String toString() {
        return "node %d: at most %d MiB for hosts, %d MiB queued for peers, grown by %d MiB"
                .formatted(
                        node, peakHostBytes >> 20, peakQueuedBytes >> 20, peakGrowthBytes() >> 20);
    }
}
