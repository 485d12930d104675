package io.ashlar.csi.node;

import io.ashlar.csi.initiator.Disk;
import io.ashlar.csi.initiator.Initiators;
import io.ashlar.csi.linux.BlockDevice;
import io.ashlar.csi.linux.Mount;
import io.ashlar.csi.model.Access;
import io.ashlar.csi.model.Attachment;
import io.ashlar.csi.model.FileSystemType;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Attaches a volume to this node, and mounts its file system once for all pods. Callers hold the
 * volume's lock.
 */
record Staging(StateDirectory state, Initiators initiators) {

    void stage(UUID id, Attachment attachment, Path path, Access access) throws IOException {
        var volume = new StagedVolume(id, attachment, path, access.isBlock(), Map.of());
        Optional<StagedVolume> previous = state.find(id);
        if (previous.isPresent()) {
            volume = reconcile(previous.get(), volume);
        }
        state.save(volume);
        initiators.connect(attachment.target(), attachment.portals());
        BlockDevice device = volume.disk().attach(attachment);
        if (access.isBlock()) {
            return;
        }
        if (Mount.at(path).isEmpty()) {
            mount(volume, device, access);
        }
        Mount mount = Mount.at(path).orElseThrow();
        if (!volume.isServedBy(mount, device)
                || !isAccepted(FileSystemType.parse(mount.type()), access)) {
            throw new CsiException(
                    Code.ALREADY_EXISTS,
                    "%s has another mount already: %s on device %s",
                    path,
                    mount.type(),
                    mount.device());
        }
        if (!mount.isReadOnly()) {
            // It may be a larger clone, or have been expanded while it was detached.
            FileSystems.grow(mount, device);
        }
    }

    /**
     * Continues an earlier staging, or removes what is left of it. If the volume was unmapped
     * meanwhile, another node may have written to it, so no cached data may be used again.
     */
    private StagedVolume reconcile(StagedVolume previous, StagedVolume wanted) throws IOException {
        Map<Path, Boolean> targets = previous.mountedTargets();
        Optional<Mount> mount = Mount.at(previous.stagingPath());
        boolean isSameMapping = previous.attachment().isSameMapping(wanted.attachment());
        if (!isSameMapping || (mount.isPresent() && isDead(previous, mount.get()))) {
            if (!targets.isEmpty()) {
                throw CsiException.failedPrecondition(
                        "pods on this node have lost their access to the volume; delete the pods that use %s",
                        targets.keySet());
            }
            release(previous.stagingPath(), List.of(previous.disk()));
        } else if ((mount.isPresent() || !targets.isEmpty())
                && (previous.isBlock() != wanted.isBlock()
                        || !previous.stagingPath().equals(wanted.stagingPath()))) {
            throw new CsiException(
                    Code.ALREADY_EXISTS,
                    "the volume is staged at %s already, as a %s",
                    previous.stagingPath(),
                    previous.isBlock() ? "block device" : "file system");
        }
        // After a reboot the kubelet repeats the first publish context, which may say "blank".
        boolean isWritten = isSameMapping && !previous.attachment().isBlank();
        return (isWritten ? wanted.notBlank() : wanted).withTargets(targets);
    }

    private static boolean isDead(StagedVolume volume, Mount mount) throws IOException {
        Optional<BlockDevice> device = volume.disk().find();
        return device.isEmpty() || !volume.isServedBy(mount, device.get());
    }

    private void mount(StagedVolume volume, BlockDevice device, Access access) throws IOException {
        boolean isReadOnly = volume.attachment().isReadOnly() || access.isReadOnly();
        var guard = new FormatGuard(device.node());
        if (!isReadOnly) {
            device.setReadOnly(false);
            guard.ensureFormatted(
                    volume.attachment().isBlank(),
                    () -> FileSystems.create(access.newFileSystem(), device.node()));
        }
        FileSystemType type =
                guard.fileSystem()
                        .orElseThrow(() ->
                                CsiException.failedPrecondition(
                                        "the volume has no ext4 or XFS file system; use it read-write first"));
        if (!isAccepted(type, access)) {
            throw CsiException.failedPrecondition(
                    "the volume holds %s, not %s; use a storage class with csi.storage.k8s.io/fstype: %1$s",
                    type, access.newFileSystem());
        }
        state.save(volume.notBlank());
        FileSystems.mount(
                type,
                device,
                Files.createDirectories(volume.stagingPath()),
                access.mountFlags(),
                isReadOnly);
    }

    private static boolean isAccepted(FileSystemType type, Access access) {
        return access.fileSystem().orElse(type) == type;
    }

    /** Also cleans up if the record is lost. */
    void unstage(UUID id, Path path) throws IOException {
        StagedVolume volume = state.find(id).orElse(null);
        if (volume == null) {
            release(
                    path,
                    Arrays.stream(Protocol.values())
                            .map(protocol -> Initiators.disk(protocol, id))
                            .toList());
        } else if (volume.stagingPath().equals(path)) {
            Set<Path> targets = volume.mountedTargets().keySet();
            if (!targets.isEmpty()) {
                throw CsiException.failedPrecondition(
                        "the volume is still published at %s; unpublish it first", targets);
            }
            release(path, List.of(volume.disk()));
            state.delete(id);
        }
    }

    private static void release(Path path, List<Disk> disks) throws IOException {
        for (Disk disk : disks) {
            disk.failIoIfUnmapped();
        }
        Mount.removeAll(path);
        for (Disk disk : disks) {
            Optional<BlockDevice> device = disk.find();
            if (device.isPresent()) {
                FileSystems.unmountCopies(device.get(), path);
            }
            disk.detach();
        }
    }
}
