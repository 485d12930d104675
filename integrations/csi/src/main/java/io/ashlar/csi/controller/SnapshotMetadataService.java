package io.ashlar.csi.controller;

import io.ashlar.api.Schemas;
import io.ashlar.common.Sizes;
import io.ashlar.csi.cluster.Cluster;
import io.ashlar.csi.model.SnapshotId;
import io.ashlar.csi.rpc.Calls;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.v1.GetMetadataAllocatedRequest;
import io.ashlar.csi.v1.GetMetadataDeltaRequest;
import io.ashlar.csi.v1.GetMetadataResponse;
import io.ashlar.csi.v1.SnapshotMetadataGrpc;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status.Code;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lists the allocated and the changed blocks of snapshots, for backup programs. */
public record SnapshotMetadataService(Cluster cluster) implements BindableService {
    /** Keeps a message well below gRPC's limit of 4 MiB. */
    private static final int BLOCKS_PER_MESSAGE_MAX = 10_000;

    @Override
    public ServerServiceDefinition bindService() {
        return new Calls(SnapshotMetadataGrpc.getServiceDescriptor())
                .stream(SnapshotMetadataGrpc.getGetMetadataAllocatedMethod(), this::allocated)
                        .stream(SnapshotMetadataGrpc.getGetMetadataDeltaMethod(), this::delta)
                        .bindService();
    }

    private void allocated(
            GetMetadataAllocatedRequest request, Consumer<GetMetadataResponse> send) {
        SnapshotId id = SnapshotId.of(request.getSnapshotId());
        list(id, null, request.getStartingOffset(), request.getMaxResults(), send);
    }

    private void delta(GetMetadataDeltaRequest request, Consumer<GetMetadataResponse> send) {
        SnapshotId id = SnapshotId.of(request.getTargetSnapshotId());
        SnapshotId base = SnapshotId.of(request.getBaseSnapshotId());
        list(id, base, request.getStartingOffset(), request.getMaxResults(), send);
    }

    /** Sends at least one message, so that the caller learns the size. */
    private void list(
            SnapshotId id,
            @Nullable SnapshotId base,
            long start,
            int resultsMax,
            Consumer<GetMetadataResponse> send) {
        if (resultsMax < 0) {
            throw CsiException.invalid("max_results is negative");
        }
        cluster.project();
        long bytes = cluster.snapshot(id).bytes();
        if (start < 0 || start > bytes) {
            throw new CsiException(Code.OUT_OF_RANGE, "starting_offset is not in 0 to %d", bytes);
        }
        int limit =
                resultsMax == 0
                        ? BLOCKS_PER_MESSAGE_MAX
                        : Math.min(resultsMax, BLOCKS_PER_MESSAGE_MAX);
        boolean hasSent = false;
        for (Long offset = start - start % Sizes.BLOCK_BYTES; offset != null; ) {
            Schemas.Extents page =
                    offset == bytes
                            ? new Schemas.Extents(List.of(), null, null, null)
                            : cluster.extents(id, base, offset, limit);
            offset = page.next();
            var response =
                    GetMetadataResponse.newBuilder()
                            .setBlockMetadataType(GetMetadataResponse.Type.VARIABLE_LENGTH)
                            .setVolumeCapacityBytes(bytes);
            for (Schemas.Extent extent : page.extents()) {
                response.addBlockMetadata(
                        GetMetadataResponse.Block.newBuilder()
                                .setByteOffset(extent.offset())
                                .setSizeBytes(extent.length()));
            }
            if (!page.extents().isEmpty() || (offset == null && !hasSent)) {
                send.accept(response.build());
                hasSent = true;
            }
        }
    }
}
