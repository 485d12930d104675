package io.ashlar.metadata.cluster.rules;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Commands about pools and the placement of their groups. */
final class PoolRules {
    private PoolRules() {}

    static Result create(Step step, ClusterCommand.CreatePool command, PoolLayout layout) {
        ControlState state = step.state();
        String name = command.name();
        if (!state.isInitialized()) {
            throw Rejection.stale("the cluster has no identity yet; initialize it first");
        }
        if (!Names.isName(name)) {
            throw Rejection.invalid(
                    "pool name " + Names.quoted(name) + " is not allowed; " + Names.NAME_RULE);
        }
        if (state.poolNamed(name).isPresent()) {
            throw Rejection.exists("pool " + name + " exists already; choose another name");
        }
        int pgCount = command.groups().size();
        Rejection.requireValid("pool " + name, sizeProblem(state, command));
        int id = state.nextPoolId();
        DeviceChoice devices = new DeviceChoice(state);
        List<PgConfig> groups = new ArrayList<>(pgCount);
        for (Placement placement : command.groups()) {
            PgId pg = new PgId(id, groups.size());
            SortedSet<NodeId> targets = placement.targets();
            requireEnoughDomains(command, targets.size());
            String problem =
                    problem(
                            state,
                            placement,
                            targets,
                            command.inSyncMin(),
                            command.replicas(),
                            layout);
            if (problem != null) {
                throw Rejection.invalid(
                        "placement group "
                                + pg
                                + " of pool "
                                + name
                                + ": "
                                + problem
                                + "; plan the pool again");
            }
            TreeMap<NodeId, Member> members = new TreeMap<>();
            for (NodeId node : targets) {
                NodeRecord record = node(state, node);
                members.put(
                        node,
                        new Member(
                                node,
                                record.incarnation(),
                                record.bootId(),
                                devices.leastUsed(layout.forReplicas(record))));
            }
            groups.add(
                    new PgConfig(
                            pg,
                            1,
                            1,
                            placement.primary(),
                            members,
                            placement.primary(),
                            targets,
                            step.index(),
                            step.index()));
        }
        Pool pool =
                new Pool(
                        id,
                        name,
                        pgCount,
                        command.replicas(),
                        command.inSyncMin(),
                        command.compression());
        return step.applied(state.withPool(pool.withLayout(layout), groups), id);
    }

    private static void requireEnoughDomains(ClusterCommand.CreatePool command, int domains) {
        if (domains < command.inSyncMin()) {
            throw Rejection.invalid(
                    "pool "
                            + command.name()
                            + " with "
                            + command.replicas()
                            + " replicas needs "
                            + command.inSyncMin()
                            + " in sync to accept writes, each in another failure domain, but it can use only "
                            + domains
                            + "; choose fewer replicas, or add or uncordon nodes in other failure domains");
        }
    }

    private static @Nullable String sizeProblem(
            ControlState state, ClusterCommand.CreatePool command) {
        int pgCount = command.groups().size();
        if (Integer.bitCount(pgCount) != 1 || pgCount > Limits.GROUPS_PER_POOL_MAX) {
            return " with "
                    + pgCount
                    + " placement groups; use a power of two up to "
                    + Limits.GROUPS_PER_POOL_MAX;
        }
        if (command.replicas() < 1
                || command.replicas() > Limits.REPLICAS_MAX
                || command.inSyncMin() < 1
                || command.inSyncMin() > command.replicas()) {
            return " with "
                    + command.replicas()
                    + " replicas, at least "
                    + command.inSyncMin()
                    + " in sync; use 1 to "
                    + Limits.REPLICAS_MAX
                    + " replicas and a minimum between 1 and their number";
        }
        if (state.pools().size() >= Limits.POOLS_MAX
                || state.placementGroups().size() + pgCount > Limits.GROUPS_MAX) {
            return " would exceed "
                    + Limits.POOLS_MAX
                    + " pools or "
                    + Limits.GROUPS_MAX
                    + " placement groups; use fewer groups";
        }
        return null;
    }

    static Result compress(Step step, ClusterCommand.CompressPool command) {
        Pool pool = step.pool(command.pool());
        return step.applied(
                step.state().withPool(pool.withCompression(command.compression()), List.of()));
    }

    /**
     * Rejected while any volume is in the pool, including trashed ones and those being moved there.
     */
    static Result delete(Step step, ClusterCommand.DeletePool command) {
        ControlState state = step.state();
        Pool pool = step.pool(command.pool());
        for (VolumeRecord volume : state.volumes().values()) {
            if (PoolMoves.mayBeIn(state, volume, pool.id())) {
                if (volume.isDeleted()) {
                    throw Rejection.inUse(
                            "pool "
                                    + pool.name()
                                    + ": the deleted volume "
                                    + volume.name()
                                    + " still has snapshots or clones; 'ashlar volume trash"
                                    + " --deferred' lists them");
                }
                String remedy =
                        volume.isTrashed()
                                ? "is in the trash; delete it permanently with 'ashlar"
                                        + " volume purge', or restore and move it"
                                : volume.pool() == pool.id()
                                        ? "is in it; move it with 'ashlar volume"
                                                + " move-pool', or delete it"
                                        : "is being moved there; let that job end, or cancel it";
                throw Rejection.inUse(
                        "pool " + pool.name() + ": volume " + volume.name() + " " + remedy);
            }
        }
        if (state.pools().size() == 1) {
            throw Rejection.inUse(
                    "pool " + pool.name() + " is the only one; create another one first");
        }
        return step.applied(
                state.withoutPool(pool.id())
                        .withJobs(state.jobs().withoutPool(pool.id(), step.index())));
    }

    static Result retarget(Step step, ClusterCommand.RetargetGroup command) {
        ControlState state = step.state();
        PgConfig group = state.placementGroups().get(command.pg());
        Pool pool = state.pools().get(command.pg().pool());
        if (group == null || pool == null) {
            throw Rejection.notFound("there is no placement group " + command.pg());
        }
        if (!group.placement().equals(command.expected())) {
            throw Rejection.stale(
                    "placement group "
                            + command.pg()
                            + " is planned for "
                            + group.targets()
                            + " under "
                            + group.preferred()
                            + " by now; reload the state and plan again");
        }
        SortedSet<NodeId> targets = command.wanted().targets();
        SortedSet<NodeId> added = new TreeSet<>(targets);
        added.removeAll(group.targets());
        String problem = problem(state, command.wanted(), added, 1, pool.replicas(), pool.layout());
        if (problem != null) {
            throw Rejection.invalid(
                    "placement group " + command.pg() + ": " + problem + "; plan again");
        }
        // The configuration is as it was: its epoch and index stay.
        return step.applied(
                state.withGroup(
                        group.with()
                                .preferred(command.wanted().primary())
                                .targets(targets)
                                .targetsIndex(
                                        targets.equals(group.targets())
                                                ? group.targetsIndex()
                                                : step.index())
                                .build()));
    }

    /**
     * What is wrong with a placement, or null. Two existing targets may share a failure domain: an
     * administrator has renamed it, and there may be no other place for either.
     */
    private static @Nullable String problem(
            ControlState state,
            Placement placement,
            SortedSet<NodeId> added,
            int countMin,
            int countMax,
            PoolLayout layout) {
        SortedSet<NodeId> targets = placement.targets();
        if (targets.size() < countMin || targets.size() > countMax) {
            return "it is placed on "
                    + targets.size()
                    + " nodes, but needs "
                    + countMin
                    + " to "
                    + countMax;
        }
        TreeMap<String, NodeId> domains = new TreeMap<>();
        for (NodeId target : targets) {
            NodeRecord node = state.nodes().get(target);
            if (node == null) {
                return target + " is not registered";
            }
            NodeId other = domains.put(node.failureDomain(), target);
            if (other != null && (added.contains(target) || added.contains(other))) {
                return "two targets are in failure domain " + node.failureDomain();
            }
        }

        for (NodeId target : added) {
            NodeRecord node = node(state, target);
            if (!layout.accepts(node)) {
                return target
                        + " has no data device"
                        + (layout.limitsReplicas() ? " for this pool" : "");
            }
            if (node.adminState() != NodeRecord.AdminState.ACTIVE) {
                return target + " is cordoned";
            }
        }
        return targets.contains(placement.primary())
                ? null
                : "primary " + placement.primary() + " is not one of its targets";
    }

    /** A node whose existence was already checked. */
    private static NodeRecord node(ControlState state, NodeId id) {
        return Objects.requireNonNull(state.nodes().get(id));
    }

    /**
     * Spreads first members over the devices of each node in proportion to their capacity, counting
     * existing replicas.
     */
    private static final class DeviceChoice {
        private final TreeMap<DeviceId, Integer> uses = new TreeMap<>();

        DeviceChoice(ControlState state) {
            for (PgConfig group : state.placementGroups().values()) {
                for (Member member : group.members().values()) {
                    uses.merge(member.device(), 1, Integer::sum);
                }
            }
        }

        DeviceId leastUsed(NodeRecord node) {
            DeviceId best = node.devices().getFirst();
            for (DeviceId device : node.devices()) {
                // Fuller in proportion after one more: compared without a division.
                long ofDevice = (uses.getOrDefault(device, 0) + 1) * mib(node, best);
                long ofBest = (uses.getOrDefault(best, 0) + 1) * mib(node, device);
                if (ofDevice < ofBest) {
                    best = device;
                }
            }
            uses.merge(best, 1, Integer::sum);
            return best;
        }

        private static long mib(NodeRecord node, DeviceId device) {
            return Math.max(1, node.deviceBytes().getOrDefault(device, 0L) >> 20);
        }
    }
}
