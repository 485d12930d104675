package io.ashlar.chunkstore;

import io.ashlar.chunkstore.rocks.DeviceDirectory;
import io.ashlar.chunkstore.rocks.DeviceIdentity;
import io.ashlar.chunkstore.rocks.NoSpace;
import io.ashlar.chunkstore.rocks.RocksDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.RandomSource;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Devices on RocksDB, one instance per data disk (ADR 23). A directory is formatted once and then
 * opened at each start:
 *
 * <pre>
 * DIRECTORY/ashlar-device   whose it is, written last when it is formatted; and what it may hold
 * DIRECTORY/db/             RocksDB
 * DIRECTORY/blocks          payloads, and a journal
 * DIRECTORY/pages           which parts of that are taken, since the last clean end
 * DIRECTORY/flushed         the number of the last checkpoint, which RocksDB must have
 * DIRECTORY/reserve         preallocated space, released when the file system is full
 * DIRECTORY/control-state/  the node's backups of the control state
 * DIRECTORY/native/         RocksDB's native library, unless configured otherwise
 * </pre>
 *
 * <p>An open device has one thread that writes, with one fsync for all batches that arrive
 * together, and a few that read. Callbacks must not close the device when they run on these threads
 * (executor {@code Runnable::run}).
 */
public final class RocksChunkDevice {
    /** The node's own; it is set aside with the device. */
    public static final String BACKUP_DIRECTORY = DeviceDirectory.BACKUPS;

    private RocksChunkDevice() {}

    /**
     * Makes an empty or missing directory a device of the cluster and the node. Blocking.
     *
     * @throws DeviceException if the directory holds anything, or cannot be written; nothing in it
     *     was changed then
     */
    public static DeviceId format(DeviceConfig config, RandomSource random) {
        return DeviceDirectory.format(config, random);
    }

    /**
     * Opens a formatted directory. Blocking, and long after a crash: the log is replayed.
     *
     * @param compressedPools tells by a pool's id whether blocks that are written now are to be
     *     compressed (ADR 0021); asked for each write, by a thread of the device. What is there is
     *     read whatever it says
     * @throws DeviceException if there is no device of this cluster and node in it, it is in use,
     *     damaged, not writable or of an unknown version; nothing in it was changed then
     */
    public static ChunkDevice open(DeviceConfig config, IntPredicate compressedPools) {
        return RocksDevice.open(config, compressedPools);
    }

    /**
     * Whether a device that has failed for this {@linkplain ChunkDevice#failure reason} may be
     * opened by a later process. That is so if only its index could not be written, for lack of
     * space: the journal restores the index.
     */
    public static boolean mayOpenAgainAfter(String failure) {
        return NoSpace.isIndexFailure(failure);
    }

    /**
     * Moves what a device's directory holds to {@code DIRECTORY/aside-DEVICE}, so that it can be
     * formatted anew. The device must not be open. Blocking.
     *
     * @return where it is now; empty if the directory was empty
     * @throws DeviceException if it cannot be moved
     */
    public static Optional<Path> setAside(Path directory, DeviceId device) {
        return DeviceDirectory.setAside(directory, device);
    }

    /**
     * The identity that a directory was formatted with, or empty if it holds no device.
     *
     * @throws DeviceException if the identity is damaged or of an unknown version
     */
    public static Optional<DeviceId> identify(Path directory) {
        return DeviceIdentity.read(directory).map(DeviceIdentity::device);
    }

    /**
     * Checks that a directory holds a device of this cluster and node, without opening it.
     *
     * @throws DeviceException if it does not
     */
    public static void check(DeviceConfig config) {
        DeviceDirectory.check(config);
    }
}
