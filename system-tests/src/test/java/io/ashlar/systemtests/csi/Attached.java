package io.ashlar.systemtests.csi;

import io.ashlar.csi.v1.NodeExpandVolumeRequest;
import io.ashlar.csi.v1.NodeGetVolumeStatsRequest;
import io.ashlar.csi.v1.NodeGetVolumeStatsResponse;
import io.ashlar.csi.v1.NodePublishVolumeRequest;
import io.ashlar.csi.v1.NodeStageVolumeRequest;
import io.ashlar.csi.v1.NodeUnpublishVolumeRequest;
import io.ashlar.csi.v1.NodeUnstageVolumeRequest;
import io.ashlar.csi.v1.Volume;
import io.ashlar.csi.v1.VolumeCapability;
import java.util.Map;

/**
 * A volume that the controller has published to the guest, with the calls that a kubelet makes for
 * it.
 */
record Attached(
        GuestNode node, Volume volume, VolumeCapability capability, Map<String, String> context) {
    String stagingPath() {
        return path("staging");
    }

    String path(String pod) {
        return "/run/kubelet/" + volume.getVolumeId() + "-" + pod;
    }

    void stage() {
        node.stub()
                .nodeStageVolume(
                        NodeStageVolumeRequest.newBuilder()
                                .setVolumeId(volume.getVolumeId())
                                .putAllPublishContext(context)
                                .setStagingTargetPath(stagingPath())
                                .setVolumeCapability(capability)
                                .build());
    }

    void unstage() {
        node.stub()
                .nodeUnstageVolume(
                        NodeUnstageVolumeRequest.newBuilder()
                                .setVolumeId(volume.getVolumeId())
                                .setStagingTargetPath(stagingPath())
                                .build());
    }

    /** Returns the pod's path. */
    String publish(String pod, boolean isReadOnly) {
        node.stub()
                .nodePublishVolume(
                        NodePublishVolumeRequest.newBuilder()
                                .setVolumeId(volume.getVolumeId())
                                .setStagingTargetPath(stagingPath())
                                .setTargetPath(path(pod))
                                .setVolumeCapability(capability)
                                .setReadonly(isReadOnly)
                                .build());
        return path(pod);
    }

    void unpublish(String pod) {
        node.stub()
                .nodeUnpublishVolume(
                        NodeUnpublishVolumeRequest.newBuilder()
                                .setVolumeId(volume.getVolumeId())
                                .setTargetPath(path(pod))
                                .build());
    }

    long expand(String pod, long bytes) {
        return node.stub()
                .nodeExpandVolume(
                        NodeExpandVolumeRequest.newBuilder()
                                .setVolumeId(volume.getVolumeId())
                                .setVolumePath(path(pod))
                                .setCapacityRange(Sidecars.atLeast(bytes))
                                .build())
                .getCapacityBytes();
    }

    NodeGetVolumeStatsResponse statistics(String pod) {
        return node.stub()
                .nodeGetVolumeStats(
                        NodeGetVolumeStatsRequest.newBuilder()
                                .setVolumeId(volume.getVolumeId())
                                .setVolumePath(path(pod))
                                .build());
    }
}
