package io.ashlar.chunkstore.journal;

import static io.ashlar.chunkstore.journal.PageFile.PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.RandomSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every extent gets its own pages, once, with io_uring and without. */
class PageReaderTest {
    private static final int PAGES = 1000;

    @TempDir Path directory;

    private final List<String> problems = new ArrayList<>();
    private int completed;

    /** Each page begins and ends with its number plus one. */
    private DiskFile numberedFile() throws IOException {
        DiskFile file = DiskFile.create(directory.resolve("blocks"));
        ByteBuffer pages = ByteBuffer.allocate(PAGES * PAGE_BYTES);
        for (int page = 0; page < PAGES; page++) {
            pages.putInt(page * PAGE_BYTES, page + 1).putInt((page + 1) * PAGE_BYTES - 4, page + 1);
        }
        file.write(0, pages);
        return file;
    }

    private PageReader.Extent extent(int first, int count, boolean isDirect, Runnable then) {
        return new PageReader.Extent(first, count, isDirect) {
            @Override
            protected void onRead(ByteBuffer buffer, int offset) {
                for (int i = 0; i < count; i++) {
                    int expected = first + i < PAGES ? first + i + 1 : 0;
                    int at = offset + i * PAGE_BYTES;
                    if (buffer.getInt(at) != expected
                            || buffer.getInt(at + PAGE_BYTES - 4) != expected) {
                        problems.add("wrong contents for page " + (first + i));
                    }
                }
                completed++;
                then.run();
            }

            @Override
            protected void onError(IOException e) {
                problems.add("error for page " + first);
            }
        };
    }

    /** More than fits the buffer, partly beyond the end of the file, and added while draining. */
    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false"})
    void readsManyExtents(boolean usesIoUring, boolean mayPoll) throws IOException {
        RandomSource random = RandomSource.seeded(1);
        try (DiskFile file = numberedFile();
                PageReader reader = new PageReader(file, usesIoUring, System::nanoTime, () -> {})) {
            reader.allowPolling(mayPoll);
            for (int i = 0; i < 1000; i++) {
                int count = i % 100 == 0 ? PageReader.PAGES_MAX : 1 + random.nextInt(4);
                Runnable more = () -> reader.add(extent(random.nextInt(PAGES), 1, true, () -> {}));
                reader.add(extent(random.nextInt(PAGES + 10), count, i % 3 == 0, more));
            }
            reader.drain();
        }
        assertThat(problems).isEmpty();
        assertThat(completed).isEqualTo(2000);
    }

    /** A wrong "no" would keep cached data from being used. */
    @Test
    void pagesThatWereJustReadMayBeCached() throws IOException {
        try (DiskFile file = numberedFile();
                PageReader reader = new PageReader(file, true, System::nanoTime, () -> {})) {
            reader.add(extent(500, 16, false, () -> {}));
            reader.drain();

            assertThat(reader.mayBeCached(500, 16)).isTrue();
        }
    }

    /** A read that io_uring does not complete is repeated with pread, which reports the error. */
    @Test
    void reportsErrors() throws IOException {
        try (DiskFile file = numberedFile();
                PageReader reader = new PageReader(file, true, System::nanoTime, () -> {})) {
            reader.add(extent(PAGES - 1, 2, false, () -> {}));
            Thread.currentThread().interrupt(); // makes the channel's read fail
            reader.drain();
        } finally {
            Thread.interrupted();
        }
        assertThat(problems).containsExactly("error for page " + (PAGES - 1));
    }
}
