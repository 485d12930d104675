package io.ashlar.chunkstore.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.RandomSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** What a device tells the next start of its pages. */
class PageMapTest {
    private static final long TAG = 0x0102_0304_0506_0708L;
    private static final int FIRST_PAGE = 66;
    private static final int LOG_PAGES = 4;
    private static final byte[] NOTE = {9, 8};

    private final ForgetfulDisk disk = new ForgetfulDisk();

    private PageMap open() throws IOException {
        return PageMap.open(disk, TAG, FIRST_PAGE, LOG_PAGES);
    }

    /** From pairs of a first page and a count, which is negative for pages that are freed. */
    private static PageChanges changes(int... runs) {
        PageChanges changes = new PageChanges(FIRST_PAGE);
        for (int i = 0; i < runs.length; i += 2) {
            changes.addRun(runs[i], runs[i + 1]);
        }
        return changes;
    }

    private static BitSet load(PageMap map, int regions) throws IOException {
        BitSet all = new BitSet();
        boolean isWhole =
                map.load(
                        regions,
                        changes(),
                        (first, taken) ->
                                BitSet.valueOf(taken).stream()
                                        .forEach(bit ->
                                                all.set(first * FreePages.REGION_PAGES + bit)));
        assertThat(isWhole).isTrue();
        return all;
    }

    private String hex(long page, int from, int to) {
        ByteBuffer contents = ByteBuffer.allocate(PageFile.PAGE_BYTES);
        disk.read(page, contents);
        return HexFormat.of().formatHex(contents.array(), from, to);
    }

    /** Protects devices that the next version opens. */
    @Test
    void isStoredAsItAlwaysWas() throws IOException {
        PageMap map = open();
        assertThat(map.known()).isEmpty();
        map.reset(1, (_, taken) -> taken[0] = 0b101, 7, NOTE);
        map.append(7, 9, changes(FIRST_PAGE + 3, 2, FIRST_PAGE, -1), false, NOTE);
        String head = "4153484d" + "00000001" + "0102030405060708" + "0000000000000001";
        assertThat(hex(LOG_PAGES, 0, 56))
                .isEqualTo(
                        head
                                + "0000000000000000" // number
                                + "0000000000000007" // sequence
                                + "00000001" // pages of the base
                                + "00000001" // swept
                                + "00000000" // changes
                                + "00000002"); // note
        assertThat(hex(LOG_PAGES, 64, 66)).isEqualTo("0908");
        assertThat(hex(LOG_PAGES + 1, 24, 56))
                .isEqualTo(
                        "0000000000000001"
                                + "0000000000000009"
                                + "00000001"
                                + "00000000"
                                + "00000004"
                                + "00000002");
        assertThat(hex(LOG_PAGES + 1, 64, 82))
                .isEqualTo("00000045" + "00000002" + "00000042" + "ffffffff" + "0908");
        assertThat(hex(2 * LOG_PAGES, 0, 16)).isEqualTo("0000000000000005" + "0000000000000000");
        PageMap again = open();
        assertThat(again.known().orElseThrow().sequence()).isEqualTo(9);
        assertThat(again.known().orElseThrow().isSwept()).isFalse();
        assertThat(load(again, 1).toString()).isEqualTo("{2, 3, 4}");
    }

    /** Changes are in the map, whenever its records are made part of the base, or half of it. */
    @Test
    void agreesWithAModel() throws IOException {
        RandomSource random = RandomSource.seeded(1);
        int regions = 7 * 1030; // more than are changed at a time
        BitSet model = new BitSet();
        PageMap map = open();
        map.reset(1, (_, _) -> {}, 0, NOTE);
        for (long step = 0; step < 60; step++) {
            int[] changes = new int[2 * random.nextInt(1000)];
            for (int i = 0; i < changes.length; i += 2) {
                int far = random.nextInt(8) == 0 ? regions : 3;
                int from = random.nextInt((far - 1) * FreePages.REGION_PAGES);
                int count = 1 + random.nextInt(100);
                boolean isTaken = random.nextInt(3) > 0;
                model.set(from, from + count, isTaken);
                changes[i] = FIRST_PAGE + from;
                changes[i + 1] = isTaken ? count : -count;
            }
            map.append(step, step + 1, changes(changes), true, NOTE);
            if (random.nextInt(4) == 0) {
                map = open();
                assertThat(map.known().orElseThrow().sequence()).isEqualTo(step + 1);
                assertThat(load(map, regions)).isEqualTo(model);
            }
        }
    }

    /** What is damaged, or has a gap, is no map: the index is read then. */
    @Test
    void countsOnlyWhole() throws IOException {
        PageMap map = open();
        map.reset(30, (_, taken) -> taken[70] = 5, 7, NOTE);
        disk.rot(2 * LOG_PAGES + 3, 100);
        assertThat(open().load(30, changes(), (_, _) -> {})).isFalse();
        disk.rot(2 * LOG_PAGES + 3, 100);
        assertThat(open().load(30, changes(), (_, _) -> {})).isTrue();
        map.append(8, 9, changes(), true, NOTE); // 7 is missing
        map.append(9, 10, changes(), true, NOTE);
        assertThat(open().known().orElseThrow().sequence()).isEqualTo(7);
        disk.rot(LOG_PAGES, 64);
        assertThat(open().known()).isEmpty();
    }

    /** A map that is rebuilt after damage gets the same generation number as the damaged one. */
    @Test
    void ignoresRecordsLeftOverFromADamagedMap() throws IOException {
        int far = 20 * FreePages.REGION_PAGES;
        PageMap map = open();
        map.reset(1, (_, _) -> {}, 1, NOTE);
        map.append(1, 2, changes(FIRST_PAGE + far, 1), true, NOTE);
        map.append(2, 3, changes(), true, NOTE);
        disk.rot(LOG_PAGES, 64);

        map = open();
        assertThat(map.known()).isEmpty();
        map.reset(21, (_, taken) -> taken[far / Long.SIZE] = 1, 3, NOTE);
        map.append(3, 4, changes(), true, NOTE);

        map = open();
        assertThat(load(map, 21).stream()).containsExactly(far);
        assertThat(map.known().orElseThrow().sequence()).isEqualTo(4);
    }

    /** Dropped pages apply in order with the commits, in a record or merged into the base. */
    @Test
    void agreesWithAModelWhenGroupsAreDropped() throws IOException {
        RandomSource random = RandomSource.seeded(2);
        int regions = 30;
        BitSet model = new BitSet();
        PageMap map = open();
        map.reset(1, (_, _) -> {}, 0, NOTE);
        for (long step = 0; step < 100; step++) {
            PageChanges changes = changes();
            for (int part = random.nextInt(4); part >= 0; part--) {
                PageChanges later = changes();
                dropSome(model, random.nextInt(2) == 0 ? 3 : 300, random, later);
                for (int i = 0; i < 20; i++) {
                    int from = random.nextInt((regions - 1) * FreePages.REGION_PAGES);
                    int count = 1 + random.nextInt(2000);
                    model.set(from, from + count);
                    later.addRun(FIRST_PAGE + from, count);
                }
                changes.absorb(later);
            }
            map.append(step, step + 1, changes, true, NOTE);
            map = open();
            assertThat(map.known().orElseThrow().sequence()).isEqualTo(step + 1);
            assertThat(load(map, regions).equals(model)).as("step %s", step).isTrue();
        }
    }

    private static void dropSome(BitSet model, int oneIn, RandomSource random, PageChanges into) {
        PageSet dropped = new PageSet(FIRST_PAGE);
        for (int page = model.nextSetBit(0); page >= 0; page = model.nextSetBit(page + 1)) {
            if (random.nextInt(oneIn) == 0) {
                model.clear(page);
                dropped.add(FIRST_PAGE + page, 1);
            }
        }
        for (var part = dropped.poll(); part != null; part = dropped.poll()) {
            into.addDropped(part);
        }
    }
}
