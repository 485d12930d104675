package io.ashlar.systemtests.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.iscsi.SessionOptions;
import java.time.Duration;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/** What hosts get of a volume or a pool with limits, and what is shown of it. */
@ExtendWith(WithCluster.class)
@Tag("volumes")
final class QosIT {
    private static final int QUEUE_DEPTH = 16;
    private static final Duration MEASURED = Duration.ofSeconds(30);
    private static final Duration SETTLED = Duration.ofSeconds(2);
    private static final Percentage EXACT = Percentage.withPercentage(5);

    @Test
    void theRateIsTheLimitUntilItIsLifted(DevCluster cluster) throws Exception {
        // Protects what a limit promises: 5 % over 30 s, and an end within a second.
        limit(cluster, 4096, "--iops", "150", 150);
    }

    @Test
    void theBandwidthIsTheLimitUntilItIsLifted(DevCluster cluster) throws Exception {
        // Protects the same in bytes, of which large commands take many.
        limit(cluster, 256 << 10, "--bandwidth", "5MiB", 20);
    }

    /**
     * @param expected commands in a second: less than any machine can do
     */
    private static void limit(
            DevCluster cluster, int bytes, String option, String limit, int expected)
            throws Exception {
        String name = "limited-" + bytes;
        int lun = cluster.volume(name, "64MiB");
        cluster.ashlar(1, "volume", "qos", name, option, limit).orThrow();
        int owner = cluster.owner(1, name);
        try (Crowd crowd = new Crowd(lun, bytes)) {
            crowd.start(options(cluster, owner), 1, QUEUE_DEPTH);
            Thread.sleep(SETTLED);
            double limited = rate(crowd, MEASURED);
            JsonNode top = cluster.ashlarJson(owner % DevCluster.NODES + 1, "top", "--once");
            cluster.api(1).change("DELETE", "/v1/volumes/" + name + "/qos", "");
            double lifted = rate(crowd, Duration.ofSeconds(1));
            crowd.stop();
            System.out.printf(
                    "%d KiB, limit %s: %.2f commands/s for 30 s, %.0f in the second after it was"
                            + " lifted, %d refused; shown: %.1f%n",
                    bytes >> 10, limit, limited, lifted, crowd.refused(), shown(top, name));
            assertThat(limited).isCloseTo(expected, EXACT);
            assertThat(lifted).isGreaterThan(1.5 * expected);
            assertThat(shown(top, name)).isCloseTo(expected, Percentage.withPercentage(15));
        }
    }

    @Test
    void twoOwnersShareAPoolsLimit(DevCluster cluster) throws Exception {
        // Protects the limit of a pool from being multiplied by the number of its owners.
        int one = cluster.volume("share-1", "64MiB");
        int two = cluster.volume("share-2", "64MiB");
        cluster.own(1, "share-1");
        cluster.own(2, "share-2");
        cluster.ashlar(1, "pool", "qos", "default", "--iops", "200").orThrow();
        try (Crowd first = new Crowd(one, 4096);
                Crowd second = new Crowd(two, 4096)) {
            first.start(options(cluster, 1), 1, QUEUE_DEPTH);
            second.start(options(cluster, 2), 1, QUEUE_DEPTH);
            Thread.sleep(SETTLED);
            long before = second.done();
            long began = System.nanoTime();
            double ofFirst = rate(first, Duration.ofSeconds(15));
            double ofSecond = (second.done() - before) * 1e9 / (System.nanoTime() - began);
            System.out.printf(
                    "a pool's limit of 200 commands/s: %.1f and %.1f%n", ofFirst, ofSecond);
            first.stop();
            second.stop();
            assertThat(ofFirst + ofSecond).isCloseTo(200, EXACT);
            assertThat(ofFirst).isCloseTo(100, Percentage.withPercentage(25));
        } finally {
            cluster.ashlar(1, "pool", "qos", "default", "--none").orThrow();
        }
    }

    private static SessionOptions options(DevCluster cluster, int node) {
        return SessionOptions.of(cluster.portal(node), cluster.targetName());
    }

    private static double rate(Crowd crowd, Duration time) throws InterruptedException {
        long before = crowd.done();
        long began = System.nanoTime();
        Thread.sleep(time);
        crowd.check();
        return (crowd.done() - before) * 1e9 / (System.nanoTime() - began);
    }

    private static double shown(JsonNode top, String name) {
        for (JsonNode volume : top.path("volumes")) {
            if (volume.path("volume").asString().equals(name)) {
                return volume.path("reads").path("perSecond").asDouble()
                        + volume.path("writes").path("perSecond").asDouble();
            }
        }
        throw new AssertionError(name + " is not in " + top);
    }
}
