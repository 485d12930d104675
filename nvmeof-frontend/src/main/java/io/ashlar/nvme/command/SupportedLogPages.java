package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;
import java.util.List;

/** Supported Log Pages log page, base specification section 5.16.1.1. */
public final class SupportedLogPages {
    private static final int SUPPORTED = 1;

    private SupportedLogPages() {}

    public static Payload encode(List<Integer> pages) {
        Structure data = new Structure(4 * 256);
        for (int page : pages) {
            data.u32(4 * page, SUPPORTED);
        }
        return data.done();
    }
}
