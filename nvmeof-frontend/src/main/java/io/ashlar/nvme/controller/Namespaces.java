package io.ashlar.nvme.controller;

import io.ashlar.common.NodeId;
import io.ashlar.nvme.command.AnaLog;
import io.ashlar.nvme.command.IdentifyController;
import io.ashlar.nvme.command.IdentifyNamespace;
import io.ashlar.volume.PathState;
import io.ashlar.volume.VolumeInfo;
import io.ashlar.volume.VolumeService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The namespaces that a host sees. A volume's NSID is its number, so it is the same for all hosts
 * and never used again; its ANA group is that of its owner. Owned by the controller's shard.
 */
final class Namespaces {
    private final VolumeService volumes;
    private final String host;

    /** Replaced, never modified. */
    private volatile SortedMap<Integer, VolumeInfo> byId = new TreeMap<>();

    /** Changed since the host last read the Changed Namespace List. */
    private final SortedSet<Integer> changed = new TreeSet<>();

    private long anaChanges;
    private SortedMap<Integer, AnaLog.Group> anaGroups = new TreeMap<>();

    Namespaces(VolumeService volumes, String host) {
        this.volumes = volumes;
        this.host = host;
    }

    /** Loads the current state without reporting changes. */
    void reload() {
        byId = load();
        anaGroups = group();
    }

    private SortedMap<Integer, VolumeInfo> load() {
        SortedMap<Integer, VolumeInfo> seen = new TreeMap<>();
        for (VolumeInfo volume : volumes.volumes(host).values()) {
            if (volume.id().value() <= IdentifyController.NAMESPACE_ID_MAX
                    && seen.size() < IdentifyController.NAMESPACES_MAX) {
                seen.put((int) volume.id().value(), volume);
            }
        }
        return seen;
    }

    /** Reloads the namespaces, and returns whether the host must be notified of a change. */
    boolean refresh() {
        SortedMap<Integer, VolumeInfo> former = byId;
        byId = load();
        boolean isOther = false;
        SortedSet<Integer> all = new TreeSet<>(former.keySet());
        all.addAll(byId.keySet());
        for (int id : all) {
            if (!isSame(former.get(id), byId.get(id))) {
                changed.add(id);
                isOther = true;
            }
        }
        return isOther;
    }

    private static boolean isSame(@Nullable VolumeInfo one, @Nullable VolumeInfo other) {
        return one != null
                && other != null
                && one.bytes() == other.bytes()
                && one.isWriteProtected() == other.isWriteProtected()
                && one.hasCache() == other.hasCache();
    }

    /** Thread-safe. */
    @Nullable VolumeInfo find(int id) {
        return byId.get(id);
    }

    /** The NSIDs greater than {@code id}, in ascending order. */
    List<Integer> after(int id) {
        return List.copyOf(byId.tailMap(id + 1).keySet());
    }

    /** The NSIDs that have changed since the list was last cleared. */
    List<Integer> changed(boolean isForgotten) {
        List<Integer> ids = List.copyOf(changed);
        if (isForgotten) {
            changed.clear();
        }
        return ids;
    }

    IdentifyNamespace describe(VolumeInfo volume) {
        return new IdentifyNamespace(
                volume.bytes() / volume.logicalBlockBytes(),
                volume.logicalBlockBytes(),
                volume.identity(),
                anaGroup(volumes.paths(volume.id(), host)),
                volume.atomicBytes(),
                volume.isWriteProtected(),
                volume.hasCache());
    }

    private static int anaGroup(SortedMap<NodeId, PathState> paths) {
        for (Map.Entry<NodeId, PathState> path : paths.entrySet()) {
            if (path.getValue() == PathState.OPTIMIZED) {
                return path.getKey().value();
            }
        }
        return IdentifyController.ANA_GROUP_MAX;
    }

    /** The current ANA log; increments the change counts where it differs from the previous one. */
    AnaLog anaLog() {
        SortedMap<Integer, AnaLog.Group> former = anaGroups;
        SortedMap<Integer, AnaLog.Group> now = group();
        boolean isOther = !former.keySet().equals(now.keySet());
        for (AnaLog.Group group : List.copyOf(now.values())) {
            AnaLog.Group before = former.get(group.id());
            if (before != null) {
                boolean isSame =
                        before.state() == group.state()
                                && before.namespaces().equals(group.namespaces());
                isOther |= !isSame;
                now.put(
                        group.id(),
                        new AnaLog.Group(
                                group.id(),
                                before.changes() + (isSame ? 0 : 1),
                                group.state(),
                                group.namespaces()));
            }
        }
        anaGroups = now;
        anaChanges += isOther ? 1 : 0;
        return new AnaLog(anaChanges, List.copyOf(now.values()));
    }

    private SortedMap<Integer, AnaLog.Group> group() {
        SortedMap<Integer, List<Integer>> members = new TreeMap<>();
        SortedMap<Integer, AnaLog.State> states = new TreeMap<>();
        NodeId here = volumes.localNode();
        byId.forEach((id, volume) -> {
            SortedMap<NodeId, PathState> paths = volumes.paths(volume.id(), host);
            int group = anaGroup(paths);
            members.computeIfAbsent(group, _ -> new ArrayList<>()).add(id);
            states.put(group, state(paths.getOrDefault(here, PathState.UNAVAILABLE)));
        });
        SortedMap<Integer, AnaLog.Group> groups = new TreeMap<>();
        members.forEach((group, ids) -> {
            AnaLog.State state = states.getOrDefault(group, AnaLog.State.INACCESSIBLE);
            groups.put(group, new AnaLog.Group(group, 0, state, Collections.unmodifiableList(ids)));
        });
        return groups;
    }

    private static AnaLog.State state(PathState state) {
        return switch (state) {
            case OPTIMIZED -> AnaLog.State.OPTIMIZED;
            case NON_OPTIMIZED, TRANSITIONING -> AnaLog.State.NON_OPTIMIZED;
            case UNAVAILABLE -> AnaLog.State.INACCESSIBLE;
        };
    }
}
