package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas.PeerSnapshot;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.Lookup;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.mirrors.MirrorSnapshot;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The snapshots that a mirror copies on request: all but those of mirrors and backups. */
public final class UserSnapshots {
    private UserSnapshots() {}

    private static Stream<SnapshotRecord> of(VolumeRecord volume) {
        return volume.layers().snapshots().values().stream()
                .filter(snapshot ->
                        !snapshot.name().startsWith(MirrorPoint.PREFIX)
                                && !snapshot.name().startsWith(MirrorPoint.RESYNC_PREFIX)
                                && !snapshot.labels().containsKey(BackupPolicy.SNAPSHOT_LABEL));
    }

    /** Oldest first. */
    public static List<PeerSnapshot> list(ControlState state, VolumeId id) {
        VolumeRecord volume = state.volume(id);
        return of(volume).map(snapshot -> view(state, volume, snapshot)).toList();
    }

    private static PeerSnapshot view(
            ControlState state, VolumeRecord volume, SnapshotRecord snapshot) {
        return new PeerSnapshot(
                Lookup.snapshotId(state, volume, snapshot),
                snapshot.name(),
                snapshot.layer(),
                snapshot.bytes(),
                snapshot.millis(),
                snapshot.isProtected(),
                snapshot.labels());
    }

    static MirrorSnapshot record(PeerSnapshot snapshot) {
        return new MirrorSnapshot(
                snapshot.id(),
                snapshot.name(),
                snapshot.millis(),
                snapshot.isProtected(),
                snapshot.labels());
    }

    static UUID reference(PeerSnapshot snapshot) {
        return record(snapshot).reference();
    }

    static Optional<SnapshotRecord> find(ControlState state, VolumeId id, UUID reference) {
        VolumeRecord volume = state.volume(id);
        return of(volume).toList().reversed().stream()
                .filter(snapshot -> reference(view(state, volume, snapshot)).equals(reference))
                .findFirst();
    }

    /** Changes whenever the {@link #list} does. */
    static UUID digest(ControlState state, VolumeId id) {
        StringBuilder text = new StringBuilder();
        for (SnapshotRecord s : of(state.volume(id)).toList()) {
            text.append(List.of(s.layer(), s.millis(), s.name(), s.isProtected(), s.labels()));
        }
        return UUID.nameUUIDFromBytes(text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
