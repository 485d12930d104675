package io.ashlar.iscsi.scsi.task;

/** Logical unit numbers of eight bytes, SAM-5 section 4.7. */
public final class Lun {
    private static final int PERIPHERAL = 0;
    private static final int FLAT = 1;
    private static final int LOGICAL_UNIT = 2;
    private static final int PERIPHERAL_MAX = 0xFF;
    private static final int NUMBER_MAX = 0x3FFF;

    /** Extended flat space addressing, with three bytes for the number, and with five. */
    private static final int EXTENDED_FLAT = 0xD2;

    private static final int LONG_EXTENDED_FLAT = 0xE2;

    private Lun() {}

    /**
     * Decodes a LUN in any addressing method, or returns -1 if it cannot be a unit here. There is
     * only one level, so the bus or target field of the first three methods is the upper part of
     * the number: libiscsi and QEMU encode 256 as unit 0 on bus 1.
     */
    public static int decode(long lun) {
        int first = (int) (lun >>> 48);
        long number =
                switch (first >>> 14) {
                    case PERIPHERAL, FLAT, LOGICAL_UNIT -> lun << 16 == 0 ? first & NUMBER_MAX : -1;
                    default ->
                            switch (first >>> 8) {
                                case EXTENDED_FLAT -> lun << 32 == 0 ? lun << 8 >>> 40 : -1;
                                case LONG_EXTENDED_FLAT -> lun << 48 == 0 ? lun << 8 >>> 24 : -1;
                                default -> -1;
                            };
                };
        return number <= NUMBER_MAX ? (int) number : -1;
    }

    /**
     * Uses peripheral addressing if possible, as initiators expect, and flat addressing otherwise.
     */
    public static long encode(int number) {
        int method = number <= PERIPHERAL_MAX ? PERIPHERAL : FLAT;
        return (long) (method << 14 | number) << 48;
    }
}
