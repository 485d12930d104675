package io.ashlar.simulation.catchup;

import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobKind.MovePool;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.promises.Contents;
import io.ashlar.simulation.promises.HealthProbe;
import io.ashlar.simulation.world.SimDisk;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A primary's disk has lost a write, and the only other replica has it (docs/dev/protocol.md,
 * "Differing replicas").
 */
final class DifferingReplicasTest {
    private static final long SEED = 132;
    private static final int CHUNK_BLOCKS = 64;
    private static final int BLOCK = CHUNK_BLOCKS + 7;

    private static final HealingRules MOVING =
            HealingRules.without(HealingRules.Rule.DIFFERENCES_STAY);

    /** What would keep only the primary's copy. */
    enum Change {
        DRAIN,
        FEWER_REPLICAS,
        MORE_REPLICAS,
        MERGE,
        ENCODING
    }

    private SimulatedCluster cluster;
    private Contents contents;
    private VolumeId volume;
    private List<Contents.Reader> snapshots;
    private NodeId secondary;
    private Payload correct;

    private void start(PgRules rules, HealingRules healing) {
        Options options =
                CalmOptions.of(SEED, new Options.Cluster(5, 1, 2, 1, 1))
                        .under(Options.Load.idle())
                        .withClockDriftMax(0);
        var program = new ReplicationProgram(rules, ReplicationSettings.DEFAULT, healing);
        cluster = new SimulatedCluster(SEED, options, program.scrubbingOnRequest(), false);
        cluster.setWorking(false);
        cluster.expectInconsistencies();
        rebuildAfter(Duration.ofMinutes(10));
        run(2);
        contents = new Contents(cluster);
        volume = contents.create("v", "pool", 2, CHUNK_BLOCKS * Sizes.BLOCK_BYTES);
        Contents.Reader first = contents.snapshot(volume);
        contents.write(volume, BLOCK - 1, 3);
        BlockRange block = block();
        snapshots = List.of(first, contents.snapshot(volume));
        run(3);

        secondary =
                group().members().keySet().stream()
                        .filter(node -> !node.equals(group().primary()))
                        .findFirst()
                        .orElseThrow();
        correct = copyOn(secondary);
        byte[] wrong = new byte[Sizes.BLOCK_BYTES];
        Arrays.fill(wrong, (byte) 9);
        var replace = new StoreOp.Copy(group().id(), block, Blocks.checksummed(Payload.of(wrong)));
        disk(group().primary())
                .open(cluster.tools().process())
                .write(List.of(replace), Runnable::run, _ -> {});
        run(1);
        assertThat(copyOn(group().primary())).isNotEqualTo(correct);
        scrub();
    }

    @ParameterizedTest
    @EnumSource
    void theCorrectCopySurvives(Change change) {
        start(PgRules.ALL, HealingRules.ALL);
        make(change);

        assertThat(copyOn(secondary)).isEqualTo(correct);
        assertThat(group().members()).containsKey(secondary);
        assertThat(group().targets()).contains(secondary);
        assertThat(isReported()).isTrue();
    }

    /** As when a scrub finds the difference during a move. */
    @ParameterizedTest
    @EnumSource(names = {"DRAIN", "FEWER_REPLICAS", "MORE_REPLICAS"})
    void itAlsoSurvivesIfTheTargetsChange(Change change) {
        start(PgRules.ALL, MOVING);
        var before = group().targets();
        make(change);

        assertThat(group().targets()).isNotEqualTo(before);
        assertThat(group().members()).containsKey(secondary);
        assertThat(copyOn(secondary)).isEqualTo(correct);
    }

    @Test
    void aCloneIsNeitherFlattenedNorMoved() {
        start(PgRules.ALL, HealingRules.ALL);
        VolumeId clone = contents.cloneOf(snapshots.getLast(), "clone");
        var flatten = new JobKind.Flatten(clone, contents.record(clone).layers().since());
        apply(new JobCommand.StartJob(flatten, new JobStamp(secondary, 0, true)));
        run(30);

        assertThat(contents.record(clone).layers().sources()).contains(volume);
        assertThat(PoolMoves.obstacle(cluster.newest(), MovePool.to(clone, group().id().pool(), 0)))
                .isPresent();
    }

    @ParameterizedTest
    @EnumSource
    void withoutTheRulesItIsLost(Change change) {
        start(PgRules.without(PgRules.Rule.DIFFERENCES_KEPT), MOVING);
        make(change);

        assertThat(group().members().keySet()).noneMatch(node -> copyOn(node).equals(correct));
    }

    private void make(Change change) {
        int pool = group().id().pool();
        switch (change) {
            case DRAIN -> cluster.planner().drain(secondary);
            case FEWER_REPLICAS -> apply(new ClusterCommand.SetReplicas(pool, 1, 1));
            case MORE_REPLICAS -> apply(new ClusterCommand.SetReplicas(pool, 3, 1));
            case MERGE -> snapshots.forEach(contents::delete);
            case ENCODING -> apply(new ClusterCommand.SetCoding(pool, ErasureCode.parse("2+1"), 1));
        }
        run(30);
        scrub();
    }

    @Test
    void theReportOutlivesAPowerCutAndAScrubWithoutTheOtherReplica() {
        start(PgRules.ALL, HealingRules.ALL);
        cluster.cutAllPower();
        run(20);
        assertThat(isReported()).isTrue();

        cluster.kill(secondary);
        run(20);
        scrub();
        assertThat(recorded()).isNotEmpty();
    }

    @Test
    void aDrainAndAMoveWaitUntilTheBlockIsReplaced() {
        start(PgRules.ALL, HealingRules.ALL);
        MovePool move = MovePool.to(volume, group().id().pool(), 0);
        cluster.planner().drain(secondary);
        run(10);
        assertThat(cluster.newest().jobs().open())
                .extracting(JobRecord::note)
                .singleElement()
                .asString()
                .contains("the replicas of volume v differ");
        cluster.kill(secondary);
        run(20);
        cluster.restart(secondary);
        run(20);
        assertThat(group().members()).as("after a restart").containsKey(secondary);
        assertThat(PoolMoves.obstacle(cluster.newest(), move))
                .hasValueSatisfying(text -> assertThat(text).contains("replicas differ"));

        contents.write(volume, BLOCK, 1);
        snapshots.forEach(contents::delete);
        run(30);
        scrub();
        run(30);

        assertThat(recorded()).isEmpty();
        assertThat(group().members()).hasSize(2).doesNotContainKey(secondary);
        assertThat(PoolMoves.obstacle(cluster.newest(), move)).isEmpty();
        assertThat(contents.read(_ -> true)).isEmpty();
    }

    @Test
    void aNodeThatWasAwayIsRebuiltAndKeepsItsCopy() {
        start(PgRules.ALL, HealingRules.ALL);
        rebuildAfter(Duration.ofSeconds(20));
        cluster.kill(secondary);
        run(60);
        assertThat(group().members()).hasSize(2).doesNotContainKey(secondary);

        cluster.restart(secondary);
        run(60);
        assertThat(copyOn(secondary)).isEqualTo(correct);
        assertThat(isReported()).isTrue();
        assertThat(cluster.newest().jobs().open())
                .noneMatch(job -> job.kind() instanceof JobKind.Rebuild);
    }

    private void rebuildAfter(Duration away) {
        var settings = cluster.newest().settings();
        apply(new JobCommand.ChangeSettings(settings, settings.withAway(away)));
    }

    private void run(int seconds) {
        cluster.world().runFor(seconds * SECOND);
    }

    private void scrub() {
        cluster.planner().scrub();
        run(10);
    }

    private void apply(Command command) {
        assertThat(cluster.submit(command)).isInstanceOf(Outcome.Applied.class);
    }

    private boolean isReported() {
        return new HealthProbe(cluster).names(HealthCode.REPLICAS_INCONSISTENT, "v", BLOCK);
    }

    private List<GroupDamage.Range> recorded() {
        return cluster.newest().damageOf(group().id()).ranges(GroupDamage.Kind.DIFFERING);
    }

    private PgConfig group() {
        return cluster.newest().placementGroups().get(contents.groupOf(volume, 1));
    }

    private SimDisk disk(NodeId node) {
        return cluster.disksOf(node).getFirst();
    }

    /** The block in the newest layer. */
    private BlockRange block() {
        return new BlockRange(contents.record(volume).chunk(1), BLOCK - CHUNK_BLOCKS, 1);
    }

    private Payload copyOn(NodeId node) {
        VolumeRecord record = contents.record(volume);
        return disk(node).inCache(group().id(), record.layers().layers(volume), block()).data();
    }
}
