package io.ashlar.iscsi.scsi.inquiry;

import io.ashlar.common.NodeId;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.PathState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * SET TARGET PORT GROUPS, SPC-4 section 6.45: a host chooses the volume's owner, if explicit ALUA
 * is enabled. A volume has one owner, so exactly one group must be active/optimized afterwards, and
 * the rest of the list must be consistent with that.
 */
public final class PortGroupChanges {
    private static final int HEADER_BYTES = 4;
    private static final int DESCRIPTOR_BYTES = 4;
    private static final int STATE_MASK = 0x0F;

    /** More than enough for a descriptor per possible group. */
    private static final int LIST_BYTES_MAX = 64 * 1024;

    private PortGroupChanges() {}

    public static void set(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        long length = Cdb.u32(task.cdb(), 6);
        if (length == 0) {
            task.good(); // an empty list is not an error
            return;
        }
        if (length > LIST_BYTES_MAX
                || length < HEADER_BYTES
                || (length - HEADER_BYTES) % DESCRIPTOR_BYTES != 0) {
            throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
        }
        task.receiveList((int) length, (int) length, list -> onList(nexus, unit, task, list));
    }

    private static void onList(ITNexus nexus, LogicalUnit unit, ScsiTask task, byte[] list)
            throws Refusal {
        SortedMap<NodeId, PathState> paths = nexus.paths(unit.volume().id());
        NodeId target = optimized(wanted(list, paths), paths);
        if (target == null) {
            task.check(Sense.INVALID_FIELD_IN_LIST);
        } else if (paths.get(target) == PathState.OPTIMIZED) {
            task.good();
        } else {
            task.move(unit.volume().id(), target, result -> onResult(task, result));
        }
    }

    /** Returns the requested state by group. */
    private static SortedMap<NodeId, Integer> wanted(
            byte[] list, SortedMap<NodeId, PathState> paths) throws Refusal {
        SortedMap<NodeId, Integer> wanted = new TreeMap<>();
        for (int at = HEADER_BYTES; at < list.length; at += DESCRIPTOR_BYTES) {
            int state = list[at] & STATE_MASK;
            int group = Cdb.u16(list, at + 2);
            boolean isPossible =
                    (list[at] & ~STATE_MASK) == 0
                            && list[at + 1] == 0
                            && group > 0
                            && paths.containsKey(new NodeId(group))
                            && (state == PortGroups.OPTIMIZED || state == PortGroups.NON_OPTIMIZED);
            if (!isPossible || wanted.put(new NodeId(group), state) != null) {
                throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
            }
        }
        return wanted;
    }

    /** Returns the group that is to be active/optimized, or null unless there is exactly one. */
    private static @Nullable NodeId optimized(
            SortedMap<NodeId, Integer> wanted, SortedMap<NodeId, PathState> paths) {
        List<NodeId> asked =
                wanted.keySet().stream()
                        .filter(group -> Objects.equals(wanted.get(group), PortGroups.OPTIMIZED))
                        .toList();
        if (!asked.isEmpty()) {
            return asked.size() == 1 ? asked.getFirst() : null;
        }
        // the current one stays unless the list changes its state
        for (Map.Entry<NodeId, PathState> path : paths.entrySet()) {
            if (path.getValue() == PathState.OPTIMIZED && !wanted.containsKey(path.getKey())) {
                return path.getKey();
            }
        }
        return null;
    }

    private static void onResult(ScsiTask task, MoveResult result) {
        switch (result.code()) {
            case MOVED, ALREADY_OWNER -> task.good();
            // the move may still succeed, so the host should query again
            case IN_PROGRESS, NOT_SERVING, UNKNOWN -> task.check(Sense.IN_TRANSITION);
            case NO_SUCH_VOLUME -> task.check(Sense.NO_SUCH_LUN);
            case NO_SUCH_NODE -> task.check(Sense.INVALID_FIELD_IN_LIST);
            case NOT_ACTIVE, SILENT, NOT_READY, NOT_DRAINED, REJECTED, GIVEN_UP, OVERTAKEN ->
                    task.check(Sense.SET_PORT_GROUPS_FAILED);
        }
    }
}
