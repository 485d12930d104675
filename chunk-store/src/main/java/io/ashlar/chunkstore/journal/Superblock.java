package io.ashlar.chunkstore.journal;

import io.ashlar.common.data.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Where the journal begins. There are two copies, in the file's first pages. An update writes and
 * syncs one after the other, so a torn write leaves one intact, and either copy is enough to find
 * every record.
 *
 * <pre>
 *  0 magic        4   "ASHB"
 *  4 version      4   = 1
 *  8 tag          8   the device's
 * 16 generation   8   the higher one is current
 * 24 ring pages   4   of the journal
 * 28 page         4   in the ring: the first record that the index may lack
 * 32 sequence     8   that record's
 * 40 run          8   of the process that wrote it, one more at each start
 * 48 former       8   the last record of all former runs
 * 56 CRC-32C      4   of the preceding bytes
 * </pre>
 *
 * @param former records up to this one are durable: they were found intact when this run started,
 *     or the run shut down cleanly. A later record of another run was discarded, even if it is
 *     still in the ring
 */
record Superblock(
        long tag, long generation, int ringPages, int page, long sequence, long run, long former) {
    static final int COUNT = 2;
    private static final int MAGIC = 0x41534842;
    private static final int VERSION = 1;
    private static final int CRC_AT = 56;

    /** Reads the newest valid copy for this device, if any. */
    static Optional<Superblock> read(PageFile file, long tag) throws IOException {
        Optional<Superblock> newest = Optional.empty();
        ByteBuffer page = ByteBuffer.allocateDirect(PageFile.PAGE_BYTES);
        for (int i = 0; i < COUNT; i++) {
            file.read(i, page.clear());
            Optional<Superblock> found = decode(page, tag);
            if (found.isPresent()
                    && (newest.isEmpty() || found.get().generation > newest.get().generation)) {
                newest = found;
            }
        }
        return newest;
    }

    private static Optional<Superblock> decode(ByteBuffer page, long tag) {
        if (page.getInt(0) != MAGIC
                || page.getInt(4) != VERSION
                || page.getLong(8) != tag
                || page.getInt(CRC_AT) != Crc32c.of(page.slice(0, CRC_AT))) {
            return Optional.empty();
        }
        return Optional.of(
                new Superblock(
                        tag,
                        page.getLong(16),
                        page.getInt(24),
                        page.getInt(28),
                        page.getLong(32),
                        page.getLong(40),
                        page.getLong(48)));
    }

    /**
     * Writes and syncs both copies, the older one first.
     *
     * @return the second copy, from which the next update is derived
     */
    Superblock write(PageFile file) throws IOException {
        writeCopy(file);
        Superblock second =
                new Superblock(tag, generation + 1, ringPages, page, sequence, run, former);
        second.writeCopy(file);
        return second;
    }

    private void writeCopy(PageFile file) throws IOException {
        ByteBuffer page =
                ByteBuffer.allocateDirect(2 * PageFile.PAGE_BYTES)
                        .alignedSlice(PageFile.PAGE_BYTES)
                        .slice(0, PageFile.PAGE_BYTES);
        page.putInt(MAGIC)
                .putInt(VERSION)
                .putLong(tag)
                .putLong(generation)
                .putInt(ringPages)
                .putInt(this.page)
                .putLong(sequence)
                .putLong(run)
                .putLong(former);
        page.putInt(Crc32c.of(page.slice(0, CRC_AT)));
        file.writeAlone(generation % COUNT, page.clear());
        file.fsync();
    }

    /** Returns the next superblock, with a later journal start. */
    Superblock from(Journal.Position position) {
        return new Superblock(
                tag, generation + 1, ringPages, position.page(), position.sequence(), run, former);
    }

    /** Returns the next superblock, for a clean shutdown. */
    Superblock ended(long last) {
        return new Superblock(tag, generation + 1, ringPages, page, sequence, run, last);
    }

    /**
     * Returns the next superblock, for a new run that found the records before a sequence number
     * intact.
     */
    Superblock nextRun(long next) {
        return new Superblock(tag, generation + 1, ringPages, page, sequence, run + 1, next - 1);
    }
}
