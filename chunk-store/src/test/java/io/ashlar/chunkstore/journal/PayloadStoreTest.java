package io.ashlar.chunkstore.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.RandomSource;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.WireFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A store on a disk that forgets, with an index that forgets: whatever is cut off at whatever time,
 * what comes back is what some commit left, and none that was forced is missing.
 */
class PayloadStoreTest {
    private static final long TAG = 0x1234_5678_9ABCL;
    private static final int JOURNAL_PAGES = 64;
    private static final int BLOCKS = 300;
    private static final int STEPS = 2000;
    private static final int MAP_LOG_PAGES = 5;
    private static final byte[] NOTE = {1, 2, 3};

    /** Pages that there are for them; what is left is written anew soon, and so often. */
    private int pages = 285;

    /** One block as the index has it. */
    private record Entry(int page, int checksum) {}

    private final ForgetfulDisk.Power power = new ForgetfulDisk.Power();
    private final ForgetfulDisk disk = new ForgetfulDisk(power);

    /** Where the store notes which pages are taken when it ends in good order. */
    private final ForgetfulDisk mapDisk = new ForgetfulDisk(power);

    /** Has the journal instead of {@link #disk}, if {@link #isSplit}. */
    private final ForgetfulDisk journalDisk = new ForgetfulDisk(power);

    private boolean isSplit;
    private int mapsUsed;

    /** Pages of what was dropped, of which the store has not been told yet. */
    private final ArrayList<Integer> dropped = new ArrayList<>();

    /**
     * What an index has in memory, and what it has on stable storage; in two parts, as families.
     */
    private final List<TreeMap<Integer, Entry>> memory = List.of(new TreeMap<>(), new TreeMap<>());

    private final List<TreeMap<Integer, Entry>> files = List.of(new TreeMap<>(), new TreeMap<>());

    /** The contents after each commit since the last force, by block; the first one is forced. */
    private final ArrayList<Map<Integer, Long>> states = new ArrayList<>(List.of(Map.of()));

    private long seed = 1;

    private static byte[] contents(long value) {
        ByteBuffer page = ByteBuffer.allocate(PageFile.PAGE_BYTES);
        for (int i = 0; i < 4; i++) {
            page.putLong(i * 1024, value * 31 + i);
        }
        return page.array();
    }

    private void apply(byte[] batch) {
        ByteBuffer in = ByteBuffer.wrap(batch);
        while (in.hasRemaining()) {
            int block = in.getInt();
            Entry entry = new Entry(in.getInt(), in.getInt());
            if (entry.page == 0) {
                memory.get(block & 1).remove(block);
            } else {
                memory.get(block & 1).put(block, entry);
            }
        }
    }

    private PayloadStore open() throws IOException {
        PayloadStore store =
                PayloadStore.open(
                        isSplit ? new SplitFile(journalDisk, disk, TAG) : disk,
                        mapDisk,
                        new byte[0],
                        MAP_LOG_PAGES,
                        TAG,
                        _ -> false,
                        this::apply);
        int first = Superblock.COUNT + JOURNAL_PAGES;
        BitSet taken = new BitSet();
        memory.forEach(part -> part.values().forEach(entry -> taken.set(entry.page - first)));
        taken.set(pages, FreePages.REGION_PAGES); // as if others had them
        if (store.note().isPresent()) {
            assertThat(BitSet.valueOf(store.taken())).isEqualTo(taken);
            assertThat(store.usedBytes()).isEqualTo(taken.cardinality() * 4096L);
            assertThat(store.note()).contains(NOTE);
            mapsUsed++;
        } else {
            taken.stream().forEach(page -> store.markTaken(first + page));
        }
        dropped.clear();
        store.onMarked(NOTE);
        return store;
    }

    private void commit(PayloadStore store, RandomSource random, boolean isForced)
            throws IOException {
        Map<Integer, Long> state = new TreeMap<>(states.getLast());
        store.begin();
        ByteBuffer batch = ByteBuffer.allocate(12 * 40);
        int first = random.nextInt(BLOCKS - 8);
        int count = 1 + random.nextInt(8);
        if (!store.ensure(count)) {
            return; // what was given up a moment ago is not free yet
        }
        for (int block = first; block < first + count; block++) {
            Entry former = memory.get(block & 1).get(block);
            if (former != null) {
                store.free(former.page);
            }
            if (random.nextInt(8) == 0) {
                batch.putInt(block).putInt(0).putInt(0);
                state.remove(block);
                continue;
            }
            byte[] data = contents(++seed);
            int checksum = Crc32c.of(data, 0, data.length);
            batch.putInt(block).putInt(store.write(data, 0, checksum)).putInt(checksum);
            state.put(block, seed);
        }
        byte[] bytes = java.util.Arrays.copyOf(batch.array(), batch.position());
        while (!store.fits(bytes.length)) {
            checkpoint(store, 2);
        }
        store.commit(bytes);
        states.add(state);
        if (isForced) {
            force(store);
        }
        apply(bytes);
    }

    /** The index forgets many blocks at once, and tells later which pages they had. */
    private void drop(PayloadStore store) throws IOException {
        Map<Integer, Long> state = new TreeMap<>(states.getLast());
        store.begin();
        ByteBuffer batch = ByteBuffer.allocate(12 * BLOCKS);
        List<Integer> gone = List.copyOf(memory.getFirst().headMap(BLOCKS / 4).keySet());
        for (int block : gone) {
            dropped.add(memory.getFirst().get(block).page);
            batch.putInt(block).putInt(0).putInt(0);
            state.remove(block);
        }
        byte[] bytes = java.util.Arrays.copyOf(batch.array(), batch.position());
        while (!store.fits(bytes.length)) {
            checkpoint(store, 2);
        }
        store.commitDrop(bytes);
        states.add(state);
        force(store);
        apply(bytes);
    }

    private void sweep(PayloadStore store) {
        store.free(dropped.stream().flatMapToInt(page -> IntStream.of(page, 1)).toArray());
        dropped.clear();
    }

    private void force(PayloadStore store) throws IOException {
        store.fsync();
        states.subList(0, states.size() - 1).clear();
    }

    /** The index puts its parts on stable storage one by one, and perhaps not all. */
    private void checkpoint(PayloadStore store, int parts) throws IOException {
        if (!store.isAllFsynced()) {
            force(store);
        }
        PayloadStore.Mark mark = store.mark(dropped.isEmpty(), NOTE);
        for (int part = 0; part < parts; part++) {
            files.get(part).clear();
            files.get(part).putAll(memory.get(part));
        }
        if (parts == 2) {
            store.release(mark);
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private boolean isPowerGoneIn(RandomSource random, Work work) {
        power.endAfter(random.nextInt(3) == 0 ? random.nextInt(12) : Integer.MAX_VALUE);
        try {
            work.run();
            return false;
        } catch (IOException e) {
            return true;
        } finally {
            power.restore();
        }
    }

    private void verify(PayloadStore store, String where) throws IOException {
        Map<Integer, Long> found = new TreeMap<>();
        ByteBuffer page = ByteBuffer.allocate(PageFile.PAGE_BYTES);
        for (var part : memory) {
            for (var entry : part.entrySet()) {
                store.read(entry.getValue().page, page.clear());
                assertThat(Crc32c.of(page.array(), 0, page.capacity()))
                        .as("%s: block %s", where, entry.getKey())
                        .isEqualTo(entry.getValue().checksum);
                found.put(entry.getKey(), (page.getLong(0)) / 31);
            }
        }
        assertThat(states).as(where).contains(found);
        states.subList(states.lastIndexOf(found) + 1, states.size()).clear();
        states.subList(0, states.size() - 1).clear(); // opening forces what it finds
    }

    /** Protects all data: nothing that was forced is lost, and nothing is there in part. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void whatPowerCutsLeaveIsWhatACommitLeft(long run) throws IOException {
        runWithPowerCuts(run, false);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void alsoWhileTheJournalMovesBetweenTwoDisks(long run) throws IOException {
        runWithPowerCuts(run, true);
    }

    private void runWithPowerCuts(long run, boolean movesJournal) throws IOException {
        RandomSource random = RandomSource.seeded(run);
        PayloadStore.create(disk, TAG, JOURNAL_PAGES);
        PayloadStore store = open();
        int forcedOfTen = 3 + random.nextInt(6);
        int untilEnd = 100;
        for (int step = 0; step < STEPS; step++) {
            commit(store, random, random.nextInt(10) < forcedOfTen);
            boolean isGone = false;
            if (random.nextInt(30) == 0) {
                int parts = random.nextInt(3);
                PayloadStore present = store;
                isGone = isPowerGoneIn(random, () -> checkpoint(present, parts));
            }
            if (!isGone && random.nextInt(200) == 0) {
                drop(store);
            }
            if (!dropped.isEmpty() && random.nextInt(5) == 0) {
                sweep(store);
            }
            if (--untilEnd <= 0 || isGone) {
                untilEnd = 1 + random.nextInt(random.nextInt(2) == 0 ? 3 : 40);
                if (!isGone && random.nextInt(3) == 0) {
                    if (!store.isAllFsynced()) {
                        force(store);
                    }
                    PayloadStore present = store;
                    isGone = isPowerGoneIn(random, () -> present.end(dropped.isEmpty(), NOTE));
                }
                boolean isPowerCut = isGone || random.nextInt(4) > 0;
                for (int start = random.nextInt(3); start >= 0; start--) {
                    if (isPowerCut) {
                        disk.cutPower(random);
                        mapDisk.cutPower(random);
                        if (movesJournal) {
                            journalDisk.cutPower(random);
                        }
                    }
                    if (movesJournal && random.nextInt(4) == 0) {
                        SplitFile.copyJournal(
                                isSplit ? journalDisk : disk, isSplit ? disk : journalDisk, TAG);
                        isSplit = !isSplit;
                    }
                    for (int part = 0; part < 2; part++) {
                        memory.get(part).clear();
                        memory.get(part).putAll(files.get(part));
                    }
                    store = open();
                    verify(store, "run " + run + " step " + step);
                }
            }
        }
        assertThat(mapsUsed).isGreaterThan(10);
    }

    /** An fsync covers no commit that is made while it runs, and its marker damages none. */
    @Test
    void commitsMayOverlapAnFsync() throws IOException {
        RandomSource random = RandomSource.seeded(11);
        pages = 2 * BLOCKS;
        PayloadStore.create(disk, TAG, JOURNAL_PAGES);
        for (int round = 0; round < 200; round++) {
            PayloadStore store = open();
            verify(store, "round " + round);
            checkpoint(store, 2);
            commit(store, random, false);
            int covered = states.size() - 1;
            disk.duringNextForce(() -> {
                try {
                    commit(store, random, false);
                    commit(store, random, false);
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            store.fsync();
            assertThat(store.isAllFsynced()).isFalse();
            states.subList(0, covered).clear();
            if (round % 2 == 0) {
                commit(store, random, true);
            }
            disk.cutPower(random);
            for (int part = 0; part < 2; part++) {
                memory.get(part).clear();
                memory.get(part).putAll(files.get(part));
            }
        }
    }

    /** Somebody who looked a page up reads what was in it then, whatever is written meanwhile. */
    @Test
    void pagesAreNotWrittenAnewUnderAReader() throws IOException {
        RandomSource random = RandomSource.seeded(9);
        pages = 320;
        PayloadStore.create(disk, TAG, JOURNAL_PAGES);
        PayloadStore store = open();
        for (int step = 0; step < 300; step++) {
            commit(store, random, true);
        }
        ByteBuffer page = ByteBuffer.allocate(PageFile.PAGE_BYTES);
        for (int reader = 0; reader < 20; reader++) {
            int entered = store.enter();
            List<Entry> known = List.copyOf(memory.getFirst().values());
            for (int step = 0; step < 3; step++) {
                commit(store, random, true);
            }
            for (Entry entry : known) {
                store.read(entry.page, page.clear());
                assertThat(Crc32c.of(page.array(), 0, page.capacity())).isEqualTo(entry.checksum);
            }
            store.leave(entered);
        }
    }

    /** What was acknowledged must not vanish without a word because a bit of the journal rots. */
    @Test
    void refusesAJournalThatIsDamagedBeforeItsEnd() throws IOException {
        RandomSource random = RandomSource.seeded(3);
        PayloadStore.create(disk, TAG, JOURNAL_PAGES);
        PayloadStore store = open();
        for (int step = 0; step < 10; step++) {
            commit(store, random, true);
        }
        disk.rot(Superblock.COUNT + 4, 100);
        assertThatThrownBy(this::open)
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("journal is damaged");
    }

    /** A full store says so, and takes writes again when something was given up. */
    @Test
    void saysWhenItIsFull() throws IOException {
        PayloadStore.create(disk, TAG, JOURNAL_PAGES);
        PayloadStore store = open();
        store.begin();
        assertThat(store.ensure(pages)).isTrue();
        assertThat(store.ensure(pages + 1)).isFalse();
        int[] taken = new int[pages];
        for (int i = 0; i < taken.length; i++) {
            byte[] data = contents(i);
            taken[i] = store.write(data, 0, Crc32c.of(data, 0, data.length));
        }
        assertThat(store.ensure(1)).isFalse();
        store.commit(new byte[0]);
        store.begin();
        store.free(taken[7]);
        assertThat(store.ensure(1)).as("before the commit that gives it up").isFalse();
        store.commit(new byte[0]);
        store.begin();
        assertThat(store.ensure(1)).isTrue();
    }

    /**
     * The journal may want room, and so a force, while a commit is made: that says nothing of this
     * commit, whose pages a power cut would bring back.
     */
    @Test
    void aForceCoversNoCommitThatComesAfterIt() throws IOException {
        PayloadStore.create(disk, TAG, JOURNAL_PAGES);
        PayloadStore store = open();
        store.begin();
        int page = 0;
        for (int i = 1; i < pages; i++) { // all but one
            byte[] data = contents(i);
            page = store.write(data, 0, Crc32c.of(data, 0, data.length));
        }
        store.commit(new byte[0]);
        store.begin();
        store.free(page);
        store.fsync();
        store.commit(new byte[0]);
        store.begin();
        assertThat(store.ensure(2)).isTrue();
        assertThat(store.isAllFsynced()).as("before the page is free").isTrue();
    }

    /** The disk gets back what nobody needs, and nothing is written there before it has it. */
    @Test
    void emptyRegionsGiveTheirRoomBack() throws IOException {
        pages = FreePages.REGION_PAGES;
        PayloadStore.create(disk, TAG, JOURNAL_PAGES);
        PayloadStore store =
                PayloadStore.open(disk, mapDisk, new byte[0], TAG, _ -> true, this::apply);
        store.onMarked(NOTE);
        List<Integer> written = new ArrayList<>();
        for (int region = 0; region < 3; region++) {
            store.begin();
            assertThat(store.ensure(FreePages.REGION_PAGES)).isTrue();
            for (int i = 0; i < FreePages.REGION_PAGES; i++) {
                byte[] data = contents(i);
                written.add(store.write(data, 0, Crc32c.of(data, 0, data.length)));
            }
            store.commit(new byte[0]);
            store.fsync();
        }
        store.begin();
        written.subList(0, 2 * FreePages.REGION_PAGES).forEach(store::free);
        store.commit(new byte[0]);
        store.fsync();
        store.requestRelease(0);
        store.begin();
        assertThat(store.freeBytes()).isEqualTo(16L << 20);
        byte[] data = contents(7);
        int page = store.write(data, 0, Crc32c.of(data, 0, data.length));
        store.commit(new byte[0]);
        store.fsync();
        store.release();
        ByteBuffer found = ByteBuffer.allocate(PageFile.PAGE_BYTES);
        store.read(page, found);
        assertThat(found.array()).isEqualTo(data);
        store.read(written.getLast(), found.clear());
        assertThat(found.array()).isEqualTo(contents(FreePages.REGION_PAGES - 1));
        store.begin();
        assertThat(store.ensure(2 * FreePages.REGION_PAGES)).as("taken again").isTrue();
    }
}
