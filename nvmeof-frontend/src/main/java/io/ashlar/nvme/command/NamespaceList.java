package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;
import java.util.List;

/** Lists of NSIDs in rising order, up to 1024 and ending with zeros. */
public final class NamespaceList {
    public static final int ENTRIES_MAX = 1024;
    private static final int OVERFLOW = 0xFFFF_FFFF;

    private NamespaceList() {}

    /** For Identify: encodes the first {@link #ENTRIES_MAX} ids. */
    public static Payload encode(List<Integer> ids) {
        Structure data = new Structure(4 * ENTRIES_MAX);
        for (int i = 0; i < Math.min(ids.size(), ENTRIES_MAX); i++) {
            data.u32(4 * i, ids.get(i));
        }
        return data.done();
    }

    /** For the Changed Namespace List log: reports only an overflow if there are too many ids. */
    public static Payload encodeChanged(List<Integer> ids) {
        return encode(ids.size() > ENTRIES_MAX ? List.of(OVERFLOW) : ids);
    }
}
