package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.NoSpace;
import io.ashlar.chunkstore.journal.DiskFile;
import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.chunkstore.rocks.db.Failure;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.index.PackedBlocks;
import io.ashlar.chunkstore.rocks.io.DeviceQueue;
import io.ashlar.chunkstore.rocks.io.WriteThread;
import io.ashlar.chunkstore.rocks.legacy.LayoutMigration;
import io.ashlar.chunkstore.rocks.legacy.WalCheck;
import io.ashlar.chunkstore.rocks.space.SpaceGauge;
import io.ashlar.chunkstore.rocks.space.SpaceReclaimer;
import io.ashlar.common.DeviceId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Upgrades a device of an older format version, and is the only user of the package {@code legacy}.
 * The version rises to 4 when the blocks are migrated, and to 5 at the next commit. The identity
 * file is durable before anything of version 5 is written.
 */
final class DeviceFormat implements WriteThread.Format {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceFormat.class);

    private final DeviceConfig config;
    private final BooleanSupplier mayUpgrade;
    private final PayloadStore payloads;
    private volatile DeviceIdentity identity;
    private volatile @Nullable LayoutMigration migration;

    // ---- owned by the write thread
    private boolean isComplete;
    private long nextAttemptNanos;

    DeviceFormat(
            DeviceConfig config,
            DeviceIdentity identity,
            BooleanSupplier mayUpgrade,
            PayloadStore payloads) {
        this.config = config;
        this.identity = identity;
        this.mayUpgrade = mayUpgrade;
        this.payloads = payloads;
        this.nextAttemptNanos = config.clock().nanos();
    }

    /**
     * Adds the payload file to a closed device that has its payloads in RocksDB. They stay there
     * until they are overwritten or migrated. The identity's version is raised last, so an
     * interrupted upgrade restarts without loss.
     */
    static DeviceIdentity addBlocksFile(DeviceConfig config, DeviceIdentity identity)
            throws RocksDBException, IOException {
        Path directory = config.directory();
        DeviceId device = identity.device();
        WalCheck.replay(
                config, directory.resolve(DeviceDirectory.DATABASE), DeviceIdentity.tag(device));
        // An interrupted attempt may have left it.
        Files.deleteIfExists(directory.resolve(DeviceDirectory.BLOCKS));
        DeviceDirectory.makeBlocks(config, device);
        DeviceIdentity next = identity.withBlocksFile();
        next.write(directory);
        LOG.info("device {} in {} was upgraded to use a payload file", device, directory);
        return next;
    }

    /** Starts to migrate the blocks of the old layout, if there may be any. */
    void startMigration(
            RocksStore store,
            PackedBlocks packed,
            SpaceGauge gauge,
            SpaceReclaimer reclaimer,
            DeviceQueue queue,
            Failure failure)
            throws RocksDBException {
        if (identity.mayHaveFormerBlocks()) {
            migration =
                    new LayoutMigration(
                            "move-" + config.directory().getFileName(),
                            store,
                            packed,
                            gauge,
                            reclaimer,
                            queue,
                            config.clock(),
                            failure,
                            () -> store(identity.withoutFormerBlocks()));
        }
    }

    /** Estimates the bytes that are left to migrate. */
    long formerBytes() {
        LayoutMigration started = migration;
        return started == null ? 0 : started.bytesLeft();
    }

    /** Must be called before the write thread stops. */
    void stopMigration() {
        LayoutMigration started = migration;
        if (started != null) {
            started.close();
        }
    }

    @Override
    public boolean hasJournaledLogs() throws IOException {
        if (!isComplete && mayRaise() && config.clock().nanos() - nextAttemptNanos >= 0) {
            raise();
        }
        return identity.hasJournaledLogs();
    }

    private boolean mayRaise() {
        return identity.hasJournaledLogs()
                || (!identity.mayHaveFormerBlocks() && mayUpgrade.getAsBoolean());
    }

    /** On a full file system the device works as before, and tries again after a tick. */
    private void raise() throws IOException {
        try {
            if (!identity.hasJournaledLogs()) {
                store(identity.withJournaledLogs());
                LOG.info("{} has device version {}", config.directory(), identity.version());
            }
            payloads.keepMarkerIn(
                    DiskFile.openOrCreate(config.directory().resolve(DeviceDirectory.SYNCED)));
            isComplete = true;
        } catch (IOException e) {
            if (!NoSpace.isCauseOf(e)) {
                throw e;
            }
            LOG.debug("no space to upgrade {}; will retry: {}", config.directory(), e.toString());
            nextAttemptNanos = config.clock().nanos() + config.tickNanos();
        }
    }

    private void store(DeviceIdentity next) throws IOException {
        next.write(config.directory());
        identity = next;
    }
}
