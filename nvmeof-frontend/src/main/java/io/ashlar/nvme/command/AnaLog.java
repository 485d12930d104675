package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;
import java.util.List;

/**
 * Asymmetric Namespace Access log page, base specification section 5.16.1.13.
 *
 * @param changes change count @param groups in ascending id order
 */
public record AnaLog(long changes, List<Group> groups) {
    private static final int HEADER_BYTES = 16;
    private static final int GROUP_BYTES = 32;

    /** The size that hosts derive from Identify, and may read. */
    public static final int BYTES_MAX =
            HEADER_BYTES
                    + GROUP_BYTES * IdentifyController.ANA_GROUPS_MAX
                    + 4 * IdentifyController.NAMESPACES_MAX;

    /** The ANA state of a group, as seen through this controller. */
    public enum State {
        OPTIMIZED(1),
        NON_OPTIMIZED(2),
        INACCESSIBLE(3);

        private final int code;

        State(int code) {
            this.code = code;
        }
    }

    /**
     * Namespaces that share their states.
     *
     * @param changes change count @param namespaces in ascending id order
     */
    public record Group(int id, long changes, State state, List<Integer> namespaces) {}

    public AnaLog {
        groups = List.copyOf(groups);
    }

    /**
     * @param isBrief whether namespaces are left out
     */
    public Payload encode(boolean isBrief) {
        int bytes = HEADER_BYTES;
        for (Group group : groups) {
            bytes += GROUP_BYTES + (isBrief ? 0 : 4 * group.namespaces.size());
        }
        Structure data = new Structure(bytes).u64(0, changes).u16(8, groups.size());
        int at = HEADER_BYTES;
        for (Group group : groups) {
            List<Integer> shown = isBrief ? List.of() : group.namespaces;
            data.u32(at, group.id).u32(at + 4, shown.size()).u64(at + 8, group.changes);
            data.u8(at + 16, group.state.code);
            at += GROUP_BYTES;
            for (int id : shown) {
                data.u32(at, id);
                at += 4;
            }
        }
        return data.done();
    }
}
