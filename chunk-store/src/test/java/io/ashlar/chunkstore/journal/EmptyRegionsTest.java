package io.ashlar.chunkstore.journal;

import static io.ashlar.chunkstore.journal.FreePages.REGION_PAGES;
import static io.ashlar.chunkstore.journal.NumberedStore.FIRST_PAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a store says that its file occupies is what the file system has allocated to it. */
class EmptyRegionsTest {
    private static final long REGION_BYTES = (long) REGION_PAGES * PageFile.PAGE_BYTES;

    /** For the file system's own metadata. */
    private static final Offset<Long> TOLERANCE = Offset.offset(REGION_BYTES / 4);

    @TempDir Path directory;

    private long allocatedBytes() throws IOException {
        Process stat =
                new ProcessBuilder("stat", "-c", "%b", directory.resolve("blocks").toString())
                        .start();
        byte[] blocks = stat.getInputStream().readAllBytes();
        return 512 * Long.parseLong(new String(blocks, StandardCharsets.US_ASCII).trim());
    }

    /** A restart comes before, or in the middle of, the hole punching that follows a deletion. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aRestartAfterADeletionLosesNoCapacity(int punched) throws IOException {
        try (DiskFile file = DiskFile.create(directory.resolve("blocks"))) {
            NumberedStore numbered = NumberedStore.create(file, new ForgetfulDisk());
            for (int region = 0; region < 4; region++) {
                numbered.write(region, REGION_PAGES);
            }
            numbered.write(4, 10); // the fifth region is allocated, and mostly unwritten
            numbered.drop(5);
            numbered.store.free(new int[] {FIRST_PAGE, 4 * REGION_PAGES + 10});
            for (int region = 0; region < punched; region++) {
                numbered.store.requestRelease(0);
                numbered.store.begin();
                numbered.store.release();
            }
        }
        try (DiskFile file = DiskFile.open(directory.resolve("blocks"))) {
            NumberedStore numbered = new NumberedStore(file, new ForgetfulDisk());
            assertThat(numbered.store.usedBytes()).isZero();
            assertThat(numbered.store.fileBytes()).isCloseTo(allocatedBytes(), TOLERANCE);

            numbered.write(6, 3 * REGION_PAGES);
            assertThat(numbered.store.fileBytes()).isCloseTo(allocatedBytes(), TOLERANCE);
        }
    }

    /** Space allocated ahead is what takes writes when another program has filled the disk. */
    @Test
    void aRestartKeepsRegionsThatWereAllocatedAndNeverWritten() throws IOException {
        assumeTrue(Files.getFileStore(directory).type().matches("ext4|xfs"), "needs FIEMAP");
        try (DiskFile file = DiskFile.create(directory.resolve("blocks"))) {
            NumberedStore numbered = NumberedStore.create(file, new ForgetfulDisk());
            assertThat(numbered.store.ensure(3 * REGION_PAGES)).isTrue();
        }
        try (DiskFile file = DiskFile.open(directory.resolve("blocks"))) {
            NumberedStore numbered = new NumberedStore(file, new ForgetfulDisk());
            assertThat(numbered.store.freeBytes()).isEqualTo(3 * REGION_BYTES);
            assertThat(numbered.store.fileBytes()).isCloseTo(allocatedBytes(), TOLERANCE);
        }
    }

    /** Punching a hole can need a metadata block, which a full file system does not have. */
    @Test
    void aHolePunchThatFindsNoSpaceIsRepeated() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        NumberedStore numbered = NumberedStore.create(disk, new ForgetfulDisk());
        numbered.write(1, REGION_PAGES + 1);
        numbered.drop(2);
        numbered.store.free(new int[] {FIRST_PAGE, REGION_PAGES});
        numbered.store.requestRelease(0);
        numbered.store.begin();

        disk.setFull(true);
        numbered.store.release();
        assertThat(disk.isAllocated(FIRST_PAGE, REGION_PAGES)).isTrue();
        disk.setFull(false);
        numbered.store.release();
        assertThat(disk.isAllocated(FIRST_PAGE, 1)).isFalse();
    }

    /** The range has more extents than one query returns. */
    @Test
    void findsOneMissingPageInAFragmentedRange() throws IOException {
        try (DiskFile file = DiskFile.create(directory.resolve("blocks"))) {
            for (int parity = 0; parity < 2; parity++) {
                for (int page = parity; page < 400; page += 2) {
                    file.write(page, ByteBuffer.allocate(PageFile.PAGE_BYTES).put(0, (byte) 1));
                }
                file.fsync();
            }
            assertThat(file.isAllocated(0, 400)).isTrue();
            assertThat(file.isAllocated(0, 401)).isFalse();

            file.release(390, 1);
            assertThat(file.isAllocated(0, 400)).isFalse();
            assertThat(file.isAllocated(0, 390)).isTrue();
            assertThat(file.isAllocated(391, 9)).isTrue();
        }
    }
}
