package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.QueuePolicy;
import io.ashlar.common.DeviceId;
import io.ashlar.common.HostPort;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.version.Build;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeTraits;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.node.QueueShard;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.configuration.NodeLayout;
import io.ashlar.node.configuration.Security;
import io.ashlar.node.configuration.SmartSettings;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FoundingTest {
    private final FakeMetadata metadata = new FakeMetadata();
    private final QueueShard shard = new QueueShard();
    private final List<ClusterCommand.Announce> registered = new ArrayList<>();

    private static NodeConfiguration configuration(int voters) {
        List<NodeConfiguration.Voter> list = new ArrayList<>();
        for (int id = 1; id <= voters; id++) {
            list.add(new NodeConfiguration.Voter(new NodeId(id), new HostPort("127.0.0.1", id)));
        }
        HostPort any = new HostPort("127.0.0.1", 1);
        return new NodeConfiguration(
                Path.of("node.yaml"),
                Fixtures.CLUSTER,
                new NodeId(1),
                "rack-1",
                new NodeConfiguration.Addresses(List.of(any), any, any, any, any, Optional.empty()),
                list,
                true,
                Path.of("metadata"),
                List.of(Path.of("data")),
                java.util.Optional.empty(),
                new NodeConfiguration.FirstPool(64, 3, 2, Compression.LZ4),
                new NodeConfiguration.Log(Path.of("node.log"), "info"),
                new NodeConfiguration.Limits(1L << 40, 1 << 28, 1 << 26, 1 << 26, 85),
                QueuePolicy.AUTO,
                new Security.Unset(),
                Optional.empty(),
                1,
                Duration.ZERO,
                OptionalInt.empty(),
                NodeLayout.NONE,
                SmartSettings.DEFAULT);
    }

    private void start(int voters) {
        new ClusterBootstrap(metadata, configuration(voters), shard).start();
        shard.run();
    }

    private void register(int node) {
        NodeRecord record = Fixtures.node(node, 100 + node);
        var announce =
                new ClusterCommand.Announce(new ClusterCommand.RegisterNode(record), Build.CURRENT);
        metadata.apply(announce);
        registered.add(announce);
    }

    /** Lets the bootstrap finalize, the nodes report their traits, and the bootstrap continue. */
    private void settle() {
        for (int i = 0; i < 3; i++) {
            shard.fireTimers();
        }
        for (ClusterCommand.Announce announce : registered) {
            DeviceId device = metadata.state().nodes().get(announce.node()).devices().getFirst();
            var classes = new TreeMap<>(Map.of(device, DeviceClass.SSD));
            metadata.apply(
                    new ClusterCommand.DescribeNode(announce, new NodeTraits(false, "", classes)));
        }
        shard.fireTimers();
    }

    /** Protects the first placement: it waits for every voter, then spreads over all. */
    @Test
    void waitsForEveryVoterAndMakesThePoolOnce() {
        start(3);
        shard.fireTimers();
        assertThat(metadata.state().clusterId()).isEqualTo(Fixtures.CLUSTER);
        register(1);
        register(2);
        shard.fireTimers();
        shard.fireTimers();
        assertThat(metadata.state().pools()).isEmpty();
        register(3);
        settle();
        assertThat(metadata.state().poolNamed("default")).isPresent();
        assertThat(metadata.state().placementGroups()).hasSize(64);
        assertThat(metadata.state().placementGroups().values())
                .allMatch(group -> group.members().size() == 3);
        int submitted = metadata.submitted.size();
        shard.fireTimers();
        assertThat(metadata.submitted).hasSize(submitted);
    }

    /** Protects small clusters: they get as many replicas as they have nodes. */
    @Test
    void foundsAClusterOfOne() {
        register(1);
        start(1);
        settle();
        assertThat(metadata.state().pools().get(1).replicas()).isEqualTo(1);
        assertThat(metadata.state().pools().get(1).inSyncMin()).isEqualTo(1);
        assertThat(metadata.state().pools().get(1).compression()).isEqualTo(Compression.LZ4);
    }

    /** Protects clusters of two versions: what a log means follows from the log alone. */
    @Test
    void writesTheSettingsAsACommand() {
        ClusterSettings later =
                new ClusterSettings(Duration.ofMinutes(20), 16, true, 1 << 20, 1 << 30);
        new ClusterBootstrap(metadata, configuration(1), later, shard).start();
        shard.run();
        shard.fireTimers();
        assertThat(metadata.submitted)
                .contains(new JobCommand.ChangeSettings(ClusterSettings.VERSION_1, later));
        assertThat(metadata.state().settings()).isEqualTo(later);
    }

    /** Protects what an operator has set before the first pool was made. */
    @Test
    void leavesSettingsThatSomebodyHasChanged() {
        ClusterSettings theirs =
                new ClusterSettings(Duration.ofMinutes(2), 4, true, 1 << 20, 1 << 30);
        metadata.apply(new JobCommand.ChangeSettings(ClusterSettings.VERSION_1, theirs));
        register(1);
        start(1);
        settle();
        assertThat(metadata.state().settings()).isEqualTo(theirs);
        assertThat(metadata.state().poolNamed("default")).isPresent();
    }

    /** Protects against every node founding at the same time. */
    @Test
    void leavesItToTheLeader() {
        metadata.leader = false;
        start(1);
        shard.fireTimers();
        assertThat(metadata.submitted).isEmpty();
    }

    /**
     * Protects a new cluster from needing a finalization: it has the newest version of its nodes.
     */
    @Test
    void beginsWithTheNewestFormatVersionThatAllVotersSupport() {
        for (int node = 1; node <= 3; node++) {
            Command registration = new ClusterCommand.RegisterNode(Fixtures.node(node, 100 + node));
            metadata.apply(new ClusterCommand.Announce(registration, new Build("x", 1, 4 + node)));
        }
        start(3);
        for (int i = 0; i < 4; i++) {
            shard.fireTimers();
        }
        assertThat(metadata.state().isFounded()).as("before the nodes' sites are known").isFalse();
        for (NodeRecord node : metadata.state().servers()) {
            var classes = new TreeMap<>(Map.of(node.devices().getFirst(), DeviceClass.SSD));
            metadata.apply(
                    new ClusterCommand.DescribeNode(
                            new ClusterCommand.Announce(
                                    new ClusterCommand.ReturnNode(node),
                                    new Build("x", 1, 4 + node.id().value())),
                            new NodeTraits(false, "", classes)));
        }
        shard.fireTimers();
        assertThat(metadata.state().isFounded()).isTrue();
        assertThat(metadata.state().versions().active()).isEqualTo(5);
    }

    /** Protects a new cluster from a format version in which this node cannot serve. */
    @Test
    void waitsForAVoterThatRunsAnOldRelease() {
        for (int node = 1; node <= 3; node++) {
            metadata.apply(OldCluster.announce(node, 3 + node));
        }
        start(3);
        for (int i = 0; i < 4; i++) {
            shard.fireTimers();
        }
        assertThat(metadata.state().isFounded()).isFalse();
        assertThat(metadata.state().versions().active()).isEqualTo(1);
    }
}
