package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Striping;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentInventory;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.GroupSet;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.cluster.PoolDamage;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.cluster.RestartPoints;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.schema.ProtoFields;
import io.ashlar.metadata.wire.schema.ProtoSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The part of the {@link StateSection} that adds to pools and placement groups. */
record PoolSection(
        SortedMap<Integer, Changes> poolChanges,
        List<Coding> poolCodings,
        SortedMap<Integer, PoolLayout> poolLayouts,
        List<Inventory> fragmentInventories,
        List<ProtoSchema.Damage> groupDamage,
        SortedMap<PgId, RestartPoints> restartPoints) {

    static PoolSection of(ControlState state) {
        var section =
                new PoolSection(
                        new TreeMap<>(),
                        new ArrayList<>(),
                        Patches.taken(state.pools(), Pool::layout, PoolLayout.ANY),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        Patches.taken(
                                state.placementGroups(), PgConfig::restarts, RestartPoints.NONE));
        state.pools().values().forEach(section::add);
        return section;
    }

    private void add(Pool pool) {
        if (pool.striping().isSplit() || pool.inSyncMinWanted() != pool.inSyncMin()) {
            poolChanges.put(
                    pool.id(), new Changes(pool.striping().initial(), pool.inSyncMinWanted()));
        }
        if (pool.coding().isActive()) {
            poolCodings.add(Coding.of(pool.id(), pool.coding()));
        }
        if (!pool.inventory().equals(FragmentInventory.NONE)) {
            fragmentInventories.add(Inventory.of(pool.id(), pool.inventory()));
        }
        for (var each : pool.damage().groups().entrySet()) {
            groupDamage.add(
                    new ProtoSchema.Damage(new PgId(pool.id(), each.getKey()), each.getValue()));
        }
    }

    ControlState addTo(ControlState state) {
        var damage =
                ProtoFields.grouped(groupDamage, each -> each.pg().pool(), PoolSection::damageOf);
        var pools =
                Patches.applied(state.pools(), poolChanges, (pool, changes) -> changes.addTo(pool));
        pools = Patches.applied(pools, poolLayouts, Pool::withLayout);
        pools =
                Patches.applied(
                        pools,
                        fragmentInventories,
                        Inventory::pool,
                        (pool, inventory) -> pool.withInventory(inventory.value()));
        pools = Patches.applied(pools, damage, Pool::withDamage);
        pools =
                Patches.applied(
                        pools,
                        poolCodings,
                        each -> each.settings().pool(),
                        (pool, coding) -> pool.withCoding(coding.value()));
        Patches.require(
                restartPoints.values().stream()
                        .allMatch(each -> each.points().size() <= RestartPoints.POINTS_MAX),
                "too many restart points of a placement group");
        return state.withPools(pools)
                .withPlacementGroups(
                        Patches.applied(
                                state.placementGroups(), restartPoints, PgConfig::withRestarts));
    }

    private static PoolDamage damageOf(List<ProtoSchema.Damage> groups) {
        return new PoolDamage(
                ProtoFields.sortedMap(
                        groups, each -> each.pg().index(), ProtoSchema.Damage::damage));
    }

    record Changes(int initialGroups, int inSyncMinWanted) {
        Pool addTo(Pool pool) {
            Patches.require(
                    inSyncMinWanted >= pool.inSyncMin() && inSyncMinWanted <= pool.replicas(),
                    "a minimum of " + inSyncMinWanted + " replicas for pool " + pool.id());
            return pool.withStriping(new Striping(initialGroups, pool.pgCount()))
                    .withInSyncMinWanted(inSyncMinWanted);
        }
    }

    record Coding(
            ClusterCommand.SetCoding settings,
            FragmentLayout layout,
            SortedMap<DeviceId, NodeId> holders,
            int parityMin,
            boolean isBalancing,
            long revision,
            Payload left) {
        static Coding of(int pool, PoolCoding coding) {
            return new Coding(
                    new ClusterCommand.SetCoding(pool, coding.code(), coding.coldSeconds()),
                    coding.layout(),
                    coding.holders(),
                    coding.parityMin(),
                    coding.isBalancing(),
                    coding.revision(),
                    bits(coding.left()));
        }

        PoolCoding value() {
            Patches.require(revision > 0, "an invalid coding of pool " + settings.pool());
            return new PoolCoding(
                    settings.code(),
                    settings.coldSeconds(),
                    layout,
                    holders,
                    parityMin,
                    isBalancing,
                    revision,
                    groups(settings.pool(), left));
        }
    }

    record Inventory(
            int pool,
            SortedMap<DeviceId, FragmentInventory.Holder> holders,
            long round,
            Payload unchecked,
            boolean hasRemnants) {
        static Inventory of(int pool, FragmentInventory from) {
            return new Inventory(
                    pool, from.holders(), from.round(), bits(from.unchecked()), from.hasRemnants());
        }

        FragmentInventory value() {
            return new FragmentInventory(holders, round, groups(pool, unchecked), hasRemnants);
        }
    }

    /** One bit for each group, of a set with the groups of one pool. */
    private static Payload bits(GroupSet groups) {
        List<byte[]> pools = new ArrayList<>();
        groups.forEachPool((_, bits) -> pools.add(bits));
        return Payload.of(pools.isEmpty() ? new byte[0] : pools.getLast());
    }

    private static GroupSet groups(int pool, Payload bits) {
        GroupSet groups =
                bits.length() == 0
                        ? GroupSet.EMPTY
                        : GroupSet.ofPools(List.of(Map.entry(pool, bits.toByteArray())));
        if (groups == null) {
            throw new WireFormatException("invalid groups of pool " + pool);
        }
        return groups;
    }
}
