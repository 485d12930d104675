package io.ashlar.volume.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Protects percentiles: a bucket tells a time as exactly as it says. */
class LatencyBucketsTest {
    @Test
    void everyTimeLiesInItsBucket() {
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < 100_000; i++) {
            long nanos = random.nextLong(62_000_000_000L) >>> random.nextInt(36);
            int bucket = LatencyBuckets.of(nanos);
            assertThat(nanos)
                    .isGreaterThanOrEqualTo(LatencyBuckets.floorNanos(bucket))
                    .isLessThan(LatencyBuckets.floorNanos(bucket + 1));
            if (nanos >= 8_000) {
                double error = (double) LatencyBuckets.middleNanos(bucket) / nanos - 1;
                assertThat(error).isBetween(-0.07, 0.07);
            }
        }
    }

    @Test
    void whatIsBeyondAllBucketsIsInTheLast() {
        assertThat(LatencyBuckets.of(Long.MAX_VALUE)).isEqualTo(LatencyBuckets.COUNT - 1);
        assertThat(LatencyBuckets.of(-1)).isZero();
    }
}
