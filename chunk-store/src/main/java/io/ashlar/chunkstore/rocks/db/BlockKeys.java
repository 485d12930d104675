package io.ashlar.chunkstore.rocks.db;

import io.ashlar.common.Sizes;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * Finds keys in a column family whose values may be corrupt. A RocksDB iterator reads the value
 * with the key, and returns neither if that fails, so one corrupt block would hide all later
 * chunks.
 */
public final class BlockKeys {
    private static final BigInteger END = BigInteger.ONE.shiftLeft(Keys.BLOCK_BYTES * 8);

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final ReadOptions readOptions;

    public BlockKeys(RocksDB db, ColumnFamilyHandle family, ReadOptions readOptions) {
        this.db = db;
        this.family = family;
        this.readOptions = readOptions;
    }

    /** The first key that is not less than {@code from}. */
    public Optional<byte[]> firstFrom(byte[] from) throws RocksDBException {
        // All seeks of a binary search must see the same keys.
        Snapshot snapshot = db.getSnapshot();
        try (ReadOptions view = new ReadOptions(readOptions).setSnapshot(snapshot)) {
            return firstFrom(view, from);
        } finally {
            db.releaseSnapshot(snapshot);
        }
    }

    private Optional<byte[]> firstFrom(ReadOptions view, byte[] from) throws RocksDBException {
        try (RocksIterator iterator = db.newIterator(family, view)) {
            iterator.seek(from);
            iterator.status();
            return iterator.isValid() ? Optional.of(iterator.key()) : Optional.empty();
        } catch (RocksDBException e) {
            return Optional.of(firstFromByHalving(view, from));
        }
    }

    /**
     * Finds the key by binary search over the upper bound, since an iterator still reveals whether
     * a key exists below a bound.
     */
    private byte[] firstFromByHalving(ReadOptions view, byte[] from) throws RocksDBException {
        BigInteger low = new BigInteger(1, Arrays.copyOf(from, Keys.BLOCK_BYTES));
        BigInteger high = END.subtract(BigInteger.ONE);
        while (high.subtract(low).compareTo(BigInteger.ONE) > 0) {
            BigInteger middle = low.add(high).shiftRight(1);
            if (isAnyBetween(view, from, middle)) {
                high = middle;
            } else {
                low = middle;
            }
        }
        byte[] key = bytes(low);
        long offset = Integer.toUnsignedLong(Keys.blockOf(key)) * Sizes.BLOCK_BYTES;
        if (offset >= Sizes.CHUNK_BYTES_MAX || isAnyBetween(view, from, low)) {
            throw new RocksDBException("the keys themselves are damaged");
        }
        return key;
    }

    private boolean isAnyBetween(ReadOptions view, byte[] from, BigInteger end) {
        try (Slice bound = new Slice(bytes(end));
                ReadOptions bounded = new ReadOptions(view).setIterateUpperBound(bound);
                RocksIterator iterator = db.newIterator(family, bounded)) {
            iterator.seek(from);
            iterator.status();
            return iterator.isValid();
        } catch (RocksDBException e) {
            return true;
        }
    }

    private static byte[] bytes(BigInteger value) {
        byte[] bytes = END.add(value).toByteArray(); // a one, then the fixed number of bytes
        return Arrays.copyOfRange(bytes, bytes.length - Keys.BLOCK_BYTES, bytes.length);
    }
}
