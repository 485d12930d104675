package io.ashlar.iscsi.scsi.task;

import java.util.UUID;

/** A volume's designators, SPC-4 section 7.8.6, derived only from its identity. */
public final class Designators {
    /** Code set. */
    public static final int BINARY = 1;

    public static final int TYPE_NAA = 3;

    /**
     * NAA 6h with 24 bits of company id and 100 bits below it. As no company id is ours, it is a
     * locally assigned one: the second-lowest bit of its first byte is set, as in IEEE 802
     * addresses.
     */
    private static final long NAA_6_LOCAL = 0x602_A510L;

    private Designators() {}

    /**
     * Returns the 16-byte NAA identifier, with 100 bits of the identity. The serial number has all
     * of it.
     */
    public static byte[] naa(UUID identity) {
        byte[] naa = new byte[16];
        long high = identity.getMostSignificantBits();
        long low = identity.getLeastSignificantBits();
        // 28 bits of type and company, then the lowest 36 bits of both halves mixed with the rest
        Cdb.put64(naa, 0, (NAA_6_LOCAL << 36) | ((high ^ (high >>> 36)) & 0xF_FFFF_FFFFL));
        Cdb.put64(naa, 8, low);
        return naa;
    }
}
