package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.LoadReport;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * How long a multipath host waits when the owner of its volume is killed, over many kills, with
 * what each part of the fail-over took (ADR 8). {@code -Dashlar.kills=200} for a long run.
 */
@ExtendWith(WithCluster.class)
@Tag("failover")
final class FailoverPausesIT {

    private static final int KILLS = Integer.getInteger("ashlar.kills", 6);
    private static final int FAST_KILLS = Integer.getInteger("ashlar.kills", 2);
    private static final Duration FLOW = Duration.ofSeconds(1);
    private static final Duration GOES_ON = Duration.ofMinutes(2);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

    /** What hosts may have to wait, in milliseconds, on a quiet machine. */
    private static final int GOAL = 3_000;

    private static final int FAST_GOAL = 1_000;
    private static final int STOP_GOAL = 500;

    @Test
    void aKilledOwnerIsAShortPause(DevCluster cluster) throws Exception {
        // Protects hosts whose applications give up after some seconds; no byte may be wrong.
        long worst = kills(cluster, "pauses", "standard", KILLS);
        Goal.atMost("longest wait of a host whose owner was killed", worst, GOAL, "ms");
    }

    @Test
    void theFastTimersShortenIt(DevCluster cluster) throws Exception {
        // Protects the early election and the short leases, between real processes.
        long worst = kills(cluster, "fast-pauses", "fast", FAST_KILLS);
        Goal.atMost("longest wait after a kill, with the fast timers", worst, FAST_GOAL, "ms");
    }

    private static void setFailover(DevCluster cluster, String mode) throws Exception {
        cluster.api(1).change("PATCH", "/v1/settings", "{\"failover\": \"" + mode + "\"}");
    }

    /** The longest wait over all kills, in milliseconds. */
    private static long kills(DevCluster cluster, String volume, String timers, int count)
            throws Exception {
        setFailover(cluster, timers);
        int lun = cluster.volume(volume, "128MiB");
        VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withSeed(6));
        Pauses ofOwners = new Pauses("owner");
        Pauses ofLeaders = new Pauses("owner that leads Raft");
        try (MultipathClient host = cluster.host(volume, lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            load.fill(host);
            for (int kill = 1; kill <= count; kill++) {
                int leader = cluster.api(1).status().path("leader").asInt();
                boolean leads = kill % 2 == 0;
                int owner = leads ? leader : leader % DevCluster.NODES + 1;
                cluster.own(owner, volume);
                Waiting.until(
                        "the " + timers + " timers apply",
                        GOES_ON,
                        () ->
                                cluster.api(1)
                                        .status()
                                        .path("failoverTimers")
                                        .asString()
                                        .equals(timers));
                (leads ? ofLeaders : ofOwners).add(kill(cluster, load, host, owner, leads));
            }
            load.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
        } finally {
            setFailover(cluster, "auto");
        }
        System.out.println(ofOwners);
        System.out.println(ofLeaders);
        cluster.assertReplicasEqual();
        return Math.max(ofOwners.max(), ofLeaders.max());
    }

    @Test
    void hostsHardlyNoticeANodeThatStops(DevCluster cluster) throws Exception {
        // Protects hosts from pauses by upgrades and restarts: whoever stops gives all away first.
        int lun = cluster.volume("restarts", "128MiB");
        VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withSeed(16));
        long worst = 0;
        try (MultipathClient host =
                cluster.host("restarts", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            load.fill(host);
            for (int stop = 1; stop <= 2; stop++) {
                int leader = cluster.api(1).status().path("leader").asInt();
                int owner = stop == 2 ? leader : leader % DevCluster.NODES + 1;
                cluster.own(owner, "restarts");
                load.start(host);
                Thread.sleep(FLOW);
                cluster.stopNode(owner);
                Thread.sleep(FLOW);
                int next = owner % DevCluster.NODES + 1;
                assertThat(cluster.api(next).volume("restarts").path("owner").asInt())
                        .isNotEqualTo(owner);
                LoadReport report = load.stop(STOP_TIMEOUT);
                System.out.printf(
                        "node %d stopped: longest wait %d ms%n",
                        owner, report.longestWait().toMillis());
                worst = Math.max(worst, report.longestWait().toMillis());
                cluster.startNode(owner);
                cluster.awaitHealthy();
            }
            load.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
        }
        Goal.atMost("longest wait of a host while a node stops", worst, STOP_GOAL, "ms");
    }

    /** The longest wait of any worker, in milliseconds. */
    private static long kill(
            DevCluster cluster, VerifyingLoad load, MultipathClient host, int owner, boolean leads)
            throws Exception {
        load.start(host);
        Thread.sleep(FLOW);
        Instant killed = Instant.now();
        cluster.killAtOnce(owner);
        long before = load.operations();
        // Not only what was under way: every worker must have got through again.
        Waiting.until(
                "the load goes on without node " + owner,
                GOES_ON,
                () -> {
                    load.check();
                    return load.operations() > before + 600;
                });
        LoadReport report = load.stop(STOP_TIMEOUT);
        Instant end = Instant.now();
        cluster.startNode(owner);
        cluster.awaitHealthy();
        FailoverTimeline timeline = FailoverTimeline.of(cluster, owner, killed, end);
        System.out.printf(
                "node %d%s killed: longest wait %d ms, all stood still for %d ms; after ms: %s%n",
                owner,
                leads ? ", which leads Raft," : "",
                report.longestWait().toMillis(),
                report.longestPause().toMillis(),
                timeline);
        return report.longestWait().toMillis();
    }

    /** A distribution. */
    private static final class Pauses {
        private final String of;
        private final List<Long> millis = new ArrayList<>();

        Pauses(String of) {
            this.of = of;
        }

        void add(long pauseMillis) {
            millis.add(pauseMillis);
            millis.sort(null);
        }

        long max() {
            return millis.isEmpty() ? 0 : millis.getLast();
        }

        private long percentile(int percent) {
            return millis.get(Math.min(millis.size() - 1, millis.size() * percent / 100));
        }

        @Override
        public String toString() {
            return millis.isEmpty()
                    ? "kills of the " + of + ": none"
                    : "kills of the %s: %d; longest wait min %d, median %d, p90 %d, max %d ms"
                            .formatted(
                                    of,
                                    millis.size(),
                                    millis.getFirst(),
                                    percentile(50),
                                    percentile(90),
                                    max());
        }
    }
}
