package io.ashlar.systemtests.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.iscsi.IscsiSession;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Hosts that request far more data than their link carries wait, and harm nobody else. */
@ExtendWith(WithCluster.class)
@Tag("faults")
final class SlowReadersIT {
    private static final int NODE = 1;
    private static final int HOSTS = 64;
    private static final long LINK_BYTES_PER_SECOND = 50_000_000;
    private static final Duration LOAD = Duration.ofSeconds(25);
    private static final String HEAP = "2g";

    /** An eighth of the heap, and the overdraft of one command. */
    private static final long HOST_BYTES_MAX = (256 + 16) << 20;

    /** The hosts request 2 GiB at a time. */
    private static final long GROWTH_BYTES_MAX = 768 << 20;

    @Test
    void slowReadersGetNoErrorAndUseBoundedMemory(DevCluster cluster) throws Exception {
        cluster.killNode(NODE);
        cluster.startNode(NODE, "--heap", HEAP);
        cluster.awaitHealthy();
        readSlowly(cluster, false);
        readSlowly(cluster, true);
        cluster.killNode(NODE);
        cluster.startNode(NODE);
        cluster.awaitHealthy();
    }

    private static void readSlowly(DevCluster cluster, boolean isNvme) throws Exception {
        try (BulkLoad load = new BulkLoad(cluster, "slow-readers", NODE);
                NarrowLink link =
                        new NarrowLink(
                                isNvme ? cluster.nvmePort(NODE) : cluster.portal(NODE),
                                LINK_BYTES_PER_SECOND);
                IscsiSession other = load.login(cluster.portal(NODE))) {
            NodeWatch node = new NodeWatch(cluster, NODE);
            if (isNvme) {
                load.startNvmeReads(link.address(), HOSTS);
            } else {
                load.startIscsiReads(link.address(), HOSTS);
            }
            long slowestNanos = 0;
            long end = System.nanoTime() + LOAD.toNanos();
            while (System.nanoTime() - end < 0) {
                node.sample();
                load.check();
                long begun = System.nanoTime();
                load.read(other, 0, 256 << 10);
                slowestNanos = Math.max(slowestNanos, System.nanoTime() - begun);
                Thread.sleep(250);
            }
            link.removeLimit();
            load.drain();
            node.sample();
            System.out.printf("%d commands; %s%n", load.done(), node);
            Goal.atMost("slowest read of a host beside slow readers", slowestNanos / 1e9, 0.5, "s");
            assertThat(load.refused()).as("BUSY and TASK SET FULL").isZero();
            assertThat(node.peakHostBytes()).isBetween(1L, HOST_BYTES_MAX);
            assertThat(node.peakGrowthBytes()).isLessThan(GROWTH_BYTES_MAX);
        }
    }
}
