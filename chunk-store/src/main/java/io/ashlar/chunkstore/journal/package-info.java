/**
 * A device's payload file and its journal. It depends only on {@link
 * io.ashlar.chunkstore.journal.PageFile}, not on RocksDB, so that tests can run it on a simulated
 * disk that loses unsynced writes.
 */
@org.jspecify.annotations.NullMarked
package io.ashlar.chunkstore.journal;
