package io.ashlar.simulation.coding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.world.SimWorld;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * A holder with a stale view offers a later term's fragment to the deposed primary, which has no
 * map of it (docs/dev/protocol.md, "Unused fragments").
 */
final class StaleOfferTest {
    private static final long SEED = 71;
    private static final int CHUNK_BYTES = 64 * 1024;
    private static final long STALE_NANOS = 20 * SimWorld.SECOND;

    /** With a cold time of a second, the next sweep is 24 s after the code was set. */
    private static final long BEFORE_SWEEP_NANOS = 14 * SimWorld.SECOND;

    @Test
    void theDeposedPrimaryDeletesNothing() {
        run(PgRules.ALL);
    }

    @Test
    void withoutTheCommitItDeletesTheFragment() {
        assertThatThrownBy(() -> run(PgRules.without(PgRules.Rule.OFFER_CONFIRMED)))
                .isInstanceOfSatisfying(
                        Violation.class,
                        violation -> assertThat(violation.invariant()).isEqualTo("E2"));
    }

    private static void run(PgRules rules) {
        var cluster =
                new SimulatedCluster(
                        SEED,
                        Options.random(SEED).on(4, 3, 1, 1).withEndWithPowerCut(false),
                        new ReplicationProgram(rules, ReplicationProgram.settings(SEED)),
                        false);
        SimWorld world = cluster.world();
        world.runFor(SimWorld.SECOND);
        PgConfig group = cluster.newest().placementGroups().values().iterator().next();
        VolumeId volume = writeChunk(cluster, group);
        cluster.submit(
                new ClusterCommand.SetCoding(
                        group.id().pool(), Optional.of(new ErasureCode(2, 1)), 1));
        world.runFor(BEFORE_SWEEP_NANOS);

        for (NodeId node : cluster.nodes()) {
            if (node.equals(group.primary()) || !group.members().containsKey(node)) {
                cluster.freezeView(node, STALE_NANOS);
            } else {
                cluster.network().cut(node, group.primary());
                cluster.network().cut(group.primary(), node);
            }
        }
        assertThat(cluster.submit(new VolumeCommand.OpenLayer(volume, 1)))
                .isInstanceOf(Outcome.Applied.class);
        world.runFor(STALE_NANOS);
        assertThat(cluster.newest().placementGroups().get(group.id()).primary())
                .isNotEqualTo(group.primary());
    }

    private static VolumeId writeChunk(SimulatedCluster cluster, PgConfig group) {
        CloneWorkload.Tools tools = Objects.requireNonNull(cluster.tools());
        Outcome made =
                cluster.submit(
                        new VolumeCommand.CreateVolume(
                                "cold",
                                "pool",
                                CHUNK_BYTES,
                                CHUNK_BYTES,
                                512,
                                0,
                                tools.process().id(),
                                -1));
        VolumeId volume = new VolumeId(((Outcome.Applied) made).value());
        FirstChunk.write(cluster, group, volume, CHUNK_BYTES);
        return volume;
    }
}
