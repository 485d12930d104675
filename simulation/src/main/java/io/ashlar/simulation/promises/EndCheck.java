package io.ashlar.simulation.promises;

import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * With all nodes up, every job, rebuild and change of a code ends, or says what the operator can
 * do: the invariant "end" of docs/dev/protocol.md.
 */
public record EndCheck(Testbed cluster) {
    private static final long BUDGET_NANOS = 300 * SimWorld.SECOND;

    /** A note may be left over from a fault, until the control loop has looked again. */
    private static final long STEADY_NANOS = 3 * SimWorld.SECOND;

    public void await() {
        long[] quietSince = {cluster.world().nowNanos()};
        boolean ends =
                cluster.await(
                        () -> {
                            if (!unexplained().isEmpty()) {
                                quietSince[0] = cluster.world().nowNanos();
                            }
                            return cluster.world().nowNanos() - quietSince[0] >= STEADY_NANOS;
                        },
                        BUDGET_NANOS);
        if (!ends) {
            throw new Violation(
                    "end",
                    unexplained()
                            + " neither ends nor gives a reason; health: "
                            + new HealthProbe(cluster));
        }
    }

    private List<String> unexplained() {
        ControlState state = cluster.newest();
        List<String> work = new ArrayList<>();
        boolean lacksDomains = false;
        for (Pool pool : state.pools().values()) {
            // Health says ENCODING_BLOCKED then.
            boolean isBlocked = pool.coding().code().isPresent() && !pool.coding().canEncode();
            lacksDomains |= isBlocked;
            if (!pool.coding().left().isEmpty() && !isBlocked) {
                work.add("the fragments of " + pool.name() + " in groups " + pool.coding().left());
            }
            pool.coding().layout().targets().stream()
                    .filter(target ->
                            !pool.inventory()
                                    .isVerified(
                                            Objects.requireNonNull(
                                                    state.nodes().get(target.node())),
                                            target.device()))
                    .forEach(target ->
                            work.add(
                                    "the verification of "
                                            + target
                                            + " in groups "
                                            + pool.inventory().unchecked()));
        }
        for (JobRecord job : state.jobs().open().toList()) {
            if (!isExplained(job, lacksDomains)) {
                work.add(job.toString());
            }
        }
        for (PgConfig group : state.placementGroups().values()) {
            if (!group.members().keySet().equals(group.targets())
                    || cluster.liveReplicas(group).size() < group.members().size()) {
                work.add("the catch-up of " + group);
            }
        }
        return work;
    }

    /** Only the reasons that can hold while all nodes are up and have space. */
    private boolean isExplained(JobRecord job, boolean lacksDomains) {
        boolean copies =
                job.kind() instanceof JobKind.Flatten || job.kind() instanceof JobKind.MovePool;
        return copies
                ? job.note().contains("unreadable blocks")
                        && new HealthProbe(cluster).has(HealthCode.BLOCKS_LOST)
                : job.note().contains("add a node") || (lacksDomains && !job.note().isEmpty());
    }
}
