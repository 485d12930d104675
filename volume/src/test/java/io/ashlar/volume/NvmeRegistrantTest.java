package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.AccessKind;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationType;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.Front.Sent;
import io.ashlar.volume.rules.FenceRules;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** F4 for an NVMe host, which is one registrant through all its controllers on all nodes. */
class NvmeRegistrantTest {
    private static final long MILLI = FakeWorld.MILLI;
    private static final String HOST_ID = "0a".repeat(16);
    private static final Nexus HOST = Nexus.ofNvmeHost(HOST_ID);
    private static final ReservationType TYPE = ReservationType.EXCLUSIVE_ACCESS;

    private FakeWorld world;
    private VolumeId volume;
    private Front first;
    private Front scsi;
    private Nexus scsiNexus;
    private int controllers;

    @BeforeEach
    void start() {
        world = new FakeWorld(1, 3, VolumeSettings.defaults(), FenceRules.ALL);
        volume = world.log.createVolume(1 << 20, world.node(1).self, 0);
        world.start();
        world.run(2_000 * MILLI);
        first = controller(2);
        scsi = Front.login(world, 3, "scsi");
        scsiNexus = new Nexus(scsi.association.id().initiatorPort(), 3);
        done(first, change(new ReservationChange.Register(HOST, false, 0, 1, false, List.of())));
        done(
                scsi,
                change(new ReservationChange.Register(scsiNexus, false, 0, 2, false, List.of())));
    }

    private Front controller(int node) {
        return Front.connect(world, node, "nvme", HOST_ID, ++controllers);
    }

    private IoRequest change(ReservationChange change) {
        return new IoRequest.ChangeReservations(volume, change);
    }

    private IoRequest reserve() {
        return change(new ReservationChange.Reserve(HOST, 1, TYPE));
    }

    private IoRequest write(int value) {
        return Front.write(volume, 0, 4096, value);
    }

    private int value() {
        return world.storage.chunk(new ChunkId(volume, 1, 0))[0];
    }

    private static void done(Front front, IoRequest request) {
        assertThat(front.sendUntilTaken(request).result).isEqualTo(IoResult.DONE);
    }

    private static void conflicts(Front front, IoRequest request) {
        assertThat(front.sendUntilTaken(request).error()).isEqualTo(IoError.RESERVATION_CONFLICT);
    }

    @Test
    void itsReservationHoldsAcrossNodesReconnectsAndOwners() {
        done(first, reserve());
        first.on(() -> first.association.close(() -> {}));
        Front stranger = Front.connect(world, 2, "stranger", "0b".repeat(16), 99);
        for (int node = 1; node <= 3; node++) {
            Front again = controller(node);
            done(again, write(node));
            assertThat(again.association.isPermitted(volume, AccessKind.WRITE)).isTrue();
            conflicts(scsi, write(9));
            conflicts(stranger, write(9));
            world.log.move(volume, world.node(node % 3 + 1).self);
        }
        assertThat(value()).isEqualTo(3);
    }

    @Test
    void aScsiReservationBindsItOnEveryNode() {
        done(scsi, change(new ReservationChange.Reserve(scsiNexus, 2, TYPE)));
        for (int node = 1; node <= 3; node++) {
            Front path = controller(node);
            conflicts(path, write(1));
            conflicts(path, Front.read(volume, 0, 4096));
            conflicts(path, reserve());
        }
    }

    @Test
    void anIscsiInitiatorIsNeverTakenForIt() {
        done(first, reserve());
        conflicts(Front.login(world, 2, Nexus.controllerPort(HOST_ID, 1)), write(9));
    }

    @Test
    void preemptAndAbortReachesAControllerThatDidNotRegister() {
        done(first, reserve());
        Front second = controller(3);
        done(second, write(1));
        world.storage.delay =
                request -> request instanceof PgRequest.Write ? 3_000 * MILLI : MILLI / 10;
        Sent inFlight = second.send(write(7));
        Sent behind = second.send(write(8));
        world.run(500 * MILLI);
        Sent preemption =
                scsi.send(change(new ReservationChange.Preempt(scsiNexus, 2, 1, TYPE, true)));
        world.run(1_000 * MILLI);
        assertThat(preemption.isAnswered()).isFalse();
        assertThat(behind.error()).isEqualTo(IoError.ABORTED);
        assertThat(scsi.await(preemption).result).isEqualTo(IoResult.DONE);
        assertThat(value()).isEqualTo(7);
        assertThat(second.await(inFlight).result).isEqualTo(IoResult.DONE);
        world.run(100 * MILLI);
        assertThat(first.events).contains("reservations PREEMPTED");
        assertThat(second.events).contains("reservations PREEMPTED");
        conflicts(first, write(9));
    }

    /** The host releases and acquires on another path; then the first Release arrives. */
    @ParameterizedTest
    @CsvSource({"2,true", "2,false", "3,true", "3,false"})
    void aLateReleaseOnAnAbandonedPathHasNoEffect(int node, boolean hasEvents) {
        IoRequest release = change(new ReservationChange.Release(HOST, 1, TYPE));
        done(first, reserve());
        first.hasEvents = hasEvents;
        first.isAnswering = false;
        Front second = controller(node);
        done(second, release);
        done(second, reserve());
        for (int i = 0; i < 3; i++) {
            world.run(1_000 * MILLI);
            first.on(() -> first.connection.received(0, true));
        }
        first.send(release);
        world.run(15_000 * MILLI);
        conflicts(scsi, write(9));
    }
}
