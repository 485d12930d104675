package io.ashlar.csi.node;

import io.ashlar.csi.initiator.Disk;
import io.ashlar.csi.initiator.Initiators;
import io.ashlar.csi.linux.BlockDevice;
import io.ashlar.csi.linux.Mount;
import io.ashlar.csi.model.Attachment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * What the kubelet has asked for. It is recorded before the work, so only the mount table and sysfs
 * say what is done.
 *
 * @param targets the paths for pods, and whether each is read-only
 */
record StagedVolume(
        UUID id,
        Attachment attachment,
        Path stagingPath,
        boolean isBlock,
        Map<Path, Boolean> targets) {
    Disk disk() {
        return Initiators.disk(attachment.target().protocol(), id);
    }

    /** The targets that are mounted now, in a map that the caller may change. */
    Map<Path, Boolean> mountedTargets() throws IOException {
        Map<Path, Boolean> mounted = new HashMap<>(targets);
        for (Path target : targets.keySet()) {
            if (Mount.at(target).isEmpty()) {
                mounted.remove(target);
            }
        }
        return mounted;
    }

    /** Whether a mount leads to the volume's device, and its file system has not failed. */
    boolean isServedBy(Mount mount, BlockDevice device) throws IOException {
        return isBlock
                ? device.isAt(mount.point())
                : mount.device().equals(device.number()) && FileSystems.isWorking(mount);
    }

    StagedVolume withTargets(Map<Path, Boolean> changed) {
        return new StagedVolume(id, attachment, stagingPath, isBlock, Map.copyOf(changed));
    }

    StagedVolume notBlank() {
        return new StagedVolume(id, attachment.notBlank(), stagingPath, isBlock, targets);
    }
}
