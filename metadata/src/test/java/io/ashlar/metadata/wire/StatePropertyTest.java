package io.ashlar.metadata.wire;

import io.ashlar.metadata.machine.Tenants;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random commands of administrators and tenants, at each format version and across a finalize.
 * {@code -Dstates.seeds=N} runs more seeds, and {@code -Dstates.seed=N} one. {@link StateLimitsIT}
 * does the same at every limit.
 */
class StatePropertyTest {
    private static final int COMMANDS = 300;
    private static final List<Integer> FORMATS = List.of(3, 2, 6, 1, 5, 6);

    static LongStream seeds() {
        Long only = Long.getLong("states.seed");
        return only != null
                ? LongStream.of(only)
                : LongStream.range(0, Long.getLong("states.seeds", 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachStateDecodesToAnEqualOne(long seed) {
        int format = FORMATS.get(Math.floorMod(seed, FORMATS.size()));
        var tenants = new Tenants(format);
        var run = new CheckedRun(tenants, seed);
        run.apply(COMMANDS / 2);
        if (format == 2 && seed / FORMATS.size() % 2 == 0) {
            tenants.finalizeUpgrade();
        }
        run.apply(COMMANDS / 2);
    }
}
