package io.ashlar.metadata.cluster.rules;

import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.RecoveredCopies;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Holds volumes whose disks were restored, and ends what that or a recovery has left to an
 * administrator.
 */
final class RecoveryRules {
    private RecoveryRules() {}

    static Result reportRestore(Step step, ClusterCommand.ReportRestore command) {
        ControlState state = step.state();
        if (!state.isRegistered(command.process())) {
            throw Rejection.stale(command.process() + " is not the registered process of its node");
        }
        if (state.history().restored().contains(command.process())) {
            return step.applied(state);
        }
        state = state.withHistory(state.history().withRestored(command.process()));
        return step.applied(holdIfRestored(state, state.placementGroups().values()));
    }

    /**
     * Holds a pool's volumes if one of these groups has restarted only with restored disks
     * (docs/dev/protocol.md, "Restored clusters"). Each restart counts once, so a release lasts.
     */
    static ControlState holdIfRestored(ControlState state, Collection<PgConfig> groups) {
        SortedMap<PgId, PgConfig> affected = new TreeMap<>();
        for (PgConfig group : groups) {
            List<ProcessId> sources = group.restarts().sources();
            if (!sources.isEmpty() && state.history().restored().containsAll(sources)) {
                affected.put(
                        group.id(),
                        group.withRestarts(group.restarts().withSources(List.of(), List.of())));
            }
        }
        if (affected.isEmpty()) {
            return state;
        }
        Set<Integer> pools = affected.keySet().stream().map(PgId::pool).collect(Collectors.toSet());
        List<VolumeId> volumes =
                state.volumes().values().stream()
                        .filter(volume -> pools.contains(volume.pool()))
                        .map(VolumeRecord::id)
                        .toList();
        TreeMap<PgId, PgConfig> all = new TreeMap<>(state.placementGroups());
        all.putAll(affected);
        ControlState after = state.withPlacementGroups(Collections.unmodifiableSortedMap(all));
        return volumes.isEmpty() ? after : hold(after, volumes);
    }

    private static ControlState hold(ControlState before, List<VolumeId> volumes) {
        ControlState state = before.withRecovery(before.recovery().holdingRestored(volumes));
        for (BackupPolicy policy : before.backups().policies().values()) {
            state =
                    RecoveredCopies.withNewSeries(
                            state, policy, before.index(), policy.status().dueMillis());
        }
        return RecoveredCopies.withoutPointsOfHeld(state);
    }

    static Result release(Step step, ClusterCommand.ReleaseVolumes command) {
        ControlState state = step.state();
        for (VolumeId volume : command.volumes()) {
            if (!state.recovery().holds(volume)) {
                throw Rejection.notFound(
                        state.nameOf(volume)
                                + " is not held; 'ashlar recovery show' lists those that are");
            }
        }
        return step.applied(state.withRecovery(state.recovery().releasing(command.volumes())));
    }

    static Result finish(Step step) {
        ControlState state = step.state();
        List<VolumeRecord> held = state.recovery().heldVolumes(state);
        if (!held.isEmpty()) {
            throw Rejection.inUse(
                    "volume "
                            + held.getFirst().name()
                            + " is still held; release or delete each volume that 'ashlar recovery show' lists");
        }
        return step.applied(state.withRecovery(state.recovery().finished()));
    }
}
