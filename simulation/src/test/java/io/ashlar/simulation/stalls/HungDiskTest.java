package io.ashlar.simulation.stalls;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.SlowComponent;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.SteadyLoad;
import io.ashlar.simulation.world.SimDisk;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk that hangs and reports no error (docs/dev/protocol.md, "Hung devices"). */
final class HungDiskTest {
    private static final long SEED = 62;
    private static final long HANGS = 40 * SECOND;
    private static final long SSD_PAUSE_MAX = 2 * SECOND;
    private static final long HDD_PAUSE_MAX = 6 * SECOND;

    private SteadyLoad load;
    private SimulatedCluster cluster;

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, false", "1, true", "2, true"})
    void hostsDoNotWaitForAHungSsd(int node, boolean onlyReads) {
        // Protects hosts from a disk under primaries and secondaries, also those that serve reads.
        start(3, 2);
        NodeId sick = new NodeId(node);
        if (onlyReads) {
            cluster.hangDiskReads(sick, HANGS);
        } else {
            cluster.hangDisk(sick, HANGS);
        }
        assertThat(load.longestWaitIn(8 * SECOND)).isLessThan(SSD_PAUSE_MAX);
        assertThat(groups()).noneMatch(group -> group.members().containsKey(sick));
        assertThat(hungAsSeenBy(node % 3 + 1)).containsExactly(disk(node).id());

        load.stop();
        long index = cluster.newest().index();
        cluster.world().runFor(HANGS - 9 * SECOND);
        assertThat(cluster.newest().index()).as("changes while it hangs").isEqualTo(index);
        assertThat(cluster.world().runUntil(this::isWhole, 15 * SECOND)).isTrue();
        assertThat(hungAsSeenBy(node % 3 + 1)).isEmpty();
        assertThat(disk(node).hasFailed()).isFalse();
    }

    @Test
    void anHddHasMoreTime() {
        // Protects redundancy from a hard disk that retries a sector.
        start(3, 2);
        disk(2).appearAs(DeviceClass.HDD);
        long index = cluster.newest().index();
        disk(2).hang(4 * SECOND);
        cluster.world().runFor(5 * SECOND);
        assertThat(cluster.newest().index()).isEqualTo(index);

        disk(2).hang(HANGS);
        assertThat(load.longestWaitIn(8 * SECOND)).isLessThan(HDD_PAUSE_MAX);
    }

    @Test
    void aNewPrimaryDoesNotWaitForItsOwnDisk() {
        // Protects a reconcile, whose reads may be the first to find that a disk hangs.
        start(3, 1);
        load.onlyWrite();
        cluster.world().runFor(SECOND);
        disk(2).hangReads(HANGS);
        disk(1).hang(HANGS);
        assertThat(load.longestWaitIn(8 * SECOND)).isLessThan(3 * SECOND);
    }

    @Test
    void hostsDoNotWaitForALearnersDisk() {
        // Protects hosts from a learner that commits wait for, and that would join again and again.
        start(3, 2);
        disk(3).hang(2 * SECOND);
        cluster.world().runFor(3 * SECOND);
        assertThat(
                        cluster.world()
                                .runUntil(
                                        () ->
                                                groups().stream()
                                                        .anyMatch(group ->
                                                                group.members().size() == 3),
                                        HANGS))
                .isTrue();
        disk(3).hang(HANGS);
        assertThat(load.longestWaitIn(8 * SECOND)).isLessThan(SSD_PAUSE_MAX);
        assertThat(load.longestWaitIn(8 * SECOND)).isLessThan(100 * MILLI);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noMemberIsRemovedIfAllDisksHang(boolean onlyReads) {
        // Protects redundancy from a stall of storage that all nodes share.
        start(3, 2);
        for (NodeId node : cluster.nodes()) {
            if (onlyReads) {
                cluster.hangDiskReads(node, 15 * SECOND);
            } else {
                cluster.hangDisk(node, 15 * SECOND + node.value() * 50 * MILLI);
            }
        }
        assertThat(cluster.world().runUntil(() -> !isWhole(), 18 * SECOND)).isFalse();
        assertThat(load.longestWaitIn(SECOND)).isLessThan(100 * MILLI);
    }

    @Test
    void aMemberThatThePoolNeedsOnlyGivesUpItsPrimaryRoles() {
        // Protects writes, which a group below its minimum refuses.
        start(3, 3);
        cluster.hangDiskReads(new NodeId(2), HANGS);
        assertThat(load.longestWaitIn(15 * SECOND)).isLessThan(SSD_PAUSE_MAX);
        assertThat(isWhole()).isTrue();
        assertThat(groups()).noneMatch(group -> group.primary().value() == 2);
    }

    @Test
    void aDiskThatStoresNothingIsRemovedLaterEvenIfThePoolNeedsIt() {
        // Protects reads and the rebuild, which would wait forever.
        start(3, 3);
        NodeId sick = new NodeId(2);
        cluster.hangDisk(sick, HANGS);
        assertThat(cluster.world().runUntil(() -> !isWhole(), 9 * SECOND)).isFalse();
        cluster.world().runFor(4 * SECOND);
        assertThat(groups()).noneMatch(group -> group.members().containsKey(sick));
    }

    @Test
    void anIsolatedMemberDoesNotSucceedAHungPrimary() {
        // Protects reads, which a primary without a lease cannot serve.
        start(3, 3);
        NodeId raftless = new NodeId(3);
        cluster.log().handOver(new NodeId(1));
        cluster.nodes().subList(0, 2).forEach(other -> cluster.log().block(other, raftless));
        load.sendFromFirst(2);
        cluster.world().runFor(3 * SECOND);
        cluster.hangDiskReads(new NodeId(1), HANGS);
        cluster.hangDiskReads(new NodeId(2), HANGS);
        assertThat(cluster.world().runUntil(() -> isPrimary(raftless), 4 * SECOND)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 800 * MILLI})
    void aHungPrimaryHandsOverWhileARemovalWaitsForItsFsync(long sinceKillNanos) {
        // Protects pools with cached writes, whose primaries fsync before they remove a member.
        start(CalmOptions.of(SEED, shape(3, 1)).withCached(true));
        load.sendFromFirst(2);
        cluster.world().runFor(SECOND);
        cluster.log().handOver(new NodeId(1));
        cluster.kill(new NodeId(3));
        cluster.world().runFor(sinceKillNanos);
        cluster.hangDisk(new NodeId(2), HANGS);
        cluster.world().runFor(5 * SECOND);
        assertThat(isPrimary(new NodeId(2))).isFalse();
    }

    @Test
    void aBusyDiskIsNotHung() {
        // Protects an overloaded cluster from losing replicas too.
        start(3, 2);
        disk(2).slowDown(700 * MILLI);
        assertThat(cluster.world().runUntil(() -> !isWhole(), 8 * SECOND)).isFalse();
    }

    @Test
    void aPauseOfTheProcessIsNoHang() {
        // Protects a node from staying out of its groups after it has resumed.
        start(3, 2);
        disk(2).hang(400 * MILLI);
        cluster.world().runFor(200 * MILLI);
        cluster.pause(new NodeId(2));
        cluster.world().runFor(5 * SECOND);
        cluster.resume(new NodeId(2));
        assertThat(cluster.world().runUntil(() -> !hungAsSeenBy(2).isEmpty(), 2 * SECOND))
                .isFalse();
    }

    @Test
    void aDiskThatKeepsHangingStaysOutForLonger() {
        // Protects hosts from a pause every few seconds.
        start(3, 2);
        int pauses = 0;
        for (int i = 0; i < 12; i++) {
            disk(2).hang(2 * SECOND);
            pauses += load.longestWaitIn(5 * SECOND) > 500 * MILLI ? 1 : 0;
        }
        assertThat(pauses).isBetween(2, 4);
    }

    private void start(int replicas, int inSyncMin) {
        start(CalmOptions.of(SEED, shape(replicas, inSyncMin)));
    }

    private void start(Options options) {
        load = new SteadyLoad(SEED, options, 3, 40 * MILLI);
        cluster = load.cluster();
    }

    private static Options.Cluster shape(int replicas, int inSyncMin) {
        return new Options.Cluster(3, 1, replicas, inSyncMin, 4);
    }

    private boolean isPrimary(NodeId node) {
        return groups().stream().anyMatch(group -> group.primary().equals(node));
    }

    private Collection<PgConfig> groups() {
        return cluster.newest().placementGroups().values();
    }

    private boolean isWhole() {
        return groups().stream().allMatch(group -> group.members().size() == 3);
    }

    private SimDisk disk(int node) {
        return load.firstDisk(new NodeId(node));
    }

    private List<DeviceId> hungAsSeenBy(int node) {
        return load.groupsOf(new NodeId(node)).latencies().slowness().hangs().verdicts().stream()
                .map(SlowComponent.Device::device)
                .toList();
    }
}
