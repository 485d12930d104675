package io.ashlar.metadata.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.History;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.StateExport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which devices and which state a recovery takes, on two servers and a witness. */
class RecoveryProposalTest {
    private static final long NOW = 1_800_000_000_000L;

    private final Fixture cluster = new Fixture();
    private final VolumeId db;
    private final ControlState state;

    RecoveryProposalTest() {
        cluster.applied(new ClusterCommand.InitializeCluster(Fixture.CLUSTER));
        cluster.applied(Fixture.server(1, "", DeviceClass.SSD));
        cluster.applied(Fixture.server(2, "", DeviceClass.SSD));
        cluster.applied(Fixture.witness(3, ""));
        var group = new Placement(new NodeId(1), Fixture.nodes(1, 2));
        cluster.applied(new ClusterCommand.CreatePool("p", 2, 1, Collections.nCopies(4, group)));
        db = new VolumeId(cluster.applied(cluster.volume("db", 0)));
        state = cluster.state().at(50).withHistory(History.NONE.beginning(2, 20, 111));
    }

    /** Records the steps. */
    private static final class Nodes implements Participants {
        final List<Inventory> all;
        final List<String> steps = new ArrayList<>();
        List<Survey.Replica> replicas = List.of();
        Set<DeviceId> opened = Set.of();
        ControlState first;
        boolean isFull;

        Nodes(Inventory... all) {
            this.all = List.of(all);
        }

        @Override
        public List<Inventory> inventories() {
            return all;
        }

        @Override
        public List<Survey> survey(Set<DeviceId> devices) {
            opened = devices;
            return all.stream()
                    .map(node -> {
                        LinkedHashMap<DeviceId, Long> own = new LinkedHashMap<>();
                        node.usable()
                                .map(Inventory.Device::id)
                                .filter(devices::contains)
                                .forEach(id -> own.put(id, 1L << 40));
                        var found =
                                replicas.stream()
                                        .filter(each -> own.containsKey(each.device()))
                                        .toList();
                        return new Survey(node.node().withDeviceBytes(own), "", found);
                    })
                    .toList();
        }

        @Override
        public void prepare(ControlState state) {
            if (isFull) {
                throw new IllegalStateException("the metadata disk is full");
            }
        }

        @Override
        public void stamp(NodeId node, long generation, Set<DeviceId> devices) {
            steps.add("stamp " + node.value());
        }

        @Override
        public void begin(ControlState state, Set<DeviceId> devices) {
            steps.add("begin");
            first = state;
        }
    }

    private DeviceId deviceOf(int node) {
        return state.nodes().get(new NodeId(node)).devices().getFirst();
    }

    /** A node with a Raft log and exports of this state, or with neither. */
    private Inventory node(int id, ControlState own, Stamp stamp) {
        NodeRecord record = state.nodes().get(new NodeId(id));
        Optional<StateExport> export =
                Optional.ofNullable(own).map(each -> new StateExport(each, 1000, 2));
        Timeline timeline = own == null ? Timeline.NONE : own.timeline();
        return new Inventory(
                record.withDeviceBytes(new LinkedHashMap<>()),
                export.map(each -> new SavedState(each, "the log of " + id, false)),
                timeline,
                record.devices().stream()
                        .map(device ->
                                new Inventory.Device(
                                        device,
                                        Inventory.Condition.USABLE,
                                        "/disk",
                                        stamp,
                                        timeline,
                                        export.map(
                                                each -> new SavedState(each, "an export", false))))
                        .toList());
    }

    private Inventory node(int id) {
        return node(id, state, Stamp.of(0));
    }

    private static RecoveryProposal propose(Nodes nodes, String keep, String... lost) {
        return new RecoveryProposal(
                nodes,
                new Choices(
                        Set.of(lost), Optional.ofNullable(keep), Set.of(), false, Optional.empty()),
                NOW);
    }

    private ControlState recovered() {
        var nodes = new Nodes(node(1), node(3));
        propose(nodes, null, "2").apply();
        return nodes.first;
    }

    @Test
    void aHarmlessCaseNeedsNoConsentAndBeginsAfterAllStamps() {
        var nodes = new Nodes(node(2), node(1), node(3));
        propose(nodes, null).apply();
        assertThat(nodes.steps).containsExactly("stamp 1", "stamp 3", "begin");
        assertThat(nodes.first.recovery().held()).isEmpty();
    }

    @Test
    void noNodeIsStampedIfTheFirstCannotStoreTheState() {
        var nodes = new Nodes(node(1), node(2), node(3));
        nodes.isFull = true;
        assertThatThrownBy(propose(nodes, null)::apply).hasMessageContaining("full");
        assertThat(nodes.steps).isEmpty();
    }

    @Test
    void chunksInAnUnknownPoolNeedAConsentThatNamesTheirVolumes() {
        var nodes = new Nodes(node(1), node(2), node(3));
        var layers =
                List.of(
                        new Survey.Layer(db, 2, 0, false),
                        new Survey.Layer(new VolumeId(77), 1, 0, false));
        nodes.replicas =
                List.of(new Survey.Replica(new PgId(9, 0), deviceOf(1), 1, 9, 9, false, layers, 0));
        assertThat(propose(nodes, null).missingConsents())
                .contains("--accept-loss db,recovered-77");
    }

    @Test
    void anUnknownVolumeOnAReplicaThatIsGivenUpNeedsAConsent() {
        var nodes = new Nodes(node(1), node(2), node(3));
        PgId group = state.placementGroups().firstKey();
        long epoch = state.placementGroups().get(group).epoch();
        var layers = List.of(new Survey.Layer(new VolumeId(77), 1, 0, false));
        nodes.replicas =
                List.of(
                        new Survey.Replica(group, deviceOf(1), epoch, 9, 9, false, List.of(), 0),
                        new Survey.Replica(group, deviceOf(2), epoch + 1, 20, 20, true, layers, 0));
        assertThat(propose(nodes, null).volumesWithLoss()).contains("recovered-77");
    }

    @Test
    void aRecordedDivergenceOutlastsTheTrimmingOfTheTimeline() {
        History history = state.history();
        for (int term = 3; term < 3 + Timeline.SEGMENTS_MAX; term++) {
            history = history.beginning(term, 100 + term, term);
        }
        Timeline trimmed = state.at(1000).withHistory(history).timeline();
        assertThat(trimmed.divergesFrom(diverged().timeline())).isFalse();
        assertThat(trimmed.divergesFrom(diverged().timeline().ended())).isTrue();
        assertThat(diverged().timeline().divergesFrom(diverged().timeline().ended())).isFalse();
    }

    @Test
    void aBackupOfARecoveredClusterIsUsedForDisksWithoutStampsAndExports() {
        var nodes = new Nodes(node(1, null, Stamp.of(0)), node(2, null, Stamp.of(0)));
        var backup = Optional.of(new StateExport(recovered(), 1000, 2));
        var choices = new Choices(Set.of("3"), Optional.empty(), Set.of("*"), false, backup);
        assertThat(new RecoveryProposal(nodes, choices, NOW).missingConsents())
                .containsExactly("--accept-old-state");
    }

    @Test
    void nothingIsOpenedUntilAllThatIsMissingIsNamed() {
        var nodes = new Nodes(node(1), node(2).without(_ -> true));
        assertThatThrownBy(() -> propose(nodes, null))
                .isInstanceOf(RecoveryRefusal.class)
                .hasMessageContainingAll(
                        "node 3, which does not answer", "device " + deviceOf(2) + " of node 2");
        assertThatThrownBy(() -> propose(nodes, null, "3"))
                .hasMessageContaining("--lost " + deviceOf(2));
        assertThatThrownBy(() -> propose(nodes, null, "1", "2", "3"))
                .hasMessageContaining("'1' is neither");
        assertThatThrownBy(() -> propose(nodes, null, "2", "3", "7"))
                .hasMessageContaining("'7' is neither");
        assertThat(nodes.opened).isEmpty();

        propose(nodes, null, "2", "3");
        assertThat(nodes.opened).containsExactly(deviceOf(1));
    }

    @Test
    void aDeviceThatIsNamedAsLostIsNotOpened() {
        var nodes = new Nodes(node(1), node(2), node(3));
        propose(nodes, null, deviceOf(2).toString()).apply();
        assertThat(nodes.opened).containsExactly(deviceOf(1));
    }

    @Test
    void withoutTheWitnessAndTheOtherServerEveryVolumeMayLackWrites() {
        var alone = new Nodes(node(1));
        RecoveryProposal proposal = propose(alone, null, "2", "3");
        assertThatThrownBy(proposal::apply).hasMessageContaining("--accept-loss db");
        assertThat(alone.steps).isEmpty();

        new RecoveryProposal(
                        alone,
                        new Choices(
                                Set.of("2", "3"),
                                Optional.empty(),
                                Set.of("db"),
                                false,
                                Optional.empty()),
                        NOW)
                .apply();
        assertThat(alone.first.recovery().held().get(db)).containsExactly(Hold.LOST_WRITES);
    }

    @Test
    void eitherOfThemIsEnough() {
        assertThat(propose(new Nodes(node(1), node(3)), null, "2").missingConsents()).isEmpty();
        assertThat(propose(new Nodes(node(1), node(2)), null, "3").missingConsents()).isEmpty();
    }

    @Test
    void aReinstalledNodeAndAWitnessOfAnotherHistoryProveNothing() {
        assertThat(
                        propose(new Nodes(node(1), node(3, null, Stamp.of(0))), null, "2")
                                .volumesWithLoss())
                .containsExactly("db");
        assertThat(
                        propose(new Nodes(node(1), node(2, null, Stamp.of(0))), null, "3")
                                .volumesWithLoss())
                .containsExactly("db");
        assertThat(
                        propose(new Nodes(node(1), node(3, state.at(30), Stamp.of(0))), null, "2")
                                .volumesWithLoss())
                .isEmpty();
        assertThat(
                        propose(new Nodes(node(1), node(3, diverged(), Stamp.of(0))), null, "2")
                                .volumesWithLoss())
                .containsExactly("db");
    }

    private ControlState diverged() {
        return state.at(30).withHistory(History.NONE.beginning(2, 20, 222));
    }

    @Test
    void ofTwoHistoriesOnlyTheNamedOneIsOpened() {
        for (Inventory other :
                List.of(node(2, diverged(), Stamp.of(0)), node(2, recovered(), Stamp.of(NOW)))) {
            var nodes = new Nodes(node(1), other, node(3));
            assertThatThrownBy(() -> propose(nodes, null))
                    .hasMessageContainingAll("--keep", "node 1: ", "node 2: ", "[db]");
            assertThatThrownBy(() -> propose(nodes, "3")).hasMessageContaining("--keep");
            assertThat(nodes.opened).isEmpty();

            assertThat(propose(nodes, "1").report())
                    .contains("Foreign, and left unchanged: node 2");
            assertThat(nodes.opened).containsExactly(deviceOf(1));
            propose(nodes, deviceOf(2).toString());
            assertThat(nodes.opened).containsExactly(deviceOf(2));
        }
    }

    @Test
    void anInterruptedRecoveryLeavesOneHistory() {
        Inventory stamped = node(2, state, Stamp.of(0).planning(NOW));
        for (Inventory founder : List.of(node(1), node(1, recovered(), Stamp.of(NOW)))) {
            var nodes = new Nodes(founder, stamped, node(3));
            propose(nodes, null).apply();
            assertThat(nodes.opened).containsExactlyInAnyOrder(deviceOf(1), deviceOf(2));
            assertThat(nodes.first.recovery().generation()).isGreaterThan(NOW);
        }
    }

    @Test
    void aListedDeviceIsNotReportedAsForeignIfItAlsoBelongsToTheOtherHistory() {
        Inventory founder = node(2, recovered(), Stamp.of(0).planning(NOW));
        var nodes = new Nodes(node(1), founder, node(3));

        assertThat(propose(nodes, "1").report()).doesNotContain("Foreign");
        assertThat(nodes.opened).containsExactlyInAnyOrder(deviceOf(1), deviceOf(2));
        assertThat(propose(nodes, "2").report()).contains("Foreign, and left unchanged: node 1: ");
        assertThat(nodes.opened).containsExactly(deviceOf(2));
    }

    @Test
    void aDeviceThatWasUsedAgainHasLeftThePlannedGeneration() {
        List<Stamp> written = new ArrayList<>();
        Stamp.of(0).planning(NOW).enter(0, written::add, () -> written.add(null));
        assertThat(written).containsExactly(Stamp.of(0));

        written.clear();
        Stamp.of(0).planning(NOW).enter(NOW, written::add, () -> written.add(null));
        assertThat(written).containsExactly(Stamp.of(NOW).planning(NOW), null, Stamp.of(NOW));
    }

    @Test
    void lostFragmentsAndAnOldStateEachNeedTheirConsent() {
        var nodes = new Nodes(node(1, null, Stamp.of(0)), node(2, null, Stamp.of(0)));
        assertThatThrownBy(() -> propose(nodes, null)).hasMessageContaining("--backup");

        var backup = Optional.of(new StateExport(state, 1000, 2));
        var old =
                new RecoveryProposal(
                        nodes,
                        new Choices(Set.of("3"), Optional.empty(), Set.of("db"), false, backup),
                        NOW);
        assertThat(old.missingConsents()).containsExactly("--accept-old-state");

        var coded = new Nodes(node(1), node(2), node(3));
        PgId group = state.volume(db).placementGroup(0, state.pools().get(1));
        long epoch = state.placementGroups().get(group).epoch();
        coded.replicas =
                List.of(
                        new Survey.Replica(
                                group,
                                deviceOf(1),
                                epoch,
                                9,
                                9,
                                false,
                                List.of(new Survey.Layer(db, 1, 0, true)),
                                0));
        assertThat(propose(coded, null).missingConsents()).containsExactly("--accept-loss db");
        assertThat(propose(coded, null).report()).contains("volume db: encoded blocks");
    }
}
