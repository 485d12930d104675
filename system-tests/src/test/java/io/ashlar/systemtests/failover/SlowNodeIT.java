package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.Stutter;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.LoadReport;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;

/** The owner of a volume is stopped for 0.7 s of every second, under a verifying load. */
@ExtendWith(WithCluster.class)
@Tag("failover")
@Isolated
final class SlowNodeIT {
    private static final String VOLUME = "slow";
    private static final LoadPlan PLAN =
            LoadPlan.DEFAULT.withWorkers(2, 0).withRegionBytes(16 << 20);
    private static final Duration MEASUREMENT = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private int seed;

    @Test
    void aSlowNodeIsNamedAndAvoidedUntilItRecovers(DevCluster cluster) throws Throwable {
        // Protects hosts from one slow node, and the operator from a health that is silent on it.
        int lun = cluster.volume(VOLUME, "64MiB");
        int slow = cluster.owner(1, VOLUME);
        int other = slow % DevCluster.NODES + 1;
        try (MultipathClient host = cluster.host("slow", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            measureFor(MEASUREMENT.multipliedBy(2), "warm-up", host);
            LoadReport before = measureFor(MEASUREMENT, "before", host);
            assertThat(slowSubjects(cluster, other)).isEmpty();

            VerifyingLoad during = filled(host);
            try (Stutter _ =
                    new Stutter(() -> cluster.pauseNode(slow), () -> cluster.resumeNode(slow))) {
                measure("slow", during, host, () -> awaitReaction(cluster, slow, other));
                LoadReport avoided = measureFor(MEASUREMENT, "avoided", host);
                Goal.atMost(
                        "p99 beside a slow node",
                        avoided.p99Micros() / before.p99Micros(),
                        2,
                        "times the usual");
                assertThat(isAvoided(cluster, slow, other)).as("still avoided").isTrue();
                assertThat(cluster.api(other).metrics().keySet())
                        .anyMatch(name -> name.startsWith("ashlar_peer_round_trip_seconds"))
                        .anyMatch(name -> name.startsWith("ashlar_device_write_latency_seconds"));
            }
            Waiting.until("health clears", TIMEOUT, () -> slowSubjects(cluster, other).isEmpty());
            cluster.awaitHealthy();
            measureFor(MEASUREMENT, "recovered", host);
        }
        cluster.assertReplicasEqual();
    }

    private static void awaitReaction(DevCluster cluster, int slow, int other) throws Exception {
        long beganNanos = System.nanoTime();
        Waiting.until("health names it", TIMEOUT, () -> !slowSubjects(cluster, other).isEmpty());
        Goal.atMost("health names a slow node", (System.nanoTime() - beganNanos) / 1e9, 30, "s");
        assertThat(slowSubjects(cluster, other)).containsExactly("NODE_SLOW node/" + slow);
        Waiting.until("it has no role", TIMEOUT, () -> isAvoided(cluster, slow, other));
        Goal.atMost("a slow node has no role", (System.nanoTime() - beganNanos) / 1e9, 60, "s");
    }

    private static boolean isAvoided(DevCluster cluster, int slow, int other) throws Exception {
        return cluster.owner(other, VOLUME) != slow
                && cluster.api(other).status().path("leader").asInt() != slow
                && cluster.api(other)
                        .placementGroups()
                        .valueStream()
                        .flatMap(group -> group.path("members").valueStream())
                        .noneMatch(member -> member.asInt() == slow);
    }

    private static List<String> slowSubjects(DevCluster cluster, int asked) throws Exception {
        return cluster.api(asked)
                .get("/v1/health")
                .path("conditions")
                .valueStream()
                .filter(each -> each.path("code").asString().endsWith("_SLOW"))
                .map(each -> each.path("code").asString() + " " + each.path("subject").asString())
                .toList();
    }

    private VerifyingLoad filled(MultipathClient host) throws Exception {
        VerifyingLoad load = new VerifyingLoad(PLAN.withSeed(++seed));
        load.fill(host);
        return load;
    }

    private LoadReport measureFor(Duration time, String phase, MultipathClient host)
            throws Throwable {
        return measure(phase, filled(host), host, () -> Thread.sleep(time));
    }

    private static LoadReport measure(
            String phase, VerifyingLoad load, MultipathClient host, Executable meanwhile)
            throws Throwable {
        load.start(host);
        LoadReport report;
        try {
            meanwhile.execute();
        } finally {
            report = load.stop(TIMEOUT);
        }
        load.check();
        load.verifyAll(host);
        System.out.printf("%s: p99 %.1f ms%n%s%n", phase, report.p99Micros() / 1000, report);
        return report;
    }
}
