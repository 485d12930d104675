package io.ashlar.metadata.machine;

import static io.ashlar.metadata.machine.Fixture.STAMP;
import static io.ashlar.metadata.machine.Fixture.nodes;
import static io.ashlar.metadata.machine.Fixture.process;
import static io.ashlar.metadata.model.Outcome.Reason.EXISTS;
import static io.ashlar.metadata.model.Outcome.Reason.INVALID;
import static io.ashlar.metadata.model.Outcome.Reason.IN_USE;
import static io.ashlar.metadata.model.Outcome.Reason.NOT_FOUND;
import static io.ashlar.metadata.model.Outcome.Reason.STALE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Secret;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobCommand.ChangeJob.Wish;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.CopyPointRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A volume is wholly in one pool or wholly in the other, whatever comes in between (ADR 18). */
class PoolMoveRulesTest {
    private static final CopyPointKey KEY =
            new CopyPointKey.Clear(Secret.of("k".repeat(CopyPointRecord.KEY_BYTES)));

    private final Fixture cluster = Fixture.withPool();
    private final VolumeId one = new VolumeId(cluster.applied(cluster.volume("one", -1)));
    private final int other = createPool();

    private int createPool() {
        Placement group = new Placement(new NodeId(2), nodes(1, 2, 3));
        return (int)
                cluster.applied(new ClusterCommand.CreatePool("q", 3, 2, List.of(group, group)));
    }

    private VolumeRecord volume() {
        return cluster.state().volumes().get(one);
    }

    private long start() {
        return cluster.applied(new JobCommand.StartJob(JobKind.MovePool.to(one, other, 1), STAMP));
    }

    private long freeze(long job, boolean isLast) {
        return cluster.applied(
                new JobCommand.FreezeForMove(job, volume().accessEpoch(), KEY, isLast));
    }

    /** All groups of the new pool have copied a layer. */
    private void copy(long job, long layer) {
        cluster.applied(new JobCommand.FinishLayer(job, new PgId(other, 0), layer));
        cluster.applied(new JobCommand.FinishLayer(job, new PgId(other, 1), layer));
    }

    private void snapshot(String name) {
        cluster.applied(
                new SnapshotCommand.TakeSnapshots(
                        List.of(
                                new SnapshotCommand.TakeSnapshots.Part(
                                        one, volume().accessEpoch())),
                        name,
                        0));
    }

    /** Protects what a volume is to its hosts: only where its data lies is another. */
    @Test
    void itMovesWhenAllGroupsHaveTheLastLayer() {
        VolumeRecord before = volume();
        long job = start();
        copy(job, freeze(job, false));
        long last = freeze(job, true);
        assertThat(PoolMoves.isHeld(cluster.state(), volume())).isTrue();
        cluster.applied(new JobCommand.FinishLayer(job, new PgId(other, 0), last));
        assertThat(volume().pool()).isEqualTo(before.pool());
        cluster.applied(new JobCommand.FinishLayer(job, new PgId(other, 1), last));
        VolumeRecord now = volume();
        assertThat(now.pool()).isEqualTo(other);
        assertThat(now.base()).isEqualTo(1);
        assertThat(now.owner()).isEqualTo(before.owner());
        assertThat(now.accessEpoch()).isEqualTo(before.accessEpoch() + 1);
        assertThat(now.layer()).as("one that only the new pool knows").isEqualTo(last + 2);
        assertThat(now.layers().layers(one)).containsExactly(new LayerSpan(one, 1, last + 2));
        assertThat(now.identity()).isEqualTo(before.identity());
    }

    /**
     * Protects who sends a volume on as soon as it is there: nobody has ended the first job yet.
     */
    @Test
    void aVolumeThatHasArrivedCanMoveOnAtOnce() {
        long job = start();
        copy(job, freeze(job, true));
        assertThat(volume().pool()).isEqualTo(other);
        assertThat(cluster.state().jobs().all().get(job).isRunning()).isTrue();
        long back = cluster.applied(new JobCommand.StartJob(JobKind.MovePool.to(one, 1, 0), STAMP));
        assertThat(cluster.state().jobs().all().get(job).state()).isEqualTo(JobRecord.State.DONE);
        assertThat(cluster.state().jobs().all().get(back).isRunning()).isTrue();
        cluster.rejected(EXISTS, new JobCommand.StartJob(JobKind.MovePool.to(one, 1, 0), STAMP));
    }

    /**
     * Protects writes that another owner has admitted since: they are in no layer that was copied.
     */
    @Test
    void itStaysIfAnotherOwnerHasCome() {
        long job = start();
        copy(job, freeze(job, false));
        long last = freeze(job, true);
        cluster.applied(new VolumeCommand.TakeOwnership(one, 1, process(2, 20)));
        copy(job, last);
        assertThat(volume().pool()).isEqualTo(1);
        copy(job, freeze(job, true));
        assertThat(volume().pool()).isEqualTo(other);
    }

    /** Protects a volume's redundancy: its former pool frees the data when it has moved. */
    @Test
    void itStaysUntilTheGroupsThereAreComplete() {
        Placement alone = new Placement(new NodeId(1), nodes(1));
        int thin =
                (int) cluster.applied(new ClusterCommand.CreatePool("thin", 3, 1, List.of(alone)));
        long job =
                cluster.applied(new JobCommand.StartJob(JobKind.MovePool.to(one, thin, 0), STAMP));
        var group = new PgId(thin, 0);
        cluster.applied(new JobCommand.FinishLayer(job, group, freeze(job, true)));
        assertThat(volume().pool()).isEqualTo(1);
        assertThat(PoolMoves.isHeld(cluster.state(), volume())).isFalse();

        cluster.applied(new ClusterCommand.SetReplicas(thin, 1, 1));
        cluster.applied(new JobCommand.FinishLayer(job, group, freeze(job, true)));
        assertThat(volume().pool()).isEqualTo(thin);
    }

    /** Protects a snapshot that is locked after its volume has begun to move to a weaker pool. */
    @Test
    void aLockedSnapshotDoesNotArriveInAWeakerPool() {
        cluster.applied(new ClusterCommand.SetReplicas(other, 1, 1));
        long job = start();
        cluster.applied(new LockCommand.TakeLocked(Tenants.snapshot(one, "kept"), 3600));
        long last = freeze(job, true);
        copy(job, 1);
        copy(job, last);
        assertThat(volume().pool()).isEqualTo(1);
    }

    /** Protects the parity of a locked snapshot: what was copied keeps the old code for a while. */
    @Test
    void aLockedSnapshotWaitsUntilStripesHaveTheStrongerCode() {
        cluster.applied(
                new ClusterCommand.SetCoding(other, Optional.of(new ErasureCode(2, 1)), 60));
        long job = start();
        cluster.applied(new LockCommand.TakeLocked(Tenants.snapshot(one, "kept"), 3600));
        cluster.applied(new ClusterCommand.SetCoding(other, Optional.empty(), 60));
        long last = freeze(job, true);
        copy(job, 1);
        copy(job, last);
        assertThat(volume().pool()).isEqualTo(1);

        long revision = cluster.state().pools().get(other).coding().revision();
        for (var group : cluster.state().groupsOf(other)) {
            cluster.applied(
                    new ClusterCommand.ReportStripes(group.id(), group.primaryEpoch(), revision));
        }
        copy(job, freeze(job, true));
        assertThat(volume().pool()).isEqualTo(other);
    }

    /** Protects writes that the owner has admitted since it saw the job paused. */
    @Test
    void aPauseEndsTheHoldForGood() {
        long job = start();
        long last = freeze(job, true);
        cluster.applied(new JobCommand.ChangeJob(job, Wish.PAUSE, STAMP));
        assertThat(PoolMoves.isHeld(cluster.state(), volume())).isFalse();
        cluster.applied(new JobCommand.ChangeJob(job, Wish.RESUME, STAMP));
        assertThat(PoolMoves.isHeld(cluster.state(), volume())).isFalse();
        copy(job, last);
        assertThat(volume().pool()).isEqualTo(1);
    }

    /** Protects the last writes: a group's word on one layer says nothing of the next. */
    @Test
    void aLateWordOnAFormerLayerDoesNotCount() {
        long job = start();
        long first = freeze(job, false);
        copy(job, first);
        freeze(job, true);
        copy(job, first);
        assertThat(volume().pool()).isEqualTo(1);
        cluster.rejected(IN_USE, new JobCommand.FreezeForMove(job, 1, KEY, true));
    }

    /** Protects snapshots: they are copied in their order, also those taken meanwhile. */
    @Test
    void snapshotsComeAlong() {
        snapshot("a");
        cluster.applied(new SnapshotCommand.RollBack(one, 1, 1, "b", 0));
        long job = start();
        cluster.rejected(IN_USE, new SnapshotCommand.DeleteSnapshot(one, 1));
        copy(job, 1);
        snapshot("c");
        copy(job, 2);
        copy(job, 3);
        cluster.applied(new SnapshotCommand.DeleteSnapshot(one, 1));
        copy(job, freeze(job, true));
        assertThat(volume().pool()).isEqualTo(other);
        assertThat(volume().layers().snapshots().values())
                .extracting(snapshot -> snapshot.layers(one))
                .containsExactly(
                        List.of(new LayerSpan(one, 1, 2)), List.of(new LayerSpan(one, 1, 3)));
    }

    /** Protects clones: they read where their source lies. */
    @Test
    void aVolumeThatOthersRestOnStays() {
        snapshot("a");
        long job = start();
        Command clone = new SnapshotCommand.CloneVolume("clone", one, 1, process(1, 10), -1);
        cluster.rejected(IN_USE, clone);
        cluster.applied(new JobCommand.ChangeJob(job, Wish.CANCEL, STAMP));
        cluster.applied(clone);
        assertThat(
                        cluster.rejected(
                                IN_USE,
                                new JobCommand.StartJob(JobKind.MovePool.to(one, other, 0), STAMP)))
                .contains("flatten clone");
    }

    /** Protects operators from waiting for nothing. */
    @Test
    void whatCannotBeIsRefused() {
        cluster.rejected(INVALID, new JobCommand.StartJob(JobKind.MovePool.to(one, 1, 0), STAMP));
        cluster.rejected(
                INVALID, new JobCommand.StartJob(JobKind.MovePool.to(one, other, 2), STAMP));
        cluster.rejected(NOT_FOUND, new JobCommand.FreezeForMove(7, 1, KEY, true));
        long job = start();
        cluster.rejected(STALE, new JobCommand.FreezeForMove(job, 2, KEY, true));
        cluster.applied(new JobCommand.ChangeJob(job, Wish.CANCEL, STAMP));
        cluster.rejected(NOT_FOUND, new JobCommand.FreezeForMove(job, 1, KEY, true));
        cluster.rejected(NOT_FOUND, new JobCommand.FinishLayer(job, new PgId(other, 0), 1));
    }
}
