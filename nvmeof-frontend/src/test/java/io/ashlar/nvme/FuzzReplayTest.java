package io.ashlar.nvme;

import io.ashlar.testsupport.FuzzTarget;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The seeds and past findings of {@link Fuzzing}, without a fuzzer. */
final class FuzzReplayTest {
    @ParameterizedTest
    @MethodSource("io.ashlar.nvme.Fuzzing#targets")
    void seedsAndPastFindingsPass(FuzzTarget target) {
        target.replay();
    }
}
