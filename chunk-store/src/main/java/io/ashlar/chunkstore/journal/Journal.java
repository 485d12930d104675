package io.ashlar.chunkstore.journal;

import io.ashlar.common.Check;
import io.ashlar.common.WireFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A ring of records in a file, from which an index is made whole again that loses what it was given
 * last. The index tells now and then up to where it has all on stable storage; what is before that
 * gives its room to new records. One thread writes; others may call {@link #force} and {@link
 * #release}.
 */
final class Journal {
    /**
     * No record takes more than this part of the ring: so there is room for any when it is empty.
     */
    private static final int RECORD_PART = 2;

    /** Written at a time when a journal is made. */
    private static final int ZEROS_PAGES = 256;

    /** Where a record begins in the ring, and its number. */
    record Position(int page, long sequence) {}

    /** What is made whole again. */
    interface Index {
        /** Takes a record in: each at least once, and none after a later one. */
        void apply(JournalRecord record) throws IOException;
    }

    private final PageFile file;
    private final long tag;
    private final long run;
    private final int ringPages;

    private volatile Superblock superblock;

    // ---- changed only under this object's lock, and only the writing thread reads them without

    private ByteBuffer record = ByteBuffer.allocateDirect(64 * PageFile.PAGE_BYTES);
    private final ByteBuffer marker = ByteBuffer.allocateDirect(PageFile.PAGE_BYTES);
    private int head;
    private long next;
    private long forced;

    private Journal(PageFile file, Superblock superblock, Position end) {
        this.file = file;
        this.tag = superblock.tag();
        this.run = superblock.run();
        this.ringPages = superblock.ringPages();
        this.superblock = superblock;
        this.head = end.page();
        this.next = end.sequence();
        this.forced = end.sequence() - 1;
    }

    /**
     * Makes an empty one at the begin of a file. Its pages are written once now: a file system
     * notes of each page when it is written first, and each commit would wait for that.
     */
    static void create(PageFile file, long tag, int ringPages) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_PAGES * PageFile.PAGE_BYTES);
        for (int page = 0; page < ringPages; page += ZEROS_PAGES) {
            int count = Math.min(ZEROS_PAGES, ringPages - page);
            file.write(
                    Superblock.COUNT + (long) page,
                    zeros.clear().limit(count * PageFile.PAGE_BYTES));
        }
        new Superblock(tag, 1, ringPages, 0, 1, 1, 0).write(file);
    }

    static Superblock begin(PageFile file, long tag) throws IOException {
        return Superblock.read(file, tag)
                .orElseThrow(() -> new WireFormatException("both superblocks are damaged"));
    }

    /**
     * Finds the end, and gives the index what it may lack.
     *
     * @throws WireFormatException if it is damaged other than by a power cut
     */
    static Journal open(PageFile file, long tag, Index index) throws IOException {
        Superblock superblock = begin(file, tag);
        Recovery recovery = new Recovery(file, superblock);
        Position end = recovery.end();
        recovery.replay(end, index);
        // What a process left in the system's cache counts from here on.
        file.force();
        return new Journal(file, superblock.nextRun(end.sequence()).write(file), end);
    }

    /** The first page after the ring. */
    int firstPageAfter() {
        return Superblock.COUNT + ringPages;
    }

    /** What a record may take, in bytes. */
    int recordBytesMax() {
        return ringPages / RECORD_PART * PageFile.PAGE_BYTES;
    }

    /** Whether there is room for a record of so many bytes now. */
    boolean fits(long bytes) {
        int pages = JournalRecord.pagesOf(bytes);
        int left = ringPages - head;
        return (pages > left ? left + pages : pages) < ringPages - used();
    }

    /** How much of the ring is taken, from 0 to 1. */
    double fill() {
        return (double) used() / ringPages;
    }

    private int used() {
        return Math.floorMod(head - superblock.page(), ringPages);
    }

    /**
     * Writes a record, for which there is room.
     *
     * @param kind {@link JournalRecord#COMMIT} or {@link JournalRecord#DROP}
     * @param written first page, count, checksums; again and again
     * @param freed first page, count; again and again
     * @return its number
     */
    synchronized long append(int kind, Ints written, Ints freed, byte[] batch) throws IOException {
        long bytes = JournalRecord.bytesOf(written.size(), freed.size(), batch.length);
        Check.invariant(
                bytes <= recordBytesMax() && fits(bytes),
                "a record of %s bytes in a journal of %s pages, %s of them taken",
                bytes,
                ringPages,
                used());
        int pages = JournalRecord.pagesOf(bytes);
        if (pages > ringPages - head) {
            write(JournalRecord.WRAP, new Ints(), new Ints(), new byte[0]);
            head = 0;
        }
        long sequence = write(kind, written, freed, batch);
        head = head + pages == ringPages ? 0 : head + pages;
        return sequence;
    }

    private long write(int kind, Ints written, Ints freed, byte[] batch) throws IOException {
        long bytes = JournalRecord.bytesOf(written.size(), freed.size(), batch.length);
        int pageBytes = JournalRecord.pagesOf(bytes) * PageFile.PAGE_BYTES;
        if (record.capacity() < pageBytes) {
            record = ByteBuffer.allocateDirect(pageBytes);
        }
        record.clear().position(JournalRecord.HEADER_BYTES);
        written.putTo(record);
        freed.putTo(record);
        record.put(batch);
        record.put(new byte[pageBytes - record.position()]).flip();
        JournalRecord.encodeHeader(
                record, kind, tag, next, run, forced, written.size(), freed.size(), batch.length);
        file.write(Superblock.COUNT + (long) head, record);
        return next++;
    }

    synchronized boolean isAllForced() {
        return forced == next - 1;
    }

    /** Syncs the file and leaves a {@link SyncMarker}; {@link #fits} keeps a page free for it. */
    void force() throws IOException {
        long written = lastWritten();
        file.force();
        onForced(written);
    }

    private synchronized long lastWritten() {
        return next - 1;
    }

    private synchronized void onForced(long sequence) throws IOException {
        forced = Math.max(forced, sequence);
        new SyncMarker(run, forced).encode(marker.clear(), tag);
        file.write(Superblock.COUNT + (long) head, marker);
    }

    /** The last record that is on stable storage. */
    synchronized long forced() {
        return forced;
    }

    /** Where the next record comes. */
    Position position() {
        return new Position(head, next);
    }

    /** Notes that nothing is left to a power cut, so that damage will not be taken for one. */
    void end() throws IOException {
        superblock.ended(next - 1).write(file);
    }

    /** The index has on stable storage what is before the position, and so have its payloads. */
    void release(Position position) throws IOException {
        superblock = superblock.from(position).write(file);
    }
}
