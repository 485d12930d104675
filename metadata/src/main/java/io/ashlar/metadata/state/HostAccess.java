package io.ashlar.metadata.state;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Which volumes an initiator may access, under any of its host's names. */
public final class HostAccess {
    private HostAccess() {}

    public static boolean sees(ControlState state, String initiator, VolumeRecord volume) {
        return isOffered(state, initiator, volume.id())
                && !isKeptOut(state, initiator, volume.id());
    }

    /** Whether the volume is mapped to it and online, and the host is not fenced. */
    public static boolean isOffered(ControlState state, String initiator, VolumeId volume) {
        return isMapped(state, initiator, volume)
                && !state.isOffline(volume)
                && !isFenced(state, initiator);
    }

    public static boolean isMapped(ControlState state, String initiator, VolumeId volume) {
        VolumeRecord record = state.volumes().get(volume);
        return record != null
                && (record.anyHostLun() >= 0
                        || state.hostsWith(volume).contains(state.knownName(initiator)));
    }

    /** The target of the mapping through which it gets a volume, if it does. */
    public static MappingTarget targetOf(ControlState state, String initiator, VolumeId volume) {
        for (Mapping mapping : state.mappingsOf(initiator).values()) {
            if (mapping.volume().equals(volume)) {
                return MappingTarget.of(mapping);
            }
        }
        return MappingTarget.ANY_HOST;
    }

    public static boolean isReadOnly(ControlState state, String initiator, VolumeId volume) {
        return state.mappingBook().modes().containsKey(volume)
                && state.mappingBook()
                        .modeOf(volume, targetOf(state, initiator, volume))
                        .isReadOnly();
    }

    public static boolean isFenced(ControlState state, String initiator) {
        SortedSet<String> fenced = state.mappingBook().fencedHosts();
        return !fenced.isEmpty() && fenced.contains(state.knownName(initiator));
    }

    /** It applies to all sessions of the initiator, since a program reconnects with a new ISID. */
    private static boolean isKeptOut(ControlState state, String initiator, VolumeId volume) {
        for (ViewerId id : state.mappingBook().viewersOf(volume)) {
            if (id.initiator().equals(initiator)) {
                HostView view = state.mappingBook().viewer(id).views().get(volume);
                if (view != null && !view.isValid()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The volumes that it is kept out of, or would be if they were mapped. */
    public static Set<VolumeId> staleVolumes(ControlState state, String initiator) {
        return state.mappingBook().viewersOf(initiator).values().stream()
                .flatMap(viewer -> viewer.views().entrySet().stream())
                .filter(each -> !each.getValue().isValid())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** The volume that is mapped at a LUN, whether or not the initiator sees it now. */
    public static @Nullable VolumeId volumeAt(ControlState state, String initiator, int lun) {
        Mapping mapping = state.mappingsOf(initiator).get(lun);
        return mapping != null
                ? mapping.volume()
                : state.volumeTable().withAnyHostLun(lun).map(VolumeRecord::id).orElse(null);
    }

    /** -1 if the volume is not mapped to the initiator. */
    public static int lunOf(ControlState state, String initiator, VolumeRecord volume) {
        for (Mapping mapping : state.mappingsOf(initiator).values()) {
            if (mapping.volume().equals(volume.id())) {
                return mapping.lun();
            }
        }
        return volume.anyHostLun();
    }
}
