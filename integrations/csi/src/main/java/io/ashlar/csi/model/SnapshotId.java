package io.ashlar.csi.model;

import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.util.Optional;
import java.util.UUID;

/**
 * A snapshot's id in CSI. It stays valid when the snapshot is renamed, and when its volume is
 * renamed or deleted.
 */
public record SnapshotId(UUID volume, UUID snapshot) {
    /** Empty if no snapshot can have this id. */
    public static Optional<SnapshotId> find(String id) {
        String[] parts = CsiException.required("snapshot_id", id).split("@", -1);
        if (parts.length != 2) {
            return Optional.empty();
        }
        return Ids.parse(parts[0])
                .flatMap(volume ->
                        Ids.parse(parts[1]).map(snapshot -> new SnapshotId(volume, snapshot)));
    }

    public static SnapshotId of(String id) {
        return find(id).orElseThrow(() ->
                new CsiException(
                        Code.NOT_FOUND,
                        "there is no snapshot '%s'; a snapshot's id has the form VOLUME_IDENTITY@SNAPSHOT_ID",
                        id));
    }

    @Override
    public String toString() {
        return volume + "@" + snapshot;
    }
}
