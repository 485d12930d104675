package io.ashlar.iscsi.scsi.task;

/** Fields of command descriptor blocks, big-endian. Arrays of 16 bytes at least. */
public final class Cdb {
    /** Group codes, the upper three bits of an operation code, SPC-4 section 4.2.5.1. */
    private static final int SIX_BYTES = 0;

    private static final int SIXTEEN_BYTES = 4;
    private static final int TWELVE_BYTES = 5;

    /** In READ (6) and WRITE (6), a length of 0 means 256. */
    private static final int SIX_BYTE_BLOCKS_MAX = 256;

    private static final int FUA = 0x08;

    private Cdb() {}

    /** The LOGICAL BLOCK ADDRESS of a block command of any size. */
    public static long lba(byte[] cdb) {
        return switch (group(cdb)) {
            case SIX_BYTES -> u24(cdb, 1) & 0x1F_FFFF;
            case SIXTEEN_BYTES -> i64(cdb, 2);
            default -> u32(cdb, 2);
        };
    }

    /** The number of blocks of a block command of any size. */
    public static long blocks(byte[] cdb) {
        return switch (group(cdb)) {
            case SIX_BYTES -> cdb[4] == 0 ? SIX_BYTE_BLOCKS_MAX : u8(cdb, 4);
            case SIXTEEN_BYTES -> u32(cdb, 10);
            case TWELVE_BYTES -> u32(cdb, 6);
            default -> u16(cdb, 7);
        };
    }

    /** FUA of a READ or WRITE. In those of six bytes, the bit belongs to the LBA. */
    public static boolean forcesUnitAccess(byte[] cdb) {
        return group(cdb) != SIX_BYTES && (cdb[1] & FUA) != 0;
    }

    private static int group(byte[] cdb) {
        return u8(cdb, 0) >> 5;
    }

    public static int u8(byte[] bytes, int at) {
        return bytes[at] & 0xFF;
    }

    public static int u16(byte[] bytes, int at) {
        return u8(bytes, at) << 8 | u8(bytes, at + 1);
    }

    public static int u24(byte[] bytes, int at) {
        return u8(bytes, at) << 16 | u16(bytes, at + 1);
    }

    public static long u32(byte[] bytes, int at) {
        return (long) u16(bytes, at) << 16 | u16(bytes, at + 2);
    }

    public static long i64(byte[] bytes, int at) {
        return u32(bytes, at) << 32 | u32(bytes, at + 4);
    }

    public static void put16(byte[] bytes, int at, int value) {
        bytes[at] = (byte) (value >> 8);
        bytes[at + 1] = (byte) value;
    }

    public static void put32(byte[] bytes, int at, long value) {
        put16(bytes, at, (int) (value >> 16));
        put16(bytes, at + 2, (int) value);
    }

    public static void put64(byte[] bytes, int at, long value) {
        put32(bytes, at, value >>> 32);
        put32(bytes, at + 4, value);
    }
}
