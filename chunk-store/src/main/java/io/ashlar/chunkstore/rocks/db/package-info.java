/**
 * The RocksDB instance of a device, with its keys, batches and checksums. Start at {@link
 * io.ashlar.chunkstore.rocks.db.RocksStore}.
 */
@NullMarked
package io.ashlar.chunkstore.rocks.db;

import org.jspecify.annotations.NullMarked;
