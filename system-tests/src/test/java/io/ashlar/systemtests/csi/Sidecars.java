package io.ashlar.systemtests.csi;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.ControllerExpandVolumeRequest;
import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.csi.v1.ControllerModifyVolumeRequest;
import io.ashlar.csi.v1.ControllerPublishVolumeRequest;
import io.ashlar.csi.v1.ControllerUnpublishVolumeRequest;
import io.ashlar.csi.v1.CreateSnapshotRequest;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.DeleteSnapshotRequest;
import io.ashlar.csi.v1.DeleteVolumeRequest;
import io.ashlar.csi.v1.Snapshot;
import io.ashlar.csi.v1.Volume;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.csi.v1.VolumeCapability.AccessMode.Mode;
import io.ashlar.csi.v1.VolumeContentSource;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Calls the controller service as Kubernetes' sidecars do. */
public record Sidecars(ManagedChannel channel) {
    static final long MIB = 1 << 20;

    /**
     * @param type a file system, or "block"
     */
    static VolumeCapability capability(String type, Mode mode) {
        var capability =
                VolumeCapability.newBuilder()
                        .setAccessMode(VolumeCapability.AccessMode.newBuilder().setMode(mode));
        return type.equals("block")
                ? capability.setBlock(VolumeCapability.BlockVolume.getDefaultInstance()).build()
                : capability
                        .setMount(VolumeCapability.MountVolume.newBuilder().setFsType(type))
                        .build();
    }

    public static VolumeCapability readWriteOnce(String type) {
        return capability(type, Mode.SINGLE_NODE_MULTI_WRITER);
    }

    static CapacityRange atLeast(long bytes) {
        return CapacityRange.newBuilder().setRequiredBytes(bytes).build();
    }

    public static CreateVolumeRequest.Builder claim(String name, long bytes) {
        return CreateVolumeRequest.newBuilder()
                .setName(name)
                .setCapacityRange(atLeast(bytes))
                .addVolumeCapabilities(readWriteOnce("block"));
    }

    static VolumeContentSource source(Volume volume) {
        return VolumeContentSource.newBuilder()
                .setVolume(
                        VolumeContentSource.VolumeSource.newBuilder()
                                .setVolumeId(volume.getVolumeId()))
                .build();
    }

    static VolumeContentSource source(Snapshot snapshot) {
        return VolumeContentSource.newBuilder()
                .setSnapshot(
                        VolumeContentSource.SnapshotSource.newBuilder()
                                .setSnapshotId(snapshot.getSnapshotId()))
                .build();
    }

    static void assertFails(Code code, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageStartingWith(code + ":")
                .hasMessageContaining(message);
    }

    ControllerGrpc.ControllerBlockingStub stub() {
        return ControllerGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(Driver.TIMEOUT);
    }

    public Volume create(CreateVolumeRequest.Builder request) {
        return stub().createVolume(request.build()).getVolume();
    }

    public void delete(Volume volume) {
        stub().deleteVolume(
                        DeleteVolumeRequest.newBuilder().setVolumeId(volume.getVolumeId()).build());
    }

    long expand(Volume volume, long bytes) {
        return stub().controllerExpandVolume(
                        ControllerExpandVolumeRequest.newBuilder()
                                .setVolumeId(volume.getVolumeId())
                                .setCapacityRange(atLeast(bytes))
                                .build())
                .getCapacityBytes();
    }

    void modify(Volume volume, Map<String, String> attributes) {
        stub().controllerModifyVolume(
                        ControllerModifyVolumeRequest.newBuilder()
                                .setVolumeId(volume.getVolumeId())
                                .putAllAttributes(attributes)
                                .build());
    }

    /** Returns the publish context. */
    public Map<String, String> publish(Volume volume, String node, VolumeCapability capability) {
        return stub().controllerPublishVolume(
                        ControllerPublishVolumeRequest.newBuilder()
                                .setVolumeId(volume.getVolumeId())
                                .putAllVolumeContext(volume.getVolumeContextMap())
                                .setNodeId(node)
                                .setVolumeCapability(capability)
                                .build())
                .getPublishContextMap();
    }

    public void unpublish(Volume volume, String node) {
        stub().controllerUnpublishVolume(
                        ControllerUnpublishVolumeRequest.newBuilder()
                                .setVolumeId(volume.getVolumeId())
                                .setNodeId(node)
                                .build());
    }

    public Snapshot snapshot(Volume volume, String name) {
        return stub().createSnapshot(
                        CreateSnapshotRequest.newBuilder()
                                .setSourceVolumeId(volume.getVolumeId())
                                .setName(name)
                                .build())
                .getSnapshot();
    }

    public void delete(Snapshot snapshot) {
        stub().deleteSnapshot(
                        DeleteSnapshotRequest.newBuilder()
                                .setSnapshotId(snapshot.getSnapshotId())
                                .build());
    }
}
