package io.ashlar.chunkstore.journal;

import io.ashlar.common.Check;
import io.ashlar.common.data.WireFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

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

    private static final byte[] PADDING = new byte[PageFile.PAGE_BYTES];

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

    /** Held while the page at the head is written, which a record and a marker both do. */
    private final ReentrantLock writingHead = new ReentrantLock();

    /** Modified under {@link #writingHead}; only the writing thread reads it without. */
    private int head;

    private ByteBuffer record = PageWrite.allocate(64 * PageFile.PAGE_BYTES);

    /** Guarded by itself. */
    private final ByteBuffer marker = ByteBuffer.allocateDirect(PageFile.PAGE_BYTES);

    /** Where the marker is kept, or null if it goes to the head of the ring. */
    private volatile @Nullable PageFile markerFile;

    /** Advanced by the writing thread, once the previous record and its payloads are written. */
    private volatile long next;

    /** Modified under the lock of {@link #marker}. */
    private volatile long fsynced;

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
     * @param markerPage what {@link #keepMarkerIn}'s file holds; may be empty
     * @throws WireFormatException if it is corrupt in a way that a power loss cannot cause
     */
    static Journal open(PageFile file, byte[] markerPage, long tag, Index index)
            throws IOException {
        Superblock superblock = begin(file, tag);
        Recovery recovery = new Recovery(file, superblock, markerPage);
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
     * @param writes the payloads that are still to be written; the record is added to them
     * @param isDirect whether to bypass the page cache
     * @return its sequence number
     */
    long append(
            int kind,
            Ints written,
            Ints freed,
            byte[] batch,
            List<PageWrite> writes,
            boolean isDirect)
            throws IOException {
        long bytes = JournalRecord.bytesOf(written.size(), freed.size(), batch.length);
        Check.invariant(
                bytes <= recordBytesMax() && fits(bytes),
                "a record of %s bytes in a journal of %s pages, %s of them in use",
                bytes,
                ringPages,
                used());
        int pages = JournalRecord.pagesOf(bytes);
        if (!isDirect) {
            file.write(writes);
            writes.clear();
        }
        writingHead.lock();
        try {
            if (pages > ringPages - head) {
                file.write(
                        List.of(encode(JournalRecord.WRAP, new Ints(), new Ints(), new byte[0])));
                advance(0);
            }
            writes.add(encode(kind, written, freed, batch));
            if (isDirect) {
                file.writeDirect(writes);
            } else {
                file.write(writes);
            }
            return advance(head + pages == ringPages ? 0 : head + pages);
        } finally {
            writingHead.unlock();
        }
    }

    private PageWrite encode(int kind, Ints written, Ints freed, byte[] batch) {
        long bytes = JournalRecord.bytesOf(written.size(), freed.size(), batch.length);
        int pageBytes = JournalRecord.pagesOf(bytes) * PageFile.PAGE_BYTES;
        if (record.capacity() < pageBytes) {
            record = PageWrite.allocate(pageBytes);
        }
        record.clear().position(JournalRecord.HEADER_BYTES);
        written.putTo(record);
        freed.putTo(record);
        record.put(batch);
        record.put(PADDING, 0, pageBytes - record.position()).flip();
        JournalRecord.encodeHeader(
                record, kind, tag, next, run, fsynced, written.size(), freed.size(), batch.length);
        return new PageWrite(Superblock.COUNT + (long) head, record);
    }

    /** Moves past the record that was just written, and returns its sequence number. */
    private long advance(int newHead) {
        long sequence = next;
        head = newHead;
        next = sequence + 1;
        return sequence;
    }

    boolean isAllFsynced() {
        return fsynced == next - 1;
    }

    /**
     * Writes later markers to the first page of another file, so that the ring has no dirty page in
     * the way of the next direct write. That page is written now, to allocate it.
     */
    void keepMarkerIn(PageFile other) throws IOException {
        writeMarker(0, other, 0);
        markerFile = other;
    }

    /** Syncs the file and leaves a {@link SyncMarker}; {@link #fits} keeps a page free for it. */
    void fsync() throws IOException {
        long written = next - 1;
        file.fsync();
        PageFile other = markerFile;
        if (other != null) {
            writeMarker(written, other, 0);
            return;
        }
        writingHead.lock();
        try {
            writeMarker(written, file, Superblock.COUNT + (long) head);
        } finally {
            writingHead.unlock();
        }
    }

    private void writeMarker(long synced, PageFile target, long page) throws IOException {
        synchronized (marker) {
            long newest = Math.max(fsynced, synced);
            fsynced = newest;
            new SyncMarker(run, newest).encode(marker.clear(), tag);
            target.write(page, marker);
        }
    }

    /** Returns the last fsynced record. */
    long fsynced() {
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
