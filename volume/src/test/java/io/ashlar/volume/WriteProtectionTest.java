package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.Front.Sent;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.rules.FenceRules.Rule;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * F4 for write protection: once a host hears that the volume is protected, nothing changes what is
 * read, whoever sends it by whichever node. Node 1 owns the volume, the host that protects it comes
 * by node 2, the other one by node 3.
 */
class WriteProtectionTest {
    private static final long MILLI = FakeWorld.MILLI;

    private FakeWorld world;
    private VolumeId volume;
    private Front keeper;
    private Front other;

    @BeforeEach
    void start() {
        start(FenceRules.ALL);
    }

    private void start(FenceRules rules) {
        world = new FakeWorld(1, 3, VolumeSettings.defaults(), rules);
        volume = world.log.createVolume(1 << 20, world.node(1).self, 0);
        world.start();
        world.run(2_000 * MILLI);
        keeper = Front.login(world, 2, "keeper");
        other = Front.login(world, 3, "other");
    }

    private IoRequest protect(Front front, boolean isOn) {
        Nexus nexus =
                new Nexus(front.association.id().initiatorPort(), front.node.self.node().value());
        return new IoRequest.ChangeReservations(volume, new ReservationChange.Protect(nexus, isOn));
    }

    private IoRequest write(int value) {
        return Front.write(volume, 0, 4096, value);
    }

    private int value() {
        return world.storage.chunk(new ChunkId(volume, 1, 0))[0];
    }

    private void done(Front front, IoRequest request) {
        assertThat(front.sendUntilTaken(request).result).isEqualTo(IoResult.DONE);
    }

    private void refused(Front front, IoRequest request) {
        assertThat(front.sendUntilTaken(request).error())
                .as("%s", request)
                .isEqualTo(IoError.READ_ONLY);
    }

    /** Every kind of write, by every node, whoever owns the volume; reads and flushes go on. */
    @Test
    void nothingIsWrittenByAnyNodeOrAtAnyOwner() {
        Payload block = Payload.zeros(512);
        done(other, write(1));
        done(keeper, protect(keeper, true));
        for (int owner : new int[] {1, 3, 2}) {
            world.log.move(volume, world.node(owner).self);
            for (Front front : List.of(keeper, other)) {
                refused(front, write(2));
                refused(front, new IoRequest.OrWrite(volume, 0, block));
                refused(front, new IoRequest.CompareAndWrite(volume, 0, block, block));
                refused(front, new IoRequest.Zero(volume, 0, 8192, true));
                refused(front, new IoRequest.Format(volume));
                done(front, new IoRequest.Flush(volume));
                assertThat(front.sendUntilTaken(Front.read(volume, 0, 4096)).result)
                        .isInstanceOf(IoResult.Done.class);
            }
        }
        assertThat(value()).isEqualTo(1);
        done(other, protect(other, false));
        done(keeper, write(3));
        assertThat(value()).isEqualTo(3);
    }

    /** Without the check a write gets in. */
    @Test
    void theCheckIsNeeded() {
        start(FenceRules.without(Rule.PROTECTION_CHECK));
        done(keeper, protect(keeper, true));
        done(other, write(2));
    }

    /**
     * A write that is under way is decided before the answer, and one behind it dropped. Without
     * the rule the first takes effect after the answer.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itIsAnsweredWhenNoWriteIsUnderWay(boolean isKept) {
        start(isKept ? FenceRules.ALL : FenceRules.without(Rule.RESERVATION_DRAIN));
        done(other, write(1));
        world.storage.delay =
                request -> request instanceof PgRequest.Write ? 3_000 * MILLI : MILLI / 10;
        Sent slow = other.send(write(7));
        Sent behind = other.send(write(8)); // to the same block: it waits for the first
        world.run(500 * MILLI);
        Sent protection = keeper.send(protect(keeper, true));
        Sent again = other.send(protect(other, true)); // it stands already, and writes go on
        world.run(1_000 * MILLI);
        assertThat(protection.isAnswered()).isEqualTo(!isKept);
        assertThat(again.isAnswered()).isEqualTo(!isKept);
        keeper.await(protection);
        assertThat(protection.result).isEqualTo(IoResult.DONE);
        assertThat(value()).isEqualTo(isKept ? 7 : 1);
        other.await(slow);
        if (isKept) {
            assertThat(behind.error()).isEqualTo(IoError.READ_ONLY);
        }
        world.run(5_000 * MILLI);
        refused(other, write(9));
    }

    /** Whoever did not do it is told, once for each change, and sees it. */
    @Test
    void theOthersAreTold() {
        done(keeper, protect(keeper, true));
        world.run(100 * MILLI);
        String told = "protection " + volume;
        assertThat(other.events).containsOnlyOnce(told);
        assertThat(keeper.events).doesNotContain(told);
        for (int node = 1; node <= 3; node++) {
            assertThat(world.node(node).volumes.service().volumes("other").get(0).isProtected())
                    .isTrue();
        }
        done(keeper, protect(keeper, true)); // as it is
        world.run(100 * MILLI);
        assertThat(other.events).containsOnlyOnce(told);
    }

    /** SPC-4 section 5.10: nothing is saved, so a reset has the default come back. */
    @Test
    void aResetEndsIt() {
        done(keeper, protect(keeper, true));
        boolean[] isReset = new boolean[1];
        other.on(
                () -> other.association.reset(volume, Reset.LOGICAL_UNIT, () -> isReset[0] = true));
        world.runUntil(() -> isReset[0]);
        done(other, write(2));
        assertThat(keeper.events)
                .contains("reset " + volume + " LOGICAL_UNIT")
                .doesNotContain("protection " + volume);
    }

    /** An operator ends it when its host is gone, and everybody is told. */
    @Test
    void anOperatorEndsIt() {
        done(keeper, protect(keeper, true));
        world.log.apply(
                new VolumeCommand.ChangeReservations(
                        volume,
                        world.log.newest().volumes().get(volume).accessEpoch(),
                        new ReservationChange.Unprotect(false)));
        world.run(500 * MILLI);
        done(other, write(2));
        assertThat(keeper.events).contains("protection " + volume);
    }
}
