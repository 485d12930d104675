package io.ashlar.control.backups;

import io.ashlar.api.Schemas;
import io.ashlar.backup.SnapshotSource;
import io.ashlar.backup.format.Manifest;
import io.ashlar.common.Check;
import io.ashlar.common.VolumeId;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One of this cluster's snapshots, as the source of a backup.
 *
 * @param base the snapshot of the policy's previous backup, if it still exists
 */
record ClusterSnapshot(
        SnapshotContents contents,
        Manifest.Settings settings,
        VolumeId volume,
        SnapshotRecord snapshot,
        @Nullable SnapshotRecord base,
        @Nullable UUID baseId)
        implements SnapshotSource {

    static ClusterSnapshot of(
            SnapshotContents contents,
            ControlState state,
            VolumeId id,
            long layer,
            Optional<BackupRun> last) {
        VolumeRecord volume = state.volumes().get(id);
        SnapshotRecord snapshot = volume == null ? null : volume.layers().snapshots().get(layer);
        if (volume == null || snapshot == null) {
            throw ControlException.notFound(
                    "a snapshot was deleted during the backup", "another backup follows");
        }
        SnapshotRecord base =
                last.map(run -> run.layers().get(id))
                        .map(volume.layers().snapshots()::get)
                        .orElse(null);
        var settings =
                new Manifest.Settings(
                        volume.name(),
                        volume.identity(),
                        Lookup.snapshotId(state, volume, snapshot),
                        snapshot.bytes(),
                        volume.logicalBlockBytes(),
                        volume.key().isPresent(),
                        volume.traits().labels());
        return new ClusterSnapshot(
                contents,
                settings,
                id,
                snapshot,
                base,
                base == null ? null : Lookup.snapshotId(state, volume, base));
    }

    @Override
    public boolean hasBase(UUID id) {
        return id.equals(baseId);
    }

    @Override
    public Extents extents(long offset, @Nullable UUID from) {
        Check.argument(from == null || hasBase(from), "no base %s", from);
        Schemas.Extents page =
                contents.extents(volume, snapshot, from == null ? null : base, offset);
        return new Extents(
                page.extents().stream()
                        .map(each ->
                                new Extent(
                                        each.offset(), each.length(), each.kind().equals("zero")))
                        .toList(),
                Objects.requireNonNullElse(page.next(), snapshot.bytes()));
    }

    @Override
    public byte[] read(long offset, int length) {
        try {
            return contents.read(volume, snapshot, offset, length);
        } catch (ControlException e) {
            if (e.failure().code().equals("lost")) {
                throw new UnreadableException(e.failure().message());
            }
            throw e;
        }
    }
}
