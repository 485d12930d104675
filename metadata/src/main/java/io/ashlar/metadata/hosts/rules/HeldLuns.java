package io.ashlar.metadata.hosts.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HeldLun;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostGroup;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps automatic assignments off the LUNs at which hosts may have other devices. From format
 * version 6 on, the viewers have these. In version 5, every loss holds its LUN until a review.
 */
public final class HeldLuns {
    public static final String EVERY_HOST = MappingTarget.ANY_HOST.name();

    /** Beyond a host's newest {@link Limits#FREED_LUNS_MAX}, a LUN is held for this long. */
    private static final long HOLD_MILLIS = 86_400_000;

    private HeldLuns() {}

    /** Returns the state after a change, with the LUNs that were lost in it. */
    public static ControlState recorded(StateChange change, long index) {
        ControlState before = change.before();
        ControlState after = change.after();
        SortedMap<String, List<HeldLun>> held = after.mappingBook().heldLuns();
        for (String host : change.remappedHosts()) {
            List<HeldLun> lost =
                    SortedMaps.changedKeys(before.ownMappings(host), after.ownMappings(host))
                            .stream()
                            .map(before.ownMappings(host)::get)
                            .filter(former ->
                                    former != null
                                            && !after.ownMappings(host).containsKey(former.lun()))
                            .map(former -> new HeldLun(former.lun(), former.volume(), index, 0))
                            .toList();
            held = with(held, host, lost);
        }
        List<HeldLun> lostByAll = new ArrayList<>();
        for (VolumeId id : change.volumes()) {
            VolumeRecord former = before.volumes().get(id);
            if (former != null
                    && former.anyHostLun() >= 0
                    && HostRules.ofAnyHost(after, former.anyHostLun()) == null) {
                lostByAll.add(new HeldLun(former.anyHostLun(), id, index, 0));
            }
        }
        if (!StateChange.deletedHosts(before, after).isEmpty()) {
            held = withFewDeletedHosts(held, after);
        }
        return after.withMappingBook(
                after.mappingBook().withHeldLuns(with(held, EVERY_HOST, lostByAll)));
    }

    /** A deleted host still sees the volumes of every host, so the newest ones keep their LUNs. */
    private static SortedMap<String, List<HeldLun>> withFewDeletedHosts(
            SortedMap<String, List<HeldLun>> held, ControlState state) {
        List<String> oldest =
                held.entrySet().stream()
                        .filter(each ->
                                !each.getKey().equals(EVERY_HOST)
                                        && !state.hosts().containsKey(each.getKey()))
                        .sorted(
                                Comparator.comparingLong(
                                        each -> -each.getValue().getLast().index()))
                        .skip(Limits.DELETED_HOSTS_WITH_HELD_LUNS_MAX)
                        .map(Map.Entry::getKey)
                        .toList();
        SortedMap<String, List<HeldLun>> left = held;
        for (String host : oldest) {
            left = SortedMaps.without(left, host);
        }
        return left;
    }

    private static SortedMap<String, List<HeldLun>> with(
            SortedMap<String, List<HeldLun>> held, String host, List<HeldLun> lost) {
        if (lost.isEmpty()) {
            return held;
        }
        SequencedMap<Integer, HeldLun> all = new LinkedHashMap<>();
        Stream.concat(held.getOrDefault(host, List.of()).stream(), lost.stream())
                .forEach(each -> all.putLast(each.lun(), each));
        int max =
                Math.min(
                        Limits.HELD_LUNS_PER_HOST_MAX, Limits.HELD_LUNS_SHARED / (held.size() + 1));
        return SortedMaps.with(
                held, host, all.values().stream().skip(Math.max(0, all.size() - max)).toList());
    }

    static Result review(Step step, HostCommand.ReviewLuns command) {
        MappingBook book = step.state().mappingBook();
        SortedMap<String, List<HeldLun>> held = new TreeMap<>();
        book.heldLuns()
                .forEach((host, luns) -> {
                    List<HeldLun> left =
                            reviewed(luns, command.idleHosts().contains(host), command);
                    if (!left.isEmpty()) {
                        held.put(host, left.equals(luns) ? luns : left);
                    }
                });
        return step.applied(step.state().withMappingBook(book.withHeldLuns(held)));
    }

    private static List<HeldLun> reviewed(
            List<HeldLun> luns, boolean isIdle, HostCommand.ReviewLuns command) {
        List<HeldLun> left = new ArrayList<>();
        for (int i = 0; i < luns.size(); i++) {
            HeldLun each = luns.get(i);
            if (each.index() > command.afterIndex()
                    && each.index() <= command.throughIndex()
                    && isIdle) {
                continue;
            }
            if (each.millis() == 0 && each.index() <= command.throughIndex()) {
                left.add(new HeldLun(each.lun(), each.volume(), each.index(), command.millis()));
            } else if (each.millis() == 0
                    || i >= luns.size() - Limits.FREED_LUNS_MAX
                    || command.millis() - each.millis() < HOLD_MILLIS) {
                left.add(each);
            }
        }
        return List.copyOf(left);
    }

    /**
     * The LUNs at which a host of the target may still have another volume than this one. Of a
     * host's losses at one LUN, the newest counts.
     */
    public static BitSet against(ControlState state, MappingTarget target, VolumeId volume) {
        SortedMap<String, List<HeldLun>> held = state.mappingBook().heldLuns();
        Collection<String> hosts =
                switch (target.kind()) {
                    case HOST -> List.of(target.name());
                    case GROUP ->
                            Optional.ofNullable(state.hostGroups().get(target.name()))
                                    .map(HostGroup::hosts)
                                    .orElse(Collections.emptySortedSet());
                    case ANY_HOST -> held.keySet();
                };
        Map<Integer, HeldLun> ofEveryHost = new TreeMap<>();
        held.getOrDefault(EVERY_HOST, List.of()).forEach(each -> ofEveryHost.put(each.lun(), each));
        Map<Integer, Integer> hostsWithNewer = new TreeMap<>();
        BitSet luns = ofViewers(state.mappingBook(), target, hosts, volume);
        for (String host : hosts) {
            for (HeldLun own : held.getOrDefault(host, List.of())) {
                HeldLun common = ofEveryHost.get(own.lun());
                if (common == null || common.index() < own.index()) {
                    hostsWithNewer.merge(own.lun(), 1, Integer::sum);
                    if (!own.volume().equals(volume)) {
                        luns.set(own.lun());
                    }
                }
            }
        }
        // For ANY_HOST, the hosts include EVERY_HOST, which has no newer loss than its own.
        ofEveryHost.forEach((lun, common) -> {
            if (!common.volume().equals(volume)
                    && hostsWithNewer.getOrDefault(lun, -1) != hosts.size()) {
                luns.set(lun);
            }
        });
        return luns;
    }

    private static BitSet ofViewers(
            MappingBook book, MappingTarget target, Collection<String> hosts, VolumeId volume) {
        BitSet luns = new BitSet();
        (target.equals(MappingTarget.ANY_HOST)
                        ? book.viewers().values().stream()
                        : hosts.stream().flatMap(host -> book.viewersOf(host).values().stream()))
                .flatMap(viewer -> viewer.luns().entrySet().stream())
                .filter(each -> !each.getValue().volume().equals(volume))
                .forEach(each -> luns.set(each.getKey()));
        return luns;
    }
}
