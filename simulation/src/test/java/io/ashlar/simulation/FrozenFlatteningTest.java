package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.world.SimWorld;
import org.junit.jupiter.api.Test;

/**
 * A snapshot of a clone is taken while the clone gets a copy of its own, and a host writes after it
 * (docs/dev/protocol.md, "Layers"): the snapshot shows what was there when it was taken.
 */
final class FrozenFlatteningTest {
    private static final long SEED = 50;
    private static final long LONG = 30 * SimWorld.SECOND;
    private static final long STALL = 300 * SimWorld.MILLI;
    private static final byte OLD = 1;
    private static final byte NEW = 2;

    @Test
    void aSnapshotShowsNothingThatWasWrittenAfterIt() {
        // Protects who keeps a snapshot of a clone that is on its way to stand by itself.
        assertThat(new Run(PgRules.ALL).shownBySnapshot()).isEqualTo(OLD);
    }

    @Test
    void elseItWouldShowThat() {
        // Protects the test above: without the rule it fails.
        assertThat(new Run(PgRules.without(PgRules.Rule.FLATTEN_NEWEST)).shownBySnapshot())
                .isEqualTo(NEW);
    }

    private static final class Run {
        private final SimulatedCluster cluster;
        private final SimWorld world;
        private final DirectVolumes volumes;

        Run(PgRules rules) {
            cluster =
                    new SimulatedCluster(
                            SEED,
                            Options.random(SEED).on(3, 2, 1, 1).withEndWithPowerCut(false),
                            new ReplicationProgram(rules, ReplicationProgram.settings(SEED)),
                            false);
            world = cluster.world();
            volumes = new DirectVolumes(cluster);
        }

        /** What a block shows that was written between two snapshots, in the first of these. */
        byte shownBySnapshot() {
            world.runFor(SimWorld.SECOND);
            CloneWorkload.Tools tools = java.util.Objects.requireNonNull(cluster.tools());
            var owner = tools.process().id();
            VolumeId source = volumes.create("source", 1);
            volumes.write(source, 0, OLD);
            volumes.write(source, 8, OLD);
            volumes.snapshot(source, "origin");
            VolumeId clone =
                    new VolumeId(
                            volumes.apply(
                                    new SnapshotCommand.CloneVolume(
                                            "clone", source, ChunkId.FIRST_LAYER, owner, -1)));
            volumes.write(clone, 4, OLD); // so that what shows through is copied in two pieces

            // The first piece waits for a member; meanwhile the clone is frozen, and written.
            PgConfig group = cluster.log().newest().placementGroups().values().iterator().next();
            for (NodeId member : group.members().keySet()) {
                if (!member.equals(group.primary())) {
                    cluster.network().stall(group.primary(), member, STALL);
                }
            }
            var kind = new JobKind.Flatten(clone, volumes.record(clone).layers().since());
            long job =
                    volumes.apply(
                            new JobCommand.StartJob(kind, new JobStamp(owner.node(), 0, true)));
            world.runFor(STALL / 2);
            long frozen = volumes.record(clone).layer();
            volumes.snapshot(clone, "before");
            volumes.submit(volumes.writing(clone, 8, NEW));
            world.runFor(STALL / 4); // it is on the primary's disk
            volumes.snapshot(clone, "after");
            assertThat(world.runUntil(() -> isDone(job), LONG)).as("the job ends").isTrue();
            return volumes.read(clone, frozen, 8);
        }

        private boolean isDone(long job) {
            JobRecord record = cluster.log().newest().jobs().all().get(job);
            return record == null || record.left().isEmpty();
        }
    }
}
