package io.ashlar.volume.paths;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.Notice;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.LoopShare;
import io.ashlar.volume.PathState;
import io.ashlar.volume.VolumeInfo;
import io.ashlar.volume.ingress.Ingress;
import io.ashlar.volume.rules.Visibility;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies associations of changes to their paths, volumes and sizes. Each loop owns one instance,
 * for its own volumes.
 */
public final class ChangeWatch {
    private final ProcessId self;
    private final LoopShare share;
    private final Ingress ingress;

    private @Nullable ControlState lastView;
    private SortedSet<NodeId> alive = Collections.emptySortedSet();
    private boolean wasInTouch;

    /** The path states in one view, computed on demand. */
    private final class PathStates {
        private record Key(VolumeId volume, String site) {}

        private final ControlState view;
        private final SortedSet<NodeId> nodes;
        private final boolean isInTouch;
        private final Map<Key, SortedMap<NodeId, PathState>> known = new HashMap<>();

        PathStates(ControlState view, SortedSet<NodeId> nodes, boolean isInTouch) {
            this.view = view;
            this.nodes = nodes;
            this.isInTouch = isInTouch;
        }

        /** Null if the view lacks the volume. */
        @Nullable SortedMap<NodeId, PathState> of(VolumeId id, String host) {
            VolumeRecord volume = view.volumes().get(id);
            return volume == null
                    ? null
                    : known.computeIfAbsent(
                            new Key(id, Topology.siteOfHost(view, host)),
                            key -> Paths.of(volume, key.site, view, self, nodes, isInTouch));
        }
    }

    public ChangeWatch(ProcessId self, LoopShare share, Ingress ingress) {
        this.self = self;
        this.share = share;
        this.ingress = ingress;
    }

    /**
     * Checks for changes.
     *
     * @param nowAlive a different instance from the last call's if the set has changed
     */
    public void check(ControlState view, SortedSet<NodeId> nowAlive, boolean isInTouch) {
        ControlState former = lastView == null ? view : lastView;
        if (lastView != null
                && lastView.index() == view.index()
                && nowAlive == alive
                && isInTouch == wasInTouch) {
            return;
        }
        PathStates paths = new PathStates(view, nowAlive, isInTouch);
        PathStates formerPaths =
                lastView == null ? paths : new PathStates(former, alive, wasInTouch);
        lastView = view;
        alive = nowAlive;
        wasInTouch = isInTouch;
        SortedMap<String, SortedMap<Integer, VolumeInfo>> before = new TreeMap<>();
        SortedMap<String, SortedMap<Integer, VolumeInfo>> now = new TreeMap<>();
        boolean hasOtherCapacity = share.isFirst() && deviceBytes(former) != deviceBytes(view);
        ingress.forEachAssociation((id, events) -> {
            String host = id.host();
            before.computeIfAbsent(host, name -> volumes(former, name));
            now.computeIfAbsent(host, name -> volumes(view, name));
            notifyVolumes(
                    before.getOrDefault(host, new TreeMap<>()),
                    now.getOrDefault(host, new TreeMap<>()),
                    events);
            notifyReservations(former, view, id, now.getOrDefault(host, new TreeMap<>()), events);
            notifyPaths(formerPaths, paths, host, now.getOrDefault(host, new TreeMap<>()), events);
            if (hasOtherCapacity) {
                events.accept(new AssociationEvent.TotalCapacityChanged());
            }
            if (share.isFirst() && isKnown(former, host) && !isKnown(view, host)) {
                events.accept(new AssociationEvent.MustClose("the host was removed"));
            }
        });
    }

    private static boolean isKnown(ControlState view, String host) {
        return view.hosts().containsKey(view.knownName(host));
    }

    /** Returns the host's volumes on this loop, by LUN. */
    private SortedMap<Integer, VolumeInfo> volumes(ControlState view, String host) {
        SortedMap<Integer, VolumeInfo> own = new TreeMap<>(Visibility.volumes(view, host));
        own.values().removeIf(volume -> !share.has(volume.id()));
        return own;
    }

    /** Returns the total raw capacity, from which the capacity reported to hosts is derived. */
    private static long deviceBytes(ControlState view) {
        long bytes = 0;
        for (NodeRecord node : view.nodes().values()) {
            for (long device : node.deviceBytes().values()) {
                bytes += device;
            }
        }
        return bytes;
    }

    private void notifyVolumes(
            SortedMap<Integer, VolumeInfo> before,
            SortedMap<Integer, VolumeInfo> now,
            Consumer<AssociationEvent> events) {
        if (!ids(before).equals(ids(now))) {
            events.accept(new AssociationEvent.VolumesChanged());
        }
        now.forEach((lun, volume) -> {
            VolumeInfo former = before.get(lun);
            if (former != null
                    && former.id().equals(volume.id())
                    && former.bytes() != volume.bytes()) {
                events.accept(new AssociationEvent.CapacityChanged(volume.id()));
            }
            if (former != null
                    && former.id().equals(volume.id())
                    && former.explicitAlua() != volume.explicitAlua()) {
                events.accept(new AssociationEvent.OwnerChoiceChanged(volume.id()));
            }
            if (former != null
                    && former.id().equals(volume.id())
                    && former.hasCache() != volume.hasCache()) {
                events.accept(new AssociationEvent.CachingChanged(volume.id()));
            }
        });
    }

    /**
     * Reports all reservation notices since the previous view. Intermediate states may have been
     * skipped.
     */
    private void notifyReservations(
            ControlState former,
            ControlState view,
            AssociationId id,
            SortedMap<Integer, VolumeInfo> volumes,
            Consumer<AssociationEvent> events) {
        for (VolumeInfo volume : volumes.values()) {
            VolumeRecord before = former.volumes().get(volume.id());
            VolumeRecord after = view.volumes().get(volume.id());
            if (before == null || after == null) {
                continue;
            }
            Nexus nexus = Nexus.of(id.initiatorPort(), self.node().value());
            if (after.reservations().protection().numberFor(nexus)
                    > before.reservations().protection().number()) {
                events.accept(new AssociationEvent.ProtectionChanged(volume.id()));
            }
            long previousCount = before.reservations().noticeCount();
            if (after.reservations().noticeCount() == previousCount) {
                continue;
            }
            Notice notice = after.reservations().notices().get(nexus);
            if (notice != null && notice.number() > previousCount) {
                events.accept(new AssociationEvent.ReservationsChanged(volume.id(), notice.kind()));
            }
        }
    }

    private static SortedMap<Integer, VolumeId> ids(SortedMap<Integer, VolumeInfo> volumes) {
        SortedMap<Integer, VolumeId> ids = new TreeMap<>();
        volumes.forEach((lun, volume) -> ids.put(lun, volume.id()));
        return ids;
    }

    private void notifyPaths(
            PathStates former,
            PathStates paths,
            String host,
            SortedMap<Integer, VolumeInfo> volumes,
            Consumer<AssociationEvent> events) {
        for (VolumeInfo volume : volumes.values()) {
            SortedMap<NodeId, PathState> before = former.of(volume.id(), host);
            if (before != null && !before.equals(paths.of(volume.id(), host))) {
                events.accept(new AssociationEvent.PathsChanged(volume.id()));
            }
        }
    }
}
