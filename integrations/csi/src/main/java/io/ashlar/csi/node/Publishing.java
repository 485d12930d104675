package io.ashlar.csi.node;

import io.ashlar.csi.linux.BlockDevice;
import io.ashlar.csi.linux.Mount;
import io.ashlar.csi.model.Access;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.v1.VolumeCapability.AccessMode.Mode;
import io.grpc.Status.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

/** Bind-mounts a staged volume for a pod. Callers hold the volume's lock. */
record Publishing(StateDirectory state) {

    void publish(UUID id, Path stagingPath, Path target, Access access, boolean wantsReadOnly)
            throws IOException {
        StagedVolume volume =
                state.find(id)
                        .filter(each ->
                                each.stagingPath().equals(stagingPath)
                                        && each.isBlock() == access.isBlock())
                        .orElseThrow(() -> notStaged(stagingPath));
        BlockDevice device = volume.disk().find().orElseThrow(() -> notStaged(stagingPath));
        boolean isReadOnly =
                wantsReadOnly || access.isReadOnly() || volume.attachment().isReadOnly();
        if (!volume.isBlock()) {
            // Without this check, the pod would write to the node's own disk.
            Mount staged = Mount.at(stagingPath).orElseThrow(() -> notStaged(stagingPath));
            if (!volume.isServedBy(staged, device)) {
                throw notStaged(stagingPath);
            }
            isReadOnly |= staged.isReadOnly();
        }
        Map<Path, Boolean> targets = volume.mountedTargets();
        requireCompatible(targets, target, access, isReadOnly);
        Mount existing = Mount.at(target).orElse(null);
        boolean isServed = existing != null && volume.isServedBy(existing, device);
        if (existing != null && !isServed && !targets.containsKey(target)) {
            throw new CsiException(Code.ALREADY_EXISTS, "%s has another mount already", target);
        }
        targets.put(target, isReadOnly);
        state.save(volume.withTargets(targets));
        // mount makes a bind mount read-only in a second step, and may have been killed before it.
        if (existing == null || !isServed || existing.isReadOnly() != isReadOnly) {
            Mount.removeAll(target);
            if (volume.isBlock()) {
                bindDevice(device, target, isReadOnly);
            } else {
                bindDirectory(stagingPath, target, isReadOnly);
            }
        }
    }

    private static CsiException notStaged(Path stagingPath) {
        return CsiException.failedPrecondition(
                "the volume is not staged at %s, or its device has failed; delete its pods on this node, so that it is staged again",
                stagingPath);
    }

    private static void requireCompatible(
            Map<Path, Boolean> mounted, Path target, Access access, boolean isReadOnly) {
        mounted.forEach((other, isOtherReadOnly) -> {
            String mode = isOtherReadOnly ? "read-only" : "read-write";
            if (other.equals(target)) {
                if (isOtherReadOnly != isReadOnly) {
                    throw new CsiException(
                            Code.ALREADY_EXISTS,
                            "the volume is published %s at %s already",
                            mode,
                            target);
                }
            } else if (access.mode() == Mode.SINGLE_NODE_SINGLE_WRITER) {
                throw CsiException.failedPrecondition(
                        "the volume is for a single pod, and is published at %s", other);
            } else if (access.isBlock() && isOtherReadOnly != isReadOnly) {
                throw CsiException.failedPrecondition(
                        "the block volume is published %s at %s; all its pods on a node need the same mode",
                        mode, other);
            }
        });
    }

    /**
     * A bind mount propagates to the host before it becomes read-only, so the host's copy stays
     * writable. A bind mount of a read-only mount is read-only everywhere.
     */
    private static void bindDirectory(Path source, Path target, boolean isReadOnly)
            throws IOException {
        Files.createDirectories(target);
        if (!isReadOnly) {
            Mount.bind(source, target, false);
            return;
        }
        Path intermediate = intermediate(target);
        remove(intermediate);
        Mount.bind(source, Files.createDirectory(intermediate), true);
        Mount.bind(intermediate, target, false);
        remove(intermediate);
    }

    private static Path intermediate(Path target) {
        return target.resolveSibling(target.getFileName() + ".ro");
    }

    private static void bindDevice(BlockDevice device, Path target, boolean isReadOnly)
            throws IOException {
        // A read-only mount does not prevent writes to a device.
        device.setReadOnly(isReadOnly);
        if (!Files.exists(target)) {
            Files.createFile(target);
        }
        Mount.bind(device.node(), target, isReadOnly);
    }

    /**
     * Writes nothing, so it works on a node whose disk is full. It never deletes a directory's
     * contents.
     */
    static void unpublish(Path target) throws IOException {
        remove(intermediate(target));
        remove(target);
    }

    private static void remove(Path point) throws IOException {
        Mount.removeAll(point);
        Files.deleteIfExists(point);
    }
}
