package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import java.nio.charset.StandardCharsets;
import org.rocksdb.RocksDBException;

/** A commit that changes nothing. It deletes an unused key, because empty commits are skipped. */
public final class ProbeWrite implements PendingWrite.Maintenance {
    @Override
    public int blocks() {
        return 0;
    }

    @Override
    public void addTo(Batch batch, ChunkWriter chunks, RocksStore store) throws RocksDBException {
        batch.delete(store.defaultFamily(), "probe".getBytes(StandardCharsets.US_ASCII));
    }
}
