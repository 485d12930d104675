package io.ashlar.csi.node;

import io.ashlar.csi.initiator.Initiators;
import io.ashlar.csi.linux.BlockDevice;
import io.ashlar.csi.linux.Mount;
import io.ashlar.csi.model.Ids;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.v1.NodeGetVolumeStatsResponse;
import io.ashlar.csi.v1.VolumeCondition;
import io.ashlar.csi.v1.VolumeUsage;
import io.grpc.Status.Code;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A volume at the path that a request for statistics or expansion names.
 *
 * @param path its staging path, one of its targets, or another mount of its device node
 */
record MountedVolume(StagedVolume volume, Path path) {
    private static final String FAILED =
            "the volume's device is gone, or its file system has failed; delete its pods on this node";

    static MountedVolume find(StateDirectory state, String id, String volumePath)
            throws IOException {
        Path path = Path.of(CsiException.required("volume_path", volumePath)).normalize();
        StagedVolume volume = state.find(Ids.volume(id)).orElse(null);
        if (volume != null) {
            boolean isStagingPath = volume.stagingPath().equals(path);
            boolean isKnown =
                    isStagingPath
                            || volume.targets().containsKey(path)
                            || isDeviceNode(volume, path);
            // A block volume has no mount at its staging path.
            if ((isStagingPath && volume.isBlock()) || (isKnown && Mount.at(path).isPresent())) {
                return new MountedVolume(volume, path);
            }
        }
        throw new CsiException(Code.NOT_FOUND, "volume %s is not mounted at %s", id, path);
    }

    /** The kubelet asks for a block volume's statistics at its own bind mount of the target. */
    private static boolean isDeviceNode(StagedVolume volume, Path path) throws IOException {
        Optional<BlockDevice> device = volume.isBlock() ? volume.disk().find() : Optional.empty();
        return device.isPresent() && device.get().isAt(path);
    }

    NodeGetVolumeStatsResponse statistics(Initiators initiators) throws IOException {
        var response = NodeGetVolumeStatsResponse.newBuilder();
        var condition = VolumeCondition.newBuilder().setAbnormal(true);
        BlockDevice device = workingDevice().orElse(null);
        if (device == null || volume.isBlock()) {
            // The kubelet ignores the condition of a response without usage.
            response.addUsage(
                    VolumeUsage.newBuilder()
                            .setUnit(VolumeUsage.Unit.BYTES)
                            .setTotal(device == null ? 0 : device.bytes()));
        } else {
            response.addAllUsage(FileSystems.usage(path));
        }
        if (device == null) {
            condition.setMessage(FAILED);
        } else if (!initiators.isConnected(volume.attachment().target())) {
            condition.setMessage(
                    "no path to the cluster is up; check the network and 'ashlar status'");
        } else {
            condition.setAbnormal(false).setMessage("the volume is connected");
        }
        return response.setVolumeCondition(condition).build();
    }

    /** Returns the device's size. The caller holds the volume's lock. */
    long expand(long bytes) throws IOException {
        BlockDevice device =
                workingDevice().orElseThrow(() -> CsiException.failedPrecondition(FAILED));
        volume.disk().grow(device, bytes);
        if (!volume.isBlock()) {
            // The pod's own mount may be read-only.
            Mount staged =
                    Mount.at(volume.stagingPath())
                            .filter(mount -> !mount.isReadOnly())
                            .orElseThrow(() ->
                                    CsiException.failedPrecondition(
                                            "the file system is not mounted read-write; it grows the next time that it is"));
            FileSystems.grow(staged, device);
        }
        return device.bytes();
    }

    private Optional<BlockDevice> workingDevice() throws IOException {
        Optional<BlockDevice> device = volume.disk().find();
        Optional<Mount> mount = Mount.at(path);
        boolean hasFailed =
                device.isPresent()
                        && mount.isPresent()
                        && !volume.isServedBy(mount.get(), device.get());
        return hasFailed ? Optional.empty() : device;
    }
}
