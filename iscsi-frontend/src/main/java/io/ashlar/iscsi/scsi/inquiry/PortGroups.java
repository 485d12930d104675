package io.ashlar.iscsi.scsi.inquiry;

import io.ashlar.common.NodeId;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.PathState;
import java.util.Map;
import java.util.SortedMap;

/**
 * REPORT TARGET PORT GROUPS, SPC-4 section 6.37: one group per node, with one port. Both are
 * numbered with the node's id, so all nodes report the same.
 */
public final class PortGroups {
    private static final int PARAMETER_FORMAT_MASK = 0xE0;
    private static final int EXTENDED = 0x20;
    static final int OPTIMIZED = 0x0;
    static final int NON_OPTIMIZED = 0x1;
    private static final int UNAVAILABLE = 0x3;
    private static final int TRANSITIONING = 0xF;

    /** T_SUP, U_SUP, AN_SUP, AO_SUP: the states that a group can be in. */
    private static final int SUPPORTED_STATES = 0x80 | 0x08 | 0x02 | 0x01;

    /** The target changed the state implicitly. With explicit ALUA, the cause is not tracked. */
    private static final int CHANGED_BY_TARGET = 2;

    /** The implicit transition time reported to initiators, in seconds. */
    private static final int TRANSITION_SECONDS = 30;

    private static final int DESCRIPTOR_BYTES = 12;

    private PortGroups() {}

    public static void report(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        int format = cdb[1] & PARAMETER_FORMAT_MASK;
        if (format != 0 && format != EXTENDED) {
            task.check(Sense.INVALID_FIELD_IN_CDB);
            return;
        }
        SortedMap<NodeId, PathState> paths = nexus.paths(unit.volume().id());
        int header = format == EXTENDED ? 8 : 4;
        byte[] data = new byte[header + paths.size() * DESCRIPTOR_BYTES];
        Cdb.put32(data, 0, data.length - 4L);
        if (format == EXTENDED) {
            data[4] = 0x10; // the extended format
            data[5] = TRANSITION_SECONDS;
        }
        int status = unit.volume().explicitAlua() ? 0 : CHANGED_BY_TARGET;
        int at = header;
        for (Map.Entry<NodeId, PathState> path : paths.entrySet()) {
            data[at] =
                    (byte)
                            state(
                                    path.getValue(),
                                    path.getKey().equals(nexus.volumes().localNode()));
            data[at + 1] = (byte) SUPPORTED_STATES;
            Cdb.put16(data, at + 2, path.getKey().value());
            data[at + 5] = (byte) status;
            data[at + 7] = 1; // ports in the group
            Cdb.put16(data, at + 10, path.getKey().value());
            at += DESCRIPTOR_BYTES;
        }
        task.respond(data, Cdb.u32(cdb, 6));
    }

    /**
     * Linux fails all I/O of an unavailable port, even if it is the only path. A node that cannot
     * serve closes its connections instead.
     */
    private static int state(PathState state, boolean isLocal) {
        return switch (state) {
            case OPTIMIZED -> OPTIMIZED;
            case NON_OPTIMIZED -> NON_OPTIMIZED;
            case UNAVAILABLE -> isLocal ? NON_OPTIMIZED : UNAVAILABLE;
            case TRANSITIONING -> TRANSITIONING;
        };
    }
}
