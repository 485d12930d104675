package io.ashlar.csi.model;

import io.ashlar.common.Sizes;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.csi.v1.VolumeCapability.AccessMode.Mode;
import java.util.List;
import java.util.Optional;

/**
 * A volume capability that the driver supports.
 *
 * @param fileSystem empty for a block volume, and if any file system will do
 */
public record Access(
        Mode mode, boolean isBlock, Optional<FileSystemType> fileSystem, List<String> mountFlags) {
    public static Access of(VolumeCapability capability) {
        Mode mode = capability.getAccessMode().getMode();
        if (!capability.hasBlock() && !capability.hasMount()) {
            throw CsiException.invalid(
                    "the volume capability is missing, or is neither block nor mount");
        }
        if (mode == Mode.UNKNOWN
                || mode == Mode.UNRECOGNIZED
                || mode == Mode.MULTI_NODE_SINGLE_WRITER) {
            throw CsiException.invalid("the access mode %s is not supported", mode);
        }
        if (mode == Mode.MULTI_NODE_MULTI_WRITER && capability.hasMount()) {
            throw CsiException.invalid(
                    "several nodes would corrupt one file system; use ReadWriteOnce, or volumeMode: Block");
        }
        VolumeCapability.MountVolume mount = capability.getMount();
        return new Access(
                mode,
                capability.hasBlock(),
                Optional.of(mount.getFsType())
                        .filter(type -> !type.isEmpty())
                        .map(FileSystemType::parse),
                mount.getMountFlagsList());
    }

    public boolean isReadOnly() {
        return mode == Mode.SINGLE_NODE_READER_ONLY || mode == Mode.MULTI_NODE_READER_ONLY;
    }

    public boolean isSingleNode() {
        return mode != Mode.MULTI_NODE_READER_ONLY && mode != Mode.MULTI_NODE_MULTI_WRITER;
    }

    /** What a blank volume is formatted with. */
    public FileSystemType newFileSystem() {
        return fileSystem.orElse(FileSystemType.EXT4);
    }

    public long bytesMin() {
        return isBlock ? Sizes.BLOCK_BYTES : newFileSystem().bytesMin();
    }
}
