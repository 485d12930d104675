package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replicas move between disks under faults, with every invariant, and leave no copy behind. */
final class MovedReplicasTest {
    private static final int SEEDS = 3;

    @ParameterizedTest
    @EnumSource(names = {"MOVED_REPLICAS", "SPLITS_OF_MOVED_REPLICAS", "SLOWLY_MOVED_REPLICAS"})
    void noAcknowledgedWriteIsLost(Scenario scenario) {
        long reconfigurations = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            reconfigurations +=
                    new Run(seed, Program.GROUPS, scenario, null).execute().reconfigurations();
        }
        assertThat(reconfigurations).isGreaterThan(SEEDS);
    }
}
