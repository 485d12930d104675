package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.Front.Sent;
import io.ashlar.volume.rules.FenceRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What is flushed, or frozen by a snapshot, is on stable storage in every group of the volume. */
class DurabilityTest {
    private static final long MILLI = FakeWorld.MILLI;

    private FakeWorld world;
    private VolumeId cached;
    private VolumeId sync;

    @BeforeEach
    void start() {
        world = new FakeWorld(1, 3, VolumeSettings.defaults(), FenceRules.ALL);
        cached = world.log.createVolume(1 << 20, world.node(1).self, 0);
        world.log.replicate(cached);
        sync = world.log.createVolume(1 << 20, world.node(1).self, 1);
        world.start();
        world.run(2_000 * MILLI);
    }

    private List<PgId> forced() {
        return world.storage.applied.stream()
                .filter(PgRequest.Force.class::isInstance)
                .map(PgRequest::pg)
                .toList();
    }

    /** Another owner may have written to any group, so each is asked. */
    @Test
    void aFlushForcesEveryGroupOnce() {
        Front front = Front.login(world, 2, "host");
        front.await(front.send(Front.write(cached, 0, 4096, 1)));
        assertThat(forced()).isEmpty();
        Sent flush = front.await(front.send(new IoRequest.Flush(cached)));
        assertThat(flush.result).isEqualTo(IoResult.DONE);
        assertThat(forced()).hasSize(FakeLog.PG_COUNT).doesNotHaveDuplicates();
    }

    /** A volume that is always on stable storage pays nothing for this. */
    @Test
    void aFlushOfASyncVolumeAsksNobody() {
        Front front = Front.login(world, 1, "host");
        front.await(front.send(Front.write(sync, 0, 4096, 1)));
        front.await(front.send(new IoRequest.Flush(sync)));
        front.await(front.send(write(sync, true)));
        assertThat(forced()).isEmpty();
    }

    private static IoRequest write(VolumeId volume, boolean forceUnitAccess) {
        return new IoRequest.Write(volume, 8192, Payload.of(new byte[4096]), forceUnitAccess);
    }

    /** Journals rely on it. */
    @Test
    void aWriteWithForceUnitAccessIsForcedBeforeItsAnswer() {
        Front front = Front.login(world, 1, "host");
        front.await(front.send(write(cached, false)));
        assertThat(forced()).isEmpty();
        world.storage.delay = r -> r instanceof PgRequest.Force ? 50 * MILLI : MILLI / 10;
        Sent write = front.send(write(cached, true));
        world.run(30 * MILLI);
        assertThat(write.isAnswered()).isFalse();
        front.await(write);
        assertThat(write.result).isEqualTo(IoResult.DONE);
        assertThat(forced()).hasSize(FakeLog.PG_COUNT);
    }

    /** A group that cannot force now is asked until it has. */
    @Test
    void aFlushWaitsForAGroupThatIsBusy() {
        Front front = Front.login(world, 1, "host");
        world.storage.answer =
                r ->
                        r instanceof PgRequest.Force && r.pg().index() == 2
                                ? new PgReply.Busy("it has no primary")
                                : null;
        Sent first = front.send(new IoRequest.Flush(cached));
        world.run(200 * MILLI);
        front.await(front.send(write(cached, false)));
        Sent second = front.send(new IoRequest.Flush(cached));
        world.run(200 * MILLI);
        assertThat(first.isAnswered() || second.isAnswered()).isFalse();
        world.storage.answer = _ -> null;
        front.await(first);
        front.await(second);
        assertThat(first.result).isEqualTo(IoResult.DONE);
        assertThat(second.result).isEqualTo(IoResult.DONE);
        // The write came after the first flush began, so its group is fsynced again.
        assertThat(forced()).hasSize(FakeLog.PG_COUNT + 1);
    }

    /** A parent may have answered after the split, for its own chunks alone. */
    @Test
    void aFlushDuringASplitIsRepeatedForTheNewGroups() {
        Front front = Front.login(world, 1, "host");
        world.storage.delay = r -> r instanceof PgRequest.Force ? 50 * MILLI : MILLI / 10;
        Sent flush = front.send(new IoRequest.Flush(cached));
        world.run(10 * MILLI);
        world.log.split();
        front.await(flush);
        assertThat(Set.copyOf(forced())).hasSize(2 * FakeLog.PG_COUNT);
    }

    /** A pool may have thousands of groups. Only an owner's first flush needs all of them. */
    @Test
    void aLaterFlushVisitsOnlyTheGroupsThatWereWritten() {
        Front front = Front.login(world, 1, "host");
        front.await(front.send(new IoRequest.Flush(cached)));
        front.await(front.send(new IoRequest.Flush(cached)));
        assertThat(forced()).hasSize(FakeLog.PG_COUNT);
        front.await(front.send(write(cached, false)));
        front.await(front.send(new IoRequest.Flush(cached)));
        assertThat(forced()).hasSize(FakeLog.PG_COUNT + 1);
    }

    /** A loss of power must not change what a snapshot shows. */
    @Test
    void whatASnapshotFreezesIsForcedBefore() {
        Front front = Front.login(world, 1, "host");
        front.await(front.send(Front.write(cached, 0, 4096, 1)));
        world.storage.delay = r -> r instanceof PgRequest.Force ? 50 * MILLI : MILLI / 10;
        List<Outcome> outcomes = new ArrayList<>();
        world.node(3)
                .volumes
                .snapshots()
                .change(
                        List.of(cached),
                        held -> SnapshotCommand.TakeSnapshots.at(held, "s", 0),
                        Runnable::run,
                        outcomes::add);
        world.run(30 * MILLI);
        assertThat(world.newest().volumes().get(cached).layer()).isEqualTo(1);
        world.runUntil(() -> !outcomes.isEmpty());
        assertThat(outcomes.getFirst()).isInstanceOf(Outcome.Applied.class);
        assertThat(forced()).hasSize(FakeLog.PG_COUNT);
        assertThat(world.newest().volumes().get(cached).layer()).isEqualTo(2);
    }
}
