package io.ashlar.metadata.cluster.rules;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.function.Predicate;

/**
 * Commands about a pool's erasure coding and its damage (docs/dev/protocol.md, "Fragment layouts").
 */
public class CodingRules {
    public CodingRules() {}

    public final Result set(Step step, ClusterCommand.SetCoding command) {
        return LayoutRules.keepingLayouts(step, withCode(step, command));
    }

    private Result withCode(Step step, ClusterCommand.SetCoding command) {
        ControlState state = step.state();
        Pool pool = step.pool(command.pool());
        if (command.coldSeconds() < 1 || command.coldSeconds() > PoolCoding.COLD_SECONDS_MAX) {
            throw Rejection.invalid(
                    "data cannot count as cold after %s s; give a time from 1s to 365d"
                            .formatted(command.coldSeconds()));
        }
        PoolCoding coding = pool.coding().withColdSeconds(command.coldSeconds());
        if (command.code().equals(coding.code())) {
            return coding.isActive() ? applied(step, pool, coding) : step.applied(state);
        }
        FragmentLayout layout = coding.layout();
        ErasureCode code = command.code().orElse(null);
        if (code != null) {
            if (!ErasureCode.OFFERED.contains(code)) {
                throw Rejection.invalid(
                        "there is no code " + code + "; use one of " + ErasureCode.OFFERED);
            }
            layout =
                    FragmentLayout.of(
                            pool.layout().forFragments(state.servers()),
                            node -> node.adminState() == NodeRecord.AdminState.DRAINING);
            if (layout.openDomains() < code.width()) {
                throw Rejection.invalid(
                        "code %s needs %s failure domains with active nodes%s, and there are %s; add nodes, or choose a narrower code"
                                .formatted(
                                        code,
                                        code.width(),
                                        pool.layout().equals(PoolLayout.ANY)
                                                ? ""
                                                : " and devices for this pool",
                                        layout.openDomains()));
            }
        }
        return applied(
                step,
                pool,
                coding.revised(
                        command.code(),
                        layout,
                        false,
                        revision(step, coding),
                        state.groupsOf(pool.id())));
    }

    public final Result place(Step step, ClusterCommand.PlaceFragments command) {
        ControlState state = step.state();
        Pool pool = step.pool(command.pool());
        PoolCoding coding = pool.coding();
        boolean areNodesKnown =
                state.nodes().keySet().containsAll(command.layout().devices().values());
        if (!coding.isActive()
                || coding.revision() != command.expectedRevision()
                || !areNodesKnown) {
            throw Rejection.stale(
                    "the coding of pool " + pool.name() + " or its nodes have changed; plan again");
        }
        return applied(
                step,
                pool,
                coding.revised(
                        coding.code(),
                        command.layout(),
                        command.isBalancing(),
                        revision(step, coding),
                        state.groupsOf(pool.id())));
    }

    /** The commands of one log entry share its index. */
    private static long revision(Step step, PoolCoding coding) {
        return Math.max(step.index(), coding.revision() + 1);
    }

    /** A later primary's view includes the revision, so it places no fragment by an earlier one. */
    public final Result report(
            Step step, ClusterCommand.ReportStripes command, boolean hasRemnants) {
        Pool pool =
                ofPrimary(
                        step,
                        command.pg(),
                        command.primaryEpoch(),
                        each -> each.coding().revision() == command.revision());
        PoolCoding coding = pool.coding();
        Pool noted =
                hasRemnants && coding.isActive()
                        ? pool.withInventory(pool.inventory().withRemnants())
                        : pool;
        return applied(
                step,
                noted,
                coding.withLeft(
                        coding.left().without(command.pg()), noted.inventory().hasRemnants()));
    }

    static Result reportInventory(Step step, ClusterCommand.ReportInventory command) {
        Pool pool =
                ofPrimary(
                        step,
                        command.pg(),
                        command.primaryEpoch(),
                        each -> each.inventory().round() == command.round());
        return applied(step, pool.withInventory(pool.inventory().checked(command.pg())));
    }

    static Result reportDamage(Step step, ClusterCommand.ReportDamage command) {
        Pool pool = ofPrimary(step, command.pg(), command.primaryEpoch(), _ -> true);
        return applied(step, pool.withDamage(pool.damage().with(command.pg(), command.damage())));
    }

    private static Pool ofPrimary(
            Step step, PgId id, long primaryEpoch, Predicate<Pool> isCurrent) {
        Pool pool = step.state().pools().get(id.pool());
        PgConfig group = step.state().placementGroups().get(id);
        if (pool == null || group == null) {
            throw Rejection.notFound("there is no placement group " + id);
        }
        if (!isCurrent.test(pool) || group.primaryEpoch() != primaryEpoch) {
            throw Rejection.stale(
                    "placement group "
                            + id
                            + " has another primary or layout by now; examine it again");
        }
        return pool;
    }

    final Result reportHolders(Step step, ClusterCommand.ReportHolders command) {
        ControlState state = step.state();
        Pool pool = step.pool(command.pool());
        NodeRecord node = state.nodes().get(command.process().node());
        if (node == null || !node.process().equals(command.process())) {
            throw Rejection.stale(
                    command.process() + " is not registered; report again when it is");
        }
        Pool adapted = adapted(step, pool, pool.coding());
        return applied(
                step,
                adapted.withInventory(
                        adapted.inventory()
                                .reported(node, command.seals(), state.groupsOf(pool.id()))));
    }

    private Result applied(Step step, Pool pool, PoolCoding coding) {
        return applied(step, adapted(step, pool, coding));
    }

    /** The first inventory gives the holders their slots, which changes where fragments belong. */
    protected Pool adapted(Step step, Pool pool, PoolCoding coding) {
        ControlState state = step.state();
        return pool.withCoding(pool.inventory().holders().isEmpty() ? coding.unbalanced() : coding)
                .withInventory(pool.inventory().adapted(pool.coding(), coding, state.nodes()));
    }

    private static Result applied(Step step, Pool pool) {
        return step.applied(step.state().withPool(pool, List.of()));
    }
}
