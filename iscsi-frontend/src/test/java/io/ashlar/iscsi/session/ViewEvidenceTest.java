package io.ashlar.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.iscsi.RamVolumeService;
import io.ashlar.iscsi.pdu.LogoutRequestPdu;
import io.ashlar.testsupport.ManualShard;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session reports what shows that its host has a device, or has removed it. */
class ViewEvidenceTest {
    private static final byte[] NO_DATA = {};

    private final RamVolumeService volumes = Initiator.volumes();
    private final TargetContext target = Initiator.target(volumes);
    private final Initiator initiator = Initiator.loggedIn(target, new ManualShard());

    private void logOut(int reason) {
        initiator.send(new LogoutRequestPdu(true, reason, 99, 0, initiator.cmdSn, 0), NO_DATA);
        assertThat(target.sessions().size()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, LogoutRequestPdu.CLOSE_CONNECTION})
    void aLogoutByTheHostCounts(int reason) {
        logOut(reason);
        assertThat(volumes.logouts).hasValue(1);
    }

    @Test
    void aLogoutThatTheTargetHasRequestedDoesNotCount() {
        initiator.machine.step(new ConnectionMachine.Event.LogoutWanted(2));
        logOut(0);
        assertThat(volumes.logouts).hasValue(0);
    }

    @Test
    void aBrokenConnectionDoesNotCount() {
        initiator.machine.step(new ConnectionMachine.Event.TransportLost("reset"));
        assertThat(target.sessions().size()).isZero();
        assertThat(volumes.logouts).hasValue(0);
    }

    @Test
    void readingTheCapacityIsAUse() {
        assertThat(volumes.uses).isEmpty();
        initiator.command("25", 8, true, false, NO_DATA);
        assertThat(volumes.uses).hasSize(1);
    }
}
