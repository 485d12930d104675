package io.ashlar.chunkstore.journal;

import io.ashlar.common.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A payload file whose first pages, the superblocks and the journal, are in a separate file. */
public final class SplitFile implements PageFile {
    private static final int COPY_PAGES = 256;
    private final PageFile journal;
    private final PageFile payloads;
    private final long journalPages;

    /**
     * Takes ownership of both files.
     *
     * @throws WireFormatException if the journal is not that of the store with this tag
     */
    public SplitFile(PageFile journal, PageFile payloads, long tag) throws IOException {
        this.journal = journal;
        this.payloads = payloads;
        this.journalPages = journalPages(journal, tag);
    }

    private static long journalPages(PageFile file, long tag) throws IOException {
        return Superblock.COUNT + (long) Journal.begin(file, tag).ringPages();
    }

    /** Copies the superblocks and the journal of a closed store, and fsyncs the copy. */
    public static void copyJournal(PageFile from, PageFile to, long tag) throws IOException {
        long pages = journalPages(from, tag);
        ByteBuffer buffer = PageWrite.allocate(COPY_PAGES * PAGE_BYTES);
        for (long page = 0; page < pages; page += COPY_PAGES) {
            int bytes = (int) Math.min(COPY_PAGES, pages - page) * PAGE_BYTES;
            from.read(page, buffer.clear().limit(bytes));
            to.write(page, buffer.clear().limit(bytes));
        }
        to.fsync();
    }

    private PageFile fileOf(long page, ByteBuffer data) {
        boolean isJournal = page < journalPages;
        Check.invariant(
                !isJournal || page + data.remaining() / PAGE_BYTES <= journalPages,
                "an extent at page %s leaves the journal",
                page);
        return isJournal ? journal : payloads;
    }

    @Override
    public void write(long page, ByteBuffer data) throws IOException {
        fileOf(page, data).write(page, data);
    }

    @Override
    public void writeAlone(long page, ByteBuffer data) throws IOException {
        fileOf(page, data).writeAlone(page, data);
    }

    @Override
    public void writeDirect(List<PageWrite> writes) throws IOException {
        List<PageWrite> ofJournal = new ArrayList<>(1);
        List<PageWrite> ofPayloads = new ArrayList<>(writes.size());
        for (PageWrite write : writes) {
            (fileOf(write.page(), write.data()).equals(journal) ? ofJournal : ofPayloads)
                    .add(write);
        }
        payloads.writeDirect(ofPayloads);
        journal.writeDirect(ofJournal);
    }

    @Override
    public void read(long page, ByteBuffer into) throws IOException {
        fileOf(page, into).read(page, into);
    }

    @Override
    public void fsync() throws IOException {
        payloads.fsync();
        journal.fsync();
    }

    @Override
    public long pages() throws IOException {
        return payloads.pages();
    }

    @Override
    public boolean extend(long first, int count) throws IOException {
        return payloads.extend(first, count);
    }

    @Override
    public boolean release(long first, int count) throws IOException {
        return payloads.release(first, count);
    }

    @Override
    public boolean isAllocated(long first, int count) throws IOException {
        return payloads.isAllocated(first, count);
    }

    @Override
    public void close() throws IOException {
        try {
            journal.close();
        } finally {
            payloads.close();
        }
    }
}
