package io.ashlar.chunkstore.journal;

import io.ashlar.common.Check;
import io.ashlar.common.WireFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Payloads at their final places in a file, and a journal that makes an index of them whole again.
 *
 * <pre>
 * pages 0 and 1         where the journal begins ({@link Superblock})
 * so many pages         the journal, a ring ({@link JournalRecord})
 * regions of 16 MiB     payloads, a block of 4096 bytes in each page
 * </pre>
 *
 * <p>A commit writes payloads to pages that are free, and one record behind the last one; one flush
 * covers both. Nothing is ever written over what a power cut could bring back, nor over what
 * somebody may still read: a page that a commit gives up is free when that commit is on stable
 * storage, and all readers who came before it are gone.
 *
 * <p>Methods are those of one thread, unless they say otherwise.
 */
public final class PayloadStore implements AutoCloseable {
    public static final int BLOCK_BYTES = PageFile.PAGE_BYTES;

    /** Writes of at least so many blocks are allocated in runs of at least as many pages. */
    public static final int RUN_BLOCKS = FreePages.RUN_PAGES;

    private static final Logger LOG = LoggerFactory.getLogger(PayloadStore.class);

    /** Payloads that lie side by side are written together, so many bytes of them at most. */
    private static final int STAGE_BYTES = 1 << 20;

    /** Pages have numbers of 32 bits: 16 TiB, which is also the longest file of ext4. */
    private static final long PAGES_MAX = 1L << 32;

    /** The largest file of payloads. */
    public static final long BYTES_MAX = PAGES_MAX * PageFile.PAGE_BYTES;

    /** Between two looks whether readers are gone; a read of a page takes about as long. */
    private static final long READERS_NANOS = 50_000;

    private static final long NO_RELEASE = -1;

    /** 4 MiB: a disk that is told of more at once has others wait (ADR 2). */
    private static final int RELEASED_PAGES = 1024;

    /** A commit takes over the dropped pages of at most so many regions, to bound its latency. */
    private static final int DROPPED_REGIONS_MAX = 256;

    /** Answers whether the disk has room for so many bytes more of this file. Any thread. */
    public interface Room {
        boolean isFor(long bytes);

        /** Whether small writes may use up contiguous free space, too. */
        default boolean isPlentiful() {
            return true;
        }
    }

    /** What the index makes of the journal's batches, when a store is opened. */
    public interface Index {
        /** Takes a batch in: each at least once, and none after a later one. */
        void apply(byte[] batch) throws IOException;
    }

    /** Up to where the index has to have all on stable storage, and what changed until there. */
    public static final class Mark {
        private final Journal.Position position;
        private final long from;
        private final PageChanges changes;
        private final boolean isSwept;
        private final byte[] note;

        private Mark(
                Journal.Position position,
                long from,
                PageChanges changes,
                boolean isSwept,
                byte[] note) {
            this.position = position;
            this.from = from;
            this.changes = changes;
            this.isSwept = isSwept;
            this.note = note;
        }
    }

    private final PageFile file;
    private final PageFile mapFile;
    private final PageMap map;
    private final Journal journal;
    private FreePages free;

    /** What the last {@link #mark} was given, if the map tells which pages are taken. */
    private byte @Nullable [] note;

    /** Pages that were written and given up since the last mark, as the map takes them. */
    private PageChanges changes;

    /** The journal's record with which these begin. */
    private long changesFrom;

    /** One that the map does not have yet. */
    private volatile @Nullable Mark unreleased;

    private final Readers readers = new Readers();

    private final ByteBuffer stage =
            ByteBuffer.allocateDirect(STAGE_BYTES + PageFile.PAGE_BYTES)
                    .alignedSlice(PageFile.PAGE_BYTES)
                    .slice(0, STAGE_BYTES);
    private long stagedFrom;

    /** Of the commit that is being made: as its record will have them. */
    private final Ints written = new Ints();

    private final Ints freed = new Ints();
    private int lastPiece;

    private final PendingFrees pending;

    private final AtomicLong releaseAbove = new AtomicLong(NO_RELEASE);

    /** First pages of regions that were given up. */
    private final Queue<Long> emptied = new ConcurrentLinkedQueue<>();

    /** Those of them of which the disk has the room back. */
    private final Queue<Long> released = new ConcurrentLinkedQueue<>();

    /** Pages that the index names, or will. */
    private final AtomicLong named = new AtomicLong();

    /** Pages that there are for payloads. */
    private volatile long pages;

    private PayloadStore(PageFile file, PageFile mapFile, PageMap map, Journal journal, Room room)
            throws IOException {
        this.file = file;
        this.mapFile = mapFile;
        this.map = map;
        this.journal = journal;
        this.free = allFree(room);
        this.pending = new PendingFrees(journal.firstPageAfter(), readers);
        this.changes = new PageChanges(journal.firstPageAfter());
        this.changesFrom = journal.position().sequence();
        this.pages = free.pages();
    }

    private FreePages allFree(Room room) throws IOException {
        FreePages all =
                new FreePages(
                        journal.firstPageAfter(),
                        first -> extend(file, room, first),
                        room::isPlentiful);
        for (long end = (long) journal.firstPageAfter() + FreePages.REGION_PAGES;
                end <= file.pages();
                end += FreePages.REGION_PAGES) {
            all.add();
        }
        return all;
    }

    private static boolean extend(PageFile file, Room room, long first) throws IOException {
        long bytes = (long) FreePages.REGION_PAGES * PageFile.PAGE_BYTES;
        if (first + FreePages.REGION_PAGES > PAGES_MAX || !room.isFor(bytes)) {
            return false;
        }
        if (file.extend(first, FreePages.REGION_PAGES)) {
            return true;
        }
        file.release(first, FreePages.REGION_PAGES); // ext4 keeps the part that it could allocate
        return false;
    }

    /**
     * Makes an empty store, with room for its journal and a first region.
     *
     * @param tag tells its records from those that a host wrote, or another store
     * @param journalPages what the journal takes
     * @throws IOException if there is no such room, or the disk does not work
     */
    public static void create(PageFile file, long tag, int journalPages) throws IOException {
        int pages = Superblock.COUNT + journalPages + FreePages.REGION_PAGES;
        if (!file.extend(0, pages)) {
            throw new IOException(
                    "No space left on device: " + (pages >> 8) + " MiB are needed to begin with");
        }
        Journal.create(file, tag, journalPages);
    }

    /**
     * Opens a store, whose index may have lost what it was given last. Where {@link #note} is
     * empty, all pages count as free until {@link #markTaken} says otherwise.
     *
     * @param mapFile for the {@link PageMap}; may be empty
     * @throws WireFormatException if the journal is damaged other than by a power cut
     */
    public static PayloadStore open(
            PageFile file, PageFile mapFile, long tag, Room room, Index index) throws IOException {
        return open(file, mapFile, PageMap.LOG_PAGES, tag, room, index);
    }

    static PayloadStore open(
            PageFile blocks, PageFile mapFile, int mapLogPages, long tag, Room room, Index index)
            throws IOException {
        PageFile file = new FailStopFile(blocks);
        Superblock begin = Journal.begin(file, tag);
        long firstPage = Superblock.COUNT + (long) begin.ringPages();
        if (file.pages() < firstPage + FreePages.REGION_PAGES) {
            throw new WireFormatException(
                    "the payload file is truncated: it has only " + file.pages() + " pages");
        }
        PageMap map = PageMap.open(mapFile, tag, firstPage, mapLogPages);
        PageMap.Known known = map.known().orElse(null);
        boolean[] isKnown = {
            known != null && known.isSwept() && begin.sequence() <= known.sequence()
        };
        PageChanges later = new PageChanges(firstPage);
        Journal journal =
                Journal.open(
                        file,
                        tag,
                        record -> {
                            if (record.batch().length > 0) {
                                index.apply(record.batch());
                            }
                            if (known != null && record.sequence() >= known.sequence()) {
                                later.addCommit(record.written(), record.freed());
                                isKnown[0] &= record.kind() != JournalRecord.DROP;
                            }
                        });
        PayloadStore store = new PayloadStore(file, mapFile, map, journal, room);
        if (known != null && isKnown[0] && known.sequence() <= journal.position().sequence()) {
            store.take(known, later, room);
        } else if (journal.position().sequence() > 1) {
            LOG.info("the page map is missing or out of date; this start reads the whole index");
        }
        return store;
    }

    /** Takes what the map says, and what the journal adds to it. */
    private void take(PageMap.Known known, PageChanges later, Room room) throws IOException {
        long all = free.free();
        if (map.load(free.regions(), later, free::take)) {
            named.set(all - free.free());
            note = known.note();
            changesFrom = known.sequence();
            changes = later;
        } else {
            LOG.warn("the page map is damaged or does not match; this start reads the whole index");
            free = allFree(room);
        }
    }

    /**
     * What the last {@link #mark} was given, if the store knows by itself which pages the index
     * names; then {@link #markTaken} is not to be called.
     */
    public Optional<byte[]> note() {
        return Optional.ofNullable(note);
    }

    /**
     * The index names this page.
     *
     * @throws WireFormatException if there is no such page, or it was named before
     */
    public void markTaken(int page) {
        if (!free.markTaken(Integer.toUnsignedLong(page))) {
            throw new WireFormatException(
                    "page " + Integer.toUnsignedString(page) + " is not there, or named twice");
        }
        named.incrementAndGet();
    }

    /**
     * The index has named all that it has: the store can be written to.
     *
     * @param kept for {@link #note}, if a later start needs no index
     */
    public void onMarked(byte[] kept) throws IOException {
        if (note == null) {
            try {
                long next = journal.position().sequence();
                map.reset(free.regions(), free::copyTaken, next, kept);
            } catch (IOException e) {
                LOG.warn("the next start will read the whole index: {}", e.toString());
            }
        }
        free.classifyEmptyRegions(file);
        pages = free.pages();
    }

    // ---- a commit

    /** Begins a commit: pages that nobody can read any more become free. */
    public void begin() {
        collect(DROPPED_REGIONS_MAX);
        for (Long region = released.poll(); region != null; region = released.poll()) {
            free.onReleased(region);
        }
        long kept = releaseAbove.getAndSet(NO_RELEASE);
        long region = kept == NO_RELEASE ? -1 : free.giveUpRegion(kept);
        if (region >= 0) {
            emptied.add(region);
        }
        pages = free.pages();
    }

    /** Makes sure that so many blocks can be written; false if there is no room for them. */
    public boolean ensure(int blocks) throws IOException {
        while (!free.ensure(blocks)) {
            if (pending.isEmpty()) {
                return false;
            }
            if (pending.isWaitingForSync()) {
                force();
            }
            LockSupport.parkNanos(READERS_NANOS);
            collect(DROPPED_REGIONS_MAX);
        }
        pages = free.pages();
        return true;
    }

    /** Writes a block to a free page and tells which; {@link #ensure} said that there is one. */
    public int write(byte[] data, int offset, int checksum) throws IOException {
        return write(free.take(), data, offset, checksum);
    }

    /** Likewise for a block of a large write: to a run of free pages, if there is one. */
    public int writeInRun(byte[] data, int offset, int checksum) throws IOException {
        return write(free.takeInRun(), data, offset, checksum);
    }

    /** Whether the next {@link #RUN_BLOCKS} calls of {@link #writeInRun} get adjacent pages. */
    public boolean hasRun() throws IOException {
        return free.seekRun();
    }

    private int write(long page, byte[] data, int offset, int checksum) throws IOException {
        named.incrementAndGet();
        boolean goesOn = stage.position() > 0 && page == stagedFrom + stagedPages();
        if (!goesOn || !stage.hasRemaining()) {
            writeStage();
            stagedFrom = page;
        }
        stage.put(data, offset, PageFile.PAGE_BYTES);
        if (written.size() > 0
                && page
                        == Integer.toUnsignedLong(written.get(lastPiece))
                                + written.get(lastPiece + 1)) {
            written.set(lastPiece + 1, written.get(lastPiece + 1) + 1);
        } else {
            lastPiece = written.size();
            written.add((int) page);
            written.add(1);
        }
        written.add(checksum);
        return (int) page;
    }

    private int stagedPages() {
        return stage.position() / PageFile.PAGE_BYTES;
    }

    private void writeStage() throws IOException {
        if (stage.position() > 0) {
            file.write(stagedFrom, stage.flip());
            stage.clear();
        }
    }

    /** The commit gives up a page that the index named until now, or that it wrote itself. */
    public void free(int page) {
        named.decrementAndGet();
        int last = freed.size() - 2;
        if (last >= 0 && freed.get(last) + freed.get(last + 1) == page) {
            freed.set(last + 1, freed.get(last + 1) + 1);
        } else {
            freed.add(page);
            freed.add(1);
        }
    }

    /** Which pages are not free, a bit for each. */
    long[] taken() {
        long[] taken = new long[free.regions() * FreePages.WORDS];
        free.copyTaken(0, taken);
        return taken;
    }

    /** About what the commit's record will take, beside the batch. */
    public int recordBytes() {
        return 4 * (written.size() + freed.size());
    }

    /** What a record may take, with its batch. */
    public int recordBytesMax() {
        return journal.recordBytesMax() - JournalRecord.HEADER_BYTES;
    }

    /** Whether the journal has room for the commit; if not, the index has to be forced first. */
    public boolean fits(int batchBytes) {
        long bytes = JournalRecord.bytesOf(written.size(), freed.size(), batchBytes);
        Check.invariant(
                bytes <= journal.recordBytesMax(),
                "a record of %s bytes, and the journal takes %s",
                bytes,
                journal.recordBytesMax());
        return journal.fits(bytes);
    }

    /**
     * Ends the commit: from here on the end of this process cannot undo it. {@link #force} does the
     * same for a power cut.
     *
     * @param batch what the index is to be given, now and after a crash
     */
    public void commit(byte[] batch) throws IOException {
        commit(JournalRecord.COMMIT, batch);
    }

    /**
     * Likewise, if the index names pages no more then that were not given up one by one: {@link
     * #free(int[])} is told of them later. The record does not list those pages, so recovery must
     * have no reason to verify them: all earlier commits are synced before it is written.
     */
    public void commitDrop(byte[] batch) throws IOException {
        if (!isAllForced()) {
            force();
        }
        commit(JournalRecord.DROP, batch);
    }

    private void commit(int kind, byte[] batch) throws IOException {
        writeStage();
        pages = free.pages();
        long sequence = journal.append(kind, written, freed, batch);
        changes.addCommit(written.toArray(), freed.toArray());
        if (freed.size() > 0) {
            pending.add(sequence, freed.toArray());
        }
        written.clear();
        freed.clear();
        lastPiece = 0;
    }

    /** Returns when all commits until the call are on stable storage. Any thread. */
    public void force() throws IOException {
        journal.force();
    }

    private void collect(int droppedRegionsMax) {
        pending.collectDropped(droppedRegionsMax, changes);
        pending.reclaim(journal.forced(), free);
    }

    // ---- the journal's room

    /** How much of the journal is taken, from 0 to 1. */
    public double journalFill() {
        return journal.fill();
    }

    /**
     * What the index is to put on stable storage next: all commits until now, which are forced. The
     * former one was released, or never will be.
     *
     * @param isSwept whether {@link #free(int[])} has been told of all that was dropped
     * @param kept for {@link #note}
     */
    public Mark mark(boolean isSwept, byte[] kept) {
        Check.invariant(isAllForced(), "the index would get what a power cut may undo");
        collect(Integer.MAX_VALUE);
        Journal.Position position = journal.position();
        Mark before = unreleased;
        if (before != null) {
            before.changes.absorb(changes);
        }
        Mark mark =
                before == null
                        ? new Mark(position, changesFrom, changes, isSwept, kept)
                        : new Mark(position, before.from, before.changes, isSwept, kept);
        changes = new PageChanges(journal.firstPageAfter());
        changesFrom = position.sequence();
        unreleased = mark;
        return mark;
    }

    /** Whether a power cut undoes nothing. Any thread. */
    public boolean isAllForced() {
        return journal.isAllForced();
    }

    /** The index has all before the mark on stable storage. Any thread, one after the other. */
    public void release(Mark mark) throws IOException {
        addToMap(mark); // before the journal forgets it
        journal.release(mark.position);
    }

    private void addToMap(Mark mark) {
        try {
            map.append(mark.from, mark.position.sequence(), mark.changes, mark.isSwept, mark.note);
        } catch (IOException e) {
            LOG.warn("the next start will read the whole index: {}", e.toString());
        }
        unreleased = null;
    }

    // ---- any thread

    /** Returns when all that was written until now is on stable storage. */
    public void forceFile() throws IOException {
        file.force();
    }

    /** Gives up pages that the index names no more since a commit that was forced. */
    public void free(int[] runs) {
        pending.addDropped(runs);
        for (int i = 0; i < runs.length; i += 2) {
            named.addAndGet(-runs[i + 1]);
        }
    }

    /** What the file takes on the disk. */
    public long fileBytes() {
        return (journal.firstPageAfter() + pages) * PageFile.PAGE_BYTES;
    }

    /** Bytes in the file that payloads take. */
    public long usedBytes() {
        return named.get() * PageFile.PAGE_BYTES;
    }

    /** Bytes in the file that new payloads can take, now or in a moment. */
    public long freeBytes() {
        return (pages - named.get()) * PageFile.PAGE_BYTES;
    }

    /**
     * Has the next commit give up a region that is empty, if more than so many bytes are free
     * without it; then {@link #release()} gives its room back to the disk.
     */
    public void requestRelease(long keptBytes) {
        releaseAbove.set(keptBytes / PageFile.PAGE_BYTES);
    }

    /** Gives back the room of regions that were given up. One thread, and not the write thread. */
    public void release() throws IOException {
        for (Long region = emptied.peek(); region != null; region = emptied.peek()) {
            for (int part = 0; part < FreePages.REGION_PAGES; part += RELEASED_PAGES) {
                if (!file.release(region + part, RELEASED_PAGES)) {
                    return; // the next call tries again
                }
            }
            released.add(emptied.remove());
        }
    }

    /** To be called before a page is looked up in the index; the answer is for {@link #leave}. */
    public int enter() {
        return readers.enter();
    }

    public void leave(int entered) {
        readers.leave(entered);
    }

    /** Fills the buffer with pages that follow each other. */
    public void read(int page, ByteBuffer into) throws IOException {
        file.read(Integer.toUnsignedLong(page), into);
    }

    /** Ends in good order, if all is forced; nothing else is under way. See {@link #mark}. */
    public void end(boolean isSwept, byte[] kept) throws IOException {
        if (!isAllForced()) {
            return;
        }
        addToMap(mark(isSwept, kept));
        journal.end();
    }

    @Override
    public void close() throws IOException {
        mapFile.close();
        file.close();
    }
}
