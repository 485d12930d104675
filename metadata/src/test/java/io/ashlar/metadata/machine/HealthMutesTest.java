package io.ashlar.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.HealthMute;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome;
import org.junit.jupiter.api.Test;

class HealthMutesTest {
    private final Fixture cluster = Fixture.withPool();

    private static Command mute(String subject, long until, long now) {
        return new HealthCommand.MuteHealth(new HealthMute("NODE_DOWN", subject, until), now);
    }

    @Test
    void aMuteIsReplacedAndRemovedByItsCodeAndSubject() {
        cluster.applied(mute("", 100, 1));
        cluster.applied(mute("node/2", 100, 1));
        cluster.applied(mute("node/2", 200, 1));
        cluster.rejected(Outcome.Reason.NOT_FOUND, mute("node/3", 0, 1));
        cluster.rejected(Outcome.Reason.INVALID, mute("node 3", 100, 1));
        cluster.applied(mute("", 0, 1));
        assertThat(cluster.state().administration().mutes())
                .containsExactly(new HealthMute("NODE_DOWN", "node/2", 200));
    }

    @Test
    void expiredMutesDoNotCountTowardsTheLimit() {
        for (int i = 0; i < Limits.HEALTH_MUTES_MAX; i++) {
            cluster.applied(mute("node/" + i, 100, 1));
        }
        cluster.rejected(Outcome.Reason.INVALID, mute("", 200, 99));
        cluster.applied(mute("", 200, 100));
        assertThat(cluster.state().administration().mutes()).hasSize(1);
    }
}
