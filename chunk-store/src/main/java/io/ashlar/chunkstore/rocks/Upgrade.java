package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.common.DeviceId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Upgrades a device from the layout with payloads in RocksDB by adding a payload file, to which all
 * new writes go. Existing blocks stay in {@link io.ashlar.chunkstore.rocks.index.PackedBlocks}
 * until they are overwritten or {@link LayoutMigration} migrates them. The identity's version is
 * raised last, so an interrupted upgrade restarts without loss.
 */
final class Upgrade {
    private static final Logger LOG = LoggerFactory.getLogger(Upgrade.class);

    private Upgrade() {}

    static DeviceIdentity run(DeviceConfig config, DeviceIdentity identity)
            throws RocksDBException, IOException {
        Path directory = config.directory();
        DeviceId device = identity.device();
        Path database = directory.resolve(DeviceDirectory.DATABASE);
        WALRecoveryMode mode = WalCheck.recoveryMode(database, WalCheck.tag(device));
        try (RocksStore store = new RocksStore(config, database, false, Optional.of(mode))) {
            store.flush(); // its WAL is no longer used
        }
        Files.deleteIfExists(
                directory.resolve(DeviceDirectory.BLOCKS)); // left by an interrupted attempt
        DeviceDirectory.makeBlocks(config, device);
        DeviceIdentity next = identity.withBlocksFile();
        next.write(directory);
        LOG.info("device {} in {} was upgraded to use a payload file", device, directory);
        return next;
    }
}
