package io.ashlar.chunkstore.rocks.db;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Crc32c;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/**
 * One block in RocksDB, in a direct buffer: its key and after it the value.
 *
 * <pre>
 *  0  key              36
 * 36  version           1   = 1
 * 37  zero              2
 * 39  kind              1   0: data; 1: lost, no replica had the block intact; 2: all zeros, which
 *                           hide older layers; 3: compressed data. Only 0 and 3 have data
 * 40  block checksum    4   CRC-32C of the data, as it entered the cluster
 * 44  header checksum   4   CRC-32C of bytes 0 to 44: binds the data to group, chunk and block
 * 48  data           4096   fewer if compressed: an LZ4 block
 * </pre>
 */
public final class BlockRecord {
    public static final int HEADER_BYTES = 12;
    public static final int VALUE_BYTES = HEADER_BYTES + Sizes.BLOCK_BYTES;
    static final int RECORD_BYTES = Keys.BLOCK_BYTES + VALUE_BYTES;
    static final byte VERSION = 1;

    /** The version and kind of a lost block, as one int. */
    private static final int LOST = VERSION << 24 | 1;

    /** The version and kind of an explicit zero block. */
    private static final int ZEROS = VERSION << 24 | 2;

    /** The version and kind of a compressed block. */
    private static final int COMPRESSED = VERSION << 24 | 3;

    /** Compression must save at least an eighth to be worth its cost on each read. */
    private static final int COMPRESSED_BYTES_MAX = Sizes.BLOCK_BYTES / 8 * 7;

    private static final int BLOCK_CHECKSUM = Keys.BLOCK_BYTES + 4;
    private static final int HEADER_CHECKSUM = Keys.BLOCK_BYTES + 8;
    private static final int DATA = Keys.BLOCK_BYTES + HEADER_BYTES;

    private final ByteBuffer record = ByteBuffer.allocateDirect(RECORD_BYTES);
    private final ByteBuffer key = record.slice(0, Keys.BLOCK_BYTES);
    private final ByteBuffer value = record.slice(Keys.BLOCK_BYTES, VALUE_BYTES);
    private final ByteBuffer covered = record.slice(0, HEADER_CHECKSUM);
    private final MemorySegment body =
            MemorySegment.ofBuffer(record.slice(DATA, COMPRESSED_BYTES_MAX));

    /** Sets the key, and returns its buffer for RocksDB. */
    public ByteBuffer key(PgId pg, ChunkId chunk, int block) {
        Keys.putBlock(key.clear(), pg, chunk, block);
        return key.flip();
    }

    /** Encodes the value for the current key, and returns its buffer for RocksDB. */
    public ByteBuffer encode(byte[] data, int offset, int checksum) {
        encodeHeader(VERSION << 24, checksum);
        record.put(DATA, data, offset, Sizes.BLOCK_BYTES);
        return value.clear();
    }

    /** Like {@link #encode}, but compresses the data if that saves enough. */
    public ByteBuffer encodeCompressed(byte[] data, int offset, int checksum) {
        int bytes = Lz4.compress(block(data, offset), body);
        if (bytes <= 0) {
            return encode(data, offset, checksum);
        }
        encodeHeader(COMPRESSED, checksum);
        return value.clear().limit(HEADER_BYTES + bytes);
    }

    private static MemorySegment block(byte[] data, int offset) {
        return MemorySegment.ofArray(data).asSlice(offset, Sizes.BLOCK_BYTES);
    }

    private void encodeHeader(int kind, int checksum) {
        record.putInt(Keys.BLOCK_BYTES, kind).putInt(BLOCK_CHECKSUM, checksum);
        record.putInt(HEADER_CHECKSUM, Crc32c.of(covered.clear()));
    }

    /** Returns an empty buffer for RocksDB to read the value into. */
    public ByteBuffer valueToFill() {
        return value.clear();
    }

    public int blockChecksum() {
        return record.getInt(BLOCK_CHECKSUM);
    }

    /**
     * Copies the data, if any, into a zeroed target. The caller must then verify the copy with
     * {@link #problem}; data that cannot be decompressed fails that check.
     */
    public void copyData(int valueBytes, byte[] target, int offset) {
        if (valueBytes == VALUE_BYTES) {
            record.get(DATA, target, offset, Sizes.BLOCK_BYTES);
        } else if (isCompressed(valueBytes)) {
            Lz4.decompress(body.asSlice(0, valueBytes - HEADER_BYTES), block(target, offset));
        }
    }

    /** Whether the record marks a lost block. */
    public boolean isLost(int valueBytes) {
        return valueBytes == HEADER_BYTES
                && record.getInt(HEADER_CHECKSUM) == Crc32c.of(covered.clear())
                && record.getInt(Keys.BLOCK_BYTES) == LOST;
    }

    public boolean isCompressed(int valueBytes) {
        return valueBytes > HEADER_BYTES
                && valueBytes <= HEADER_BYTES + COMPRESSED_BYTES_MAX
                && record.getInt(Keys.BLOCK_BYTES) == COMPRESSED;
    }

    /**
     * Verifies the record for the current key, whose data was copied to {@code data}. Returns the
     * problem, or an empty string.
     */
    public String problem(int valueBytes, byte[] data, int offset) {
        if (valueBytes == HEADER_BYTES
                && record.getInt(HEADER_CHECKSUM) == Crc32c.of(covered.clear())) {
            int kind = record.getInt(Keys.BLOCK_BYTES);
            if (kind == ZEROS) {
                return "";
            }
            if (kind == LOST) {
                return "lost: no replica had it intact when it was copied here";
            }
        }
        boolean isCompressed = isCompressed(valueBytes);
        if (valueBytes != VALUE_BYTES && !isCompressed) {
            return "record of " + valueBytes + " bytes, not " + VALUE_BYTES;
        }
        if (record.getInt(HEADER_CHECKSUM) != Crc32c.of(covered.clear())) {
            return "header checksum: not what was written for this block";
        }
        if (!isCompressed && record.getInt(Keys.BLOCK_BYTES) != VERSION << 24) {
            return "record version " + record.get(Keys.BLOCK_BYTES) + ", known is " + VERSION;
        }
        if (Crc32c.of(data, offset, Sizes.BLOCK_BYTES) != blockChecksum()) {
            return "data does not match its checksum";
        }
        return "";
    }
}
