package io.ashlar.simulation;

import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.simulation.world.SimWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * R10: a volume that restored disks have left inconsistent is held (docs/dev/protocol.md, "Restored
 * clusters").
 */
final class RestoredClusterTest {
    private static final Options.Cluster FOUR = new Options.Cluster(4, 1, 3, 2, 8);
    private static final List<Options.Cluster> SHAPES =
            List.of(
                    FOUR,
                    new Options.Cluster(5, 2, 3, 2, 8),
                    new Options.Cluster(8, 1, 3, 2, 16),
                    new Options.Cluster(3, 1, 3, 2, 4),
                    Options.Cluster.twoServers(1, 4),
                    Options.Cluster.twoSites(3, 8));

    private RollbackRun run;

    @Test
    void anInconsistentVolumeIsHeldBeforeAllItsGroupsServe() {
        restoreAll(1, FOUR, PgRules.ALL);
        run.cluster.nodes().forEach(run.cluster::restart);

        assertThat(run.cluster.world().runUntil(this::isHeld, 10 * SECOND)).isTrue();

        assertThat(run.cluster.newest().placementGroups().keySet())
                .anyMatch(pg ->
                        run.cluster.lives().stream()
                                .noneMatch(life -> life.program().holdsFullLease(pg)));
        run.cluster.world().runFor(10 * SECOND);
        assertThat(isInconsistent()).isTrue();
    }

    @Test
    void theHoldOutlastsASnapshotOfTheStateAndEndsWithItsRelease(@TempDir Path directory)
            throws IOException {
        restoreAll(1, FOUR, PgRules.ALL);
        startAll(0);
        Recovery held = run.cluster.newest().recovery();
        assertThat(held.isOpen()).isTrue();
        assertThat(held.held().values()).isNotEmpty().containsOnly(Set.of(Hold.RESTORED));
        byte[] export = RecoveryFiles.encode(new StateExport(run.cluster.newest(), 1, 1));
        Path file = Files.write(directory.resolve("state"), export);
        assertThat(RecoveryFiles.readExport(file).state().recovery()).isEqualTo(held);

        assertThat(run.discardNewerData()).isTrue();
        run.cluster.cutAllPower();
        run.cluster.world().runFor(20 * SECOND);

        assertThat(run.cluster.newest().recovery()).isEqualTo(Recovery.NONE);
    }

    @Test
    void aServerThatKeepsItsNewerDataCausesOneHoldOnly() {
        NodeId newest = restoreAll(1, FOUR, PgRules.ALL);
        run.servers().stream().filter(node -> !node.equals(newest)).forEach(run.cluster::restart);
        run.cluster.world().runFor(15 * SECOND);
        run.cluster.restart(newest);
        run.cluster.world().runFor(10 * SECOND);
        assertThat(isHeld()).isTrue();
        run.releaseVolumes();

        run.cluster.nodes().forEach(run.cluster::cutPower);
        startAll(0);

        assertThat(isHeld()).isFalse();
    }

    @Test
    void withoutReportsTheVolumeIsServed() {
        restoreAll(1, FOUR, PgRules.without(Rule.REPORT_RESTORES));
        startAll(0);

        assertThat(isInconsistent()).isTrue();
        assertThat(isHeld()).isFalse();
    }

    @Test
    void threeNodesContinueAtOnePointInTime() {
        restoreAll(1, SHAPES.get(3), PgRules.ALL);
        startAll(SECOND);

        assertThat(run.readMissing()).isEmpty();
        assertThat(isHeld()).isFalse();
    }

    @Test
    void oneRestoredServerHoldsNothing() {
        run = new RollbackRun(1, CalmOptions.of(1, FOUR), PgRules.ALL);
        run.writeFor(SECOND);
        RollbackRun.Image image = run.image(new NodeId(2));
        run.writeFor(3 * SECOND);
        run.cluster.nodes().forEach(run.cluster::cutPower);
        run.restore(image);
        run.coverAll();

        startAll(SECOND);

        assertThat(run.cluster.newest().history().restored()).hasSize(1);
        assertThat(run.readMissing()).isEmpty();
        assertThat(isHeld()).isFalse();
    }

    static LongStream seeds() {
        long first = Long.getLong("sim.seed", 0);
        return LongStream.range(first, first + Integer.getInteger("sim.rollbacks", 24));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("seeds")
    void anInconsistentVolumeIsHeldInWhateverOrderNodesStart(long seed) {
        restoreAll(seed, SHAPES.get((int) (seed % SHAPES.size())), PgRules.ALL);
        startAll(run.cluster.world().random().pick(List.of(2 * SECOND, 10 * SECOND, 40 * SECOND)));

        assertThat(isHeld() || !isInconsistent()).isTrue();
    }

    /**
     * Takes the servers' images in random order under writes, and puts all of them back. Returns
     * the last.
     */
    private NodeId restoreAll(long seed, Options.Cluster shape, PgRules rules) {
        run = new RollbackRun(seed, CalmOptions.of(seed, shape), rules);
        run.writeFor(2 * SECOND);
        List<NodeId> left = new ArrayList<>(run.servers());
        List<RollbackRun.Image> images = new ArrayList<>();
        while (!left.isEmpty()) {
            run.writeFor(2 * SECOND);
            images.add(run.image(left.remove(run.cluster.world().random().nextInt(left.size()))));
        }
        run.coverAll();
        run.cluster.nodes().forEach(run.cluster::cutPower);
        images.forEach(run::restore);
        return images.getLast().node();
    }

    private void startAll(long withinNanos) {
        SimWorld world = run.cluster.world();
        for (NodeId node : run.cluster.nodes()) {
            world.after(
                    world.random().between(0, withinNanos + 1), () -> run.cluster.restart(node));
        }
        world.runFor(withinNanos + 20 * SECOND);
    }

    private boolean isHeld() {
        return run.cluster.newest().isOffline(run.volume);
    }

    /** Whether a write is missing, and one that began after its acknowledgement is there. */
    private boolean isInconsistent() {
        SortedSet<Integer> missing = run.readMissing();
        return !missing.isEmpty() && missing.size() < run.acknowledgedWrites() - missing.getFirst();
    }
}
