package io.ashlar.metadata.locks.rules;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Keeps the redundancy of locked snapshots: that of their pools, and the nodes that those need. */
public final class LockedPools {
    private LockedPools() {}

    /** The pools that have locked snapshots, or are getting some by a move. */
    public static SortedSet<Integer> of(ControlState state) {
        SortedSet<Integer> pools = new TreeSet<>();
        state.locks().snapshots().keySet().forEach(volume -> pools.addAll(poolsOf(state, volume)));
        return pools;
    }

    private static List<Integer> poolsOf(ControlState state, VolumeId id) {
        VolumeRecord volume = state.volumes().get(id);
        if (volume == null) {
            return List.of();
        }
        return PoolMoves.of(state, id).orElse(null) instanceof JobRecord job
                        && job.kind() instanceof JobKind.MovePool move
                ? List.of(volume.pool(), move.pool())
                : List.of(volume.pool());
    }

    /** The problem and its remedy; null if no locked snapshot loses redundancy. */
    @SuppressWarnings("ReferenceEquality") // an unchanged component is the same instance
    static @Nullable String problem(Command command, ControlState before, ControlState after) {
        if (before.jobs().nextId() != after.jobs().nextId()) {
            for (VolumeId id : before.locks().snapshots().keySet()) {
                List<Integer> pools = poolsOf(after, id);
                if (pools.size() > 1
                        && !pools.equals(poolsOf(before, id))
                        && isWeaker(
                                after.pools().get(pools.getLast()),
                                after.pools().get(pools.getFirst()))) {
                    return "volume "
                            + after.volume(id).name()
                            + " has locked snapshots, and that pool survives fewer failures; choose another, or wait until the locks end";
                }
            }
        }
        if (command instanceof ClusterCommand.DiscardNode(NodeId node)) {
            for (int id : of(before)) {
                Pool pool = before.pools().get(id);
                if (pool != null && pool.coding().holdsOn(node)) {
                    return "pool %s has locked snapshots, and %s may have fragments of them; start it, or end the locks with 'ashlar lock release'"
                            .formatted(pool.name(), node);
                }
            }
        }
        boolean changesNodes = before.nodes() != after.nodes() && !isRegistration(command);
        if (changesNodes || before.pools() != after.pools()) {
            for (int id : of(before)) {
                Pool former = before.pools().get(id);
                Pool pool = after.pools().get(id);
                if (former != null
                        && ((isWeaker(pool, former) && !givesUpLostSite(pool, former, before))
                                || (changesNodes && losesDomains(former, before, after)))) {
                    return "pool "
                            + former.name()
                            + " has locked snapshots, and would survive fewer failures; add nodes first, or wait until the locks end";
                }
            }
        }
        return null;
    }

    /** Keeps enough voters to read locked snapshots after the failures that their pools survive. */
    @SuppressWarnings("ReferenceEquality") // an unchanged component is the same instance
    static void checkVoters(Command command, StateChange change) {
        ControlState before = change.before();
        boolean changesNodes = before.nodes() != change.after().nodes() && !isRegistration(command);
        if (changesNodes || command instanceof ClusterCommand.SetVoters) {
            for (int id : of(before)) {
                Pool pool = before.pools().get(id);
                if (pool != null && losesVoters(command, pool, before, change.after())) {
                    throw new Rejection(
                            Outcome.Reason.LOCKED,
                            "pool %s has locked snapshots, and too few voters might remain to read them after failures; add nodes first, keep the voters, or wait until the locks end"
                                    .formatted(pool.name()));
                }
            }
        }
    }

    /** A node's report of its own state cannot be rejected. */
    private static boolean isRegistration(Command command) {
        return command instanceof ClusterCommand.RegisterNode
                || command instanceof ClusterCommand.ReturnNode
                || command instanceof ClusterCommand.Announce
                || command instanceof ClusterCommand.DescribeNode;
    }

    private static boolean isWeaker(@Nullable Pool pool, @Nullable Pool than) {
        return than != null && (pool == null || pool.isWeakerThan(than));
    }

    /** Whether a pool that spanned sites keeps all its present replicas in the one that is left. */
    private static boolean givesUpLostSite(@Nullable Pool pool, Pool former, ControlState before) {
        return pool != null
                && former.layout().spansSites()
                && pool.layout().sites().size() == 1
                && 2 * pool.replicas() >= former.replicas()
                && before.groupsOf(pool.id()).stream()
                        .flatMap(group -> group.members().keySet().stream())
                        .allMatch(node -> pool.layout().sites().contains(before.siteOf(node)));
    }

    /**
     * Whether the control plane would stop after fewer failures than a pool with locks survives.
     */
    private static boolean losesVoters(
            Command command, Pool pool, ControlState before, ControlState after) {
        // The control state does not have the voters. Without a setting, there may be more than
        // three.
        boolean setsCount =
                command instanceof ClusterCommand.SetVoters
                        && after.administration().voters() != Administration.VOTERS_AUTO;
        int byDefault = setsCount ? Integer.MAX_VALUE : 3;
        return votersDispensable(after, byDefault)
                < Math.min(pool.failuresSurvived(), votersDispensable(before, byDefault));
    }

    private static long votersDispensable(ControlState state, int byDefault) {
        int set = state.administration().voters();
        long nodes =
                state.nodes().values().stream()
                        .filter(node -> node.adminState() != NodeRecord.AdminState.DRAINING)
                        .count();
        return (Math.min(nodes, set == Administration.VOTERS_AUTO ? byDefault : set) - 1) / 2;
    }

    private static boolean losesDomains(Pool pool, ControlState before, ControlState after) {
        int needed =
                Math.max(pool.replicas(), pool.coding().code().map(ErasureCode::width).orElse(0));
        return domains(after) < Math.min(needed, domains(before));
    }

    private static int domains(ControlState state) {
        return PoolLayout.ANY.domainsAmong(
                state.servers().stream()
                        .filter(node -> node.adminState() != NodeRecord.AdminState.DRAINING));
    }
}
