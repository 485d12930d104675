package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.Payload;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.Outcome;
import io.ashlar.metadata.state.JobKind;
import io.ashlar.metadata.state.JobRecord;
import io.ashlar.metadata.state.JobStamp;
import io.ashlar.metadata.state.PgConfig;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.world.SimWorld;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/**
 * A snapshot of a clone is taken while the clone gets a copy of its own, and a host writes after it
 * (docs/protocol.md, "Layers"): the snapshot shows what was there when it was taken.
 */
final class FrozenFlatteningTest {
    private static final long SEED = 50;
    private static final int CHUNK_BYTES = 64 * 1024;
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

        Run(PgRules rules) {
            cluster =
                    new SimulatedCluster(
                            SEED,
                            Options.random(SEED).on(3, 2, 1, 1).withPowerCut(false),
                            new ReplicationProgram(rules, ReplicationProgram.settings(SEED)),
                            false);
            world = cluster.world();
        }

        /** What a block shows that was written between two snapshots, in the first of these. */
        byte shownBySnapshot() {
            world.runFor(SimWorld.SECOND);
            CloneWorkload.Tools tools = java.util.Objects.requireNonNull(cluster.tools());
            var owner = tools.process().id();
            VolumeId source =
                    made(
                            new Command.CreateVolume(
                                    "source", "pool", CHUNK_BYTES, CHUNK_BYTES, 512, 0, owner, -1));
            write(source, 0, OLD);
            write(source, 8, OLD);
            freeze(source, "origin");
            VolumeId clone =
                    made(new Command.CloneVolume("clone", source, ChunkId.FIRST_LAYER, owner, -1));
            write(clone, 4, OLD); // so that what shows through is copied in two pieces

            // The first piece waits for a member; meanwhile the clone is frozen, and written.
            PgConfig group = cluster.log().newest().placementGroups().values().iterator().next();
            for (NodeId member : group.members().keySet()) {
                if (!member.equals(group.primary())) {
                    cluster.network().stall(group.primary(), member, STALL);
                }
            }
            var kind = new JobKind.Flatten(clone, record(clone).layers().since());
            long job = value(new Command.StartJob(kind, new JobStamp(owner.node(), 0, true)));
            world.runFor(STALL / 2);
            long frozen = record(clone).layer();
            freeze(clone, "before");
            submit(writing(clone, 8, NEW));
            world.runFor(STALL / 4); // it is on the primary's disk
            freeze(clone, "after");
            assertThat(world.runUntil(() -> isDone(job), LONG)).as("the job ends").isTrue();
            return read(clone, frozen, 8);
        }

        private boolean isDone(long job) {
            JobRecord record = cluster.log().newest().jobs().all().get(job);
            return record == null || record.left().isEmpty();
        }

        private VolumeRecord record(VolumeId volume) {
            return java.util.Objects.requireNonNull(cluster.log().newest().volumes().get(volume));
        }

        private VolumeId made(Command command) {
            return new VolumeId(value(command));
        }

        private long value(Command command) {
            Outcome outcome = cluster.submit(command);
            assertThat(outcome).isInstanceOf(Outcome.Applied.class);
            return ((Outcome.Applied) outcome).value();
        }

        private void freeze(VolumeId volume, String name) {
            value(
                    new Command.TakeSnapshots(
                            List.of(
                                    new Command.TakeSnapshots.Part(
                                            volume, record(volume).accessEpoch())),
                            name,
                            0));
        }

        private void write(VolumeId volume, int block, byte contents) {
            ask(writing(volume, block, contents));
        }

        private PgRequest writing(VolumeId volume, int block, byte contents) {
            byte[] bytes = new byte[Sizes.BLOCK_BYTES];
            Arrays.fill(bytes, contents);
            Payload data = Payload.of(bytes);
            VolumeRecord record = record(volume);
            return new PgRequest.Write(
                    group(record),
                    record.accessEpoch(),
                    new ChunkId(volume, record.layer(), 0),
                    block * Sizes.BLOCK_BYTES,
                    data,
                    Blocks.checksummed(data).checksums());
        }

        private byte read(VolumeId volume, long layer, int block) {
            return ask(new PgRequest.ReadSnapshot(
                            group(record(volume)),
                            new ChunkId(volume, layer, 0),
                            block * Sizes.BLOCK_BYTES,
                            Sizes.BLOCK_BYTES))
                    .data()
                    .toByteArray()[0];
        }

        private io.ashlar.common.PgId group(VolumeRecord record) {
            var pool =
                    java.util.Objects.requireNonNull(
                            cluster.log().newest().pools().get(record.pool()));
            return record.placementGroup(0, pool);
        }

        private AtomicReference<PgReply> submit(PgRequest request) {
            CloneWorkload.Tools tools = java.util.Objects.requireNonNull(cluster.tools());
            AtomicReference<PgReply> reply = new AtomicReference<>();
            tools.groups().submit(request, tools.shard(), reply::set);
            return reply;
        }

        private PgReply.Done ask(PgRequest request) {
            AtomicReference<PgReply> reply = submit(request);
            assertThat(world.runUntil(() -> reply.get() != null, LONG)).as("an answer").isTrue();
            assertThat(reply.get()).isInstanceOf(PgReply.Done.class);
            return (PgReply.Done) reply.get();
        }
    }
}
