package io.ashlar.metadata.machine;

import static io.ashlar.metadata.machine.Fixture.process;
import static io.ashlar.metadata.model.Outcome.Reason.EXISTS;
import static io.ashlar.metadata.model.Outcome.Reason.INVALID;
import static io.ashlar.metadata.model.Outcome.Reason.IN_USE;
import static io.ashlar.metadata.model.Outcome.Reason.NOT_FOUND;
import static io.ashlar.metadata.model.Outcome.Reason.STALE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand.TakeSnapshots.Part;
import io.ashlar.metadata.volumes.ImportBook;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** An import is seen whole or not at all, and nobody else touches the volume meanwhile. */
class ImportRulesTest {
    private static final UUID STREAM = new UUID(1, 1);
    private static final UUID OTHER = new UUID(1, 2);
    private static final UUID ORIGIN = new UUID(2, 1);

    private final Fixture cluster = Fixture.withPool();
    private final VolumeId volume = new VolumeId(cluster.applied(cluster.volume("db", -1)));

    private VolumeLayers layers() {
        return cluster.state().volumes().get(volume).layers();
    }

    private Command take(String name) {
        return new SnapshotCommand.TakeSnapshots(List.of(new Part(volume, 1)), name, 1_000);
    }

    private Command finish(UUID stream, String snapshot) {
        return new VolumeCommand.FinishImport(volume, 1, stream, snapshot, ORIGIN, 2_000);
    }

    private boolean isPermitted(String host) {
        return cluster.state().permits(volume, host);
    }

    @Test
    void onlyTheImportUsesTheVolumeUntilItIsOver() {
        String importer = ImportRecord.host(STREAM);
        assertThat(isPermitted("iqn.host,i,0x1")).isTrue();
        assertThat(isPermitted(importer)).as("it has not begun").isFalse();
        cluster.applied(new VolumeCommand.BeginImport(volume, 1, STREAM, 0));
        assertThat(isPermitted("iqn.host,i,0x1")).isFalse();
        assertThat(isPermitted(importer)).isTrue();
        assertThat(isPermitted(ImportRecord.host(OTHER))).isFalse();
        cluster.rejected(IN_USE, new VolumeCommand.BeginImport(volume, 1, OTHER, 0));
        cluster.rejected(IN_USE, take("half"));
        cluster.rejected(IN_USE, new SnapshotCommand.FormatVolume(volume, 1, layers().newest()));
        cluster.rejected(NOT_FOUND, finish(OTHER, "done"));
        cluster.applied(finish(STREAM, "done"));
        assertThat(isPermitted("iqn.host,i,0x1")).isTrue();
        assertThat(isPermitted(importer)).as("a late write changes nothing").isFalse();
    }

    /** An owner holds writes under its epoch; another one may have admitted some since. */
    @Test
    void anImportBeginsAndEndsUnderTheOwnersEpochOnly() {
        cluster.applied(new VolumeCommand.TakeOwnership(volume, 1, process(2, 20)));
        cluster.rejected(STALE, new VolumeCommand.BeginImport(volume, 1, STREAM, 0));
        cluster.applied(new VolumeCommand.BeginImport(volume, 2, STREAM, 0));
        cluster.rejected(STALE, finish(STREAM, "done"));
        cluster.rejected(STALE, new VolumeCommand.CancelImport(volume, 1, STREAM));
    }

    @Test
    void whatWasImportedKeepsItsId() {
        cluster.applied(new VolumeCommand.BeginImport(volume, 1, STREAM, 0));
        long layer = layers().newest();
        cluster.applied(finish(STREAM, "monday"));
        assertThat(layers().snapshots().get(layer).name()).isEqualTo("monday");
        assertThat(cluster.state().imports().origin(volume, layer)).contains(ORIGIN);
        cluster.applied(new VolumeCommand.BeginImport(volume, 1, OTHER, layer));
        cluster.rejected(IN_USE, new SnapshotCommand.DeleteSnapshot(volume, layer));
        cluster.applied(new VolumeCommand.NoteImport(volume, OTHER, true, 0));
        cluster.rejected(EXISTS, finish(OTHER, "monday"));
        cluster.applied(finish(OTHER, ""));
        cluster.applied(new SnapshotCommand.DeleteSnapshot(volume, layer));
        assertThat(cluster.state().imports()).isEqualTo(ImportBook.EMPTY);
    }

    @Test
    void whatIsGivenUpLeavesNothing() {
        cluster.applied(take("base"));
        VolumeLayers before = layers();
        cluster.applied(new VolumeCommand.BeginImport(volume, 1, STREAM, 1));
        cluster.rejected(INVALID, finish(STREAM, "done"));
        cluster.applied(new VolumeCommand.CancelImport(volume, 1, STREAM));
        assertThat(layers().since()).as("nothing was written").isEqualTo(before.since());

        for (int i = 0; i < 2 * Limits.SPANS_MAX; i++) {
            cluster.applied(new VolumeCommand.BeginImport(volume, 1, STREAM, 1));
            cluster.applied(new VolumeCommand.NoteImport(volume, STREAM, true, 4096));
            cluster.applied(new VolumeCommand.CancelImport(volume, 1, STREAM));
        }
        assertThat(layers().since()).isEqualTo(layers().newest());
        assertThat(layers().below()).containsExactly(new LayerSpan(volume, 1, 1));

        VolumeId made = new VolumeId(cluster.applied(cluster.volume("new", -1)));
        cluster.applied(new VolumeCommand.BeginImport(made, 1, OTHER, 0));
        cluster.applied(new VolumeCommand.CancelImport(made, 1, OTHER));
        assertThat(cluster.state().volumes()).doesNotContainKey(made);
        assertThat(cluster.state().imports()).isEqualTo(ImportBook.EMPTY);
    }

    /** An import may make a smaller volume larger; what was there once must not show by that. */
    @Test
    void whatLayBeyondTheEndStaysAwayWhenAnImportIsGivenUp() {
        cluster.applied(take("base"));
        cluster.applied(new VolumeCommand.ShrinkVolume(volume, 1, 1 << 30, 4 << 20, "", 0));
        cluster.applied(new VolumeCommand.BeginImport(volume, 1, STREAM, 1));
        cluster.rejected(IN_USE, new VolumeCommand.ShrinkVolume(volume, 1, 4 << 20, 4096, "", 0));
        cluster.applied(new VolumeCommand.NoteImport(volume, STREAM, true, 0));
        cluster.applied(new VolumeCommand.GrowVolume(volume, 4 << 20, 8 << 20));
        cluster.applied(new VolumeCommand.CancelImport(volume, 1, STREAM));
        assertThat(layers().below()).containsExactly(new LayerSpan(volume, 1, 1).until(1, 0));
    }

    /** Of two nodes that note how far it is, the slower one may come last. */
    @Test
    void anImportNeverGoesBackwards() {
        cluster.applied(take("base"));
        cluster.applied(new VolumeCommand.BeginImport(volume, 1, STREAM, 1));
        cluster.applied(new VolumeCommand.NoteImport(volume, STREAM, false, 8192));
        cluster.applied(new VolumeCommand.NoteImport(volume, STREAM, true, 0));
        cluster.applied(new VolumeCommand.NoteImport(volume, STREAM, false, 16384));
        cluster.applied(new VolumeCommand.NoteImport(volume, STREAM, true, 4096));
        cluster.applied(new VolumeCommand.NoteImport(volume, STREAM, true, 0));
        assertThat(cluster.state().imports().running().get(volume))
                .isEqualTo(new ImportRecord(STREAM, 1, true, 4096));
    }
}
