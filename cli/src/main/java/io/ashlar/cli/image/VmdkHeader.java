package io.ashlar.cli.image;

import io.ashlar.common.Sizes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The header of a sparse extent (VMware Virtual Disk Format 5.0, "Hosted Sparse Extent Header").
 * Positions and sizes count sectors, and are not validated.
 *
 * @param isStream whether grains are compressed, and have markers
 * @param hasZeroedGrains whether an entry can mark a grain as zeroed
 * @param redundantDirectory 0 if the tables have no second copy
 * @param directory {@link #DIRECTORY_AT_END} if only the footer has the position
 * @param overhead the sectors before the first grain
 */
public record VmdkHeader(
        boolean isStream,
        boolean hasZeroedGrains,
        long capacity,
        long grainSectors,
        long descriptor,
        long descriptorSectors,
        int tableEntries,
        long redundantDirectory,
        long directory,
        long overhead) {
    static final long DIRECTORY_AT_END = -1;

    /** In a marker: a grain's first sector on the disk, or the number of sectors that follow. */
    public static final int MARKER_VALUE = 0;

    /** In a marker: a grain's compressed length, or 0. */
    public static final int MARKER_SIZE = 8;

    /** In a marker: the start of a grain's data, or the type of another marker. */
    public static final int MARKER_BODY = 12;

    private static final int MAGIC = 0x564D_444B;
    private static final int FLAGS = 8;
    private static final int CAPACITY = 12;
    private static final int GRAIN_SIZE = 20;
    private static final int DESCRIPTOR_OFFSET = 28;
    private static final int DESCRIPTOR_SIZE = 36;
    private static final int ENTRIES_PER_TABLE = 44;
    private static final int REDUNDANT_DIRECTORY_OFFSET = 48;
    private static final int DIRECTORY_OFFSET = 56;
    private static final int OVERHEAD = 64;
    private static final int REDUNDANT_TABLES = 1 << 1;
    private static final int ZEROED_GRAINS = 1 << 2;
    private static final int COMPRESSED_WITH_MARKERS = 3 << 16;
    private static final long DESCRIPTOR_SECTORS_MAX = 2048;

    /** Null unless these are the first bytes of a sparse extent that has its own data. */
    public static @Nullable VmdkHeader of(byte[] start) {
        ByteBuffer fields = ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN);
        if (start.length < Sizes.SECTOR_BYTES
                || fields.getInt(0) != MAGIC
                || fields.getLong(CAPACITY) == 0) {
            return null;
        }
        return new VmdkHeader(
                (fields.getInt(FLAGS) & COMPRESSED_WITH_MARKERS) == COMPRESSED_WITH_MARKERS,
                (fields.getInt(FLAGS) & ZEROED_GRAINS) != 0,
                fields.getLong(CAPACITY),
                fields.getLong(GRAIN_SIZE),
                fields.getLong(DESCRIPTOR_OFFSET),
                Math.clamp(fields.getLong(DESCRIPTOR_SIZE), 0, DESCRIPTOR_SECTORS_MAX),
                fields.getInt(ENTRIES_PER_TABLE),
                (fields.getInt(FLAGS) & REDUNDANT_TABLES) == 0
                        ? 0
                        : fields.getLong(REDUNDANT_DIRECTORY_OFFSET),
                fields.getLong(DIRECTORY_OFFSET),
                fields.getLong(OVERHEAD));
    }
}
