package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;

/**
 * Identify Controller data structure of the NVM command set (CNS 06h). Its limits of Dataset
 * Management are recommendations, since ONCS reports the command: larger ones are still executed.
 */
public final class IdentifyNvmController {
    /** DMRL: ranges of one command. A range costs a round trip, and they run one by one. */
    private static final int RANGES_MAX = 16;

    /**
     * DMRSL and DMSL: logical blocks of one range and of one command; 8 MiB, or 64 MiB with blocks
     * of 4 KiB. A host fills all its queues with discards, and each must be issued before the age
     * bound and end before the host's timeout, also on a full volume.
     */
    private static final int BLOCKS_MAX = 16_384;

    private IdentifyNvmController() {}

    public static Payload encode() {
        return new Structure(IdentifyController.BYTES)
                .u8(3, RANGES_MAX)
                .u32(4, BLOCKS_MAX)
                .u64(8, BLOCKS_MAX)
                .done();
    }
}
