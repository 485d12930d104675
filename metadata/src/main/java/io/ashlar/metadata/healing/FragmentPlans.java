package io.ashlar.metadata.healing;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.FragmentRedundancy;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides when a pool's fragments get another layout. Repairs go first, and balance follows. */
final class FragmentPlans {
    private final ControlState state;
    private final Set<NodeId> leaving;
    private final Set<NodeId> silent;

    FragmentPlans(Situation situation) {
        state = situation.state();
        leaving = situation.leaving();
        silent = situation.silent();
    }

    private FragmentLayout wanted(Pool pool) {
        return FragmentLayout.of(
                pool.layout().forFragments(state.servers()), node -> leaving.contains(node.id()));
    }

    /** The command that is due for a pool. */
    Optional<Command> next(Pool pool) {
        PoolCoding coding = pool.coding();
        if (!coding.isActive()) {
            return Optional.empty();
        }
        FragmentLayout wanted = wanted(pool);
        boolean isOutdated = !coding.layout().equals(wanted);
        boolean startsBalance =
                !isOutdated && needsBalance(coding) && coding.left().isEmpty() && mayBalance();
        // Once the lost blocks are gone, another walk may find the pool without stripes.
        boolean mayEnd =
                coding.code().isEmpty()
                        && coding.left().isEmpty()
                        && pool.damage().groups().isEmpty();
        return isOutdated || startsBalance || mayEnd
                ? Optional.of(
                        new ClusterCommand.PlaceFragments(
                                pool.id(), coding.revision(), wanted, startsBalance))
                : Optional.empty();
    }

    private static boolean needsBalance(PoolCoding coding) {
        return coding.canEncode() && !coding.isBalancing();
    }

    private boolean mayBalance() {
        return state.jobs()
                .openLike(new JobKind.Rebalance(0))
                .filter(JobRecord::isRunning)
                .isPresent();
    }

    /** The groups that may still have fragments on a node. */
    long groupsOn(NodeId node) {
        return state.pools().values().stream()
                .filter(pool -> pool.coding().holdsOn(node))
                .mapToLong(this::groupsLeft)
                .sum();
    }

    /** The groups whose fragments are not balanced yet. */
    long unbalancedGroups() {
        return state.pools().values().stream()
                .filter(pool -> pool.coding().canEncode())
                .mapToLong(pool ->
                        pool.coding().isBalancing() ? pool.coding().left().size() : pool.pgCount())
                .sum();
    }

    private long groupsLeft(Pool pool) {
        PoolCoding coding = pool.coding();
        return coding.left().isEmpty() ? pool.pgCount() : coding.left().size();
    }

    /** Why a node's fragments cannot go elsewhere; null if they can. */
    @Nullable String obstacle(NodeId node) {
        for (Pool pool : state.pools().values()) {
            ErasureCode code = pool.coding().code().orElse(null);
            if (code != null
                    && pool.coding().holdsOn(node)
                    && wanted(pool).openDomains() < code.width()) {
                return "code %s of pool %s needs %s failure domains, and %s remain; add a node"
                        .formatted(code, pool.name(), code.width(), wanted(pool).openDomains());
            }
        }
        return null;
    }

    /** Why fragments cannot be read, and so not be rebuilt or moved; null if they can. */
    @Nullable String unavailable() {
        for (Pool pool : state.pools().values()) {
            List<Integer> down =
                    silent.stream()
                            .filter(pool.coding()::holdsOn)
                            .map(NodeId::value)
                            .sorted()
                            .toList();
            boolean isUnavailable =
                    !pool.damage().ranges(GroupDamage.Kind.UNAVAILABLE).isEmpty()
                            || new FragmentRedundancy(
                                            pool,
                                            state.nodes(),
                                            (node, _) -> !silent.contains(node.id()))
                                    .isExceeded();
            if (isUnavailable && !down.isEmpty() && !pool.coding().left().isEmpty()) {
                return "pool %s has too few fragments without nodes %s; start them, or give one up with 'ashlar node remove --accept-data-loss'"
                        .formatted(pool.name(), down);
            }
            if (state.recovery().isOpen()
                    && !pool.coding().left().isEmpty()
                    && !pool.damage().ranges(GroupDamage.Kind.LOST).isEmpty()) {
                return "pool %s has stripes with lost blocks, which wait for 'ashlar recovery finish'"
                        .formatted(pool.name());
            }
        }
        return null;
    }
}
