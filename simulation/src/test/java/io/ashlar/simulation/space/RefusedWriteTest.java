package io.ashlar.simulation.space;

import static io.ashlar.simulation.space.FilledCluster.CHUNKS;
import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.GroupContents;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.group.replica.LearnState;
import io.ashlar.replication.wire.CatchUpMessage;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.Program;
import io.ashlar.simulation.Run;
import io.ashlar.simulation.Scenario;
import io.ashlar.simulation.world.SimDisk;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A disk with a full journal refuses one write and accepts those behind it. No replica may then
 * count as complete without its data (docs/dev/protocol.md, "No gaps").
 */
@Tag("long")
final class RefusedWriteTest {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId SECOND_NODE = new NodeId(2);
    private static final NodeId SPARE = new NodeId(3);

    /** Its one group is on the first two nodes. */
    private static FilledCluster cluster(int disksPerNode) {
        return new FilledCluster(new Options.Cluster(3, disksPerNode, 2, 1, 1), PgRules.ALL);
    }

    private static PgConfig group(FilledCluster data) {
        return data.cluster.newest().placementGroups().get(data.groupOf(0));
    }

    private static int chunksOn(SimDisk disk, FilledCluster data) {
        return disk.chunks(data.groupOf(0)).size();
    }

    private static GroupContents storedOn(SimDisk disk, FilledCluster data) {
        return disk.open(data.cluster.tools().process()).load(data.groupOf(0));
    }

    private static NodeId secondary(FilledCluster data) {
        return group(data).primary().equals(FIRST) ? SECOND_NODE : FIRST;
    }

    private static void await(FilledCluster data, BooleanSupplier condition) {
        assertThat(data.cluster.world().runUntil(condition, 90 * SECOND)).isTrue();
    }

    private static SimDisk emptyDiskOf(NodeId node, FilledCluster data) {
        return data.cluster.disksOf(node).stream()
                .filter(disk -> chunksOn(disk, data) == 0)
                .findFirst()
                .orElseThrow();
    }

    /** The simulated balancer picks its target at random. */
    private static void beginMove(FilledCluster data, SimDisk target) {
        for (int i = 0; i < 20 && chunksOn(target, data) == 0; i++) {
            data.cluster.moveReplicas(target.node());
            data.cluster.world().runUntil(() -> chunksOn(target, data) > 0, SECOND);
        }
        assertThat(chunksOn(target, data)).as("chunks that have moved").isPositive();
    }

    @Test
    void randomRefusalsBreakNoInvariant() {
        for (long seed = 1; seed <= 40; seed++) {
            new Run(seed, Program.GROUPS, Scenario.REFUSED_LEARNERS, null).execute();
            new Run(seed, Program.GROUPS, Scenario.REFUSED_MOVES, null).execute();
        }
    }

    @Test
    void aLearnerWhoseMarkIsRefusedGetsAllData() {
        for (int writers = 2; writers <= 8; writers += 2) {
            FilledCluster data = cluster(1);
            data.disk(3).refuseNextWrite();
            data.cluster.kill(SECOND_NODE);
            data.run(3);
            IntStream.range(0, writers).forEach(data::keepWriting);

            await(data, () -> group(data).members().containsKey(SPARE));

            assertThat(data.disk(3).digests(data.groupOf(0)))
                    .hasSize(CHUNKS)
                    .isEqualTo(data.disk(1).digests(data.groupOf(0)));
        }
    }

    @Test
    void aLearnerDoesNotReportEntriesThatItsDiskMayStillRefuse() {
        FilledCluster data = cluster(1);
        data.cluster.kill(SECOND_NODE);
        await(data, () -> chunksOn(data.disk(3), data) == CHUNKS);
        data.disk(3).keepBusy(20 * SECOND);
        data.disk(3).refuseNextWrite();
        data.overwrite(1, 2);

        await(data, () -> group(data).members().containsKey(SPARE));

        assertThat(data.disk(3).digests(data.groupOf(0)))
                .isEqualTo(data.disk(1).digests(data.groupOf(0)));
    }

    @Test
    void theTargetOfAMoveStaysMarkedIfItRefusesAWriteThatTheCopySkipped() {
        for (int left = 1; left <= 4; left++) {
            FilledCluster data = cluster(2);
            SimDisk target = emptyDiskOf(FIRST, data);
            beginMove(data, target);
            int copied = CHUNKS - left;
            await(data, () -> chunksOn(target, data) >= copied);
            data.cluster.hangDiskReads(FIRST, SECOND);
            data.cluster.world().runFor(500 * MILLI);
            target.keepBusy(SECOND);
            target.refuseNextWrite();
            IntStream.range(copied, CHUNKS).forEach(chunk -> data.beginWrite(chunk, 2));

            BooleanSupplier looksComplete =
                    () -> {
                        GroupContents stored = storedOn(target, data);
                        return !stored.log().isEmpty()
                                && LearnState.decode(stored.state()) == null
                                && chunksOn(target, data) < CHUNKS;
                    };
            assertThat(data.cluster.world().runUntil(looksComplete, 3 * SECOND)).isFalse();
        }
    }

    @Test
    void aReplicaWhoseCommitPointWasRefusedCanStillMove() {
        FilledCluster data = cluster(2);
        SimDisk target = emptyDiskOf(FIRST, data);
        data.cluster.disksOf(FIRST).stream()
                .filter(disk -> !disk.equals(target))
                .forEach(SimDisk::refuseNextWrite);
        data.run(5);

        beginMove(data, target);

        data.verify();
    }

    /** The target's log would list the entry, and the copy would lack its data. */
    @Test
    void aMoveCopiesNothingIfItsSourceRefusesAnEarlierEntry() {
        FilledCluster data = cluster(2);
        NodeId secondary = secondary(data);
        SimDisk target = emptyDiskOf(secondary, data);
        data.run(3);
        for (SimDisk disk : data.cluster.disksOf(secondary)) {
            if (!disk.equals(target)) {
                disk.keepBusy(200 * MILLI);
                disk.refuseNextWrite();
            }
        }
        data.beginWrite(0, 2);
        data.cluster.world().runFor(20 * MILLI);
        // The primary does not learn of the refusal, so the secondary remains a member.
        data.cluster.network().stall(secondary, group(data).primary(), SECOND);
        for (int i = 0; i < 20 && storedOn(target, data).log().isEmpty(); i++) {
            data.cluster.moveReplicas(secondary);
            data.cluster.world().runFor(5 * MILLI);
        }
        assertThat(storedOn(target, data).log()).as("the target's log").isNotEmpty();

        assertThat(data.cluster.world().runUntil(() -> chunksOn(target, data) > 0, SECOND / 2))
                .isFalse();
    }

    @Test
    void retriesOfACommitPointDoNotPreventAJoinRequest() {
        // Without a spare node, which would replace the paused one.
        var data = new FilledCluster(new Options.Cluster(3, 1, 3, 1, 1), PgRules.ALL);
        NodeId secondary = secondary(data);
        data.cluster.disksOf(secondary).getFirst().refuseWrites(1, 60 * SECOND);
        data.run(3);
        data.cluster.pause(secondary);
        await(data, () -> !group(data).members().containsKey(secondary));
        Set<NodeId> joining = new HashSet<>();
        data.cluster
                .network()
                .observe((from, _, message) -> {
                    if (message instanceof CatchUpMessage.ResumableJoin) {
                        joining.add(from.node());
                    }
                });

        data.cluster.resume(secondary);
        data.run(3);

        assertThat(joining).contains(secondary);
    }
}
