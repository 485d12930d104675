package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;

/** Firmware Slot Information log page, base specification section 5.16.1.4: one slot, in use. */
public final class FirmwareLog {
    private static final int BYTES = 512;
    private static final int FIRST_SLOT = 8;

    private FirmwareLog() {}

    public static Payload encode(String revision) {
        return new Structure(BYTES).u8(0, 1).padded(FIRST_SLOT, 8, revision).done();
    }
}
