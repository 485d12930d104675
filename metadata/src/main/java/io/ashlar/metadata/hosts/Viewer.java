package io.ashlar.metadata.hosts;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.SortedMaps;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * What a {@link ViewerId} may still have of the volumes that it has used (docs/dev/protocol.md,
 * "Stale views").
 *
 * @param sessions those that have not logged out, the oldest first
 * @param lostIndex the log index of the newest lost session that is not listed, and so cannot be
 *     resumed; 0 if there is none
 * @param isAssumed whether it dates from before format version 6, and has had no session since
 * @param luns the volume for which it may have a device at each LUN
 */
@RecordBuilder
public record Viewer(
        List<Session> sessions,
        long lostIndex,
        boolean isAssumed,
        SortedMap<VolumeId, HostView> views,
        SortedMap<Integer, Device> luns)
        implements ViewerBuilder.With {
    public static final Viewer NONE =
            new Viewer(
                    List.of(),
                    0,
                    false,
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap());

    /**
     * @param isid empty for NVMe, where one entry stands for all controllers on a node
     * @param lostIndex the log index at which it ended without a logout; 0 while it is open
     */
    public record Session(ProcessId process, String isid, long lostIndex) {
        public boolean isOpen() {
            return lostIndex == 0;
        }

        public boolean is(NodeId node, String other) {
            return process.node().equals(node) && isid.equals(other);
        }

        /** Whether the host may have used it at or after a log index. */
        public boolean lastedUntil(long index) {
            return isOpen() || lostIndex >= index;
        }
    }

    /**
     * @param sinceIndex the log index of the first use of the volume at this LUN
     */
    public record Device(VolumeId volume, long sinceIndex) {}

    public Optional<Session> session(NodeId node, String isid) {
        return sessions.stream().filter(each -> each.is(node, isid)).findFirst();
    }

    public boolean isConnected() {
        return sessions.stream().anyMatch(Session::isOpen);
    }

    /** Whether a session that has not logged out may still have what was first used then. */
    public boolean mayHave(long sinceIndex) {
        return isAssumed
                || lostIndex >= sinceIndex
                || sessions.stream().anyMatch(each -> each.lastedUntil(sinceIndex));
    }

    /**
     * Whether enough nodes have found the host quiet. Multipath probes a volume through all its
     * sessions that have its device, so those on the nodes that are up suffice, if there is one. An
     * NVMe host keeps a namespace while any controller has it, even a lost one.
     */
    public boolean isQuiet(ViewerId id, HostView view, Set<NodeId> aliveNodes) {
        if (!view.nodes().isEmpty() && Collections.disjoint(view.nodes(), view.quietNodes())) {
            return false;
        }
        return sessions.stream()
                .filter(each ->
                        each.isOpen()
                                || !id.usesLuns()
                                || view.nodes().contains(each.process().node()))
                .filter(each -> each.lastedUntil(view.sinceIndex()))
                .map(each -> each.process().node())
                .filter(node -> !id.usesLuns() || aliveNodes.contains(node))
                .allMatch(view.quietNodes()::contains);
    }

    /** Whether what was first used then would outlast a logout of all open sessions. */
    public boolean outlastsLogout(long sinceIndex) {
        return withSessions(sessions.stream().filter(each -> !each.isOpen()).toList())
                .mayHave(sinceIndex);
    }

    public boolean isEmpty() {
        return views.isEmpty() && luns.isEmpty();
    }

    public Set<VolumeId> volumes() {
        Set<VolumeId> volumes = new HashSet<>(views.keySet());
        luns.values().forEach(device -> volumes.add(device.volume()));
        return volumes;
    }

    public Viewer withView(VolumeId volume, HostView view) {
        return withViews(SortedMaps.with(views, volume, view));
    }

    /** Its LUNs stay taken. */
    public Viewer withoutView(VolumeId volume) {
        return views.containsKey(volume) ? withViews(SortedMaps.without(views, volume)) : this;
    }

    public Viewer withoutLun(int lun) {
        return withLuns(SortedMaps.without(luns, lun));
    }

    /** Without the view of a volume, and without its LUNs. */
    public Viewer without(VolumeId volume) {
        Viewer left = withoutView(volume);
        for (var entry : luns.entrySet()) {
            if (entry.getValue().volume().equals(volume)) {
                left = left.withoutLun(entry.getKey());
            }
        }
        return left;
    }
}
