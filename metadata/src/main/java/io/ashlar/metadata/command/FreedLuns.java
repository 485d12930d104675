package io.ashlar.metadata.command;

import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostGroup;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.Mapping;
import io.ashlar.metadata.state.MappingTarget;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks the LUNs that hosts have lost. A host may keep a stale device for such a LUN, through
 * which it would reach the next volume that gets it.
 */
final class FreedLuns {
    private static final String EVERY_HOST = MappingTarget.ANY_HOST.name();

    private FreedLuns() {}

    /** Returns {@code after} with the LUNs that were lost since {@code before}. */
    @SuppressWarnings("ReferenceEquality") // an unchanged map is the same instance
    static ControlState recorded(ControlState before, ControlState after) {
        SortedMap<String, List<Integer>> known = after.mappingBook().freedLuns();
        var freed = new TreeMap<>(known);
        before.mappings()
                .forEach((host, former) -> {
                    SortedMap<Integer, Mapping> present = HostRules.ofHost(after, host);
                    if (present != former) {
                        former.keySet().stream()
                                .filter(lun -> !present.containsKey(lun))
                                .forEach(lun -> add(freed, host, lun));
                    }
                });
        BitSet lost = HostRules.takenByAnyHost(before);
        lost.andNot(HostRules.takenByAnyHost(after));
        lost.stream().forEach(lun -> add(freed, EVERY_HOST, lun));
        freed.keySet()
                .removeIf(host -> !host.equals(EVERY_HOST) && !after.hosts().containsKey(host));
        return freed.equals(known)
                ? after
                : after.withMappingBook(after.mappingBook().withFreedLuns(freed));
    }

    private static void add(SortedMap<String, List<Integer>> freed, String host, Integer lun) {
        List<Integer> luns = new ArrayList<>(freed.getOrDefault(host, List.of()));
        luns.remove(lun);
        luns.add(lun);
        freed.put(
                host,
                List.copyOf(
                        luns.subList(
                                Math.max(0, luns.size() - Limits.FREED_LUNS_MAX), luns.size())));
    }

    /** The lowest LUN that no host of the target has or has lost recently; -1 if there is none. */
    static int lowestUnused(ControlState state, MappingTarget target) {
        BitSet used = HostRules.takenByAnyHost(state);
        List<String> hosts = new ArrayList<>(List.of(EVERY_HOST));
        if (target.kind() == MappingTarget.Kind.HOST) {
            hosts.add(target.name());
        } else if (target.kind() == MappingTarget.Kind.ANY_HOST) {
            hosts.addAll(state.hosts().keySet());
        }
        for (HostGroup group : state.hostGroups().values()) {
            if (target.equals(MappingTarget.ANY_HOST)
                    || target.equals(MappingTarget.group(group.name()))) {
                group.volumes().keySet().forEach(used::set);
                hosts.addAll(group.hosts());
            }
        }
        for (String host : hosts) {
            HostRules.ofHost(state, host).keySet().forEach(used::set);
            state.mappingBook().freedLuns().getOrDefault(host, List.of()).forEach(used::set);
        }
        int lun = used.nextClearBit(0);
        return lun <= Limits.LUN_MAX ? lun : -1;
    }
}
