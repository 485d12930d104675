package io.ashlar.chunkstore.journal;

import static io.ashlar.chunkstore.journal.NumberedStore.FIRST_PAGE;
import static io.ashlar.chunkstore.journal.NumberedStore.JOURNAL_PAGES;
import static io.ashlar.chunkstore.journal.NumberedStore.TAG;
import static io.ashlar.chunkstore.journal.NumberedStore.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.RandomSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Recovery never mistakes a synced commit for a torn one. */
class RecoveryTest {
    private final ForgetfulDisk disk = new ForgetfulDisk();
    private final ForgetfulDisk mapDisk = new ForgetfulDisk();

    private List<Integer> replayed() throws IOException {
        return new NumberedStore(disk, mapDisk).replayed;
    }

    /** Another group's cached writes, and the drop itself, survive the hole punch. */
    @Test
    void replaysPastPunchedPagesOfADroppedGroup() throws IOException {
        NumberedStore numbered = NumberedStore.create(disk, mapDisk);
        int first = numbered.writeCached(1, FreePages.REGION_PAGES);
        numbered.writeCached(2, 1);
        numbered.drop(3);
        numbered.store.free(new int[] {first, FreePages.REGION_PAGES});
        numbered.store.requestRelease(0);
        numbered.store.begin();
        numbered.store.release();
        ByteBuffer page = ByteBuffer.allocate(PageFile.PAGE_BYTES);
        disk.read(first, page);
        assertThat(page.array()).as("punched").containsOnly(0);

        assertThat(replayed()).containsExactly(1, 2, 3);
    }

    /** A commit that reuses the pages may be cut off between its payloads and its record. */
    @Test
    void replaysPastReusedPagesOfADroppedGroup() throws IOException {
        NumberedStore numbered = NumberedStore.create(disk, mapDisk);
        int first = numbered.writeCached(1, 1);
        numbered.writeCached(2, 1);
        numbered.drop(3);
        disk.rot(first, 0);

        assertThat(replayed()).containsExactly(1, 2, 3);
    }

    /** A power cut during a drop leaves a prefix of the commits, each with its payloads. */
    @Test
    void aDropRecordIsWrittenOnlyAfterEarlierCommitsAreSynced() throws IOException {
        for (int seed = 0; seed < 50; seed++) {
            ForgetfulDisk device = new ForgetfulDisk();
            NumberedStore numbered = NumberedStore.create(device, new ForgetfulDisk());
            int first = numbered.writeCached(1, 1);
            numbered.store.commitDrop(batch(2));
            device.cutPower(RandomSource.seeded(seed));

            NumberedStore reopened = new NumberedStore(device, new ForgetfulDisk());
            ByteBuffer page = ByteBuffer.allocate(PageFile.PAGE_BYTES);
            device.read(first, page);
            assertThat(page.getInt(0) == 1 || reopened.replayed.isEmpty())
                    .as("seed %s replays %s", seed, reopened.replayed)
                    .isTrue();
        }
    }

    /** Earlier releases synced after the drop record only, so the record does not tell of it. */
    @Test
    void replaysPastPunchedPagesInAJournalOfAnEarlierRelease() throws IOException {
        PayloadStore.create(disk, TAG, JOURNAL_PAGES);
        Journal journal = Journal.open(disk, new byte[0], TAG, _ -> {});
        Ints punched = new Ints();
        punched.add(FIRST_PAGE);
        punched.add(1);
        punched.add(0x5EED); // the checksum of what was there
        journal.append(
                JournalRecord.COMMIT, punched, new Ints(), batch(1), new ArrayList<>(), false);
        journal.append(
                JournalRecord.DROP, new Ints(), new Ints(), batch(2), new ArrayList<>(), false);
        disk.fsync();

        assertThat(replayed()).containsExactly(1, 2);
    }
}
