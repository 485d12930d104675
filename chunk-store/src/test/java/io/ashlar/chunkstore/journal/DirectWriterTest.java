package io.ashlar.chunkstore.journal;

import static io.ashlar.chunkstore.journal.PageFile.PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.chunkstore.Kernel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every extent reaches its pages, through io_uring or the fallback. */
class DirectWriterTest {
    /** More than one submission takes. */
    private static final int EXTENTS = 300;

    @TempDir Path directory;
    private Path path;

    @BeforeEach
    void createFile() throws IOException {
        path = Files.createFile(directory.resolve("blocks"));
    }

    /** Every other page, each beginning with its number plus one. */
    private static List<PageWrite> extents(int misalignment) {
        ByteBuffer memory = PageWrite.allocate((EXTENTS + 1) * PAGE_BYTES);
        List<PageWrite> writes = new ArrayList<>();
        for (int i = 0; i < EXTENTS; i++) {
            ByteBuffer data = memory.slice(i * PAGE_BYTES + misalignment, PAGE_BYTES);
            writes.add(new PageWrite(2L * i, data.putInt(0, 2 * i + 1)));
        }
        return writes;
    }

    private void verifyFile() throws IOException {
        ByteBuffer contents = ByteBuffer.wrap(Files.readAllBytes(path));
        for (int page = 0; page < 2 * EXTENTS - 1; page++) {
            assertThat(contents.getInt(page * PAGE_BYTES)).isEqualTo(page % 2 == 0 ? page + 1 : 0);
        }
    }

    private int writeThroughFile(int misalignment) throws IOException {
        try (DiskFile file = DiskFile.open(path)) {
            file.openForCommits();
            file.writeDirect(extents(misalignment));
            return EXTENTS;
        }
    }

    @ParameterizedTest
    @EnumSource
    void writesEveryExtent(Kernel kernel) throws IOException {
        kernel.call(() -> writeThroughFile(0));
        verifyFile();
    }

    /** The kernel rejects these as it does pages on a disk with larger sectors. */
    @Test
    void repeatsRejectedWritesThroughThePageCache() throws IOException {
        writeThroughFile(1);
        verifyFile();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "REFUSES_DIRECT_IO")
    void usesIoUringWhereItIsAllowed(Kernel kernel) {
        List<PageWrite> left =
                kernel.call(() -> {
                    try (DirectWriter writer = new DirectWriter(path, true)) {
                        return writer.write(extents(0));
                    }
                });
        boolean isAllowed = kernel == Kernel.ALLOWS_ALL && PageReader.isIoUringAvailable();
        assertThat(left).hasSize(isAllowed ? 0 : EXTENTS);
    }

    @Test
    void waitsForTheDescriptorOfAnEarlierWriter() throws Exception {
        FutureTask<DirectWriter> next = new FutureTask<>(() -> new DirectWriter(path, false));
        try (DirectWriter _ = new DirectWriter(path, false)) {
            Thread.ofPlatform().start(next);
            assertThatThrownBy(() -> next.get(100, TimeUnit.MILLISECONDS))
                    .isInstanceOf(TimeoutException.class);
        }
        next.get(30, TimeUnit.SECONDS).close();
    }
}
