package io.ashlar.node.warmup;

import io.ashlar.common.ByteSize;
import io.ashlar.common.Reason;
import io.ashlar.common.files.FileTree;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.datapath.DataPath;
import io.ashlar.node.logging.MutedThreads;
import io.ashlar.replication.group.shared.JoinDelay;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a scratch cluster while the node's groups wait to rejoin. It ends when the JIT compiler is
 * nearly idle, at the time limit, when a group needs the node, or on any failure. The node serves
 * hosts and votes meanwhile.
 */
public final class WarmUp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    /** In the metadata directory. */
    static final String DIRECTORY = "warm-up";

    /** The scratch cluster takes at most half of this. */
    private static final long FREE_BYTES_MIN = 2L << 30;

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /** The compiler is nearly idle if it has worked for less than this share of a round. */
    private static final double COMPILER_SHARE_MAX = 0.2;

    private final NodeConfiguration configuration;
    private final JoinDelay delay;
    private final DataPath.Shared shared;
    private final Supplier<FormatVersion> format;
    private final Path directory;
    private final Thread thread = Thread.ofPlatform().daemon().name("warm-up").unstarted(this::run);

    /**
     * @param format the cluster's active format version
     */
    public WarmUp(
            NodeConfiguration configuration,
            JoinDelay delay,
            DataPath.Shared shared,
            Supplier<FormatVersion> format) {
        this.configuration = configuration;
        this.delay = delay;
        this.shared = shared;
        this.format = format;
        this.directory = configuration.metadataDirectory().resolve(DIRECTORY);
    }

    /** Call it before the groups start. */
    public WarmUp start() {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            // If the warm-up crashed the last process, skip it, to avoid a crash loop.
            LOG.info("no warm-up, because the previous process exited during its warm-up");
            deleteDirectory();
        } else if (configuration.warmUp().isPositive()) {
            if (configuration.metadataDirectory().toFile().getUsableSpace() < FREE_BYTES_MIN) {
                LOG.info(
                        "no warm-up, because {} has less than {} free",
                        configuration.metadataDirectory(),
                        ByteSize.format(FREE_BYTES_MIN));
            } else {
                delay.begin();
                // The limit holds even if the scratch cluster's disk hangs.
                CompletableFuture.delayedExecutor(
                                configuration.warmUp().toMillis(), TimeUnit.MILLISECONDS)
                        .execute(delay::end);
                thread.start();
            }
        }
        return this;
    }

    private void run() {
        try {
            while (delay.isActive() && !delay.isDelaying()) {
                Thread.sleep(POLL);
            }
            if (delay.isActive()) {
                LOG.info(
                        "warming up for at most {} s before joining the placement groups",
                        configuration.warmUp().toSeconds());
                long begun = shared.clock().nanos();
                long commands = load();
                LOG.info(
                        "the warm-up finished after {} s and {} commands",
                        TimeUnit.NANOSECONDS.toSeconds(shared.clock().nanos() - begun),
                        commands);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            LOG.warn("the warm-up failed, so the first I/O is slower: {}", e.toString());
        } finally {
            delay.end();
            deleteDirectory();
        }
    }

    /** Returns the number of commands. */
    private long load() throws IOException, InterruptedException {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        try (MutedThreads _ = MutedThreads.begin();
                ScratchCluster cluster = new ScratchCluster(configuration, directory, shared)) {
            ScratchLoad load = new ScratchLoad(cluster, delay::isActive);
            try {
                // A new node has not seen the active version yet.
                boolean isPrevious = format.get().equals(FormatVersion.PREVIOUS);
                cluster.start(isPrevious ? FormatVersion.PREVIOUS : FormatVersion.NEWEST);
                load.runWithRestart();
                for (boolean isCompiling = compiler != null; isCompiling && delay.isActive(); ) {
                    isCompiling = compilerShareOfRound(compiler, load) > COMPILER_SHARE_MAX;
                }
            } finally {
                delay.end(); // the groups need not wait for the scratch cluster to stop
            }
            return load.commands();
        }
    }

    private double compilerShareOfRound(CompilationMXBean compiler, ScratchLoad load)
            throws IOException {
        long begun = shared.clock().nanos();
        long compiledMillis = compiler.getTotalCompilationTime();
        load.run();
        double compiledNanos =
                TimeUnit.MILLISECONDS.toNanos(compiler.getTotalCompilationTime() - compiledMillis);
        return compiledNanos / (shared.clock().nanos() - begun);
    }

    private void deleteDirectory() {
        try {
            if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
                FileTree.delete(directory);
            }
        } catch (IOException e) {
            LOG.warn("{} cannot be deleted: {}", directory, Reason.of(e));
        }
    }

    /** Ends the warm-up, and waits briefly for the scratch cluster to stop. */
    @Override
    public void close() {
        delay.end();
        try {
            if (thread.isAlive()) {
                thread.join(STOP_TIMEOUT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
