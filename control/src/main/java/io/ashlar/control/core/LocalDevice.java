package io.ashlar.control.core;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A device of this node.
 *
 * @param device empty if it has failed
 * @param failure the reason, if it has failed
 * @param indexDisk the directory on another disk that is configured for its index
 * @param foreignVolumes those that it may have data of, if it belongs to another history; it then
 *     counts as failed
 */
public record LocalDevice(
        DeviceId id,
        Path directory,
        Optional<ChunkDevice> device,
        Optional<String> failure,
        Optional<Path> indexDisk,
        Optional<List<String>> foreignVolumes) {
    /**
     * Where its index and journal are, if on another disk. Empty for a failed device, whose disk
     * may hang.
     */
    public Optional<Path> indexDirectory() {
        return device.flatMap(ChunkDevice::indexDirectory);
    }
}
