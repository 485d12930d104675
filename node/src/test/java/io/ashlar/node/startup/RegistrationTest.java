package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControllerRanges;
import io.ashlar.node.QueueShard;
import io.ashlar.node.configuration.NodeLayout;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RegistrationTest {
    private final FakeMetadata metadata = new FakeMetadata();
    private final QueueShard shard = new QueueShard();
    private final List<OperatorException> fatal = new ArrayList<>();

    private boolean isTooOld;

    private Runnable start(UUID cluster) {
        Runnable end =
                new Registration(
                                metadata,
                                cluster,
                                Fixtures.node(1, 101),
                                List.of(),
                                NodeLayout.NONE,
                                Map::of,
                                shard,
                                fatal::add,
                                () -> isTooOld = true)
                        .start();
        shard.run();
        return end;
    }

    /** Protects a node that starts before there is a leader: it repeats until the view shows it. */
    @Test
    void repeatsUntilTheViewShowsIt() {
        metadata.inTouch = false;
        start(Fixtures.CLUSTER);
        shard.fireTimers();
        shard.fireTimers();
        assertThat(metadata.state().nodes()).isEmpty();
        metadata.inTouch = true;
        shard.fireTimers();
        assertThat(metadata.state().nodes()).hasSize(1);
        int submitted = metadata.submitted.size();
        shard.fireTimers();
        shard.fireTimers();
        assertThat(metadata.submitted).hasSize(submitted);
        assertThat(fatal).isEmpty();
    }

    /** Protects volumes from an owner that is up and sees nothing: only who follows registers. */
    @Test
    void registersWhenItsViewHasCaughtUp() {
        metadata.inTouch = false;
        start(Fixtures.CLUSTER);
        shard.fireTimers();
        assertThat(metadata.submitted).isEmpty();
    }

    /** Protects the same from a node that was removed while it was down. */
    @Test
    void givesUpWithAReasonWhenItsNodeHasBeenRemoved() {
        metadata.apply(new ClusterCommand.RegisterNode(Fixtures.node(1, 100)));
        metadata.lag(new ClusterCommand.RemoveNode(new NodeId(1)));
        start(Fixtures.CLUSTER);
        assertThat(fatal).hasSize(1);
        assertThat(fatal.getFirst()).hasMessageContaining("node1 was removed from the cluster");
        assertThat(metadata.state().nodes()).isEmpty();
    }

    /** Protects groups from a device that has failed: the cluster learns that it is gone. */
    @Test
    void registersAgainWithoutADeviceThatHasFailed() {
        Registration registration =
                new Registration(
                        metadata,
                        Fixtures.CLUSTER,
                        Fixtures.node(1, 101),
                        List.of(),
                        NodeLayout.NONE,
                        Map::of,
                        shard,
                        fatal::add,
                        () -> isTooOld = true);
        registration.start();
        shard.run();
        shard.fireTimers();
        registration.updateDevices(new LinkedHashMap<>());
        shard.run();
        shard.fireTimers();
        NodeRecord node = metadata.state().nodes().get(new NodeId(1));
        assertThat(node.devices()).isEmpty();
        assertThat(node.incarnation()).isEqualTo(101);
        assertThat(fatal).isEmpty();
    }

    /** Protects against two processes that play one node: the one that was replaced goes. */
    @Test
    void givesUpWhenAnotherProcessRegistersAsThisNode() {
        start(Fixtures.CLUSTER);
        assertThat(metadata.state().nodes()).hasSize(1);
        metadata.apply(new ClusterCommand.RegisterNode(Fixtures.node(1, 202)));
        shard.run();
        assertThat(fatal).hasSize(1);
        assertThat(fatal.getFirst()).hasMessageContaining("another process has registered");
    }

    /** Protects against a node of another cluster that was given the wrong voters. */
    @Test
    void givesUpInAnotherCluster() {
        metadata.apply(new ClusterCommand.InitializeCluster(new UUID(9, 9)));
        start(Fixtures.CLUSTER);
        assertThat(fatal).hasSize(1);
        assertThat(metadata.state().nodes()).isEmpty();
    }

    /** Protects the NVMe paths of a node whose id is 63 above another's. */
    @Test
    void claimsControllerIdsIfItsIdGivesItNone() {
        NodeRecord node = Fixtures.node(64, 164).withNvme("192.0.2.64:4420");
        new Registration(
                        metadata,
                        Fixtures.CLUSTER,
                        node,
                        List.of(),
                        NodeLayout.NONE,
                        Map::of,
                        shard,
                        fatal::add,
                        () -> isTooOld = true)
                .start();
        settle();
        assertThat(ControllerRanges.of(metadata.state(), node.id())).hasValue(63);
    }

    /** Protects an orderly stop: nothing is submitted after it. */
    @Test
    void endsWhenToldTo() {
        Runnable end = start(Fixtures.CLUSTER);
        end.run();
        shard.run();
        metadata.apply(new ClusterCommand.RegisterNode(Fixtures.node(1, 202)));
        shard.run();
        assertThat(fatal).isEmpty();
    }

    /** Protects a finalized cluster from a build that lacks its formats. */
    @Test
    void givesUpWhenTheClusterHasANewerFormatVersion() {
        int newer = Build.CURRENT.newestFormat() + 1;
        Command registration = new ClusterCommand.RegisterNode(Fixtures.node(1, 100));
        metadata.apply(new ClusterCommand.Announce(registration, new Build("newer", 1, newer)));
        metadata.apply(new ClusterCommand.FinalizeUpgrade(newer));
        start(Fixtures.CLUSTER);
        assertThat(fatal).hasSize(1);
        assertThat(fatal.getFirst()).hasMessageContaining("uses format version " + newer);
        assertThat(metadata.state().nodes().get(new NodeId(1)).incarnation()).isEqualTo(100);
    }

    /**
     * Protects a new cluster from a command that it refuses, and discovery from outdated portals.
     */
    @Test
    void rdmaPortalsFollowTheConfigurationOnceANewClusterHasFinalized() {
        List<String> portals = List.of("192.0.2.1:4420");
        Runnable end =
                new Registration(
                                metadata,
                                Fixtures.CLUSTER,
                                Fixtures.node(1, 100),
                                portals,
                                NodeLayout.NONE,
                                Map::of,
                                shard,
                                fatal::add,
                                () -> isTooOld = true)
                        .start();
        settle();
        assertThat(rdmaPortals()).isEmpty();
        assertThat(metadata.submitted).noneMatch(ClusterCommand.SetRdmaPortals.class::isInstance);

        metadata.apply(new ClusterCommand.FinalizeUpgrade(FormatVersion.PREVIOUS.number()));
        settle();
        assertThat(rdmaPortals()).isEqualTo(portals);
        end.run();
        settle();
        metadata.apply(
                new ClusterCommand.Announce(
                        new ClusterCommand.ReturnNode(Fixtures.node(1, 99)), Build.CURRENT));
        assertThat(rdmaPortals()).isEqualTo(portals);

        start(Fixtures.CLUSTER);
        settle();
        assertThat(rdmaPortals()).isEmpty();
        assertThat(fatal).isEmpty();
    }

    /** Protects old data from a data path that no longer writes its formats. */
    @Test
    void doesNotRegisterInAClusterThatIsTooOldToServe() {
        OldCluster.found(metadata, 4);
        start(Fixtures.CLUSTER);
        settle();
        assertThat(isTooOld).isTrue();
        assertThat(metadata.submitted).isEmpty();
    }

    /** Protects a node whose view is old only because it has not caught up. */
    @Test
    void registersIfTheClusterHasFinalizedMeanwhile() {
        OldCluster.found(metadata, 4);
        metadata.lag(
                OldCluster.announce(1, 5),
                OldCluster.announce(2, 5),
                OldCluster.announce(3, 5),
                new ClusterCommand.FinalizeUpgrade(5));
        start(Fixtures.CLUSTER);
        settle();
        assertThat(isTooOld).isFalse();
        assertThat(metadata.state().isRegistered(Fixtures.node(1, 101).process())).isTrue();
    }

    private List<String> rdmaPortals() {
        return metadata.state().nodes().get(new NodeId(1)).addresses().nvmeRdmaPortals();
    }

    private void settle() {
        for (int i = 0; i < 3; i++) {
            shard.run();
            shard.fireTimers();
        }
    }
}
