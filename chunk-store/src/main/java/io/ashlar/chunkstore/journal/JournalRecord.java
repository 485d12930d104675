package io.ashlar.chunkstore.journal;

import io.ashlar.common.data.Crc32c;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The record of one group commit: an index batch, and the pages that it wrote and freed. It
 * occupies whole pages.
 *
 * <pre>
 *  0 magic     4   "ASHJ"
 *  4 kind      4   1: a commit; 2: a wrap, the next record is at the ring's start;
 *                 3: a commit that drops pages without listing them
 *  8 tag       8   the device's
 * 16 sequence  8   one more than the record before
 * 24 run       8   see {@link Superblock}
 * 32 fsynced   8   the last fsynced record when this one was written
 * 40 written   4   ints that follow, repeating: first page, count, that many CRC-32Cs
 * 44 freed     4   ints that follow, repeating: first page, count
 * 48 batch     4   bytes that follow
 * 52 CRC-32C   4   of all that follows
 * 56 CRC-32C   4   of the preceding bytes
 * 60 zero      4
 * </pre>
 *
 * @param pages its size in pages
 */
record JournalRecord(
        int kind,
        long sequence,
        long run,
        long fsynced,
        int[] written,
        int[] freed,
        byte[] batch,
        int pages) {
    static final int COMMIT = 1;
    static final int WRAP = 2;
    static final int DROP = 3;
    static final int HEADER_BYTES = 64;
    private static final int MAGIC = 0x4153484A;
    private static final int CRC_AT = 56;
    private static final int BODY_CRC_AT = 52;

    /** A record's header, verified as belonging to this device. The body may still be torn. */
    record Header(
            int kind,
            long sequence,
            long run,
            long fsynced,
            int written,
            int freed,
            int batch,
            int bodyCrc) {
        long bytes() {
            return HEADER_BYTES + 4L * written + 4L * freed + batch;
        }

        int pages() {
            return pagesOf(bytes());
        }
    }

    static int pagesOf(long bytes) {
        return Math.toIntExact((bytes + PageFile.PAGE_BYTES - 1) / PageFile.PAGE_BYTES);
    }

    static long bytesOf(int written, int freed, int batch) {
        return HEADER_BYTES + 4L * written + 4L * freed + batch;
    }

    /** Writes the header in front of a body, which begins at {@link #HEADER_BYTES}. */
    static void encodeHeader(
            ByteBuffer record,
            int kind,
            long tag,
            long sequence,
            long run,
            long fsynced,
            int written,
            int freed,
            int batch) {
        int bytes = (int) bytesOf(written, freed, batch);
        record.putInt(0, MAGIC)
                .putInt(4, kind)
                .putLong(8, tag)
                .putLong(16, sequence)
                .putLong(24, run)
                .putLong(32, fsynced)
                .putInt(40, written)
                .putInt(44, freed)
                .putInt(48, batch)
                .putInt(BODY_CRC_AT, Crc32c.of(record.slice(HEADER_BYTES, bytes - HEADER_BYTES)))
                .putInt(CRC_AT, Crc32c.of(record.slice(0, CRC_AT)))
                .putInt(60, 0);
    }

    /**
     * Decodes the header at the start of a page, or returns null.
     *
     * @param ringPages the maximum record size
     */
    static @Nullable Header header(ByteBuffer page, long tag, int ringPages) {
        if (page.getInt(0) != MAGIC
                || page.getLong(8) != tag
                || page.getInt(CRC_AT) != Crc32c.of(page.slice(0, CRC_AT))) {
            return null;
        }
        Header header =
                new Header(
                        page.getInt(4),
                        page.getLong(16),
                        page.getLong(24),
                        page.getLong(32),
                        page.getInt(40),
                        page.getInt(44),
                        page.getInt(48),
                        page.getInt(BODY_CRC_AT));
        boolean isSane =
                header.written >= 0
                        && header.freed >= 0
                        && header.batch >= 0
                        && header.bytes() <= (long) ringPages * PageFile.PAGE_BYTES;
        return isSane ? header : null;
    }

    /** Decodes the whole record, or returns null if its body is corrupt. */
    static @Nullable JournalRecord decode(Header header, ByteBuffer record) {
        ByteBuffer body = record.slice(HEADER_BYTES, (int) header.bytes() - HEADER_BYTES);
        if (Crc32c.of(body) != header.bodyCrc) {
            return null;
        }
        int[] written = ints(body, header.written);
        int[] freed = ints(body, header.freed);
        byte[] batch = new byte[header.batch];
        body.get(batch);
        return new JournalRecord(
                header.kind,
                header.sequence,
                header.run,
                header.fsynced,
                written,
                freed,
                batch,
                header.pages());
    }

    private static int[] ints(ByteBuffer in, int count) {
        int[] numbers = new int[count];
        for (int i = 0; i < count; i++) {
            numbers[i] = in.getInt();
        }
        return numbers;
    }
}
