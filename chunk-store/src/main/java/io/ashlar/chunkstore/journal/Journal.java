package io.ashlar.chunkstore.journal;

import io.ashlar.common.Check;
import io.ashlar.common.WireFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A ring of records in a file, from which the index recovers its unflushed updates after a crash. A
 * checkpoint releases the records that the index has durably, for reuse. One thread appends; others
 * may call {@link #fsync} and {@link #release}.
 */
final class Journal {
    /**
     * A record may use at most {@code 1 / RECORD_PART} of the ring, so that it always fits an empty
     * one.
     */
    private static final int RECORD_PART = 2;

    /** Pages zeroed per write when a journal is created. */
    private static final int ZEROS_PAGES = 256;

    /** A record's first page in the ring, and its sequence number. */
    record Position(int page, long sequence) {}

    /** The target of a replay. */
    interface Index {
        /** Applies a record. Each is applied at least once, and never after a later one. */
        void apply(JournalRecord record) throws IOException;
    }

    private final PageFile file;
    private final long tag;
    private final long run;
    private final int ringPages;

    private volatile Superblock superblock;

    // ---- modified only under this object's lock; only the writing thread reads them without it

    private ByteBuffer record = ByteBuffer.allocateDirect(64 * PageFile.PAGE_BYTES);
    private final ByteBuffer marker = ByteBuffer.allocateDirect(PageFile.PAGE_BYTES);
    private int head;
    private long next;
    private long fsynced;

    private Journal(PageFile file, Superblock superblock, Position end) {
        this.file = file;
        this.tag = superblock.tag();
        this.run = superblock.run();
        this.ringPages = superblock.ringPages();
        this.superblock = superblock;
        this.head = end.page();
        this.next = end.sequence();
        this.fsynced = end.sequence() - 1;
    }

    /**
     * Creates an empty journal at the start of a file. Its pages are written now, since the first
     * write to a preallocated page updates file system metadata, which would delay each commit.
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
     * Finds the journal's end, and replays the records that the index may lack.
     *
     * @throws WireFormatException if it is corrupt in a way that a power loss cannot cause
     */
    static Journal open(PageFile file, long tag, Index index) throws IOException {
        Superblock superblock = begin(file, tag);
        Recovery recovery = new Recovery(file, superblock);
        Position end = recovery.end();
        recovery.replay(end, index);
        // Make whatever the previous process left in the page cache durable.
        file.fsync();
        return new Journal(file, superblock.nextRun(end.sequence()).write(file), end);
    }

    /** The first page after the ring. */
    int firstPageAfter() {
        return Superblock.COUNT + ringPages;
    }

    /** Returns the maximum record size, in bytes. */
    int recordBytesMax() {
        return ringPages / RECORD_PART * PageFile.PAGE_BYTES;
    }

    /** Whether a record of this size fits now. */
    boolean fits(long bytes) {
        int pages = JournalRecord.pagesOf(bytes);
        int left = ringPages - head;
        return (pages > left ? left + pages : pages) < ringPages - used();
    }

    /** Returns the used share of the ring, from 0 to 1. */
    double fill() {
        return (double) used() / ringPages;
    }

    private int used() {
        return Math.floorMod(head - superblock.page(), ringPages);
    }

    /**
     * Appends a record, which must fit.
     *
     * @param kind {@link JournalRecord#COMMIT} or {@link JournalRecord#DROP}
     * @param written repeated: first page, count, checksums
     * @param freed repeated: first page, count
     * @return its sequence number
     */
    synchronized long append(int kind, Ints written, Ints freed, byte[] batch) throws IOException {
        long bytes = JournalRecord.bytesOf(written.size(), freed.size(), batch.length);
        Check.invariant(
                bytes <= recordBytesMax() && fits(bytes),
                "a record of %s bytes in a journal of %s pages, %s of them in use",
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
                record, kind, tag, next, run, fsynced, written.size(), freed.size(), batch.length);
        file.write(Superblock.COUNT + (long) head, record);
        return next++;
    }

    synchronized boolean isAllFsynced() {
        return fsynced == next - 1;
    }

    /** Syncs the file and leaves a {@link SyncMarker}; {@link #fits} keeps a page free for it. */
    void fsync() throws IOException {
        long written = lastWritten();
        file.fsync();
        onFsynced(written);
    }

    private synchronized long lastWritten() {
        return next - 1;
    }

    private synchronized void onFsynced(long sequence) throws IOException {
        fsynced = Math.max(fsynced, sequence);
        new SyncMarker(run, fsynced).encode(marker.clear(), tag);
        file.write(Superblock.COUNT + (long) head, marker);
    }

    /** Returns the last fsynced record. */
    synchronized long fsynced() {
        return fsynced;
    }

    /** Returns the position of the next record. */
    Position position() {
        return new Position(head, next);
    }

    /** Records a clean shutdown, so that later corruption is not mistaken for a torn write. */
    void end() throws IOException {
        superblock.ended(next - 1).write(file);
    }

    /** Releases the records before a position, once the index and their payloads are durable. */
    void release(Position position) throws IOException {
        superblock = superblock.from(position).write(file);
    }
}
