package io.ashlar.metadata.command;

import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostGroup;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.Mapping;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.metadata.state.VolumeTraits.Trashed;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Commands about the trash. A trashed volume keeps its owner and data, but is unmapped and its name
 * is free. It is either restored or purged when its time expires.
 */
final class TrashRules {
    private TrashRules() {}

    static Result trash(Step step, Command.TrashVolume command) {
        ControlState state = step.state();
        VolumeRecord volume = state.volumes().get(command.volume());
        if (volume == null) {
            return VolumeRules.notFound(step, command.volume());
        }
        if (volume.accessEpoch() != command.expectedAccessEpoch()) {
            return VolumeRules.staleEpoch(step, volume, command.expectedAccessEpoch());
        }
        if (volume.isTrashed()) {
            return step.rejected(
                    Reason.STALE,
                    "volume " + volume.name() + " is already in the trash; there is nothing to do");
        }
        Result refusal = SnapshotRules.shown(step, volume);
        if (refusal != null) {
            return refusal;
        }
        Trashed trashed = trashed(state, volume, command.millis());
        VolumeRecord hidden =
                volume.withAnyHostLun(-1).with(volume.traits().with(Optional.of(trashed)));
        return step.applied(withoutMappings(state, volume).withVolume(hidden));
    }

    /** Keeps the record only if something depends on it; its own contents are discarded. */
    static Result deferDeletion(Step step, Command.DeferVolumeDeletion command) {
        VolumeRecord volume = step.state().volumes().get(command.volume());
        if (volume == null || volume.isDeleted()) {
            return VolumeRules.notFound(step, command.volume());
        }
        if (volume.accessEpoch() != command.expectedAccessEpoch()) {
            return VolumeRules.staleEpoch(step, volume, command.expectedAccessEpoch());
        }
        ControlState state = withoutMappings(step.state(), volume);
        if (volume.layers().snapshots().isEmpty() && state.clonesOf(volume.id(), 0).isEmpty()) {
            return step.applied(state.withoutVolume(volume.id()));
        }
        SortedMap<String, Integer> none = Collections.emptySortedMap();
        Trashed hidden = new Trashed(command.millis(), -1, 0, none, none);
        VolumeRecord deleted =
                volume.withAnyHostLun(-1)
                        .with(volume.traits().with(Optional.of(hidden)).deleted())
                        .with(volume.layers().formatted().with(Collections.emptySortedMap()));
        return step.applied(
                state.withVolume(deleted)
                        .withoutSettingsOf(volume.id())
                        .withImports(state.imports().ended(volume.id())));
    }

    static Result restore(Step step, Command.RestoreVolume command) {
        ControlState state = step.state();
        VolumeRecord volume = state.volumes().get(command.volume());
        if (volume == null || volume.isDeleted()) {
            return VolumeRules.notFound(step, command.volume());
        }
        Trashed trashed = volume.traits().trashed().orElse(null);
        if (trashed == null) {
            return step.rejected(
                    Reason.STALE,
                    "volume " + volume.name() + " is not in the trash; there is nothing to do");
        }
        Result refusal = VolumeRules.nameRefusal(step, command.name());
        if (refusal != null) {
            return refusal;
        }
        // A volume that has taken the LUN since keeps it.
        boolean isFree =
                trashed.anyHostLun() != -1
                        && HostRules.takenForAny(state, trashed.anyHostLun()) == null;
        VolumeRecord back =
                volume.named(command.name())
                        .withAnyHostLun(isFree ? trashed.anyHostLun() : -1)
                        .with(volume.traits().with(Optional.empty()));
        ControlState next = state.withVolume(back);
        // Each former mapping is restored with the same LUN, or not at all.
        for (var group : trashed.groups().entrySet()) {
            next =
                    HostGroupRules.map(
                                    new Step(next, step.index()),
                                    new Command.MapVolumeToGroup(
                                            group.getKey(), back.id(), group.getValue()))
                            .state();
        }
        for (var host : trashed.hosts().entrySet()) {
            Mapping mapping = new Mapping(host.getKey(), back.id(), host.getValue());
            next =
                    HostRules.map(new Step(next, step.index()), new Command.MapVolume(mapping))
                            .state();
        }
        return step.applied(next);
    }

    private static Trashed trashed(ControlState state, VolumeRecord volume, long millis) {
        TreeMap<String, Integer> hosts = new TreeMap<>();
        MappingRules.ownMappingsOf(state, volume.id())
                .forEach(mapping -> hosts.put(mapping.host(), mapping.lun()));
        TreeMap<String, Integer> groups = new TreeMap<>();
        for (HostGroup group : state.hostGroupsWith(volume.id())) {
            group.volumes()
                    .forEach((lun, shown) -> {
                        if (shown.equals(volume.id())) {
                            groups.put(group.name(), lun);
                        }
                    });
        }
        boolean isKept = hosts.size() + groups.size() <= Limits.MAPPINGS_KEPT_MAX;
        return new Trashed(
                millis,
                volume.anyHostLun(),
                state.settings().trash().toMillis(),
                isKept ? hosts : Collections.emptySortedMap(),
                isKept ? groups : Collections.emptySortedMap());
    }

    static Result purge(Step step, Command.PurgeVolume command) {
        ControlState state = step.state();
        VolumeRecord volume = state.volumes().get(command.volume());
        if (volume == null) {
            return VolumeRules.notFound(step, command.volume());
        }
        Trashed trashed = volume.traits().trashed().orElse(null);
        if (trashed == null || trashed.millis() != command.expectedMillis()) {
            return step.rejected(
                    Reason.STALE,
                    "volume "
                            + volume.name()
                            + " was restored meanwhile; delete it again if that is intended");
        }
        Result refusal = SnapshotRules.stillNeeded(step, volume);
        return refusal != null ? refusal : step.applied(state.withoutVolume(volume.id()));
    }

    static Result age(Step step, Command.AgeTrash command) {
        ControlState state = step.state();
        for (Command.AgeTrash.Part part : command.volumes()) {
            VolumeRecord volume = state.volumes().get(part.volume());
            Trashed trashed = volume == null ? null : volume.traits().trashed().orElse(null);
            if (volume != null
                    && trashed != null
                    && trashed.millis() == part.expectedMillis()
                    && trashed.leftMillis() == part.expectedLeftMillis()
                    && part.leftMillis() >= 0
                    && part.leftMillis() < trashed.leftMillis()) {
                Optional<Trashed> older = Optional.of(trashed.withLeft(part.leftMillis()));
                state = state.withVolume(volume.with(volume.traits().with(older)));
            }
        }
        return step.applied(state);
    }

    /** The state without any mapping of the volume. */
    static ControlState withoutMappings(ControlState state, VolumeRecord volume) {
        ControlState next = state;
        for (String host : state.hostsWith(volume.id())) {
            SortedMap<Integer, Mapping> left = new TreeMap<>(HostRules.ofHost(state, host));
            left.values().removeIf(mapping -> mapping.volume().equals(volume.id()));
            next = next.withMappings(host, left);
        }
        return HostGroupRules.without(next, volume.id());
    }
}
