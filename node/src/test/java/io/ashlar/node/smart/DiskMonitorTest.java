package io.ashlar.node.smart;

import static io.ashlar.node.smart.Reports.health;
import static io.ashlar.node.smart.Reports.nvme;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.Space;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Protects what a node remembers of its disks, and the order and the targets of automatic drains.
 */
class DiskMonitorTest {
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId OTHER = new NodeId(2);
    private static final long GIB = 1L << 30;
    private static final String GOOD = nvme(0, 3, 0);
    private static final String WORN = nvme(0, 95, 0);
    private static final String FAILING = nvme(8, 3, 0);
    private static final String NO_ANSWER =
            Reports.collected(
                    "'smartctl': {'messages': [{'string': 'Read Device Identity failed'}]}");

    @TempDir private Path directory;
    private final FakeMetadata metadata = Fixtures.founded();
    private final Map<Path, List<Path>> disksOfDirectory = new HashMap<>();
    private final List<LocalDevice> devices = new ArrayList<>();
    private final Set<DeviceId> slow = new HashSet<>();
    private long usedBytes = 10 * GIB;
    private long nowMillis = System.currentTimeMillis();
    private DiskMonitor monitor;

    /** Two nodes with four devices each. Device i of this node is on disk "sd" + i. */
    @BeforeEach
    void start() throws IOException {
        for (NodeId node : List.of(SELF, OTHER)) {
            SequencedMap<DeviceId, Long> sizes = new LinkedHashMap<>();
            for (int i = 0; i < 4; i++) {
                sizes.put(id(node, i), 100 * GIB);
            }
            metadata.replaceState(
                    metadata.state()
                            .withNode(Fixtures.node(node.value(), 1).withDeviceBytes(sizes)));
        }
        for (int i = 0; i < 4; i++) {
            devices.add(
                    new LocalDevice(
                            id(SELF, i),
                            Path.of("data" + i),
                            Optional.of(device()),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty()));
            attach(i, "sd" + i);
            report("sd" + i, "S" + i, GOOD);
            setReplica(SELF, i, true);
        }
        restart();
    }

    private ChunkDevice device() {
        return (ChunkDevice)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ChunkDevice.class},
                        (_, method, _) ->
                                method.getName().equals("space")
                                        ? new Space(
                                                100 * GIB,
                                                100 * GIB,
                                                usedBytes,
                                                0,
                                                true,
                                                new Space.FileSystem(0, 0))
                                        : Optional.empty());
    }

    private static DeviceId id(NodeId node, int index) {
        return new DeviceId(new UUID(node.value(), index));
    }

    private void restart() {
        var environment =
                new Environment(
                        System::nanoTime, () -> nowMillis, RandomSource.system(), Nonces.system());
        monitor =
                new DiskMonitor(
                        new SmartReports(directory, disksOfDirectory::get),
                        true,
                        directory,
                        () -> devices,
                        slow::contains,
                        SELF,
                        new ControlAccess(metadata, environment));
    }

    private void attach(int device, String... disks) {
        disksOfDirectory.put(
                Path.of("data" + device), Stream.of(disks).map(directory::resolve).toList());
    }

    private void report(String disk, String serial, String fields) throws IOException {
        write(disk, Reports.collected("'serial_number': '" + serial + "'", fields));
    }

    private void write(String disk, String text) throws IOException {
        Files.writeString(directory.resolve(disk + ".json"), text);
    }

    /** Puts a device's only replica on it, or moves that to another node. */
    private void setReplica(NodeId node, int index, boolean isThere) {
        var member =
                new Member(
                        node, 1, new UUID(0, 0), isThere ? id(node, index) : id(new NodeId(3), 0));
        var group =
                new PgConfig(
                        new PgId(1, 4 * node.value() + index),
                        1,
                        1,
                        node,
                        new TreeMap<>(Map.of(node, member)),
                        node,
                        new TreeSet<>(Set.of(node)),
                        1,
                        1);
        metadata.replaceState(metadata.state().withGroup(group));
    }

    /** The serial number and the status of each disk of device 0, after a refresh. */
    private List<String> seen() {
        monitor.refresh();
        return monitor.disks(id(SELF, 0)).stream()
                .map(disk -> disk.serial() + " " + disk.status())
                .toList();
    }

    /** This node's draining devices, after a refresh. */
    private List<Integer> draining() {
        monitor.refresh();
        return IntStream.range(0, 4)
                .filter(i -> metadata.state().nodes().get(SELF).isDraining(id(SELF, i)))
                .boxed()
                .toList();
    }

    @Test
    void aFailingDiskThatStopsAnsweringStaysFailing() throws IOException {
        report("sd0", "S0", FAILING);
        seen();

        for (String text :
                List.of(NO_ANSWER, Reports.collected("'serial_number': 'S0'"), "{", "")) {
            write("sd0", text);
            assertThat(seen()).as(text).containsExactly("S0 FAILING");
        }
        write("sd0", NO_ANSWER);
        seen();
        assertThat(monitor.disks(id(SELF, 0)).getFirst().unanswered())
                .isEqualTo("Read Device Identity failed");
    }

    @Test
    void aVerdictOutlastsARebootThatRenamesTheDisk() throws IOException {
        report("sd0", "S0", WORN);
        seen();

        attach(0, "sdz");
        restart();

        assertThat(seen()).containsExactly("S0 WORN");
        assertThat(monitor.disks(id(SELF, 0)).getFirst().name()).isEqualTo("sdz");
    }

    @Test
    void aHealthyDiskThatLeavesTheBusKeepsItsSerialNumber() {
        seen();
        attach(0);
        assertThat(seen()).containsExactly("S0 UNKNOWN");
        attach(0, "sd0");
        assertThat(seen()).containsExactly("S0 OK");
    }

    @Test
    void aDiskThatLeavesAnArrayIsListedUntilItIsReplaced() throws IOException {
        attach(0, "sd0", "sdx");
        report("sd0", "S0", FAILING);
        report("sdx", "X", GOOD);
        seen();

        attach(0, "sdx");
        assertThat(seen()).containsExactly("S0 FAILING", "X OK");
        attach(0, "sdx", "sdy");
        report("sdy", "Y", GOOD);
        assertThat(seen()).containsExactly("Y OK", "X OK");
    }

    @Test
    void aDiskThatWasRemovedForGoodIsForgottenAfterAWeek() throws IOException {
        attach(0, "sd0", "sdx");
        report("sdx", "X", WORN);
        seen();
        attach(0, "sd0");

        nowMillis += Duration.ofDays(6).toMillis();
        assertThat(seen()).hasSize(2);
        nowMillis += Duration.ofDays(2).toMillis();
        assertThat(seen()).containsExactly("S0 OK");
    }

    @Test
    void onlyACompleteReportImprovesAVerdict() throws IOException {
        report("sd0", "S0", health(true) + ", " + Reports.selfTests("standard", 1, 5));
        seen();

        report("sd0", "S0", health(true) + ", 'smartctl': {'exit_status': 4}");
        assertThat(seen()).containsExactly("S0 FAILING");
        report("sd0", "S0", health(true));
        assertThat(seen()).containsExactly("S0 OK");
    }

    @Test
    void wearThatWrapsAroundStaysWear() throws IOException {
        report("sd0", "S0", health(true) + ", " + Reports.wear(254));
        seen();

        for (int percent : List.of(255, 0, 1)) {
            report("sd0", "S0", health(true) + ", " + Reports.wear(percent));
            assertThat(seen()).containsExactly("S0 WORN");
        }
    }

    @Test
    void theGuessOfAnEarlierReleaseIsDropped() throws IOException {
        write(
                "disks",
                "{'%s': {'wasDrained': false, 'disks': [{'name': 'sd0', 'serial': 'S0', 'status': 'WORN', 'wearPercent': 99}]}}"
                        .formatted(id(SELF, 0).value())
                        .replace('\'', '"'));
        report("sd0", "S0", GOOD + ", 'smartctl': {'exit_status': 4}");
        restart();

        assertThat(monitor.disks(id(SELF, 0))).hasSize(1);
        assertThat(seen()).containsExactly("S0 OK");
    }

    @Test
    void aBatchAtItsRatedWearIsNotDrained() throws IOException {
        report("sd0", "S0", nvme(4, 100, 0));
        report("sd1", "S1", nvme(4, 101, 0));
        assertThat(draining()).isEmpty();
    }

    @Test
    void failingDisksAreDrainedOneAfterAnother() throws IOException {
        report("sd0", "S0", FAILING);
        report("sd1", "S1", FAILING);

        assertThat(draining()).containsExactly(0);
        restart();
        assertThat(draining()).containsExactly(0);
        setReplica(SELF, 0, false);
        assertThat(draining()).containsExactly(0, 1);
    }

    @Test
    void aDrainWaitsForThatOfAnotherNode() throws IOException {
        setReplica(OTHER, 0, true);
        metadata.lag(new ClusterCommand.DrainDevice(OTHER, id(OTHER, 0), true));
        report("sd0", "S0", FAILING);

        assertThat(draining()).isEmpty();
        setReplica(OTHER, 0, false);
        assertThat(draining()).containsExactly(0);
    }

    @Test
    void aDrainThatBeganTogetherWithAnotherIsWithdrawn() throws IOException {
        setReplica(OTHER, 0, true);
        metadata.interpose(new ClusterCommand.DrainDevice(OTHER, id(OTHER, 0), true));
        report("sd0", "S0", FAILING);

        assertThat(draining()).isEmpty();
        setReplica(OTHER, 0, false);
        assertThat(draining()).containsExactly(0);
    }

    @Test
    void aDrainNeedsRoomOnHealthyDisks() throws IOException {
        usedBytes = 60 * GIB;
        report("sd0", "S0", FAILING);
        report("sd1", "S1", WORN);
        report("sd2", "S2", WORN);

        assertThat(draining()).isEmpty();
        report("sd2", "NEW", GOOD);
        assertThat(draining()).containsExactly(0);
    }

    @Test
    void unhealthyDisksGetNoReplicasOfARunningDrain() throws IOException {
        report("sd0", "S0", FAILING);
        report("sd1", "S1", WORN);
        report("sd2", "S2", FAILING);
        monitor.refresh();
        assertThat(monitor.isAvoided(id(SELF, 2))).isTrue();
        assertThat(monitor.isAvoided(id(SELF, 1))).isFalse();

        restart();
        assertThat(monitor.unfitForDrain()).containsOnly(id(SELF, 0), id(SELF, 1), id(SELF, 2));
    }

    @Test
    void aDrainIsNotOverWhileItsReplicasAreOutOfSync() throws IOException {
        report("sd0", "S0", FAILING);
        report("sd1", "S1", WORN);
        report("sd2", "S2", FAILING);
        monitor.refresh();

        PgConfig inSync = metadata.state().placementGroups().get(new PgId(1, 4));
        var other = new Member(OTHER, 1, new UUID(0, 0), id(OTHER, 3));
        metadata.replaceState(
                metadata.state()
                        .withGroup(
                                new PgConfig(
                                        inSync.id(),
                                        2,
                                        2,
                                        OTHER,
                                        new TreeMap<>(Map.of(OTHER, other)),
                                        OTHER,
                                        new TreeSet<>(Set.of(SELF, OTHER)),
                                        1,
                                        1)));
        assertThat(draining()).containsExactly(0);
        metadata.replaceState(metadata.state().withGroup(inSync));
        monitor.refresh();
        assertThat(monitor.unfitForDrain()).contains(id(SELF, 1));
    }

    @Test
    void aDrainWithoutRoomIsReportedAndItsDiskGetsNoMoreReplicas() throws IOException {
        report("sd0", "S0", FAILING);
        report("sd1", "S1", WORN);
        report("sd2", "S2", WORN);
        slow.add(id(SELF, 3));

        assertThat(draining()).isEmpty();
        assertThat(monitor.unfitForDrain()).containsOnly(id(SELF, 0));
        assertThat(monitor.blockedDrains()).containsOnlyKeys(id(SELF, 0));
        slow.clear();
        assertThat(draining()).containsExactly(0);
        assertThat(monitor.blockedDrains()).isEmpty();
    }

    @Test
    void theOperatorsDecisionsStand() throws IOException {
        report("sd0", "S0", FAILING);
        report("sd1", "S1", WORN);
        monitor.refresh();

        metadata.apply(new ClusterCommand.DrainDevice(SELF, id(SELF, 0), false));
        assertThat(draining()).isEmpty();
        metadata.apply(new ClusterCommand.DrainDevice(SELF, id(SELF, 0), true));
        monitor.refresh();
        assertThat(monitor.unfitForDrain()).doesNotContain(id(SELF, 1));
    }

    @Test
    void aDrainStartsOnceThereIsALeader() throws IOException {
        report("sd0", "S0", FAILING);
        metadata.losesLeaderAtNextCommand = true;
        assertThat(draining()).isEmpty();

        metadata.losesLeaderAtNextCommand = false;
        metadata.inTouch = true;
        assertThat(draining()).containsExactly(0);
    }
}
