package io.ashlar.metadata.healing;

import static io.ashlar.metadata.model.Outcome.Reason.INVALID;
import static io.ashlar.metadata.model.Outcome.Reason.IN_USE;
import static io.ashlar.metadata.model.Outcome.Reason.NOT_FOUND;
import static io.ashlar.metadata.model.Outcome.Reason.STALE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.SpanJoins;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A volume's limits depend on the snapshots and clones that exist, whatever was deleted. */
class VolumeHistoryTest {
    private final Fixture cluster = Fixture.withPool();
    private final VolumeId one = new VolumeId(cluster.applied(cluster.volume("one", -1)));

    @Test
    void aThousandRollbacksLeaveOneSpan() {
        for (int round = 0; round < 1000; round++) {
            long layer = snapshot(one, "s");
            cluster.applied(new SnapshotCommand.RollBack(one, 1, layer, "kept", 0));
            cluster.applied(new SnapshotCommand.DeleteSnapshot(one, layer));
            cluster.applied(new SnapshotCommand.DeleteSnapshot(one, layer + 1));
            cluster.applied(join(one));
        }
        assertThat(spans(one)).containsExactly(new LayerSpan(one, 1, 2001));
    }

    @Test
    void spansAreNotJoinedAcrossALayerThatIsRead() {
        long layer = snapshot(one, "s");
        cluster.applied(new SnapshotCommand.RollBack(one, 1, layer, "kept", 0));
        assertThat(join(one).vacancies()).isEmpty();
        VolumeId clone = clone("clone", one, layer + 1);
        cluster.applied(new SnapshotCommand.DeferSnapshotDeletion(one, layer + 1));
        assertThat(join(one).vacancies()).isEmpty();
        cluster.applied(new VolumeCommand.DeleteVolume(clone, 1));
        assertThat(join(one).vacancies()).containsExactly(new LayerSpan(one, 2, 2, 0, 0));
    }

    @Test
    void theEndOfAShrinkIsKeptAndEqualEndsAreJoined() {
        // Protects a recovery from an earlier state, which hides what lies beyond that end.
        long bytes = volume(one).bytes();
        for (int i = 0; i < 2 * Limits.SPANS_MAX; i++) {
            cluster.applied(new VolumeCommand.ShrinkVolume(one, 1, bytes, 8192, "", 0));
            cluster.applied(new VolumeCommand.GrowVolume(one, 8192, bytes));
            cluster.applied(join(one));
        }
        long newest = volume(one).layer();
        assertThat(spans(one))
                .containsExactly(
                        new LayerSpan(one, newest, newest),
                        new LayerSpan(one, 1, newest - 1, 0, 2));
    }

    @Test
    void aJoinAcrossTheEndOfAShrinkIsStillApplied() {
        // Protects the replay of a log that 0.4.0 wrote.
        cluster.applied(new VolumeCommand.ShrinkVolume(one, 1, volume(one).bytes(), 8192, "", 0));
        VolumeCommand.JoinSpans none = join(one);
        cluster.applied(
                new VolumeCommand.JoinSpans(
                        one, none.pool(), none.groups(), List.of(new LayerSpan(one, 1, 1, 0, 2))));
        assertThat(spans(one)).containsExactly(new LayerSpan(one, 1, 2));
    }

    @Test
    void aJoinThatMissesTheGroupsOfASplitIsRefused() {
        cluster.applied(new SnapshotCommand.Revert(one, 1, snapshot(one, "s")));
        VolumeCommand.JoinSpans join = join(one);
        cluster.applied(new ClusterCommand.SplitPool(join.pool(), 2 * join.groups()));
        cluster.rejected(STALE, join);
    }

    @Test
    void aDeletedVolumeIsKeptUntilItsLastDependentIsGone() {
        long layer = snapshot(one, "s");
        cluster.applied(new VolumeCommand.DeferVolumeDeletion(one, 1, 5));
        cluster.applied(cluster.volume("one", -1));
        cluster.rejected(NOT_FOUND, new VolumeCommand.RestoreVolume(one, "again"));
        cluster.rejected(IN_USE, new VolumeCommand.PurgeVolume(one, 5));
        assertThat(due()).isEmpty();

        VolumeId clone = clone("clone", one, layer);
        cluster.applied(new SnapshotCommand.DeferSnapshotDeletion(one, layer));
        cluster.rejected(IN_USE, new VolumeCommand.PurgeVolume(one, 5));
        assertThat(due()).isEmpty();

        cluster.applied(new VolumeCommand.DeferVolumeDeletion(clone, 1, 6));
        due().forEach(cluster::applied);
        assertThat(cluster.state().volumes()).doesNotContainKeys(one, clone);
    }

    @Test
    void aCloneOfManyDeletedVolumesIsFlattenedUnlessThatIsCancelled() {
        VolumeId last = one;
        for (int i = 0; i < DeletedVolumes.DELETED_SPANS_MAX; i++) {
            assertThat(due()).isEmpty();
            VolumeId source = last;
            last = clone("clone" + i, source, 0);
            cluster.applied(new VolumeCommand.DeferVolumeDeletion(source, 1, 5));
        }
        assertThat(due())
                .containsExactly(
                        new JobCommand.StartJob(new JobKind.Flatten(last, 2), Fixture.STAMP));
        long job = cluster.applied(due().getFirst());
        assertThat(due()).isEmpty();
        cluster.applied(
                new JobCommand.ChangeJob(job, JobCommand.ChangeJob.Wish.CANCEL, Fixture.STAMP));
        assertThat(due()).isEmpty();
    }

    @Test
    void aDirectCloneFreezesItsSourceWithoutASnapshot() {
        VolumeId clone = clone("clone", one, 0);
        assertThat(volume(one).layer()).isEqualTo(2);
        assertThat(volume(one).layers().snapshots()).isEmpty();
        assertThat(volume(clone).layers().below()).containsExactly(new LayerSpan(one, 1, 1));
    }

    @Test
    void aCreationWithABadLabelCreatesNothing() {
        var bad = new TreeMap<>(Map.of("no key", "x"));
        cluster.rejected(INVALID, cluster.volume("two", -1).withLabels(bad));
        cluster.rejected(INVALID, new SnapshotCommand.CreateLabeled(take(one, "s"), bad));
        assertThat(cluster.state().volumes()).containsOnlyKeys(one);
        assertThat(volume(one).layer()).isEqualTo(1);
    }

    private List<Command> due() {
        return DeletedVolumes.step(cluster.state(), Fixture.STAMP, 10);
    }

    private VolumeCommand.JoinSpans join(VolumeId id) {
        Pool pool = cluster.state().pools().get(volume(id).pool());
        return new VolumeCommand.JoinSpans(
                id,
                pool.id(),
                pool.pgCount(),
                SpanJoins.expected(id, cluster.state().readersOf(id)));
    }

    private static Command take(VolumeId id, String name) {
        return new SnapshotCommand.TakeSnapshots(
                List.of(new SnapshotCommand.TakeSnapshots.Part(id, 1)), name, 0);
    }

    private long snapshot(VolumeId id, String name) {
        cluster.applied(take(id, name));
        return volume(id).layer() - 1;
    }

    private VolumeId clone(String name, VolumeId source, long layer) {
        return new VolumeId(
                cluster.applied(
                        new SnapshotCommand.CreateClone(
                                name,
                                source,
                                layer,
                                1,
                                new UUID(1, 2),
                                0,
                                volume(source).owner(),
                                -1,
                                false,
                                new TreeMap<>())));
    }

    private List<LayerSpan> spans(VolumeId id) {
        return volume(id).layers().layers(id);
    }

    private VolumeRecord volume(VolumeId id) {
        return cluster.state().volumes().get(id);
    }
}
