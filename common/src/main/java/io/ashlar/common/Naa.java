package io.ashlar.common;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;

/** A volume's NAA identifier, SPC-4 section 7.8.6.6, derived only from its identity. */
public final class Naa {
    /**
     * NAA 6h with 24 bits of company id and 100 bits below it. As no company id is ours, it is a
     * locally assigned one: the second-lowest bit of its first byte is set, as in IEEE 802
     * addresses.
     */
    private static final long NAA_6_LOCAL = 0x602_A510L;

    private Naa() {}

    /**
     * Returns the 16-byte identifier, with 100 bits of the identity. The serial number has all of
     * it.
     */
    public static byte[] of(UUID identity) {
        long high = identity.getMostSignificantBits();
        // 28 bits of type and company, then the lowest 36 bits of both halves mixed with the rest
        return ByteBuffer.allocate(16)
                .putLong((NAA_6_LOCAL << 36) | ((high ^ (high >>> 36)) & 0xF_FFFF_FFFFL))
                .putLong(identity.getLeastSignificantBits())
                .array();
    }

    /**
     * The WWID under which udev and multipathd know the volume: designator type 3, then the NAA.
     */
    public static String wwid(UUID identity) {
        return "3" + HexFormat.of().formatHex(of(identity));
    }
}
