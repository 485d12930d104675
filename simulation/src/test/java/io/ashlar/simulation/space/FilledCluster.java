package io.ashlar.simulation.space;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.ScriptedVolume;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.world.ControlFlaw;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimNetwork;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** A calm cluster with the control loop and one written volume, whose disks a test limits. */
final class FilledCluster {
    static final int CHUNKS = 32;
    static final int CHUNK_BLOCKS = 16;
    private static final int CHUNK_BYTES = CHUNK_BLOCKS * Sizes.BLOCK_BYTES;
    private static final long SEED = 11;

    /** Background work then takes a few heartbeats for a disk's headroom, as on real disks. */
    private static final long COPY_BYTES_PER_SECOND = 1L << 20;

    final SimulatedCluster cluster;
    final VolumeId volume;

    /** Each block's expected byte. */
    private final byte[] contents = new byte[CHUNKS * CHUNK_BLOCKS];

    FilledCluster(Options.Cluster shape, PgRules rules) {
        Options options =
                Options.random(SEED)
                        .on(shape)
                        .under(Options.Load.idle())
                        .withClockDriftMax(0)
                        .with(new SimNetwork.Settings(MILLI / 30, MILLI, 0, MILLI, 7, true))
                        .with(
                                new SimDisk.Settings(
                                        MILLI / 100,
                                        MILLI / 5,
                                        MILLI / 10,
                                        MILLI,
                                        0,
                                        MILLI,
                                        SimDisk.Flaw.NONE))
                        .with(
                                new SimControlLog.Settings(
                                        MILLI,
                                        5 * MILLI,
                                        0,
                                        SECOND,
                                        0,
                                        3 * MILLI,
                                        ControlFlaw.NONE));
        cluster =
                new SimulatedCluster(
                        SEED,
                        options,
                        new ReplicationProgram(
                                rules, ReplicationSettings.DEFAULT, HealingRules.ALL),
                        false);
        cluster.setWorking(false);
        apply(
                new JobCommand.ChangeSettings(
                        cluster.newest().settings(),
                        new ClusterSettings(
                                Duration.ofSeconds(5),
                                2,
                                false,
                                COPY_BYTES_PER_SECOND,
                                COPY_BYTES_PER_SECOND)));
        run(3);
        volume =
                new VolumeId(
                        apply(
                                new VolumeCommand.CreateVolume(
                                        "data",
                                        "pool",
                                        (long) CHUNKS * CHUNK_BYTES,
                                        CHUNK_BYTES,
                                        512,
                                        0,
                                        cluster.tools().process().id(),
                                        -1)));
        overwrite(CHUNK_BLOCKS, 1);
    }

    void run(int seconds) {
        cluster.world().runFor(seconds * SECOND);
    }

    long apply(Command command) {
        Outcome outcome = cluster.submit(command);
        assertThat(outcome).isInstanceOf(Outcome.Applied.class);
        return ((Outcome.Applied) outcome).value();
    }

    Pool pool() {
        return cluster.newest().pools().get(record().pool());
    }

    VolumeRecord record() {
        return cluster.newest().volumes().get(volume);
    }

    SimDisk disk(int node) {
        return cluster.disksOf(new NodeId(node)).getFirst();
    }

    /** On the node's first disk. */
    int replicasOutOfSync(int node) {
        return ScriptedVolume.groupsOf(cluster, new NodeId(node))
                .replicasOutOfSync(disk(node).id(), cluster.newest());
    }

    List<SimDisk> disks() {
        return cluster.nodes().stream().flatMap(node -> cluster.disksOf(node).stream()).toList();
    }

    /** Leaves a disk so many more blocks until hosts' writes are refused. */
    void leave(SimDisk disk, long blocks) {
        disk.limitTo(SimDisk.UNLIMITED);
        disk.limitTo(SimDisk.UNLIMITED - disk.availableBlocks() + blocks);
    }

    long availableBlocks() {
        return disks().stream().mapToLong(SimDisk::availableBlocks).sum();
    }

    /** Sets the pool's code, and makes what was written so far cold. */
    void setCode(String code) {
        apply(new ClusterCommand.SetCoding(pool().id(), ErasureCode.parse(code), 1));
        apply(new VolumeCommand.OpenLayer(volume, record().accessEpoch()));
    }

    /** Returns the snapshot's layer. */
    long snapshot() {
        var part = new SnapshotCommand.TakeSnapshots.Part(volume, record().accessEpoch());
        apply(new SnapshotCommand.TakeSnapshots(List.of(part), "snapshot", 0));
        run(1);
        return record().layer() - 1;
    }

    /** Writes the first blocks of each chunk. */
    void overwrite(int blocks, int value) {
        for (int chunk = 0; chunk < CHUNKS; chunk++) {
            assertThat(write(chunk, blocks, value)).isInstanceOf(PgReply.Done.class);
        }
    }

    /** Keeps one write of a chunk's first block in flight, which does not change its contents. */
    void keepWriting(int chunk) {
        CloneWorkload.Tools tools = cluster.tools();
        PgRequest request = writeRequest(chunk, 1, contents[chunk * CHUNK_BLOCKS]);
        tools.groups().submit(request, tools.shard(), _ -> keepWriting(chunk));
    }

    /** Starts to overwrite a whole chunk. */
    void beginWrite(int chunk, int value) {
        CloneWorkload.Tools tools = cluster.tools();
        tools.groups().submit(writeRequest(chunk, CHUNK_BLOCKS, value), tools.shard(), _ -> {});
    }

    private PgRequest writeRequest(int chunk, int blocks, int value) {
        byte[] bytes = new byte[blocks * Sizes.BLOCK_BYTES];
        Arrays.fill(bytes, (byte) value);
        Payload data = Payload.of(bytes);
        return new PgRequest.Write(
                groupOf(chunk),
                record().accessEpoch(),
                record().chunk(chunk),
                0,
                data,
                Blocks.checksummed(data).checksums());
    }

    PgReply write(int chunk, int blocks, int value) {
        PgReply reply = ask(writeRequest(chunk, blocks, value));
        if (reply instanceof PgReply.Done) {
            Arrays.fill(
                    contents, chunk * CHUNK_BLOCKS, chunk * CHUNK_BLOCKS + blocks, (byte) value);
        }
        return reply;
    }

    void verify() {
        for (int chunk = 0; chunk < CHUNKS; chunk++) {
            PgReply reply =
                    ask(
                            new PgRequest.Read(
                                    groupOf(chunk),
                                    record().accessEpoch(),
                                    record().chunk(chunk),
                                    0,
                                    CHUNK_BYTES));
            assertThat(reply).isInstanceOf(PgReply.Done.class);
            byte[] found = ((PgReply.Done) reply).data().toByteArray();
            for (int block = 0; block < CHUNK_BLOCKS; block++) {
                assertThat(found[block * Sizes.BLOCK_BYTES])
                        .isEqualTo(contents[chunk * CHUNK_BLOCKS + block]);
            }
        }
    }

    PgId groupOf(int chunk) {
        return record().placementGroup(chunk, pool());
    }

    private PgReply ask(PgRequest request) {
        CloneWorkload.Tools tools = cluster.tools();
        AtomicReference<PgReply> reply = new AtomicReference<>();
        tools.groups().submit(request, tools.shard(), reply::set);
        assertThat(cluster.world().runUntil(() -> reply.get() != null, 30 * SECOND))
                .as("a reply to %s", request)
                .isTrue();
        return reply.get();
    }
}
