package io.ashlar.chunkstore.rocks.db;

import java.nio.ByteBuffer;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The RocksDB batch that one group commit fills, reused for the next. Owned by the write thread.
 */
public final class Batch implements AutoCloseable {
    /** A batch that grew beyond this size releases its memory after use. */
    private static final long KEPT_BYTES_MAX = 8L << 20;

    private WriteBatch batch = new WriteBatch(1 << 20);
    private int rangeTombstones;

    /** Copies the remaining bytes of two direct buffers. */
    public void put(ColumnFamilyHandle family, ByteBuffer key, ByteBuffer value)
            throws RocksDBException {
        batch.put(family, key, value);
    }

    public void put(ColumnFamilyHandle family, byte[] key, byte[] value) throws RocksDBException {
        batch.put(family, key, value);
    }

    /** The buffer must be direct. */
    public void delete(ColumnFamilyHandle family, ByteBuffer key) throws RocksDBException {
        batch.delete(family, key);
    }

    public void delete(ColumnFamilyHandle family, byte[] key) throws RocksDBException {
        batch.delete(family, key);
    }

    /** Deletes the keys from {@code from} up to, but excluding, {@code to}. */
    public void deleteRange(ColumnFamilyHandle family, byte[] from, byte[] to)
            throws RocksDBException {
        batch.deleteRange(family, from, to);
        rangeTombstones++;
    }

    public int rangeTombstones() {
        return rangeTombstones;
    }

    /** Returns the serialized batch, for {@link RocksStore#apply}. */
    public byte[] contents() throws RocksDBException {
        return batch.data();
    }

    public WriteBatch rocksBatch() {
        return batch;
    }

    public int bytes() {
        return (int) batch.getDataSize();
    }

    public boolean isEmpty() {
        return batch.count() == 0;
    }

    public void clear() {
        rangeTombstones = 0;
        if (bytes() > KEPT_BYTES_MAX) {
            batch.close();
            batch = new WriteBatch(1 << 20);
        } else {
            batch.clear();
        }
    }

    @Override
    public void close() {
        batch.close();
    }
}
