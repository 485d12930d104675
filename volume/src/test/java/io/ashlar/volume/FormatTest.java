package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationType;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.Front.Sent;
import io.ashlar.volume.rules.FenceRules;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A volume is emptied by one command, which is fenced as a write to all of it would be. */
class FormatTest {
    private static final long MILLI = FakeWorld.MILLI;

    private FakeWorld world;
    private VolumeId volume;

    @BeforeEach
    void start() {
        world = new FakeWorld(1, 3, VolumeSettings.defaults(), FenceRules.ALL);
        volume = world.log.createVolume(1 << 20, world.node(1).self, 0);
        world.start();
        world.run(2_000 * MILLI);
    }

    private IoRequest write(int value) {
        return Front.write(volume, 0, 4096, value);
    }

    private IoRequest format() {
        return new IoRequest.Format(volume);
    }

    private long layer() {
        return world.newest().volumes().get(volume).layer();
    }

    private byte read(Front front) {
        return front.sendUntilTaken(Front.read(volume, 0, 4096)).data()[0];
    }

    /** What was written before is gone, what comes after stays, and nobody hears an error. */
    @Test
    void whatIsWrittenMeanwhileIsHeldAndStays() {
        Front front = Front.login(world, 2, "host");
        front.sendUntilTaken(write(1));
        world.storage.delay = r -> r instanceof PgRequest.Write ? 25 * MILLI : MILLI / 10;
        Sent before = front.send(write(2));
        world.run(5 * MILLI);
        Sent format = front.send(format());
        world.run(5 * MILLI);
        Sent after = front.send(Front.write(volume, 8192, 4096, 3));
        front.await(after);
        assertThat(before.result).isEqualTo(IoResult.DONE);
        assertThat(format.result).isEqualTo(IoResult.DONE);
        assertThat(after.result).isEqualTo(IoResult.DONE);
        assertThat(read(front)).isZero();
        assertThat(front.sendUntilTaken(Front.read(volume, 8192, 4096)).data()[0])
                .isEqualTo((byte) 3);
        assertThat(layer()).isEqualTo(2);
    }

    /** The worst ghost of all: it must not take away what the host has written since. */
    @Test
    void aFormatThatComesLateByAnOldPathIsRefused() {
        Front old = Front.login(world, 2, "host");
        Front other = Front.login(world, 3, "host");
        old.sendUntilTaken(write(1));
        world.node(2).transport.stall(Lane.DATA, new NodeId(1), 3_000 * MILLI);
        Sent late = old.send(format());
        world.run(100 * MILLI);
        old.isAnswering = false; // its host gives it up
        assertThat(other.sendUntilTaken(format()).result).isEqualTo(IoResult.DONE);
        assertThat(other.sendUntilTaken(write(7)).result).isEqualTo(IoResult.DONE);
        assertThat(old.await(late).error()).isEqualTo(IoError.FENCED);
        world.run(5_000 * MILLI);
        assertThat(read(other)).isEqualTo((byte) 7);
        assertThat(layer()).isEqualTo(2);
    }

    /** Nor may a command of Raft of which nobody knew what became, when hosts had to go on. */
    @Test
    void aLateCommandFormatsNothing() {
        Front front = Front.login(world, 1, "host");
        front.sendUntilTaken(write(1));
        world.lateCommands = 1;
        world.lateNanosMin = 3_000 * MILLI;
        Sent lost = front.send(format());
        world.run(100 * MILLI);
        world.lateCommands = 0;
        assertThat(front.await(lost).error()).isEqualTo(IoError.FENCED);
        assertThat(front.sendUntilTaken(write(3)).result).isEqualTo(IoResult.DONE);
        world.run(10_000 * MILLI);
        assertThat(read(front)).isEqualTo((byte) 3);
        assertThat(layer()).isEqualTo(1);
    }

    /** An abort is answered when the volume is formatted, or never will be. */
    @Test
    void anAbortWaitsForTheOutcome() {
        Front front = Front.login(world, 2, "host");
        front.sendUntilTaken(write(1));
        world.messageDelayNanos = 0;
        world.lateCommands = 1;
        world.lateNanosMin = 40 * MILLI;
        world.lateNanos = 0;
        Sent format = front.send(format());
        world.run(10 * MILLI);
        boolean[] isAborted = new boolean[1];
        front.on(() -> front.association.abort(format.number, () -> isAborted[0] = true));
        world.run(10 * MILLI);
        assertThat(isAborted[0]).isFalse();
        world.lateCommands = 0;
        world.runUntil(() -> isAborted[0]);
        long decided = layer();
        world.run(5_000 * MILLI);
        assertThat(layer()).isEqualTo(decided);
    }

    /** What another host has reserved it has reserved against this, too. */
    @Test
    void reservationsHold() {
        Front holder = Front.login(world, 1, "holder");
        Front other = Front.login(world, 2, "other");
        Nexus nexus = new Nexus(holder.association.id().initiatorPort(), 1);
        holder.sendUntilTaken(write(1));
        for (ReservationChange change :
                List.of(
                        new ReservationChange.Register(nexus, true, 0, 5, false, List.of()),
                        new ReservationChange.Reserve(nexus, 5, ReservationType.WRITE_EXCLUSIVE))) {
            assertThat(
                            holder.sendUntilTaken(new IoRequest.ChangeReservations(volume, change))
                                    .result)
                    .isEqualTo(IoResult.DONE);
        }
        assertThat(other.sendUntilTaken(format()).error()).isEqualTo(IoError.RESERVATION_CONFLICT);
        assertThat(read(holder)).isEqualTo((byte) 1);
        assertThat(holder.sendUntilTaken(format()).result).isEqualTo(IoResult.DONE);
    }

    /** Two changes of layers do not meet: one of them comes again. */
    @Test
    void aSnapshotAndAFormatAreOneAfterTheOther() {
        Front front = Front.login(world, 2, "host");
        front.sendUntilTaken(write(1));
        List<Outcome> outcomes = new ArrayList<>();
        world.node(3)
                .volumes
                .snapshots()
                .change(
                        List.of(volume),
                        held -> SnapshotCommand.TakeSnapshots.at(held, "a", 0),
                        Runnable::run,
                        outcomes::add);
        assertThat(front.sendUntilTaken(format()).result).isEqualTo(IoResult.DONE);
        world.runUntil(() -> !outcomes.isEmpty());
        assertThat(outcomes.getFirst()).isInstanceOf(Outcome.Applied.class);
        assertThat(layer()).isEqualTo(3);
        assertThat(read(front)).isZero();
    }
}
