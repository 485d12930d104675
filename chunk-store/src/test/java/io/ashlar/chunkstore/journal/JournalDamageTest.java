package io.ashlar.chunkstore.journal;

import static io.ashlar.chunkstore.journal.NumberedStore.FIRST_PAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.data.WireFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a kill and one damaged page, a store replays every synced commit or refuses to open. */
class JournalDamageTest {
    private static final int COMMITS_PER_CHECKPOINT = 25;

    private final ForgetfulDisk disk = new ForgetfulDisk();

    /** The last commit that the index has on stable storage. */
    private int checkpointed;

    private static NumberedStore open(ForgetfulDisk disk) throws IOException {
        return new NumberedStore(disk, new ForgetfulDisk());
    }

    private void writeSynced(int commits) throws IOException {
        NumberedStore numbered = NumberedStore.create(disk, new ForgetfulDisk());
        for (int number = 1; number <= commits; number++) {
            numbered.write(number, 1);
            if (number % COMMITS_PER_CHECKPOINT == 0) {
                numbered.store.release(numbered.store.mark(true, new byte[0]));
                checkpointed = number;
            }
        }
    }

    private List<Integer> afterCheckpoint(int commits) {
        return IntStream.rangeClosed(checkpointed + 1, commits).boxed().toList();
    }

    /** The counts end before the first checkpoint, at one, and after the ring has wrapped. */
    @ParameterizedTest
    @ValueSource(ints = {1, 10, 25, 64, 140})
    void survivesDamageToEitherSuperblock(int commits) throws IOException {
        writeSynced(commits);
        for (int page = 0; page < Superblock.COUNT; page++) {
            ForgetfulDisk damaged = disk.afterKill();
            damaged.rot(page, 41);
            assertThat(open(damaged).replayed).isEqualTo(afterCheckpoint(commits));
            damaged.rot(1 - page, 41); // the start has repaired the first one
            assertThat(open(damaged).replayed).isEqualTo(afterCheckpoint(commits));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 25, 64, 140})
    void neverUndoesASyncedCommitOverADamagedJournalPage(int commits) throws IOException {
        writeSynced(commits);
        for (int offset : new int[] {17, JournalRecord.HEADER_BYTES + 1}) {
            int refusals = 0;
            for (int page = Superblock.COUNT; page < FIRST_PAGE; page++) {
                ForgetfulDisk damaged = disk.afterKill();
                damaged.rot(page, offset);
                try {
                    assertThat(open(damaged).replayed)
                            .as("page %s, offset %s", page, offset)
                            .isEqualTo(afterCheckpoint(commits));
                } catch (WireFormatException e) {
                    refusals++;
                }
            }
            assertThat(refusals).as("one for each record in use").isEqualTo(commits - checkpointed);
        }
    }

    /** The block then reads as corrupt and is repaired from a replica; it does not revert. */
    @Test
    void keepsTheLastSyncedCommitWhosePayloadIsDamaged() throws IOException {
        writeSynced(3);
        ForgetfulDisk damaged = disk.afterKill();
        damaged.rot(FIRST_PAGE + 2, 100);

        assertThat(open(damaged).replayed).containsExactly(1, 2, 3);
    }

    /** Earlier releases updated one superblock at a time, so the other one is a run behind. */
    @Test
    void refusesASuperblockThatIsOlderThanTheRecords() throws IOException {
        PayloadStore.create(disk, NumberedStore.TAG, NumberedStore.JOURNAL_PAGES);
        ByteBuffer older = ByteBuffer.allocate(PageFile.PAGE_BYTES);
        disk.read(1, older);
        open(disk).write(1, 1);
        disk.write(1, older.clear());
        ForgetfulDisk damaged = disk.afterKill();
        damaged.rot(0, 41);

        assertThatThrownBy(() -> open(damaged))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("superblock");
    }

    /** The cut takes the last records together with everything that says they were synced. */
    @Test
    void refusesAFileThatEndsInsideTheJournal() throws IOException {
        writeSynced(10);
        disk.truncate(Superblock.COUNT + 1);

        assertThatThrownBy(() -> open(disk))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("truncated");
    }

    /** Otherwise the missing pages would be allocated a second time when the file grows. */
    @Test
    void refusesAFileThatLacksPagesInUse() throws IOException {
        ForgetfulDisk mapDisk = new ForgetfulDisk();
        NumberedStore.create(disk, mapDisk).write(1, FreePages.REGION_PAGES + 1);
        int missing = FIRST_PAGE + FreePages.REGION_PAGES;
        disk.truncate(missing);

        PayloadStore store =
                PayloadStore.open(
                        disk, mapDisk, new byte[0], NumberedStore.TAG, _ -> true, _ -> {});
        assertThat(store.note()).as("the index has to be read").isEmpty();
        assertThatThrownBy(() -> store.markTaken(missing)).isInstanceOf(WireFormatException.class);
    }
}
