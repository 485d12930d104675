package io.ashlar.simulation.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.VolumeProgram;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.initiator.HostStyle;
import io.ashlar.simulation.world.ControlFlaw;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.rules.FenceRules;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * The leader of the control plane is cut off together with another node, and takes itself for the
 * leader for a while. It owns a volume whose copies are all on its side, so its hosts notice
 * nothing; the others give the volume to another owner.
 */
final class CutOffLeaderTest {
    private static final int SEEDS = 12;

    @Test
    void anOwnerThatIsNoneAnyMoreAnswersNoAbort() {
        // Protects hosts from an abort that the new owner has never heard of.
        assertThat(violations(ControlFlaw.NONE)).isEmpty();
    }

    @Test
    void itWouldIfALeaderReadByItself() {
        // Protects the test above: a read index that no majority has confirmed is not enough.
        assertThat(violations(ControlFlaw.UNCONFIRMED_READS)).isNotEmpty().containsOnly("H3");
    }

    private static List<String> violations(ControlFlaw flaw) {
        return LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> run(seed, flaw))
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> run(long seed, ControlFlaw flaw) {
        Options drawn = Options.random(seed).on(5, 2, 1, 1).withEndWithPowerCut(false);
        Options options =
                drawn.under(
                                drawn.load()
                                        .from(HostStyle.NVME_WITH_ABORT)
                                        .busy(8, 10 * SimWorld.MILLI, 0.5, 5 * SimWorld.MILLI))
                        .with(drawn.log().withFlaw(flaw));
        // The owner must still serve its hosts when it has been replaced.
        SimulatedCluster cluster =
                new SimulatedCluster(
                        seed,
                        options,
                        new VolumeProgram(
                                new ReplicationProgram(
                                        PgRules.without(
                                                PgRules.Rule.DEAF_IS_SILENT,
                                                PgRules.Rule.RELEASE_ENDS_LEASES),
                                        ReplicationProgram.settings(seed)),
                                FenceRules.without(FenceRules.Rule.ISOLATION_CLOSES_PATHS),
                                SessionRules.ALL),
                        false);
        SimWorld world = cluster.world();
        world.runFor(3 * SimWorld.SECOND);
        VolumeId volume = cluster.volumes().getFirst();
        PgConfig group = cluster.log().newest().placementGroups().values().iterator().next();
        List<NodeId> here = new ArrayList<>(group.members().keySet());
        NodeId owner = here.getFirst();
        cluster.log().handOver(owner);
        cluster.moveOwner(volume, owner);
        world.runUntil(() -> cluster.owner(volume).equals(owner), 20 * SimWorld.SECOND);
        world.runFor(2 * SimWorld.SECOND);
        for (NodeId there : cluster.nodes()) {
            if (!here.contains(there)) {
                for (NodeId one : here) {
                    cluster.network().cut(one, there);
                    cluster.network().cut(there, one);
                }
            }
        }
        try {
            world.runFor(8 * SimWorld.SECOND);
            return List.of();
        } catch (Violation violation) {
            return List.of(violation.invariant());
        }
    }
}
