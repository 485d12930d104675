package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.rules.FenceRules;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Protects weights, reserved rates and the latency target (docs/qos.md), on disks that serve 4,000
 * small commands per second in arrival order.
 */
class PriorityTest {
    private static final long MILLI = FakeWorld.MILLI;
    private static final long SECOND = 1_000 * MILLI;
    private static final double CAPACITY = 4_000;
    private static final long TARGET_MICROS = 4_000;

    private FakeWorld world;
    private long busyUntil;
    private int hosts;

    private void start(long seed) {
        world = new FakeWorld(seed, 3, VolumeSettings.defaults(), FenceRules.ALL);
        busyUntil = world.nanos();
        world.storage.delay =
                request -> {
                    int units =
                            request instanceof PgRequest.Read read
                                    ? Math.ceilDiv(read.length(), 32 << 10)
                                    : 1;
                    busyUntil =
                            Math.max(busyUntil, world.nanos()) + (long) (units * SECOND / CAPACITY);
                    return busyUntil - world.nanos() + MILLI;
                };
        world.start();
    }

    private Load load(int node, int bytes, int depth, VolumePriority priority) {
        VolumeId volume = world.log.createVolume(16 << 20, world.node(node).self, hosts);
        world.log.apply(new VolumeCommand.PrioritizeVolume(volume, priority));
        world.run(2 * SECOND);
        return new Load(world, node, "host" + hosts++, Front.read(volume, 0, bytes), depth);
    }

    private void setTarget(long micros, Load any) {
        world.log.apply(new ClusterCommand.SetPoolLatency(1, micros));
        any.rate(3 * SECOND);
    }

    /** The rates of all loads over the same time. */
    private static double[] rates(Load... loads) {
        long[] before = Arrays.stream(loads).mapToLong(load -> load.done).toArray();
        loads[0].rate(4 * SECOND);
        return IntStream.range(0, loads.length)
                .mapToDouble(i -> (loads[i].done - before[i]) / 4.0)
                .toArray();
    }

    @ParameterizedTest
    @CsvSource({"1, 4096, 256", "2, 4096, 256", "2, 262144, 32"})
    void aBusyVolumeDoesNotMultiplyTheLatencyOfAnother(int node, int bytes, int depth) {
        start(1);
        Load quiet = load(1, 4096, 1, VolumePriority.DEFAULT);
        Load busy = load(node, bytes, depth, VolumePriority.DEFAULT);
        assertThat(1e6 / quiet.rate(SECOND)).isGreaterThan(10.0 * TARGET_MICROS);

        setTarget(TARGET_MICROS, quiet);
        double[] rates = rates(quiet, busy);
        assertThat(1e6 / rates[0]).isLessThan(1.3 * TARGET_MICROS);
        assertThat(rates[0] + rates[1] * Math.ceilDiv(bytes, 32 << 10))
                .isGreaterThan(0.85 * CAPACITY);
        assertThat(busy.refused).isZero();

        setTarget(0, quiet);
        assertThat(1e6 / quiet.rate(SECOND))
                .as("without a target")
                .isGreaterThan(10.0 * TARGET_MICROS);
    }

    @Test
    void theOnlyActiveVolumeIsNotThrottled() {
        start(1);
        world.storage.delay = _ -> 20 * MILLI;
        Load quiet = load(1, 4096, 1, VolumePriority.DEFAULT);
        Load busy = load(2, 4096, 64, VolumePriority.DEFAULT);
        double free = busy.rate(SECOND);
        setTarget(TARGET_MICROS, busy);
        assertThat(busy.rate(SECOND)).isLessThan(free / 4);
        quiet.isOver = true;
        busy.rate(12 * SECOND);
        assertThat(busy.rate(SECOND)).isGreaterThan(0.95 * free);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void volumesShareByWeightWhateverTheirOwnersAndDepths(long seed) {
        start(seed);
        var random = new SplittableRandom(seed);
        int[] weights = random.ints(3, 100, 500).toArray();
        Load[] loads =
                Arrays.stream(weights)
                        .mapToObj(weight ->
                                load(
                                        1 + random.nextInt(3),
                                        4096,
                                        32 << random.nextInt(3),
                                        new VolumePriority(weight, 0)))
                        .toArray(Load[]::new);
        setTarget(2 * TARGET_MICROS, loads[0]);
        double[] rates = rates(loads);
        for (int i = 0; i < loads.length; i++) {
            assertThat(rates[i])
                    .isCloseTo(
                            CAPACITY * weights[i] / Arrays.stream(weights).sum(),
                            Percentage.withPercentage(15));
        }
    }

    @Test
    void aReservedRateHoldsAgainstHigherWeights() {
        start(1);
        Load reserved = load(1, 4096, 32, new VolumePriority(1, 2_500));
        Load one = load(2, 4096, 128, new VolumePriority(1000, 0));
        Load other = load(3, 262144, 16, new VolumePriority(1000, 0));
        setTarget(TARGET_MICROS, one);
        double[] rates = rates(reserved, one, other);
        assertThat(rates[0]).isGreaterThan(0.99 * 2_500);
        assertThat(rates[1] + 8 * rates[2]).isGreaterThan(1_000);
    }

    @Test
    void anUnreachableTargetFailsNoCommand() {
        start(1);
        world.storage.delay = _ -> 200 * MILLI;
        Load heavy = load(1, 4096, 128, new VolumePriority(1000, 0));
        Load light = load(2, 262144, 64, new VolumePriority(1, 0));
        setTarget(500, heavy);
        assertThat(light.rate(20 * SECOND)).isGreaterThan(40);
        assertThat(light.refused + heavy.refused).isZero();
        assertThat(light.longest).isLessThan(2 * SECOND);
    }
}
