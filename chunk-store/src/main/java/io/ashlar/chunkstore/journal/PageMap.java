package io.ashlar.chunkstore.journal;

import io.ashlar.common.data.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A persistent bitmap of the pages that the index references, so that startup need not scan the
 * index. It covers the commits up to the last checkpoint; the journal has the rest.
 *
 * <pre>
 * 32 MiB     the log area: consecutive records
 * 32 MiB     the log area of the next generation
 * then       the base: in each page 7 regions of 512 bytes, with a bit for each page of the store,
 *            lowest first; then the page's number 8, zeros, and in the last 4 bytes a CRC-32C
 *
 * a record, in whole pages:
 *  0 magic       4   "ASHM"
 *  4 version     4   = 1
 *  8 tag         8   the device's
 * 16 generation  8   the highest one with a record 0 is current
 * 24 number      8   in its generation
 * 32 sequence    8   the map includes the journal records before this one
 * 40 base pages  4   later base pages are implicitly empty
 * 44 swept       4   1: the map has only pages that the index references; 0: maybe more
 * 48 changes     4   ints that follow, repeating: first page, and count written or,
 *                    if negative, freed
 * 52 note        4   bytes that follow, opaque state of the index
 * 56 CRC-32C     4   of all that follows the header
 * 60 CRC-32C     4   of the preceding bytes
 * </pre>
 *
 * <p>When the log area is full, its records are merged into the base in place, and a new generation
 * starts. Changes that do not fit in a record are merged in the same step. Changes apply in order
 * and the last one for a page wins, so replaying them over a partly updated base is safe. One
 * thread at a time.
 */
final class PageMap {
    private static final int MAGIC = 0x4153484D;
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 64;
    private static final int BODY_CRC_AT = 56;
    private static final int CRC_AT = 60;

    /** The size of one generation's log area. */
    static final int LOG_PAGES = 8192;

    /** A record's changes may use at most {@code 1 / RECORD_PART} of the log area. */
    private static final int RECORD_PART = 2;

    private static final int REGIONS_PER_PAGE = 7;
    private static final int REGION_BYTES = FreePages.REGION_PAGES / Byte.SIZE;
    private static final int WORDS_PER_PAGE = REGIONS_PER_PAGE * FreePages.WORDS;
    private static final int PAGES_PER_PAGE = REGIONS_PER_PAGE * FreePages.REGION_PAGES;
    private static final int NUMBER_AT = REGIONS_PER_PAGE * REGION_BYTES;
    private static final int BASE_CRC_AT = PageFile.PAGE_BYTES - Integer.BYTES;

    /** Base pages processed at a time. */
    private static final int WINDOW_PAGES = 1024;

    /**
     * A record's header.
     *
     * @param isSwept whether the map contains only pages that the index references
     */
    private record Header(
            long generation,
            long number,
            long sequence,
            int basePages,
            boolean isSwept,
            int changes,
            int note,
            int bodyCrc) {
        int pages() {
            return pagesOf(changes, note);
        }
    }

    private static int pagesOf(int changes, int note) {
        long bytes = HEADER_BYTES + (long) changes * Integer.BYTES + note;
        return Math.toIntExact((bytes + PageFile.PAGE_BYTES - 1) / PageFile.PAGE_BYTES);
    }

    private record Record(Header header, int[] changes, byte[] note) {}

    /**
     * The map's state when it was opened.
     *
     * @param sequence the journal sequence number that it covers up to
     */
    record Known(long sequence, boolean isSwept, byte[] note) {}

    private final PageFile file;
    private final long tag;
    private final long firstPage;
    private final int logPages;

    private long generation;
    private long number;

    /** The next record's page in the current log area. */
    private int next;

    private int basePages;

    /** The journal record at which the next changes must start. */
    private long reached;

    /** Whether the file is unusable, so that nothing can be appended. */
    private boolean isBroken = true;

    private final @Nullable Known known;

    private PageMap(PageFile file, long tag, long firstPage, int logPages) throws IOException {
        this.file = file;
        this.tag = tag;
        this.firstPage = firstPage;
        this.logPages = logPages;
        this.known = find();
    }

    /**
     * Opens a map file, which may be empty.
     *
     * @param firstPage the first page of the store's first region
     */
    static PageMap open(PageFile file, long tag, long firstPage, int logPages) throws IOException {
        return new PageMap(file, tag, firstPage, logPages);
    }

    Optional<Known> known() {
        return Optional.ofNullable(known);
    }

    private long logAt(long of) {
        return (of & 1) * logPages;
    }

    private long baseAt(int page) {
        return 2L * logPages + page;
    }

    // ---- opening

    private @Nullable Known find() throws IOException {
        Record first = null;
        for (int half = 0; half < 2; half++) {
            Record found = read((long) half * logPages, logPages);
            if (found != null
                    && found.header.number == 0
                    && (found.header.generation & 1) == half
                    && (first == null || found.header.generation > first.header.generation)) {
                first = found;
            }
        }
        if (first == null) {
            return null;
        }
        generation = first.header.generation;
        isBroken = false;
        Record last = first;
        for (Record each = first; each != null; each = next()) {
            last = each;
            accept(each.header);
        }
        return new Known(last.header.sequence, last.header.isSwept, last.note);
    }

    private void accept(Header header) {
        next += header.pages();
        number = header.number + 1;
        basePages = header.basePages;
        reached = header.sequence;
    }

    /**
     * Returns the next record, or null. A map that was rebuilt after corruption reuses generation
     * numbers, so a matching record may be left over from before.
     */
    private @Nullable Record next() throws IOException {
        Record found = next < logPages ? read(logAt(generation) + next, logPages - next) : null;
        return found != null
                        && found.header.generation == generation
                        && found.header.number == number
                        && found.header.sequence >= reached
                        && found.header.basePages == basePages
                ? found
                : null;
    }

    private @Nullable Record read(long page, int pagesMax) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(PageFile.PAGE_BYTES);
        file.read(page, head);
        if (head.getInt(0) != MAGIC
                || head.getInt(4) != VERSION
                || head.getLong(8) != tag
                || head.getInt(CRC_AT) != Crc32c.of(head.array(), 0, CRC_AT)) {
            return null;
        }
        Header header =
                new Header(
                        head.getLong(16),
                        head.getLong(24),
                        head.getLong(32),
                        head.getInt(40),
                        head.getInt(44) == 1,
                        head.getInt(48),
                        head.getInt(52),
                        head.getInt(BODY_CRC_AT));
        if (header.changes < 0
                || header.note < 0
                || header.basePages < 0
                || header.pages() > pagesMax) {
            return null;
        }
        ByteBuffer whole = ByteBuffer.allocate(header.pages() * PageFile.PAGE_BYTES);
        file.read(page, whole);
        int bytes = header.changes * Integer.BYTES + header.note;
        if (Crc32c.of(whole.array(), HEADER_BYTES, bytes) != header.bodyCrc) {
            return null;
        }
        int[] changes = new int[header.changes];
        byte[] note = new byte[header.note];
        whole.position(HEADER_BYTES).limit(HEADER_BYTES + bytes);
        whole.asIntBuffer().get(changes);
        whole.get(HEADER_BYTES + changes.length * Integer.BYTES, note);
        return new Record(header, changes, note);
    }

    /** Receives the bitmaps of consecutive regions, 64 words each. */
    interface Regions {
        void use(int first, long[] taken);
    }

    /**
     * Loads the allocation bitmaps, several regions at a time. Returns false if the map is corrupt,
     * or has used pages beyond the end of the store.
     *
     * @param regions the store's region count
     * @param later the changes after the last record
     */
    boolean load(int regions, PageChanges later, Regions into) throws IOException {
        Ints runs = loggedChanges();
        runs.addAll(later.runs());
        int pages = basePagesWith(runs);
        for (int from = 0; from < pages; from += WINDOW_PAGES) {
            long[] taken = window(from, Math.min(WINDOW_PAGES, pages - from), runs);
            if (taken == null || hasAnyFrom(taken, regions - from * REGIONS_PER_PAGE)) {
                isBroken = true;
                return false;
            }
            into.use(from * REGIONS_PER_PAGE, taken);
        }
        return true;
    }

    private static boolean hasAnyFrom(long[] taken, int region) {
        for (int word = Math.max(0, region) * FreePages.WORDS; word < taken.length; word++) {
            if (taken[word] != 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of base pages needed to include these changes. */
    private int basePagesWith(Ints runs) {
        long end = (long) basePages * PAGES_PER_PAGE;
        for (int i = 0; i < runs.size(); i += 2) {
            long first = Integer.toUnsignedLong(runs.get(i)) - firstPage;
            end = Math.max(end, first + Math.abs((long) runs.get(i + 1)));
        }
        return (int) Math.ceilDiv(end, PAGES_PER_PAGE);
    }

    /** Returns a range of base pages with the changes applied, or null if one is corrupt. */
    private long @Nullable [] window(int from, int count, Ints runs) throws IOException {
        long[] taken = new long[count * WORDS_PER_PAGE];
        for (int i = 0; i < count && from + i < basePages; i++) {
            if (!readBase(from + i, taken, i * WORDS_PER_PAGE)) {
                return null;
            }
        }
        for (int i = 0; i < runs.size(); i += 2) {
            change(taken, from, runs.get(i), runs.get(i + 1));
        }
        return taken;
    }

    /** Returns false if the page is corrupt. */
    private boolean readBase(int number, long[] into, int at) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(PageFile.PAGE_BYTES);
        file.read(baseAt(number), page);
        page.clear().asLongBuffer().get(into, at, WORDS_PER_PAGE);
        return page.getLong(NUMBER_AT) == number
                && page.getInt(BASE_CRC_AT) == Crc32c.of(page.array(), 0, BASE_CRC_AT);
    }

    /** Applies one run to a bitmap that starts at the given base page. */
    private void change(long[] taken, int basePage, int first, int count) {
        long begin = firstPage + (long) basePage * PAGES_PER_PAGE;
        long from = Integer.toUnsignedLong(first) - begin;
        long end = Math.min(from + Math.abs((long) count), (long) taken.length * Long.SIZE);
        for (long page = Math.max(0, from); page < end; page++) {
            int word = (int) (page >> 6);
            taken[word] = count > 0 ? taken[word] | 1L << page : taken[word] & ~(1L << page);
        }
    }

    /** All changes of this generation, in order. */
    private Ints loggedChanges() throws IOException {
        Ints runs = new Ints();
        for (int at = 0; at < next; ) {
            Record record = read(logAt(generation) + at, next - at);
            if (record == null) {
                throw new IOException("a page map record became unreadable");
            }
            for (int number : record.changes) {
                runs.add(number);
            }
            at += record.header.pages();
        }
        return runs;
    }

    // ---- updating

    /**
     * Durably appends the changes since the last record. If they do not directly follow it, or the
     * disk is full, the map becomes unusable and the next start scans the index.
     *
     * @param from the journal record at which these changes start
     */
    void append(long from, long to, PageChanges changes, boolean isSwept, byte[] note)
            throws IOException {
        if (isBroken || from != reached) {
            isBroken = true;
            return;
        }
        isBroken = true; // until it is complete
        int[] list = changes.toList(logPages / RECORD_PART * PageFile.PAGE_BYTES / Integer.BYTES);
        if (list != null && next + pagesOf(list.length, note.length) <= logPages) {
            write(to, isSwept, list, note);
        } else {
            merge(changes);
            write(to, isSwept, new int[0], note);
        }
        isBroken = false;
    }

    private void write(long to, boolean isSwept, int[] changes, byte[] note) throws IOException {
        Header header =
                new Header(
                        generation, number, to, basePages, isSwept, changes.length, note.length, 0);
        if (next + header.pages() > logPages) {
            throw new IOException("a note of " + note.length + " bytes does not fit the page map");
        }
        ByteBuffer record = ByteBuffer.allocate(header.pages() * PageFile.PAGE_BYTES);
        record.putInt(MAGIC)
                .putInt(VERSION)
                .putLong(tag)
                .putLong(generation)
                .putLong(number)
                .putLong(to)
                .putInt(basePages)
                .putInt(isSwept ? 1 : 0)
                .putInt(changes.length)
                .putInt(note.length)
                .position(HEADER_BYTES);
        for (int change : changes) {
            record.putInt(change);
        }
        record.put(note);
        int bytes = record.position() - HEADER_BYTES;
        record.putInt(BODY_CRC_AT, Crc32c.of(record.array(), HEADER_BYTES, bytes));
        record.putInt(CRC_AT, Crc32c.of(record.array(), 0, CRC_AT));
        file.write(logAt(generation) + next, record.clear());
        file.fsync();
        accept(header);
    }

    /**
     * Applies the records and these further changes to the base, and begins the next generation.
     * After a crash in between, the old records and the journal still cover every change but those
     * of a dropped group, and a start that finds a drop there reads the index.
     */
    private void merge(PageChanges further) throws IOException {
        Ints runs = loggedChanges();
        runs.addAll(further.runs());
        int pages = basePagesWith(runs);
        for (int from = 0; from < pages; from += WINDOW_PAGES) {
            long[] taken = window(from, Math.min(WINDOW_PAGES, pages - from), runs);
            if (taken == null) {
                throw new IOException("the page map is damaged");
            }
            further.dropped().clearIn(taken, from * REGIONS_PER_PAGE);
            writeBase(from, taken);
        }
        beginGeneration(pages);
    }

    /** Syncs the base, which now has this many pages, and starts the next generation. */
    private void beginGeneration(int pages) throws IOException {
        file.fsync();
        basePages = pages;
        generation++;
        number = 0;
        next = 0;
    }

    private void writeBase(int from, long[] taken) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(PageFile.PAGE_BYTES);
        for (int at = 0; at < taken.length; at += WORDS_PER_PAGE) {
            int base = from + at / WORDS_PER_PAGE;
            page.clear().asLongBuffer().put(taken, at, WORDS_PER_PAGE);
            page.putLong(NUMBER_AT, base);
            page.putInt(BASE_CRC_AT, Crc32c.of(page.array(), 0, BASE_CRC_AT));
            file.write(baseAt(base), page);
        }
    }

    /**
     * Rebuilds the map.
     *
     * @param regions the store's region count
     * @param taken fills in the bitmaps of consecutive regions
     * @param sequence the journal's next record
     */
    void reset(int regions, Regions taken, long sequence, byte[] note) throws IOException {
        isBroken = true;
        ByteBuffer zeros = ByteBuffer.allocate(PageFile.PAGE_BYTES);
        file.write(logAt(0), zeros.clear()); // invalidate the old records
        file.write(logAt(1), zeros.clear());
        file.fsync();
        int pages = (regions + REGIONS_PER_PAGE - 1) / REGIONS_PER_PAGE;
        for (int from = 0; from < pages; from += WINDOW_PAGES) {
            long[] words = new long[Math.min(WINDOW_PAGES, pages - from) * WORDS_PER_PAGE];
            taken.use(from * REGIONS_PER_PAGE, words);
            writeBase(from, words);
        }
        beginGeneration(pages);
        write(sequence, true, new int[0], note);
        isBroken = false;
    }
}
