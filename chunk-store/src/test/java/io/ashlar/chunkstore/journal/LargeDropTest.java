package io.ashlar.chunkstore.journal;

import static io.ashlar.chunkstore.journal.FreePages.REGION_PAGES;
import static io.ashlar.chunkstore.journal.NumberedStore.FIRST_PAGE;
import static io.ashlar.chunkstore.journal.NumberedStore.JOURNAL_PAGES;
import static io.ashlar.chunkstore.journal.NumberedStore.TAG;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Dropping a large, fully fragmented group needs little heap and keeps the page map usable. */
class LargeDropTest {
    private static final int REGIONS_PER_GIB = 64;
    private static final byte[] NOTE = {1};

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private final ForgetfulDisk mapDisk = new ForgetfulDisk();

    private PayloadStore open() throws IOException {
        return PayloadStore.open(disk, mapDisk, new byte[0], TAG, _ -> false, _ -> {});
    }

    private PayloadStore dropEveryOtherPage(int pages) throws IOException {
        PayloadStore.create(disk, TAG, JOURNAL_PAGES);
        disk.extend(FIRST_PAGE, pages);
        PayloadStore store = open();
        for (int page = 0; page < pages; page++) {
            store.markTaken(FIRST_PAGE + page);
        }
        store.onMarked(NOTE);
        store.begin();
        store.commitDrop(new byte[0]);
        store.fsync();
        for (int first = 0; first < pages; first += REGION_PAGES) {
            int[] runs = new int[REGION_PAGES];
            for (int i = 0; i < runs.length; i += 2) {
                runs[i] = FIRST_PAGE + first + i;
                runs[i + 1] = 1;
            }
            store.free(runs);
        }
        return store;
    }

    /** Fills a store, drops half of it, takes a checkpoint and starts again. */
    private void dropHalfOf(int gib) throws IOException {
        int pages = gib * REGIONS_PER_GIB * REGION_PAGES;
        PayloadStore store = dropEveryOtherPage(pages);
        store.release(store.mark(true, NOTE));

        PayloadStore reopened = open();
        assertThat(reopened.note()).as("the page map is usable").isPresent();
        assertThat(reopened.usedBytes()).isEqualTo(pages / 2L * PageFile.PAGE_BYTES);
        for (long word : reopened.taken()) {
            if (word != 0xAAAA_AAAA_AAAA_AAAAL) {
                throw new AssertionError("pages in use: " + Long.toBinaryString(word));
            }
        }
    }

    @Test
    void thePageMapSurvivesADropOf24GiB() throws IOException {
        dropHalfOf(48);
    }

    /** At 8 bytes per page, each copy of the list of dropped pages would take 64 MiB. */
    @Test
    void aDropOf32GiBFitsInAHeapOf96MiB() throws Exception {
        Process child =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:+UseSerialGC",
                                "-Xmx96m",
                                "-cp",
                                System.getProperty("java.class.path"),
                                LargeDropTest.class.getName())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(child.waitFor()).as(output).isZero();
    }

    public static void main(String[] arguments) throws IOException {
        new LargeDropTest().dropHalfOf(64);
    }

    /** One commit takes over only some of the dropped pages, and a larger write needs more. */
    @Test
    void aWriteWaitsForDroppedPagesInsteadOfBeingRefused() throws IOException {
        int pages = 8 * REGIONS_PER_GIB * REGION_PAGES;
        PayloadStore store = dropEveryOtherPage(pages);
        store.begin();

        assertThat(store.ensure(pages / 2)).isTrue();
        assertThat(store.ensure(pages / 2 + 1)).isFalse();
    }
}
