package io.ashlar.metadata.machine;

import static io.ashlar.metadata.machine.Fixture.process;
import static io.ashlar.metadata.model.Outcome.Reason.EXISTS;
import static io.ashlar.metadata.model.Outcome.Reason.INVALID;
import static io.ashlar.metadata.model.Outcome.Reason.IN_USE;
import static io.ashlar.metadata.model.Outcome.Reason.NOT_FOUND;
import static io.ashlar.metadata.model.Outcome.Reason.STALE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand.TakeSnapshots.Part;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What snapshots, rollbacks and clones show, and what keeps their data from being deleted. */
class SnapshotRulesTest {
    private final Fixture cluster = Fixture.withPool();
    private final VolumeId one = new VolumeId(cluster.applied(cluster.volume("one", -1)));
    private final VolumeId two = new VolumeId(cluster.applied(cluster.volume("two", -1)));

    private Command take(String name, VolumeId... volumes) {
        return new SnapshotCommand.TakeSnapshots(
                java.util.Arrays.stream(volumes).map(volume -> new Part(volume, 1)).toList(),
                name,
                1_000);
    }

    private VolumeLayers layers(VolumeId volume) {
        return cluster.state().volumes().get(volume).layers();
    }

    private static LayerSpan span(VolumeId volume, long first, long last) {
        return new LayerSpan(volume, first, last);
    }

    /** A snapshot of several volumes is of one moment, or there is none. */
    @Test
    void aGroupIsFrozenWholeOrNotAtAll() {
        cluster.applied(take("a", one, two));
        assertThat(layers(one).newest()).isEqualTo(2);
        assertThat(layers(two).newest()).isEqualTo(2);
        cluster.applied(take("b", two));
        cluster.rejected(EXISTS, take("b", one, two));
        assertThat(layers(one).newest()).isEqualTo(2);
        cluster.rejected(INVALID, take("c", one, one));
        cluster.rejected(INVALID, take("no name", one));
        cluster.rejected(INVALID, take("c"));
        cluster.rejected(NOT_FOUND, take("c", one, new VolumeId(99)));
    }

    /** Its owner holds writes under its epoch; another owner may have admitted some since. */
    @Test
    void aSnapshotIsTakenUnderTheOwnersEpochOnly() {
        cluster.applied(new VolumeCommand.TakeOwnership(one, 1, process(2, 20)));
        cluster.rejected(STALE, take("late", one));
        cluster.applied(take("other", two));
        cluster.rejected(STALE, new SnapshotCommand.RollBack(one, 1, 1, "safe", 0));
    }

    @Test
    void eachSnapshotShowsItsLayersAndThoseBefore() {
        cluster.applied(take("a", one));
        cluster.applied(take("b", one));
        assertThat(layers(one).snapshotNamed("a").orElseThrow().layers(one))
                .containsExactly(span(one, 1, 1));
        assertThat(layers(one).snapshotNamed("b").orElseThrow().layers(one))
                .containsExactly(span(one, 1, 2));
        assertThat(layers(one).beneath(one)).containsExactly(span(one, 1, 2));
    }

    /** All chunks of a volume are looked through for what is left over: not for each snapshot. */
    @Test
    void takingASnapshotLeavesNothingOverAndDeletingOneMay() {
        VolumeLayers first = layers(one);
        cluster.applied(take("a", one));
        VolumeLayers frozen = layers(one);
        cluster.applied(take("b", one));
        VolumeLayers twice = layers(one);
        assertThat(frozen.areOnlyFrozenSince(first)).isTrue();
        assertThat(twice.areOnlyFrozenSince(first)).isTrue();
        assertThat(twice.areOnlyFrozenSince(twice)).isFalse();
        cluster.applied(new SnapshotCommand.DeleteSnapshot(one, 1));
        assertThat(layers(one).areOnlyFrozenSince(twice)).isFalse();
        assertThat(layers(one).areOnlyFrozenSince(frozen)).isFalse();
        cluster.applied(new SnapshotCommand.FormatVolume(one, 1, 3));
        assertThat(layers(one).areOnlyFrozenSince(first)).isFalse();
    }

    /** Nothing is lost by a rollback: what was there before has a snapshot of its own. */
    @Test
    void aRollbackShowsTheSnapshotAgainAndKeepsWhatWas() {
        cluster.applied(take("a", one));
        cluster.applied(take("b", one));
        cluster.applied(new SnapshotCommand.RollBack(one, 1, 1, "before", 5));
        assertThat(layers(one).newest()).isEqualTo(4);
        assertThat(layers(one).beneath(one)).containsExactly(span(one, 1, 1));
        assertThat(layers(one).snapshotNamed("before").orElseThrow().layers(one))
                .containsExactly(span(one, 1, 3));
        cluster.applied(take("c", one));
        assertThat(layers(one).beneath(one)).containsExactly(span(one, 4, 4), span(one, 1, 1));
        cluster.rejected(EXISTS, new SnapshotCommand.RollBack(one, 1, 1, "c", 5));
        cluster.rejected(NOT_FOUND, new SnapshotCommand.RollBack(one, 1, 9, "d", 5));
        cluster.applied(new SnapshotCommand.DeleteSnapshot(one, 1));
        assertThat(layers(one).beneath(one)).containsExactly(span(one, 4, 4), span(one, 1, 1));
    }

    /** Snapshots and clones go on showing what they did; the volume shows nothing of it. */
    @Test
    void aFormattedVolumeIsEmptyAndItsSnapshotsAreNot() {
        cluster.applied(take("a", one));
        VolumeId clone =
                new VolumeId(
                        cluster.applied(
                                new SnapshotCommand.CloneVolume(
                                        "clone", one, 1, process(1, 10), -1)));
        cluster.applied(new SnapshotCommand.FormatVolume(one, 1, 2));
        assertThat(layers(one).layers(one)).containsExactly(span(one, 3, 3));
        assertThat(layers(one).beneath(one)).isEmpty();
        assertThat(layers(one).snapshotNamed("a").orElseThrow().layers(one))
                .containsExactly(span(one, 1, 1));
        assertThat(layers(clone).below()).containsExactly(span(one, 1, 1));
        cluster.applied(new SnapshotCommand.RollBack(one, 1, 1, "empty", 5));
        assertThat(layers(one).beneath(one)).containsExactly(span(one, 1, 1));
        assertThat(layers(one).snapshotNamed("empty").orElseThrow().layers(one))
                .containsExactly(span(one, 3, 3));
    }

    private Command shrink(long from, long bytes, String keep) {
        return new VolumeCommand.ShrinkVolume(one, 1, from, bytes, keep, 5);
    }

    /** What lay beyond the end must not come back when the volume grows; snapshots have it. */
    @Test
    void aSmallerVolumeShowsNothingBeyondItsEndAnyMore() {
        cluster.applied(take("a", one));
        cluster.applied(shrink(1 << 30, (8 << 20) + 12_288, "larger"));
        LayerSpan within = span(one, 1, 2).until(2, 3);
        assertThat(layers(one).layers(one)).containsExactly(span(one, 3, 3), within);
        assertThat(layers(one).snapshotNamed("a").orElseThrow().layers(one))
                .containsExactly(span(one, 1, 1));
        SnapshotRecord larger = layers(one).snapshotNamed("larger").orElseThrow();
        assertThat(larger.bytes()).isEqualTo(1 << 30);
        assertThat(larger.layers(one)).containsExactly(span(one, 1, 2));
        cluster.applied(new VolumeCommand.GrowVolume(one, (8 << 20) + 12_288, 1 << 30));
        assertThat(layers(one).beneath(one)).containsExactly(within);
        cluster.applied(shrink(1 << 30, 16 << 20, ""));
        assertThat(layers(one).beneath(one)).containsExactly(span(one, 3, 3).until(4, 0), within);
        assertThat(layers(one).snapshots()).hasSize(2);
    }

    /** A volume that showed half of a snapshot would be a torn one. */
    @Test
    void aSmallerVolumeGetsItsSizeBackFromASnapshotThatIsLarger() {
        cluster.applied(take("a", one));
        cluster.applied(shrink(1 << 30, 4096, ""));
        cluster.applied(new SnapshotCommand.RollBack(one, 1, 1, "small", 5));
        assertThat(cluster.state().volumes().get(one).bytes()).isEqualTo(1 << 30);
        assertThat(layers(one).beneath(one)).containsExactly(span(one, 1, 1));
        assertThat(layers(one).snapshotNamed("small").orElseThrow().bytes()).isEqualTo(4096);
        cluster.applied(new SnapshotCommand.RollBack(one, 1, 3, "large", 5));
        assertThat(cluster.state().volumes().get(one).bytes()).isEqualTo(1 << 30);
        assertThat(layers(one).beneath(one))
                .containsExactly(span(one, 3, 3), span(one, 1, 2).until(0, 1));
    }

    @Test
    void aVolumeShrinksOnlyAsItsOwnerAndItsSizeStand() {
        cluster.rejected(INVALID, shrink(1 << 29, 4096, ""));
        cluster.rejected(INVALID, shrink(1 << 30, 1 << 30, ""));
        cluster.rejected(INVALID, shrink(1 << 30, 512, ""));
        cluster.rejected(INVALID, shrink(1 << 30, 4096, "no name"));
        cluster.applied(take("a", one));
        cluster.rejected(EXISTS, shrink(1 << 30, 4096, "a"));
        cluster.applied(new VolumeCommand.TakeOwnership(one, 1, process(2, 20)));
        cluster.rejected(STALE, shrink(1 << 30, 4096, ""));
    }

    /** A second copy of the command, or one of a former owner, would take away what came since. */
    @Test
    void aVolumeIsFormattedOnceByOneCommand() {
        cluster.applied(new SnapshotCommand.FormatVolume(one, 1, 1));
        cluster.rejected(STALE, new SnapshotCommand.FormatVolume(one, 1, 1));
        cluster.applied(new VolumeCommand.TakeOwnership(one, 1, process(2, 20)));
        cluster.rejected(STALE, new SnapshotCommand.FormatVolume(one, 1, 2));
        cluster.rejected(NOT_FOUND, new SnapshotCommand.FormatVolume(new VolumeId(99), 1, 1));
        assertThat(layers(one).newest()).isEqualTo(2);
    }

    /** A clone may need every layer of its snapshot for as long as it lives. */
    @Test
    void whatAVolumeRestsOnCannotBeDeleted() {
        cluster.applied(take("a", one));
        cluster.applied(take("b", one));
        VolumeId clone =
                new VolumeId(
                        cluster.applied(
                                new SnapshotCommand.CloneVolume(
                                        "clone", one, 1, process(1, 10), -1)));
        VolumeRecord record = cluster.state().volumes().get(clone);
        assertThat(record.layers().layers(clone))
                .containsExactly(span(clone, 2, 2), span(one, 1, 1));
        assertThat(record.base()).isEqualTo(cluster.state().volumes().get(one).base());
        assertThat(record.identity()).isNotEqualTo(cluster.state().volumes().get(one).identity());
        assertThat(cluster.rejected(IN_USE, new SnapshotCommand.DeleteSnapshot(one, 1)))
                .contains("volume clone");
        cluster.applied(new SnapshotCommand.DeleteSnapshot(one, 2));
        cluster.rejected(IN_USE, new VolumeCommand.DeleteVolume(one, 1));
        cluster.applied(take("x", clone));
        VolumeId second =
                new VolumeId(
                        cluster.applied(
                                new SnapshotCommand.CloneVolume(
                                        "second", clone, 2, process(1, 10), -1)));
        assertThat(layers(second).below()).containsExactly(span(clone, 2, 2), span(one, 1, 1));
        cluster.rejected(IN_USE, new VolumeCommand.DeleteVolume(clone, 1));
        cluster.applied(new VolumeCommand.DeleteVolume(second, 1));
        cluster.applied(new SnapshotCommand.DeleteSnapshot(clone, 2));
        cluster.applied(new VolumeCommand.DeleteVolume(clone, 1));
        cluster.applied(new SnapshotCommand.DeleteSnapshot(one, 1));
        cluster.applied(new VolumeCommand.DeleteVolume(one, 1));
        cluster.applied(take("y", two));
        cluster.rejected(
                EXISTS, new SnapshotCommand.CloneVolume("two", two, 1, process(1, 10), -1));
    }

    /** Protects the trash from volumes that nobody could ever purge. */
    @Test
    void whatIsInTheTrashIsNotClonedAndAClonesTrashIsNamed() {
        cluster.applied(take("a", one, two));
        cluster.applied(new VolumeCommand.TrashVolume(two, 1, 5));
        cluster.rejected(
                STALE, new SnapshotCommand.CloneVolume("late", two, 1, process(1, 10), -1));
        VolumeId clone =
                new VolumeId(
                        cluster.applied(
                                new SnapshotCommand.CloneVolume(
                                        "clone", one, 1, process(1, 10), -1)));
        cluster.rejected(IN_USE, new VolumeCommand.TrashVolume(one, 1, 5));
        cluster.applied(new VolumeCommand.TrashVolume(clone, 1, 5));
        assertThat(cluster.rejected(IN_USE, new SnapshotCommand.DeleteSnapshot(one, 1)))
                .contains("in the trash; purge it first");
        cluster.applied(new VolumeCommand.PurgeVolume(clone, 5));
        cluster.applied(new SnapshotCommand.DeleteSnapshot(one, 1));
    }

    /** Protects every node's start: a state with more could not be read again. */
    @Test
    @Tag("long")
    void aGroupDoesNotBringTheClusterOverItsLimit() {
        List<VolumeId> many = new java.util.ArrayList<>();
        for (int i = 0; i < Limits.SNAPSHOTS_MAX / Limits.SNAPSHOTS_PER_VOLUME_MAX; i++) {
            many.add(new VolumeId(cluster.applied(cluster.volume("v" + i, -1))));
        }
        VolumeId[] all = many.toArray(new VolumeId[0]);
        for (int i = 1; i < Limits.SNAPSHOTS_PER_VOLUME_MAX; i++) {
            cluster.applied(take("s" + i, all));
        }
        cluster.applied(take("last", java.util.Arrays.copyOfRange(all, 1, all.length)));
        cluster.rejected(INVALID, take("x", one, two));
        cluster.applied(take("x", one));
        cluster.rejected(INVALID, take("x", two));
    }

    @Test
    void aProtectedSnapshotStays() {
        cluster.applied(take("a", one));
        cluster.applied(take("b", one));
        cluster.applied(new SnapshotCommand.ChangeSnapshot(one, 1, "kept", true));
        cluster.rejected(IN_USE, new SnapshotCommand.DeleteSnapshot(one, 1));
        cluster.rejected(IN_USE, new VolumeCommand.DeleteVolume(one, 1));
        cluster.rejected(EXISTS, new SnapshotCommand.ChangeSnapshot(one, 1, "b", true));
        cluster.applied(new SnapshotCommand.ChangeSnapshot(one, 1, "kept", false));
        cluster.applied(new SnapshotCommand.DeleteSnapshot(one, 1));
        assertThat(layers(one).snapshots().values())
                .extracting(SnapshotRecord::name)
                .isEqualTo(List.of("b"));
    }

    /** Protects a protection from a rename that was asked for before it. */
    @Test
    void whatIsNotNamedOfASnapshotStaysAsItIs() {
        cluster.applied(take("a", one));
        cluster.applied(
                new SnapshotCommand.ChangeSnapshot(one, 1, Optional.empty(), Optional.of(true)));
        cluster.applied(
                new SnapshotCommand.ChangeSnapshot(one, 1, Optional.of("b"), Optional.empty()));
        assertThat(layers(one).protectedSnapshots()).containsExactly("b");
    }

    /** Protects protected snapshots from going with their volume. */
    @Test
    void aVolumeWithAProtectedSnapshotIsNotDeleted() {
        cluster.applied(take("a", one));
        cluster.applied(new SnapshotCommand.ChangeSnapshot(one, 1, "kept", true));
        assertThat(cluster.rejected(IN_USE, new VolumeCommand.TrashVolume(one, 1, 5)))
                .contains("kept; unprotect them");
        cluster.applied(new SnapshotCommand.ChangeSnapshot(one, 1, "kept", false));
        cluster.applied(new VolumeCommand.TrashVolume(one, 1, 5));
        cluster.applied(new SnapshotCommand.ChangeSnapshot(one, 1, "kept", true));
        assertThat(cluster.rejected(IN_USE, new VolumeCommand.PurgeVolume(one, 5)))
                .contains("kept; restore it");
        cluster.applied(new VolumeCommand.RestoreVolume(one, "one"));
    }

    /** Protects who follows a remedy: a clone that was flattened cannot be once more. */
    @Test
    void aSnapshotThatAFlattenedCloneStillHasIsNamed() {
        cluster.applied(take("a", one));
        VolumeId clone =
                new VolumeId(
                        cluster.applied(
                                new SnapshotCommand.CloneVolume(
                                        "clone", one, 1, process(1, 10), -1)));
        assertThat(cluster.rejected(IN_USE, new SnapshotCommand.DeleteSnapshot(one, 1)))
                .contains("volume clone; delete it with --defer");
        cluster.applied(take("x", clone));
        JobKind flatten = new JobKind.Flatten(clone, layers(clone).since());
        long job = cluster.applied(new JobCommand.StartJob(flatten, Fixture.STAMP));
        for (PgId pg : cluster.state().placementGroups().keySet()) {
            cluster.applied(new JobCommand.FinishGroup(job, pg));
        }
        for (Command command :
                List.of(
                        new SnapshotCommand.DeleteSnapshot(one, 1),
                        new VolumeCommand.TrashVolume(one, 1, 5))) {
            assertThat(cluster.rejected(IN_USE, command))
                    .contains("'ashlar snapshot delete clone@x'");
        }
    }
}
