package io.ashlar.cli.transfer;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the grains of a streamed VMDK against its grain directory and tables, which may come
 * before or after them. This finds a lost grain and a damaged grain address, which no checksum of
 * the format covers. It keeps one hash per sector of a table. Not thread-safe.
 */
final class GrainTables {
    static final int ENTRIES_PER_SECTOR = 128;

    /** Lower entries mean an unallocated or a zeroed grain. */
    private static final long ENTRY_MIN = 2;

    private final int sectorsPerTable;

    /** What the tables must contain, by grain number / {@link #ENTRIES_PER_SECTOR}. */
    private final Map<Long, Long> expected = new HashMap<>();

    /** What they contain, by the sector's position in the file. */
    private final Map<Long, Long> stored = new HashMap<>();

    /** The position of each table in the file, by its number. */
    private final Map<Long, Long> directory = new HashMap<>();

    GrainTables(int sectorsPerTable) {
        this.sectorsPerTable = sectorsPerTable;
    }

    void addGrain(long number, long position) {
        // Entries have 32 bits.
        long hash = hash(number % ENTRIES_PER_SECTOR, position & 0xFFFF_FFFFL);
        expected.merge(number / ENTRIES_PER_SECTOR, hash, Long::sum);
    }

    /** Takes a sector that may belong to a table. */
    void addTableSector(long position, ByteBuffer sector) {
        for (int i = 0; i < ENTRIES_PER_SECTOR; i++) {
            long entry = entry(sector, i);
            if (entry >= ENTRY_MIN) {
                stored.merge(position, hash(i, entry), Long::sum);
            }
        }
    }

    /**
     * @param index of the sector within the directory
     * @param tables the number of entries in the whole directory
     */
    void addDirectorySector(long index, ByteBuffer sector, long tables) {
        for (int i = 0; i < ENTRIES_PER_SECTOR; i++) {
            long table = index * ENTRIES_PER_SECTOR + i;
            if (table < tables && entry(sector, i) >= ENTRY_MIN) {
                directory.put(table, entry(sector, i));
            }
        }
    }

    /** Whether the tables list exactly the grains that were added. */
    boolean isConsistent() {
        Map<Long, Long> listed = new HashMap<>();
        directory.forEach((table, position) -> {
            for (int i = 0; i < sectorsPerTable; i++) {
                Long hash = stored.get(position + i);
                if (hash != null) {
                    listed.put(table * sectorsPerTable + i, hash);
                }
            }
        });
        return listed.equals(expected);
    }

    private static long entry(ByteBuffer sector, int index) {
        return Integer.toUnsignedLong(sector.getInt(index * Integer.BYTES));
    }

    /** Not linear, so that the sum changes when two entries swap. */
    private static long hash(long index, long position) {
        long mixed = (position * ENTRIES_PER_SECTOR + index) * 0x9E37_79B9_7F4A_7C15L;
        return (mixed ^ (mixed >>> 29)) * mixed;
    }
}
