package io.ashlar.simulation;

import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.replication.PgRules;
import java.util.Collection;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Pools with one, two or three replicas keep their writes when that number changes. */
final class ReplicaCountTest {
    private static final long SEED = 1;
    private static final int TIMEOUT_SECONDS = 60;

    private RollbackRun run;

    @Test
    void aPoolGainsReplicasIsSplitAndLosesAReplicaUnderWrites() {
        start(new Options.Cluster(3, 1, 1, 1, 4), Options.Operation.HEALING);

        setReplicas(3, 2);
        assertThat(run.cluster.submit(new ClusterCommand.SplitPool(pool().id(), 16)))
                .isInstanceOf(Outcome.Applied.class);
        setReplicas(2, 1);

        assertThat(groups()).hasSize(16);
        assertAllWritesAreRead();
        run.cluster.convergence().await(TIMEOUT_SECONDS * SECOND);
        run.cluster.invariants().checkReplicasEqual();
    }

    @Test
    void aPoolOfTwoReplicasOnFourNodesServesWithoutOneOfThem() {
        start(new Options.Cluster(4, 1, 2, 1, 8), Options.Operation.PLAIN);
        NodeId lost = new NodeId(4);
        assertThat(groups()).anyMatch(group -> group.members().containsKey(lost));

        run.cluster.kill(lost);
        writeUntil(() -> groups().stream().noneMatch(group -> group.members().containsKey(lost)));
        run.cluster.world().runFor(5 * SECOND);

        int before = run.acknowledgedWrites();
        for (int chunk = 0; chunk < 64; chunk++) {
            run.write();
        }
        run.cluster.world().runFor(SECOND);
        assertThat(run.acknowledgedWrites()).as("a write to each chunk").isEqualTo(before + 64);
        assertAllWritesAreRead();
    }

    private void start(Options.Cluster shape, Options.Operation operation) {
        run = new RollbackRun(SEED, CalmOptions.of(SEED, shape).with(operation), PgRules.ALL);
        run.writeFor(4 * SECOND);
        assertThat(run.acknowledgedWrites()).isGreaterThan(64);
    }

    /** The control loop changes the groups' targets, and raises the minimum. */
    private void setReplicas(int replicas, int minimum) {
        assertThat(
                        run.cluster.submit(
                                new ClusterCommand.SetReplicas(pool().id(), replicas, minimum)))
                .isInstanceOf(Outcome.Applied.class);
        writeUntil(() ->
                pool().inSyncMin() == minimum
                        && groups().stream().allMatch(group -> group.members().size() == replicas));
        int before = run.acknowledgedWrites();
        writeUntil(() -> run.acknowledgedWrites() > before + 64);
    }

    private void writeUntil(BooleanSupplier condition) {
        for (int i = 0; i < TIMEOUT_SECONDS && !condition.getAsBoolean(); i++) {
            run.writeFor(SECOND);
        }
        assertThat(condition.getAsBoolean()).as("in time: %s", groups()).isTrue();
    }

    private void assertAllWritesAreRead() {
        run.coverAll();
        assertThat(run.readMissing()).isEmpty();
    }

    private Pool pool() {
        return run.cluster.newest().pools().firstEntry().getValue();
    }

    private Collection<PgConfig> groups() {
        return run.cluster.newest().placementGroups().values();
    }
}
