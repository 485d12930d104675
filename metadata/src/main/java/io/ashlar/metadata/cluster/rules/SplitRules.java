package io.ashlar.metadata.cluster.rules;

import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.GroupSet;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Splits the placement groups of a pool (docs/dev/protocol.md, "Splits"). */
public final class SplitRules {
    private SplitRules() {}

    static Result split(Step step, ClusterCommand.SplitPool command) {
        ControlState state = step.state();
        Pool pool = step.pool(command.pool());
        int groups = command.groups();
        if (groups == pool.pgCount()) {
            return step.applied(state);
        }
        if (groups < pool.pgCount()
                || Integer.bitCount(groups) != 1
                || groups > countMax(state, pool)) {
            throw Rejection.invalid(
                    "pool "
                            + pool.name()
                            + " has "
                            + pool.pgCount()
                            + " placement groups, which can be split but not merged; give a higher power of two up to "
                            + countMax(state, pool));
        }
        Optional<String> obstacle = obstacle(state, pool);
        if (obstacle.isPresent()) {
            throw Rejection.inUse("pool " + pool.name() + " cannot be split " + obstacle.get());
        }
        PoolCoding coding =
                pool.coding()
                        .withLeft(
                                pool.coding().left().split(pool.id(), pool.pgCount(), groups),
                                pool.inventory().hasRemnants());
        Pool split =
                pool.withStriping(pool.striping().withCount(groups))
                        .withCoding(coding)
                        .withInventory(pool.inventory().split(pool.id(), pool.pgCount(), groups))
                        .withDamage(pool.damage().split(pool.pgCount(), groups));
        List<PgConfig> configs = new ArrayList<>(groups);
        for (PgConfig parent : state.groupsOf(pool.id())) {
            configs.add(parent.afterSplit(parent.id(), step.index()));
            for (PgId child : parent.id().children(pool.pgCount(), groups)) {
                configs.add(parent.afterSplit(child, step.index()));
            }
        }
        return step.applied(
                state.withPool(split, configs)
                        .withJobs(withChildren(state, pool, groups, step.index())));
    }

    /** The most groups that a pool can have beside the others. */
    public static int countMax(ControlState state, Pool pool) {
        int others = state.placementGroups().size() - pool.pgCount();
        return Math.min(
                Limits.GROUPS_PER_POOL_MAX, Integer.highestOneBit(Limits.GROUPS_MAX - others));
    }

    /** Why a pool cannot be split now, with the remedy. */
    public static Optional<String> obstacle(ControlState state, Pool pool) {
        if (state.recovery().isOpen()) {
            return Optional.of("during a recovery; run 'ashlar recovery finish' first");
        }
        // A move lists the source's chunks by the group counts of both pools.
        return state.jobs()
                .open()
                .filter(job ->
                        job.kind() instanceof JobKind.MovePool move && involves(state, move, pool))
                .findFirst()
                .map(job -> "while job " + job.id() + " moves a volume; let it end, or cancel it");
    }

    private static boolean involves(ControlState state, JobKind.MovePool move, Pool pool) {
        VolumeRecord volume = state.volumes().get(move.volume());
        return move.pool() == pool.id() || (volume != null && volume.pool() == pool.id());
    }

    /** A child inherits the work that scrubs and flattens have left for its parent. */
    private static JobBoard withChildren(ControlState state, Pool pool, int groups, long index) {
        JobBoard board = state.jobs();
        for (JobRecord job : state.jobs().open().toList()) {
            GroupSet left = job.left().split(pool.id(), pool.pgCount(), groups);
            int added = left.size() - job.left().size();
            if (added > 0) {
                board =
                        board.with(
                                job.advanced(
                                        job.done(), job.total() + added, job.note(), left, index));
            }
        }
        return board;
    }
}
