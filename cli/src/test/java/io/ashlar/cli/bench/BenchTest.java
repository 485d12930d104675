package io.ashlar.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.api.Schemas.Stages;
import io.ashlar.cli.bench.Bottleneck.Component;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The figures and the verdict of {@code ashlar bench}; BenchIT runs it. */
class BenchTest {
    private static final long GIB = 1L << 30;
    private static final Workload LARGE = new Workload(true, 256 << 10, 8);
    private static final Stages SLOW_REPLICAS = new Stages(0.1, 0, 0.1, 0.2, 0.1, 1.5, 6);

    @Test
    void percentilesAreByNearestRank() {
        long[] nanos = LongStream.rangeClosed(1, 1000).map(i -> (1001 - i) * 1_000_000).toArray();
        assertThat(Latency.of(nanos)).isEqualTo(new Latency(500.5, 500, 900, 990, 999, 1000));
        assertThat(Latency.of(new long[] {2_000_000})).isEqualTo(new Latency(2, 2, 2, 2, 2, 2));
    }

    @Test
    void theLongestStageIsTheLimit() {
        Bottleneck limit = Bottleneck.of(LARGE, 10, SLOW_REPLICAS, 10, false);
        assertThat(limit.component()).isEqualTo(Component.REPLICAS);
        assertThat(limit.message()).startsWith("60 %");
    }

    @Test
    void timeThatNoNodeHasSeenIsSpentOnTheWayThere() {
        assertThat(Bottleneck.of(LARGE, 40, SLOW_REPLICAS, 10, false).message())
                .contains("bandwidth between this machine and the node");
        assertThat(Bottleneck.of(LARGE, 40, SLOW_REPLICAS, 10, true).message())
                .contains("CPU of this server");
    }

    @Test
    void neitherABusyClientNorMissingStagesBlameTheCluster() {
        assertThat(Bottleneck.of(LARGE, 10, SLOW_REPLICAS, 97, false).component())
                .isEqualTo(Component.CLIENT);
        assertThat(Bottleneck.of(LARGE, 10, null, 10, false).component())
                .isEqualTo(Component.UNKNOWN);
    }

    @Test
    void theVolumeLeavesRoomForHosts() {
        assertThat(BenchCommand.volumeBytes(null, 1000 * GIB)).isEqualTo(4 * GIB);
        assertThat(BenchCommand.volumeBytes(null, 10 * GIB)).isEqualTo(GIB);
        assertThat(BenchCommand.volumeBytes(5 * GIB, 10 * GIB)).isEqualTo(5 * GIB);
        assertThatThrownBy(() -> BenchCommand.volumeBytes(6 * GIB, 10 * GIB))
                .hasMessageContaining("at most half");
        assertThatThrownBy(() -> BenchCommand.volumeBytes(null, 0))
                .hasMessageContaining("free space");
    }
}
