package io.ashlar.metadata.cluster;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.FragmentLayout.Target;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The known state of the fragments on a pool's holders (docs/dev/protocol.md, "Fragment
 * inventory"). It is empty until the first change of a coding after an upgrade has recorded it.
 *
 * @param round rises whenever the fragments of another device must be verified
 * @param unchecked the groups that have not verified theirs in this round
 * @param hasRemnants whether a group has reported remnants for the coding's present revision
 */
public record FragmentInventory(
        SortedMap<DeviceId, Holder> holders, long round, GroupSet unchecked, boolean hasRemnants) {
    public static final FragmentInventory NONE =
            new FragmentInventory(Collections.emptySortedMap(), 0, GroupSet.EMPTY, false);

    /** No process has this incarnation. */
    private static final long NO_PROCESS = 0;

    private static final Holder UNKNOWN = new Holder(0, NO_PROCESS, false, "");

    /**
     * @param slot its number in its failure domain; a stripe uses the same slot in every domain
     * @param incarnation of the last process that has reported the device
     * @param isVerified whether that process has every fragment that a map names on the device
     * @param unit no stripe has two fragments in one unit. It is the failure domain, except while
     *     the stripes adapt to a change of that
     */
    public record Holder(int slot, long incarnation, boolean isVerified, String unit) {
        /** Whether a seal is that of the last process that has reported the device. */
        public boolean isSealedBy(long seal) {
            return incarnation != NO_PROCESS && incarnation == seal;
        }

        Holder of(long process, boolean verified) {
            return new Holder(slot, process, verified, unit);
        }

        Holder at(int newSlot, String newUnit) {
            return new Holder(newSlot, incarnation, isVerified, newUnit);
        }
    }

    public FragmentInventory {
        holders = Collections.unmodifiableSortedMap(new TreeMap<>(holders));
    }

    /** Whether the node's registered process has reported the device. */
    public boolean isReported(NodeRecord node, DeviceId device) {
        Holder holder = holders.get(device);
        return holder != null && holder.incarnation == node.incarnation();
    }

    /** Whether the node's registered process is known to have all fragments of the device. */
    public boolean isVerified(NodeRecord node, DeviceId device) {
        return isReported(node, device) && holders.getOrDefault(device, UNKNOWN).isVerified;
    }

    /**
     * The devices that a round verifies: those that a process has reported without a valid seal.
     */
    public Set<DeviceId> unverified() {
        Set<DeviceId> devices = new TreeSet<>();
        holders.forEach((device, holder) -> {
            if (holder.incarnation != NO_PROCESS && !holder.isVerified) {
                devices.add(device);
            }
        });
        return devices;
    }

    /** Follows a change of the pool's coding. A device that was no holder has no fragments. */
    public FragmentInventory adapted(
            PoolCoding former, PoolCoding coding, Map<NodeId, NodeRecord> nodes) {
        if (!coding.isActive()) {
            // A primary would mistake a reused number for the round that it has completed.
            return new FragmentInventory(NONE.holders, round, GroupSet.EMPTY, false);
        }
        TreeMap<DeviceId, Holder> all = new TreeMap<>();
        Map<DeviceId, Target> targets = byDevice(coding.layout());
        Map<DeviceId, Target> formerTargets = byDevice(former.layout());
        coding.holders()
                .forEach((device, id) -> {
                    NodeRecord node = nodes.get(id);
                    Target target = targets.get(device);
                    NodeId formerNode = former.holders().get(device);
                    Holder holder = holders.get(device);
                    if (holder == null) {
                        holder =
                                formerNode == null && node != null && target != null
                                        ? new Holder(-1, node.incarnation(), true, target.domain())
                                        : new Holder(
                                                -1,
                                                NO_PROCESS,
                                                false,
                                                former.unitOf(device, nodes));
                    }
                    if (node == null || !node.deviceBytes().containsKey(device)) {
                        holder = holder.of(NO_PROCESS, false);
                    }
                    String unit = holder.unit;
                    if (target != null && coding.left().isEmpty()) {
                        unit = target.domain();
                    } else if (formerNode != null && !formerNode.equals(id)) {
                        unit = "device " + device;
                    } else if (target != null
                            && !unit.equals(target.domain())
                            && !unit.startsWith("device ")) {
                        unit = PoolCoding.unitOf(id);
                    }
                    Target before = formerTargets.get(device);
                    boolean keepsSlot =
                            target == null
                                    || (before != null && before.domain().equals(target.domain()));
                    all.put(device, holder.at(keepsSlot ? holder.slot : -1, unit));
                });
        assignSlots(all, coding.layout());
        return new FragmentInventory(
                all, round, unchecked, hasRemnants && coding.revision() == former.revision());
    }

    private static Map<DeviceId, Target> byDevice(FragmentLayout layout) {
        return layout.targets().stream()
                .collect(Collectors.toMap(Target::device, target -> target, (first, _) -> first));
    }

    /** A device takes the lowest free slot of its domain, so a new disk inherits a lost one's. */
    private static void assignSlots(TreeMap<DeviceId, Holder> all, FragmentLayout layout) {
        Map<String, BitSet> taken = new TreeMap<>();
        for (Target target : layout.targets()) {
            BitSet slots = taken.computeIfAbsent(target.domain(), _ -> new BitSet());
            int slot = all.getOrDefault(target.device(), UNKNOWN).slot;
            if (slot >= 0) {
                slots.set(slot);
            }
        }
        for (Target target : layout.targets()) {
            Holder holder = all.getOrDefault(target.device(), UNKNOWN);
            if (holder.slot < 0) {
                BitSet slots = Objects.requireNonNull(taken.get(target.domain()));
                int slot = slots.nextClearBit(0);
                slots.set(slot);
                all.put(target.device(), holder.at(slot, holder.unit));
            }
        }
    }

    /**
     * Records that a node's new process has its devices. One stays verified only if the process
     * that last reported it has sealed it.
     *
     * @param seals the incarnation of the process that has sealed each device, if any has
     */
    public FragmentInventory reported(
            NodeRecord node, Map<DeviceId, Long> seals, Collection<PgConfig> groups) {
        TreeMap<DeviceId, Holder> all = new TreeMap<>(holders);
        boolean needsRound = false;
        for (var seal : seals.entrySet()) {
            DeviceId device = seal.getKey();
            Holder holder = holders.get(device);
            if (holder != null
                    && node.deviceBytes().containsKey(device)
                    && !isReported(node, device)) {
                boolean isSealed = holder.isSealedBy(seal.getValue());
                all.put(device, holder.of(node.incarnation(), isSealed && holder.isVerified));
                needsRound |= !isSealed;
            }
        }
        var reported = new FragmentInventory(all, round, unchecked, hasRemnants);
        return needsRound ? reported.withNewRound(groups) : reported;
    }

    /**
     * After a recovery the stripe maps may be older than the fragments, regardless of the seals.
     */
    public FragmentInventory recovered() {
        TreeMap<DeviceId, Holder> all = new TreeMap<>(holders);
        all.replaceAll((_, holder) -> holder.of(NO_PROCESS, false));
        return new FragmentInventory(all, round, unchecked, hasRemnants);
    }

    private FragmentInventory withNewRound(Collection<PgConfig> groups) {
        return new FragmentInventory(
                holders,
                round + 1,
                GroupSet.of(groups.stream().map(PgConfig::id).toList()),
                hasRemnants);
    }

    /** When the last group has reported, the devices are verified. */
    public FragmentInventory checked(PgId group) {
        GroupSet left = unchecked.without(group);
        TreeMap<DeviceId, Holder> all = new TreeMap<>(holders);
        if (left.isEmpty() && !unchecked.isEmpty()) {
            unverified()
                    .forEach(device ->
                            all.computeIfPresent(
                                    device, (_, holder) -> holder.of(holder.incarnation, true)));
        }
        return new FragmentInventory(all, round, left, hasRemnants);
    }

    public FragmentInventory split(int pool, int fromCount, int toCount) {
        return new FragmentInventory(
                holders, round, unchecked.split(pool, fromCount, toCount), hasRemnants);
    }

    public FragmentInventory withRemnants() {
        return new FragmentInventory(holders, round, unchecked, true);
    }
}
