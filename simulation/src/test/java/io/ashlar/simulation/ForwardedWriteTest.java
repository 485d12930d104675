package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.wire.ForwardMessage;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The data of a write does not travel back to the member that forwarded it. */
final class ForwardedWriteTest {
    private static final long SEED = 51;

    private final SimulatedCluster cluster = IdleCluster.ofThreeNodes(SEED);
    private final SimWorld world = cluster.world();
    private final List<Class<?>> toSecondary = new ArrayList<>();
    private final ScriptedVolume volume;
    private final PgConfig group;
    private final NodeId secondary;

    ForwardedWriteTest() {
        world.runFor(4 * SimWorld.SECOND);
        volume = new ScriptedVolume(cluster, 1, 16 * Sizes.BLOCK_BYTES);
        world.runFor(SimWorld.SECOND);
        group = cluster.newest().placementGroups().get(volume.groupOf(0));
        secondary =
                group.members().keySet().stream()
                        .filter(node -> !node.equals(group.primary()))
                        .findFirst()
                        .orElseThrow();
        cluster.network()
                .observe((_, to, message) -> {
                    if (to.equals(secondary) && isEntry(message)) {
                        toSecondary.add(message.getClass());
                    }
                });
    }

    private static boolean isEntry(PeerMessage message) {
        return message instanceof GroupMessage.Prepare
                || message instanceof ForwardMessage.PrepareByReference;
    }

    @Test
    void theSenderStoresItsOwnCopy() {
        Payload written = volume.write(secondary, 0);

        assertThat(toSecondary).containsExactly(ForwardMessage.PrepareByReference.class);
        cluster.kill(group.primary());
        assertThat(volume.read(secondary, 0))
                .isInstanceOfSatisfying(
                        PgReply.Done.class, read -> assertThat(read.data()).isEqualTo(written));
    }

    /** Protects the group from waiting for the resend timer when an owner gives a write up. */
    @Test
    void aSenderThatHasDroppedTheRequestGetsTheDataAtOnce() {
        cluster.network().stall(group.primary(), secondary, 400 * SimWorld.MILLI);
        SimNode.Life life = Objects.requireNonNull(cluster.simNode(secondary).life());
        Shard.Cancellable request =
                life.program()
                        .groups()
                        .submit(volume.writeOf(0), life.process().shard("script"), _ -> {});
        assertThat(world.runUntil(() -> !toSecondary.isEmpty(), SimWorld.SECOND)).isTrue();
        request.cancel();
        cluster.planner().scrub(); // any new view removes cancelled requests

        assertThat(world.runUntil(() -> toSecondary.size() > 1, SimWorld.SECOND)).isTrue();
        assertThat(toSecondary)
                .containsExactly(
                        ForwardMessage.PrepareByReference.class, GroupMessage.Prepare.class);
        volume.write(secondary, 0);
        assertThat(cluster.newest().placementGroups().get(group.id()).epoch())
                .isEqualTo(group.epoch());
    }
}
