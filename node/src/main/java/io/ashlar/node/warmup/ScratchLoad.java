package io.ashlar.node.warmup;

import io.ashlar.common.load.Initiator;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The workloads of a warm-up, over both protocols. Not thread-safe. */
final class ScratchLoad {
    private static final int SMALL = 4 << 10;
    private static final int LARGE = 256 << 10;
    private static final long SPAN = ScratchCluster.VOLUME_BYTES;

    private record Step(Initiator.Load load, int millis) {}

    private static final List<Step> STEPS =
            List.of(
                    new Step(new Initiator.Load(100, LARGE, 8, true, SPAN), 250),
                    new Step(new Initiator.Load(100, SMALL, 32, false, SPAN), 1000),
                    new Step(new Initiator.Load(100, SMALL, 1, false, SPAN), 150),
                    new Step(new Initiator.Load(30, SMALL, 16, false, SPAN), 300),
                    new Step(new Initiator.Load(0, SMALL, 32, false, SPAN), 200),
                    new Step(new Initiator.Load(0, LARGE, 8, true, SPAN), 100));

    private final ScratchCluster cluster;
    private final BooleanSupplier mayContinue;
    private long commands;

    /**
     * @param mayContinue asked before each workload
     */
    ScratchLoad(ScratchCluster cluster, BooleanSupplier mayContinue) {
        this.cluster = cluster;
        this.mayContinue = mayContinue;
    }

    /**
     * Runs rounds around the restart of a node. The real node begins with a catch-up, and compiled
     * code is discarded when it reaches a branch that was never taken before.
     */
    void runWithRestart() throws IOException, InterruptedException {
        run(cluster.connectIscsi(ScratchCluster.OWNER));
        if (mayContinue.getAsBoolean()) {
            cluster.restartLastNode();
            run(cluster.connectIscsi(ScratchCluster.OWNER + 1));
        }
    }

    /** Runs one round. */
    void run() throws IOException {
        run(cluster.connectIscsi(ScratchCluster.OWNER));
        run(cluster.connectNvme(ScratchCluster.OWNER));
    }

    private void run(Initiator host) throws IOException {
        try (host) {
            for (Step step : STEPS) {
                if (mayContinue.getAsBoolean()) {
                    commands +=
                            host.run(step.load, TimeUnit.MILLISECONDS.toNanos(step.millis)).length;
                    cluster.check();
                }
            }
        }
    }

    long commands() {
        return commands;
    }
}
