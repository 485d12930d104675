package io.ashlar.metadata.machine;

import static io.ashlar.metadata.machine.Fixture.process;
import static io.ashlar.metadata.model.Outcome.Reason.INVALID;
import static io.ashlar.metadata.model.Outcome.Reason.STALE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Secret;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.CopyPointRecord;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Snapshots behind tokens: they hold data while they last, and are in nobody's way. */
class CopyPointRulesTest {
    private static final Secret KEY = Secret.of("k".repeat(CopyPointRecord.KEY_BYTES));

    private final Fixture cluster = Fixture.withPool();
    private final VolumeId one = new VolumeId(cluster.applied(cluster.volume("one", -1)));

    private Command take() {
        return new SnapshotCommand.TakeCopyPoint(one, 1, new CopyPointKey.Clear(KEY));
    }

    private VolumeLayers layers() {
        return cluster.state().volumes().get(one).layers();
    }

    /** Protects the data of a token, and the space that it takes when its time is up. */
    @Test
    void itsLayersHaveAReaderUntilItIsOver() {
        long layer = cluster.applied(take());
        List<LayerSpan> shown = List.of(new LayerSpan(one, 1, layer));
        assertThat(layers().newest()).isEqualTo(layer + 1);
        assertThat(cluster.state().readersOf(one)).contains(shown);
        assertThat(layers().readable(layer)).isNotNull();
        cluster.applied(new SnapshotCommand.EndCopyPoint(one, layer, false));
        assertThat(cluster.state().readersOf(one)).doesNotContain(shown);
        assertThat(layers().readable(layer)).isNull();
        assertThat(layers().copyPoints()).as("its key is known").containsKey(layer);
        cluster.rejected(STALE, new SnapshotCommand.EndCopyPoint(one, layer, false));
        cluster.applied(new SnapshotCommand.EndCopyPoint(one, layer, true));
        assertThat(layers().copyPoints()).isEmpty();
    }

    /** Protects administrators: they neither see them nor have to delete them. */
    @Test
    void itIsInNobodysWay() {
        cluster.applied(take());
        cluster.applied(
                new SnapshotCommand.TakeSnapshots(
                        List.of(new SnapshotCommand.TakeSnapshots.Part(one, 1)), "mine", 0));
        cluster.applied(take());
        assertThat(layers().snapshots().values())
                .extracting(SnapshotRecord::name)
                .containsExactly("mine");
        cluster.applied(new SnapshotCommand.RollBack(one, 1, 2, "safe", 0));
        assertThat(layers().copyPoints()).containsKeys(1L, 3L);
        cluster.applied(new SnapshotCommand.DeleteSnapshot(one, 2));
        cluster.applied(new SnapshotCommand.DeleteSnapshot(one, 4));
        cluster.applied(new VolumeCommand.DeleteVolume(one, 1));
        assertThat(cluster.state().volumes()).isEmpty();
    }

    /** Protects a copy from zeros where there was data: what it rests on can be deleted. */
    @Test
    void itIsOverWhenWhatItRestsOnIsGone() {
        cluster.applied(
                new SnapshotCommand.TakeSnapshots(
                        List.of(new SnapshotCommand.TakeSnapshots.Part(one, 1)), "s", 0));
        VolumeId clone =
                new VolumeId(
                        cluster.applied(
                                new SnapshotCommand.CloneVolume(
                                        "clone", one, 1, process(1, 10), -1)));
        long layer =
                cluster.applied(
                        new SnapshotCommand.TakeCopyPoint(clone, 1, new CopyPointKey.Clear(KEY)));
        JobStamp stamp = new JobStamp(new NodeId(1), 0, false);
        long job = cluster.applied(new JobCommand.StartJob(new JobKind.Flatten(clone, 2), stamp));
        for (PgId pg : cluster.state().placementGroups().keySet()) {
            cluster.applied(new JobCommand.FinishGroup(job, pg));
        }
        cluster.applied(new SnapshotCommand.DeleteSnapshot(one, 1));
        assertThat(cluster.state().readersOf(one))
                .as("its data stays")
                .contains(List.of(new LayerSpan(clone, 2, layer), new LayerSpan(one, 1, 1)));
        cluster.applied(new VolumeCommand.DeleteVolume(one, 1));
        assertThat(cluster.state().volumes().get(clone).layers().readable(layer)).isNull();
    }

    /** Protects the control state from hosts that copy what is written all the time. */
    @Test
    void theirNumberIsBounded() {
        for (int i = 0; i < Limits.COPY_POINTS_PER_VOLUME_MAX; i++) {
            cluster.applied(take());
        }
        cluster.rejected(INVALID, take());
        cluster.applied(new SnapshotCommand.EndCopyPoint(one, 1, false));
        cluster.rejected(INVALID, take());
        cluster.applied(new SnapshotCommand.EndCopyPoint(one, 1, true));
        cluster.applied(take());
    }

    /** Its owner holds writes under its epoch; another owner may have admitted some since. */
    @Test
    void itIsTakenUnderTheOwnersEpochOnly() {
        cluster.applied(new VolumeCommand.TakeOwnership(one, 1, process(2, 20)));
        cluster.rejected(STALE, take());
    }
}
