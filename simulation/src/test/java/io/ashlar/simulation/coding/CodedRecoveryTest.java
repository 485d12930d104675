package io.ashlar.simulation.coding;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.simulation.OfflineCluster;
import io.ashlar.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A recovery keeps as much of an encoded pool as of a replicated one, and rebuilds its fragments.
 */
final class CodedRecoveryTest {
    private static final long MILLIS = 1_800_000_000_000L;

    @Test
    void aStaleReplicaFindsTheSuccessorsOfItsStripes() {
        var coded = new CodedCluster(5, "2+1", 1);
        NodeId lost = coded.group().primary();
        NodeId stale = coded.secondary();
        List<Fragment> named = coded.stripe(0).fragments();
        coded.cluster.kill(stale);
        coded.run(5);
        coded.contents.write(coded.volume, 0, 100);
        coded.contents.delete(coded.contents.snapshot(coded.volume));
        coded.run(10);
        assertThat(coded.map(0).fragments()).doesNotContainAnyElementsOf(named);

        recover(coded, lost);
        coded.run(10);
        assertThat(unreadable(coded)).isEmpty();

        coded.apply(new ClusterCommand.FinishRecovery());
        coded.run(40);
        assertThat(unreadable(coded)).isEmpty();
    }

    @Test
    void fragmentsOnNodesThatAreDownHideNoSuccessor() {
        var coded = new CodedCluster(9, "2+1", 1);
        NodeId lost = coded.group().primary();
        List<NodeId> down =
                IntStream.range(0, 3)
                        .mapToObj(coded::holder)
                        .filter(coded.nonMembers()::contains)
                        .limit(2)
                        .toList();
        assertThat(down).hasSize(2);
        coded.cluster.kill(coded.secondary());
        coded.run(5);
        down.forEach(coded.cluster.planner()::drain);
        coded.run(10);
        coded.contents.write(coded.volume, 0, 100);
        coded.contents.delete(coded.contents.snapshot(coded.volume));
        coded.run(10);
        assertThat(IntStream.range(0, 3).mapToObj(coded::holder)).doesNotContainAnyElementsOf(down);

        recover(coded, lost);
        down.forEach(coded.cluster::kill);
        coded.run(10);
        coded.contents.write(coded.volume, 0, 100); // The stale replica has lost these.

        assertThat(coded.lostBlocks()).isEmpty();
    }

    /** Those of the blocks that no host has written since the replica became stale. */
    private static List<Integer> unreadable(CodedCluster coded) {
        coded.contents.forget(coded.volume, 0, 100);
        return coded.lostBlocks().stream().filter(block -> block >= 100).toList();
    }

    @Test
    void fragmentsAreRebuiltWhileTheRecoveryIsOpen() {
        var coded = new CodedCluster(5, "2+1", 2);
        NodeId lost =
                IntStream.range(0, 3)
                        .mapToObj(coded::holder)
                        .filter(node -> !coded.group().members().containsKey(node))
                        .findFirst()
                        .orElseThrow();
        coded.rebuildAfter(Duration.ofSeconds(3));

        recover(coded, lost);
        coded.run(30);

        assertThat(coded.cluster.newest().recovery().isOpen()).isTrue();
        assertThat(coded.pool().coding().holdsOn(lost)).isFalse();
        assertThat(coded.health().failuresSurvived()).containsEntry("pool", 1);
        coded.cluster.kill(coded.holder(0));
        assertThat(coded.lostBlocks()).isEmpty();
    }

    /** Stops all nodes, and recovers from a state export and the disks of all but one. */
    static void recover(CodedCluster coded, NodeId lost) {
        SimulatedCluster cluster = coded.cluster;
        ControlState saved = cluster.newest();
        cluster.nodes().forEach(cluster::cutPower);
        List<NodeId> left = cluster.nodes().stream().filter(node -> !node.equals(lost)).toList();
        var export = new SavedState(new StateExport(saved, MILLIS, 1), "an export", true);
        Set<String> volumes =
                saved.volumes().values().stream()
                        .map(VolumeRecord::name)
                        .collect(Collectors.toSet());
        new OfflineCluster(cluster, left).propose(export, MILLIS, volumes).apply();
        var held = List.copyOf(cluster.newest().recovery().held().keySet());
        coded.apply(new ClusterCommand.ReleaseVolumes(held));
        left.forEach(cluster::restart);
    }
}
