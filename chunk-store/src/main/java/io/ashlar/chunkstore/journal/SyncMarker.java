package io.ashlar.chunkstore.journal;

import io.ashlar.common.data.Crc32c;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Records that the journal was synced up to a record. Without it, damage to the last synced commit
 * would look like a torn write, and recovery would undo an acknowledged commit.
 *
 * <p>It is written after each fsync, and is not synced itself. From device version 5 on it has a
 * file of its own. Before, it goes to the page where the next record will begin, which replaces it
 * and carries the same information. Either way it adds no page to any fsync.
 *
 * <pre>
 *  0 magic     4   "ASHS"
 *  4 version   4   = 1
 *  8 tag       8   the device's
 * 16 run       8   see {@link Superblock}
 * 24 fsynced   8   the last record that is on stable storage
 * 32 CRC-32C   4   of the bytes before it
 * </pre>
 */
record SyncMarker(long run, long fsynced) {
    private static final int MAGIC = 0x41534853;
    private static final int VERSION = 1;
    private static final int TAG_AT = 8;
    private static final int RUN_AT = 16;
    private static final int FSYNCED_AT = 24;
    private static final int CRC_AT = 32;

    /** Writes the marker to the start of the page and leaves the rest as it is. */
    void encode(ByteBuffer page, long tag) {
        page.putInt(0, MAGIC)
                .putInt(Integer.BYTES, VERSION)
                .putLong(TAG_AT, tag)
                .putLong(RUN_AT, run)
                .putLong(FSYNCED_AT, fsynced)
                .putInt(CRC_AT, Crc32c.of(page.slice(0, CRC_AT)));
    }

    /** The marker in the page, or null if it holds no intact marker of this device. */
    static @Nullable SyncMarker decode(ByteBuffer page, long tag) {
        boolean isIntact =
                page.getInt(0) == MAGIC
                        && page.getInt(Integer.BYTES) == VERSION
                        && page.getLong(TAG_AT) == tag
                        && page.getInt(CRC_AT) == Crc32c.of(page.slice(0, CRC_AT));
        return isIntact ? new SyncMarker(page.getLong(RUN_AT), page.getLong(FSYNCED_AT)) : null;
    }
}
