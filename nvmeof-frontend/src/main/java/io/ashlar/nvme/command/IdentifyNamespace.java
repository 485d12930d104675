package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * The Identify data structures of a namespace.
 *
 * @param blocks number of logical blocks
 * @param blockBytes logical block size, a power of two
 * @param identity permanent, and the same on every controller
 * @param anaGroup ANAGRPID
 * @param atomicBytes a write within one aligned range of this size is atomic
 * @param isProtected whether it is write-protected
 * @param hasCache whether completed writes may be lost until a flush
 */
public record IdentifyNamespace(
        long blocks,
        int blockBytes,
        UUID identity,
        int anaGroup,
        int atomicBytes,
        boolean isProtected,
        boolean hasCache) {
    /** Most source ranges of one Copy (MSRC). */
    public static final int COPY_RANGES_MAX = 128;

    /** Most data of one Copy (MCL), and of one of its ranges (MSSRL). */
    public static final int COPY_BYTES_MAX = 1 << 20;

    private static final int BYTES = 4096;
    private static final int PHYSICAL_BLOCK_BYTES = 4096;

    /** Thin provisioning, its own atomic write fields, an NGUID never reused, preferred sizes. */
    private static final int FEATURES = 1 | 1 << 1 | 1 << 3 | 1 << 4;

    private static final int SHARED = 1;

    /** RESCAP: persistence, all six types, and Ignore Existing Key as of revision 1.3. */
    private static final int RESERVATION_CAPABILITIES = 0xFF;

    /** Deallocated blocks read as zeros, and Write Zeroes can deallocate. */
    private static final int DEALLOCATED_READS_ZEROS = 0x01 | 0x08;

    /** A locally assigned company id, the same as in the volume's SCSI name. */
    private static final int COMPANY = 0x02_A510;

    private static final int UUID_TYPE = 3;
    private static final int NGUID_TYPE = 2;
    private static final int COMMAND_SET_TYPE = 4;
    private static final int NO_CACHE = 1 << 5;
    private static final int READY = 1;

    /** The NVM command set's structure, section 4.1.5.1 (CNS 00h). */
    public Payload encode() {
        int atomicBlocks = Math.min(atomicBytes / blockBytes, 0x1_0000) - 1;
        int physicalBlocks = PHYSICAL_BLOCK_BYTES / blockBytes - 1;
        Structure data = new Structure(BYTES);
        data.u64(0, blocks).u64(8, blocks).u64(16, blocks).u8(24, FEATURES);
        data.u8(30, SHARED).u8(33, DEALLOCATED_READS_ZEROS);
        data.u16(34, atomicBlocks).u16(36, atomicBlocks);
        data.u16(40, atomicBlocks).u16(44, atomicBlocks);
        data.u64(48, blocks * blockBytes);
        data.u16(64, physicalBlocks).u16(66, physicalBlocks);
        data.u16(68, physicalBlocks).u16(70, physicalBlocks).u16(72, physicalBlocks);
        data.u8(31, RESERVATION_CAPABILITIES).u8(80, COPY_RANGES_MAX - 1);
        data.u16(74, COPY_BYTES_MAX / blockBytes).u32(76, COPY_BYTES_MAX / blockBytes);
        data.u32(92, anaGroup).u8(99, isProtected ? 1 : 0);
        data.bytes(104, nguid(identity));
        data.u8(130, Integer.numberOfTrailingZeros(blockBytes));
        return data.done();
    }

    /** The command set independent structure, base specification section 5.17.2.7 (CNS 08h). */
    public Payload encodeIndependent() {
        return new Structure(BYTES)
                .u8(0, hasCache ? 0 : NO_CACHE)
                .u8(1, SHARED)
                .u8(2, RESERVATION_CAPABILITIES)
                .u32(4, anaGroup)
                .u8(8, isProtected ? 1 : 0)
                .u8(14, READY)
                .done();
    }

    /** Identification descriptors, base specification section 5.17.2.3 (CNS 03h). */
    public Payload encodeDescriptors() {
        return new Structure(BYTES)
                .u8(0, UUID_TYPE)
                .u8(1, 16)
                .bytes(4, bytes(identity))
                .u8(20, NGUID_TYPE)
                .u8(21, 16)
                .bytes(24, nguid(identity))
                .u8(40, COMMAND_SET_TYPE)
                .u8(41, 1)
                .done();
    }

    /** Big-endian, as all identifiers are. */
    private static byte[] bytes(UUID id) {
        return ByteBuffer.allocate(16)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }

    /** 64 bits of the identity, the company, and 40 bits of the rest. */
    static byte[] nguid(UUID identity) {
        long high = identity.getMostSignificantBits();
        return ByteBuffer.allocate(16)
                .putLong(identity.getLeastSignificantBits())
                .putLong((long) COMPANY << 40 | ((high ^ high >>> 40) & 0xFF_FFFF_FFFFL))
                .array();
    }
}
