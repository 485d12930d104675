package io.ashlar.csi.controller;

import io.ashlar.api.Schemas;
import io.ashlar.csi.cluster.Cluster;
import io.ashlar.csi.model.Access;
import io.ashlar.csi.model.Ids;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.v1.ControllerExpandVolumeRequest;
import io.ashlar.csi.v1.ControllerExpandVolumeResponse;
import io.ashlar.csi.v1.ControllerModifyVolumeRequest;
import io.ashlar.csi.v1.ControllerModifyVolumeResponse;
import io.ashlar.csi.v1.DeleteVolumeRequest;
import io.ashlar.csi.v1.DeleteVolumeResponse;
import io.ashlar.csi.v1.GetCapacityRequest;
import io.ashlar.csi.v1.GetCapacityResponse;
import io.ashlar.csi.v1.ListVolumesRequest;
import io.ashlar.csi.v1.ListVolumesResponse;
import io.ashlar.csi.v1.ValidateVolumeCapabilitiesRequest;
import io.ashlar.csi.v1.ValidateVolumeCapabilitiesResponse;
import io.ashlar.csi.v1.Volume;
import io.grpc.Status.Code;
import java.util.List;

/** The calls that read, change and delete existing volumes. */
record Volumes(Cluster cluster) {

    static Volume.Builder describe(Schemas.Volume volume) {
        return Volume.newBuilder()
                .setVolumeId(volume.identity().toString())
                .setCapacityBytes(volume.bytes());
    }

    DeleteVolumeResponse delete(DeleteVolumeRequest request) {
        Ids.findVolume(request.getVolumeId()).ifPresent(cluster::deleteVolume);
        return DeleteVolumeResponse.getDefaultInstance();
    }

    ControllerExpandVolumeResponse expand(ControllerExpandVolumeRequest request) {
        if (!request.hasCapacityRange()) {
            throw CsiException.invalid("capacity_range is missing");
        }
        SizeRange range = SizeRange.of(request.getCapacityRange());
        Schemas.Volume volume = cluster.volume(Ids.volume(request.getVolumeId()));
        long bytes = range.choose(volume.bytes());
        if (bytes > volume.bytes()) {
            grow(volume, bytes);
        }
        // A block volume needs the node too, which rescans its paths.
        return ControllerExpandVolumeResponse.newBuilder()
                .setCapacityBytes(bytes)
                .setNodeExpansionRequired(true)
                .build();
    }

    /**
     * The resizer retries RESOURCE_EXHAUSTED without end, and reports OUT_OF_RANGE on the claim.
     */
    private void grow(Schemas.Volume volume, long bytes) {
        try {
            cluster.grow(volume.identity(), bytes);
        } catch (CsiException e) {
            throw e.code() == Code.RESOURCE_EXHAUSTED
                    ? new CsiException(Code.OUT_OF_RANGE, "%s", CsiException.describe(e))
                    : e;
        }
    }

    ControllerModifyVolumeResponse modify(ControllerModifyVolumeRequest request) {
        ClassParameters.requireKnown(request.getAttributesMap(), QosChange.KEYS);
        QosChange change = QosChange.in(request.getAttributesMap());
        Schemas.Volume volume = cluster.volume(Ids.volume(request.getVolumeId()));
        cluster.setQos(volume.identity(), change.applyTo(volume.qos()));
        return ControllerModifyVolumeResponse.getDefaultInstance();
    }

    ValidateVolumeCapabilitiesResponse validate(ValidateVolumeCapabilitiesRequest request) {
        if (request.getVolumeCapabilitiesCount() == 0) {
            throw CsiException.invalid("volume_capabilities is missing");
        }
        Schemas.Volume volume = cluster.volume(Ids.volume(request.getVolumeId()));
        var response = ValidateVolumeCapabilitiesResponse.newBuilder();
        List<String> differences;
        try {
            request.getVolumeCapabilitiesList().forEach(Access::of);
            Protocol.in(request.getVolumeContextMap());
            differences = ClassParameters.parse(request.getParametersMap()).differences(volume);
        } catch (CsiException unsupported) {
            return response.setMessage(unsupported.getMessage()).build();
        }
        if (!differences.isEmpty()) {
            return response.setMessage("the volume differs in " + String.join(", ", differences))
                    .build();
        }
        return response.setConfirmed(
                        ValidateVolumeCapabilitiesResponse.Confirmed.newBuilder()
                                .addAllVolumeCapabilities(request.getVolumeCapabilitiesList())
                                .putAllVolumeContext(request.getVolumeContextMap())
                                .putAllParameters(request.getParametersMap()))
                .build();
    }

    /** Lists all of the project's volumes, because any can be a statically provisioned one. */
    ListVolumesResponse list(ListVolumesRequest request) {
        String project = cluster.project();
        var page = cluster.volumes(request.getMaxEntries(), request.getStartingToken());
        var response = ListVolumesResponse.newBuilder().setNextToken(page.nextToken());
        for (Schemas.Volume volume : page.items()) {
            var status = ListVolumesResponse.VolumeStatus.newBuilder();
            Mappings.nodesOf(volume, project)
                    .forEach(node -> status.addPublishedNodeIds(node.toString()));
            response.addEntries(
                    ListVolumesResponse.Entry.newBuilder()
                            .setVolume(describe(volume))
                            .setStatus(status));
        }
        return response.build();
    }

    GetCapacityResponse capacity(GetCapacityRequest request) {
        String pool = ClassParameters.parse(request.getParametersMap()).pool();
        long bytes = Cluster.ifFound(() -> cluster.availableBytes(pool)).orElse(0L);
        return GetCapacityResponse.newBuilder().setAvailableCapacity(bytes).build();
    }
}
