package io.ashlar.chunkstore.service;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.NoSpace;
import io.ashlar.chunkstore.rocks.DeviceDirectory;
import io.ashlar.chunkstore.rocks.DeviceIdentity;
import io.ashlar.chunkstore.rocks.IndexMove;
import io.ashlar.chunkstore.rocks.RocksDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.RandomSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Devices on RocksDB, one instance per data disk (ADR 23). A directory is formatted once and then
 * opened at each start:
 *
 * <pre>
 * DIRECTORY/ashlar-device   identity and format version, written last by format
 * DIRECTORY/db/             RocksDB
 * DIRECTORY/blocks          payloads, and a journal
 * DIRECTORY/index           optional link to another disk, which then has db/, journal and reserve
 * DIRECTORY/pages           the page map: which pages of that are allocated
 * DIRECTORY/synced          the last journal record that was fsynced
 * DIRECTORY/flushed         the number of the last checkpoint, which RocksDB must have
 * DIRECTORY/reserve         preallocated space, released when the file system is full
 * DIRECTORY/control-state/  the node's state exports
 * DIRECTORY/native/         RocksDB's native library, unless configured otherwise
 * DIRECTORY/part-N/         further devices on a large disk; see {@code DiskParts}
 * </pre>
 *
 * <p>An open device has one write thread, which commits concurrent batches with one fsync, and
 * several reader threads. Callbacks must not close the device when they run on these threads
 * (executor {@code Runnable::run}).
 */
public final class RocksChunkDevice {
    /** Used by the node, and set aside together with the device. */
    public static final String BACKUP_DIRECTORY = DeviceDirectory.BACKUPS;

    private RocksChunkDevice() {}

    /**
     * Formats an empty or missing directory as a device of this cluster and node. Blocking.
     *
     * @throws DeviceException if the directory is not empty or not writable; it is then unchanged
     */
    public static DeviceId format(DeviceConfig config, RandomSource random) {
        return DeviceDirectory.format(config, random);
    }

    /**
     * Opens a formatted directory. Blocking, and slow after a crash, since the journal is replayed.
     * A device of an older format version is upgraded.
     *
     * @param compressedPools whether new writes to the pool with a given id are compressed (ADR
     *     21); called for each write, on a device thread. Stored blocks are readable either way
     * @throws DeviceException if the directory has no device of this cluster and node, or it is in
     *     use, corrupt, not writable or of an unknown version; it is then unchanged
     */
    public static ChunkDevice open(DeviceConfig config, IntPredicate compressedPools) {
        return RocksDevice.open(config, compressedPools, () -> true);
    }

    /**
     * Moves the index and the journal of a device that is not open, unless they are in place.
     * Blocking.
     *
     * @param parent on another disk, where they get a directory named after the device; empty for
     *     the device's own directory
     * @throws IOException if the move fails; the device can then be opened as before
     */
    public static void placeIndex(DeviceConfig config, Optional<Path> parent) throws IOException {
        IndexMove.place(config, parent);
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
     * Moves a device directory's contents to {@code DIRECTORY/aside-DEVICE}, so that it can be
     * reformatted. The device must not be open. Blocking.
     *
     * @return the new location, or empty if the directory was empty
     * @throws DeviceException if the move fails
     */
    public static Optional<Path> setAside(Path directory, DeviceId device) {
        return DeviceDirectory.setAside(directory, device);
    }

    /**
     * Frees the space of the payloads in a directory that {@link #setAside} has returned. Blocking.
     *
     * @throws DeviceException if that fails
     */
    public static void deletePayloads(Path aside) {
        DeviceDirectory.deletePayloads(aside);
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
    public static void checkOwner(DeviceConfig config) {
        DeviceDirectory.checkOwner(config);
    }
}
