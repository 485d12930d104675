package io.ashlar.chunkstore.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Protects blocks that share a page of the page cache, as with 64 KiB pages or large folios, from
 * each other's writes.
 */
class SharedCachePageTest {
    private static final int PAGES = 16;
    private static final int ROUNDS = 1_500;

    private static ByteBuffer filled(int pages, long value) {
        ByteBuffer buffer =
                ByteBuffer.allocateDirect((pages + 1) * PageFile.PAGE_BYTES)
                        .alignedSlice(PageFile.PAGE_BYTES)
                        .limit(pages * PageFile.PAGE_BYTES);
        return buffer.putLong(0, value);
    }

    @Test
    void aBufferedWriteBesideADirectOneLosesNeither(@TempDir Path directory) throws Exception {
        try (DiskFile file = DiskFile.create(directory.resolve("file"));
                var threads = Executors.newSingleThreadExecutor()) {
            file.write(0, filled(PAGES, 0));
            file.fsync();
            file.openForCommits();
            var isOver = new AtomicBoolean();
            Future<?> neighbour =
                    threads.submit(() -> {
                        // From the heap, so that it is buffered. A write of several pages gets a
                        // large folio.
                        ByteBuffer pages = ByteBuffer.allocate(2 * PageFile.PAGE_BYTES);
                        while (!isOver.get()) {
                            file.read(0, ByteBuffer.allocate(PAGES * PageFile.PAGE_BYTES));
                            file.write(0, pages.clear());
                        }
                        return null;
                    });
            try {
                ByteBuffer page = filled(1, 0);
                ByteBuffer found = filled(1, 0);
                for (long round = 1; round <= ROUNDS; round++) {
                    file.writeDirect(
                            List.of(
                                    new PageWrite(
                                            2,
                                            page.clear()
                                                    .limit(PageFile.PAGE_BYTES)
                                                    .putLong(0, round))));
                    file.fsync();
                    file.read(2, found.clear().limit(PageFile.PAGE_BYTES));
                    assertThat(found.getLong(0)).isEqualTo(round);
                }
            } finally {
                isOver.set(true);
            }
            neighbour.get();
        }
    }
}
