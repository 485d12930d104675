package io.ashlar.csi.controller;

import com.google.protobuf.Timestamp;
import io.ashlar.api.Schemas;
import io.ashlar.csi.cluster.Cluster;
import io.ashlar.csi.cluster.Page;
import io.ashlar.csi.model.Ids;
import io.ashlar.csi.model.SnapshotId;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.v1.CreateSnapshotRequest;
import io.ashlar.csi.v1.CreateSnapshotResponse;
import io.ashlar.csi.v1.DeleteSnapshotRequest;
import io.ashlar.csi.v1.DeleteSnapshotResponse;
import io.ashlar.csi.v1.GetSnapshotRequest;
import io.ashlar.csi.v1.GetSnapshotResponse;
import io.ashlar.csi.v1.ListSnapshotsRequest;
import io.ashlar.csi.v1.ListSnapshotsResponse;
import io.ashlar.csi.v1.Snapshot;
import io.grpc.Status.Code;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** The calls about snapshots. A snapshot is ready as soon as it exists. */
record Snapshots(Cluster cluster) {

    CreateSnapshotResponse create(CreateSnapshotRequest request) {
        String name = Ids.name(request.getName());
        ClassParameters.requireKnown(request.getParametersMap(), List.of());
        UUID volume = Ids.volume(request.getSourceVolumeId());
        // Names are unique for each volume in the cluster, but for all volumes in CSI.
        List<Schemas.Snapshot> named = cluster.snapshotsNamed(name);
        if (!named.isEmpty()
                && named.stream().noneMatch(each -> volume.equals(each.volumeIdentity()))) {
            throw new CsiException(
                    Code.ALREADY_EXISTS,
                    "snapshot %s exists already, of volume %s",
                    name,
                    named.getFirst().volume());
        }
        return CreateSnapshotResponse.newBuilder()
                .setSnapshot(
                        describe(
                                cluster.createSnapshots(List.of(volume), name, Map.of())
                                        .getFirst()))
                .build();
    }

    DeleteSnapshotResponse delete(DeleteSnapshotRequest request) {
        SnapshotId.find(request.getSnapshotId()).ifPresent(cluster::deleteSnapshot);
        return DeleteSnapshotResponse.getDefaultInstance();
    }

    GetSnapshotResponse get(GetSnapshotRequest request) {
        return GetSnapshotResponse.newBuilder()
                .setSnapshot(describe(cluster.snapshot(SnapshotId.of(request.getSnapshotId()))))
                .build();
    }

    ListSnapshotsResponse list(ListSnapshotsRequest request) {
        var page = Cluster.ifFound(() -> page(request)).orElse(new Page<>(List.of(), ""));
        var response = ListSnapshotsResponse.newBuilder().setNextToken(page.nextToken());
        for (Schemas.Snapshot snapshot : page.items()) {
            response.addEntries(
                    ListSnapshotsResponse.Entry.newBuilder().setSnapshot(describe(snapshot)));
        }
        return response.build();
    }

    private Page<Schemas.Snapshot> page(ListSnapshotsRequest request) {
        UUID volume =
                request.getSourceVolumeId().isEmpty()
                        ? null
                        : Ids.volume(request.getSourceVolumeId());
        if (request.getSnapshotId().isEmpty()) {
            return cluster.snapshots(volume, request.getMaxEntries(), request.getStartingToken());
        }
        SnapshotId id = SnapshotId.of(request.getSnapshotId());
        boolean isOfVolume = volume == null || volume.equals(id.volume());
        return new Page<>(isOfVolume ? List.of(cluster.snapshot(id)) : List.of(), "");
    }

    static Snapshot describe(Schemas.Snapshot snapshot) {
        UUID volume = Objects.requireNonNull(snapshot.volumeIdentity());
        Instant created = Instant.parse(snapshot.created());
        return Snapshot.newBuilder()
                .setSnapshotId(new SnapshotId(volume, snapshot.id()).toString())
                .setSourceVolumeId(volume.toString())
                .setGroupSnapshotId(
                        snapshot.labels() == null
                                ? ""
                                : snapshot.labels().getOrDefault(GroupControllerService.LABEL, ""))
                .setSizeBytes(SizeRange.requestFor(snapshot.bytes()))
                .setCreationTime(
                        Timestamp.newBuilder()
                                .setSeconds(created.getEpochSecond())
                                .setNanos(created.getNano()))
                .setReadyToUse(true)
                .build();
    }
}
