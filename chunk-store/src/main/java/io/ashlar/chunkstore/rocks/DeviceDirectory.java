package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.IndexLink;
import io.ashlar.chunkstore.journal.DiskFile;
import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.index.FlushStamp;
import io.ashlar.chunkstore.rocks.space.ReserveFile;
import io.ashlar.common.DeviceId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.files.DataDirectory;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.files.PrivateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/** Formats a device directory, and verifies its identity before it is opened. */
public final class DeviceDirectory {
    public static final String DATABASE = "db";

    /** The payload file, which includes the journal. */
    public static final String BLOCKS = "blocks";

    /** The first pages of the payload file, if the index is on another disk. */
    static final String JOURNAL = "journal";

    /** The page map. */
    static final String PAGES = "pages";

    /** The sync marker, from device version 5 on. */
    static final String SYNCED = "synced";

    public static final String BACKUPS = "control-state";

    private DeviceDirectory() {}

    /** See {@link io.ashlar.chunkstore.service.RocksChunkDevice#format}. */
    public static DeviceId format(DeviceConfig config, RandomSource random) {
        Path directory = config.directory();
        Optional<DeviceIdentity> present = DeviceIdentity.read(directory);
        if (present.isPresent()) {
            throw new DeviceException(
                    directory
                            + " already holds device "
                            + present.get().device()
                            + " of cluster "
                            + present.get().cluster()
                            + "; open it, or empty the directory first if its data is not needed");
        }
        try {
            Files.createDirectories(directory);
            if (!isEmpty(directory)) {
                throw new DeviceException(
                        directory
                                + " is not empty and holds no device; choose an empty directory, or"
                                + " empty this one if what is in it is not needed");
            }
            PrivateDirectory.restrict(directory);
            DeviceId device = new DeviceId(randomUuid(random));
            new RocksStore(config, directory.resolve(DATABASE), true, Optional.empty()).close();
            DurableFile.fsyncDirectory(directory.resolve(DATABASE));
            makeBlocks(config, device);
            // Written last, so that a directory with an identity is complete.
            new DeviceIdentity(
                            config.cluster(), device, config.node(), DeviceIdentity.FORMAT_VERSION)
                    .write(directory);
            Path parent = directory.toAbsolutePath().getParent();
            if (parent != null) {
                DurableFile.fsyncDirectory(parent);
            }
            return device;
        } catch (IOException e) {
            throw new DeviceException(
                    "cannot format "
                            + directory
                            + ": "
                            + e
                            + "; check that the disk is mounted, healthy, and writable by the user"
                            + " of this process",
                    e);
        } catch (RocksDBException e) {
            throw RocksStore.explained(directory, e);
        }
    }

    /** Creates the payload file. */
    static void makeBlocks(DeviceConfig config, DeviceId device) throws IOException {
        try (DiskFile file = DiskFile.create(config.directory().resolve(BLOCKS))) {
            PayloadStore.create(
                    file,
                    DeviceIdentity.tag(device),
                    (int) (config.journalBytes() / PayloadStore.BLOCK_BYTES));
        }
        DurableFile.fsyncDirectory(config.directory());
    }

    /**
     * Moves the directory's contents into a subdirectory, so that it can be reformatted while the
     * old data stays available for inspection.
     *
     * @return the new location, or empty if there was nothing to move
     * @throws DeviceException if the move fails
     */
    public static Optional<Path> setAside(Path directory, DeviceId device) {
        Path aside = directory.resolve(DataDirectory.ASIDE_PREFIX + device);
        try {
            if (isEmpty(directory)) {
                return Optional.empty();
            }
            Files.deleteIfExists(directory.resolve(ReserveFile.FILE));
            Files.createDirectories(aside);
            // Move the identity first, so that a crash leaves no valid device behind.
            for (String name :
                    List.of(
                            DeviceIdentity.FILE,
                            DeviceIdentity.FILE + ".part",
                            DATABASE,
                            IndexLink.NAME,
                            IndexLink.NEXT_NAME,
                            BLOCKS,
                            PAGES,
                            SYNCED,
                            FlushStamp.FILE,
                            DataDirectory.STAMP_FILE,
                            DataDirectory.NEW_DISK_MARKER,
                            BACKUPS)) {
                if (Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                    Files.move(
                            directory.resolve(name),
                            aside.resolve(name),
                            StandardCopyOption.ATOMIC_MOVE);
                }
            }
            DurableFile.fsyncDirectory(aside);
            DurableFile.fsyncDirectory(directory);
            return Optional.of(aside);
        } catch (IOException e) {
            throw new DeviceException(
                    "what is in "
                            + directory
                            + " cannot be moved to "
                            + aside
                            + " ("
                            + e
                            + "); mount a disk that works there",
                    e);
        }
    }

    /** See {@link io.ashlar.chunkstore.service.RocksChunkDevice#deletePayloads}. */
    public static void deletePayloads(Path aside) {
        try {
            Files.deleteIfExists(aside.resolve(BLOCKS));
            Files.deleteIfExists(aside.resolve(PAGES));
        } catch (IOException e) {
            throw new DeviceException(
                    "the payloads in %s cannot be deleted (%s); mount a disk that works there"
                            .formatted(aside, e),
                    e);
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.allMatch(
                    entry -> DataDirectory.allowsFormat(String.valueOf(entry.getFileName())));
        }
    }

    private static UUID randomUuid(RandomSource random) {
        long high = (random.nextLong() & ~0xF000L) | 0x4000L; // version 4
        long low = (random.nextLong() & ~(3L << 62)) | (2L << 62); // RFC 9562 variant
        return new UUID(high, low);
    }

    /**
     * Returns the identity of the configured device.
     *
     * @throws DeviceException if the directory does not hold that device
     */
    public static DeviceIdentity check(DeviceConfig config) {
        Path directory = config.directory();
        DeviceIdentity identity = checkOwner(config);
        if (!Files.isWritable(directory) || !Files.isWritable(database(directory))) {
            throw new DeviceException(
                    directory
                            + " is not writable; mount it for writing and make it and its files"
                            + " writable by the user of this process");
        }

        return identity;
    }

    /** Like {@link #check}, for a device that need not be writable. */
    public static DeviceIdentity checkOwner(DeviceConfig config) {
        Path directory = config.directory();
        DeviceIdentity identity =
                DeviceIdentity.read(directory)
                        .orElseThrow(() ->
                                new DeviceException(
                                        directory
                                                + " holds no device; check that the disk is"
                                                + " mounted there, or format it if it is"
                                                + " new"));
        if (!identity.cluster().equals(config.cluster())) {
            throw new DeviceException(
                    "the device in "
                            + directory
                            + " belongs to cluster "
                            + identity.cluster()
                            + ", not to this one, "
                            + config.cluster()
                            + "; correct the directory, or empty and format it if its data is not"
                            + " needed");
        }
        if (!identity.node().equals(config.node())) {
            throw new DeviceException(
                    "the device in "
                            + directory
                            + " belongs to "
                            + identity.node()
                            + ", and this is "
                            + config.node()
                            + "; use that node's node.yaml, or correct the directory. Empty it only"
                            + " if its data is not needed");
        }
        return identity;
    }

    /** RocksDB's directory, which may be on another disk. */
    static Path database(Path directory) {
        return IndexLink.directory(directory).resolve(DATABASE);
    }
}
