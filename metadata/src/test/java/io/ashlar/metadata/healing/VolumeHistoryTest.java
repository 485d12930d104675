package io.ashlar.metadata.healing;

import static io.ashlar.metadata.command.Outcome.Reason.INVALID;
import static io.ashlar.metadata.command.Outcome.Reason.IN_USE;
import static io.ashlar.metadata.command.Outcome.Reason.NOT_FOUND;
import static io.ashlar.metadata.command.Outcome.Reason.STALE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.Fixture;
import io.ashlar.metadata.state.JobKind;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.Pool;
import io.ashlar.metadata.state.SpanJoins;
import io.ashlar.metadata.state.VolumeRecord;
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
            cluster.applied(new Command.RollBack(one, 1, layer, "kept", 0));
            cluster.applied(new Command.DeleteSnapshot(one, layer));
            cluster.applied(new Command.DeleteSnapshot(one, layer + 1));
            cluster.applied(join(one));
        }
        assertThat(spans(one)).containsExactly(new LayerSpan(one, 1, 2001));
    }

    @Test
    void spansAreNotJoinedAcrossALayerThatIsRead() {
        long layer = snapshot(one, "s");
        cluster.applied(new Command.RollBack(one, 1, layer, "kept", 0));
        assertThat(join(one).vacancies()).isEmpty();
        VolumeId clone = clone("clone", one, layer + 1);
        cluster.applied(new Command.DeferSnapshotDeletion(one, layer + 1));
        assertThat(join(one).vacancies()).isEmpty();
        cluster.applied(new Command.DeleteVolume(clone, 1));
        assertThat(join(one).vacancies()).containsExactly(new LayerSpan(one, 2, 2, 0, 0));
    }

    @Test
    void theEndOfAShrinkIsKeptAndEqualEndsAreJoined() {
        // Protects a recovery from an earlier state, which hides what lies beyond that end.
        long bytes = volume(one).bytes();
        for (int i = 0; i < 2 * Limits.SPANS_MAX; i++) {
            cluster.applied(new Command.ShrinkVolume(one, 1, bytes, 8192, "", 0));
            cluster.applied(new Command.GrowVolume(one, 8192, bytes));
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
        cluster.applied(new Command.ShrinkVolume(one, 1, volume(one).bytes(), 8192, "", 0));
        Command.JoinSpans none = join(one);
        cluster.applied(
                new Command.JoinSpans(
                        one, none.pool(), none.groups(), List.of(new LayerSpan(one, 1, 1, 0, 2))));
        assertThat(spans(one)).containsExactly(new LayerSpan(one, 1, 2));
    }

    @Test
    void aJoinThatMissesTheGroupsOfASplitIsRefused() {
        cluster.applied(new Command.Revert(one, 1, snapshot(one, "s")));
        Command.JoinSpans join = join(one);
        cluster.applied(new Command.SplitPool(join.pool(), 2 * join.groups()));
        cluster.rejected(STALE, join);
    }

    @Test
    void aDeletedVolumeIsKeptUntilItsLastDependentIsGone() {
        long layer = snapshot(one, "s");
        cluster.applied(new Command.DeferVolumeDeletion(one, 1, 5));
        cluster.applied(cluster.volume("one", -1));
        cluster.rejected(NOT_FOUND, new Command.RestoreVolume(one, "again"));
        cluster.rejected(IN_USE, new Command.PurgeVolume(one, 5));
        assertThat(due()).isEmpty();

        VolumeId clone = clone("clone", one, layer);
        cluster.applied(new Command.DeferSnapshotDeletion(one, layer));
        cluster.rejected(IN_USE, new Command.PurgeVolume(one, 5));
        assertThat(due()).isEmpty();

        cluster.applied(new Command.DeferVolumeDeletion(clone, 1, 6));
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
            cluster.applied(new Command.DeferVolumeDeletion(source, 1, 5));
        }
        assertThat(due())
                .containsExactly(new Command.StartJob(new JobKind.Flatten(last, 2), Fixture.STAMP));
        long job = cluster.applied(due().getFirst());
        assertThat(due()).isEmpty();
        cluster.applied(new Command.ChangeJob(job, Command.ChangeJob.Wish.CANCEL, Fixture.STAMP));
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
        cluster.rejected(INVALID, new Command.CreateLabeled(cluster.volume("two", -1), bad));
        cluster.rejected(INVALID, new Command.CreateLabeled(take(one, "s"), bad));
        assertThat(cluster.state().volumes()).containsOnlyKeys(one);
        assertThat(volume(one).layer()).isEqualTo(1);
    }

    private List<Command> due() {
        return DeletedVolumes.step(cluster.state(), Fixture.STAMP, 10);
    }

    private Command.JoinSpans join(VolumeId id) {
        Pool pool = cluster.state().pools().get(volume(id).pool());
        return new Command.JoinSpans(
                id,
                pool.id(),
                pool.pgCount(),
                SpanJoins.expected(id, cluster.state().readersOf(id)));
    }

    private static Command take(VolumeId id, String name) {
        return new Command.TakeSnapshots(List.of(new Command.TakeSnapshots.Part(id, 1)), name, 0);
    }

    private long snapshot(VolumeId id, String name) {
        cluster.applied(take(id, name));
        return volume(id).layer() - 1;
    }

    private VolumeId clone(String name, VolumeId source, long layer) {
        return new VolumeId(
                cluster.applied(
                        new Command.CreateClone(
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
