package io.ashlar.simulation.catchup;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.CatchUpMethod;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.ScriptedVolume;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A calm cluster with volumes of full chunks, which measures what catch-ups read and copy. */
final class CatchUpRig {
    static final int CHUNK_BYTES = 1 << 20;
    static final int CHUNK_BLOCKS = CHUNK_BYTES / Sizes.BLOCK_BYTES;
    static final long TIMEOUT = 120 * SECOND;

    /** The shipped settings, with logs that a test can overflow quickly. */
    static final ReplicationSettings SETTINGS = ReplicationSettings.DEFAULT.withLogEntriesMax(64);

    final SimulatedCluster cluster;
    final SimWorld world;

    /** The methods that primaries have reported, in order and without repeats. */
    final SequencedSet<CatchUpMethod> methods = new LinkedHashSet<>();

    private final SimRandom random;
    private final Set<ReplicationNode> processes = new HashSet<>();
    private int writes;

    CatchUpRig(long seed, Options options, ReplicationSettings settings) {
        this(seed, options, settings, PgRules.ALL);
    }

    CatchUpRig(long seed, Options options, ReplicationSettings settings, PgRules rules) {
        var program = new ReplicationProgram(rules, settings).scrubbingOnRequest();
        cluster = new SimulatedCluster(seed, options.under(Options.Load.idle()), program, false);
        cluster.setWorking(false);
        world = cluster.world();
        random = world.random().split();
        limitCopies(
                ClusterSettings.DEFAULT.copyBytesPerSecondMin(),
                ClusterSettings.DEFAULT.copyBytesPerSecondMax());
        world.runFor(SECOND);
        sample();
    }

    /** One group on three of five nodes, so that Raft survives two failures. */
    static CatchUpRig ofOneGroup(long seed, ReplicationSettings settings) {
        return new CatchUpRig(
                seed, CalmOptions.of(seed, new Options.Cluster(5, 1, 3, 1, 1)), settings);
    }

    private void sample() {
        for (NodeId node : cluster.nodes()) {
            if (cluster.isUp(node)) {
                ReplicationNode process = ScriptedVolume.groupsOf(cluster, node);
                processes.add(process);
                cluster.newest().placementGroups().keySet().stream()
                        .flatMap(pg -> process.group(pg).stream())
                        .flatMap(group -> group.status().learners().stream())
                        .forEach(learner -> methods.add(learner.method()));
            }
        }
        world.after(MILLI, this::sample);
    }

    /** Creates a volume, and writes all of it. */
    VolumeId fill(String pool, int chunks) {
        var create =
                new VolumeCommand.CreateVolume(
                        "v" + cluster.newest().nextVolumeId(),
                        pool,
                        (long) chunks * CHUNK_BYTES,
                        CHUNK_BYTES,
                        512,
                        0,
                        cluster.tools().process().id(),
                        -1);
        VolumeId volume = new VolumeId(((Outcome.Applied) cluster.submit(create)).value());
        world.runFor(100 * MILLI);
        for (int chunk = 0; chunk < chunks; chunk++) {
            await(write(volume, chunk, 0, nextData(CHUNK_BYTES)));
        }
        return volume;
    }

    Payload nextData(int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) 7);
        ByteBuffer.wrap(bytes).putInt(++writes);
        return Payload.of(bytes);
    }

    PgRequest write(VolumeId volume, long chunk, int block, Payload data) {
        VolumeRecord record = cluster.newest().volumes().get(volume);
        return new PgRequest.Write(
                groupOf(record, chunk),
                record.accessEpoch(),
                record.chunk(chunk),
                block * Sizes.BLOCK_BYTES,
                data,
                Blocks.checksummed(data).checksums());
    }

    void trim(VolumeId volume, long chunk) {
        VolumeRecord record = cluster.newest().volumes().get(volume);
        await(
                new PgRequest.Trim(
                        groupOf(record, chunk),
                        record.accessEpoch(),
                        new BlockRange(record.chunk(chunk), 0, CHUNK_BLOCKS)));
    }

    private PgId groupOf(VolumeRecord record, long chunk) {
        return record.placementGroup(chunk, cluster.newest().pools().get(record.pool()));
    }

    /** Writes single blocks at random, and returns their numbers in the volume. */
    Set<Integer> scatter(VolumeId volume, int chunks, int count) {
        Set<Integer> written = new HashSet<>();
        for (int i = 0; i < count; i++) {
            int block = random.nextInt(chunks * CHUNK_BLOCKS);
            written.add(block);
            await(
                    write(
                            volume,
                            block / CHUNK_BLOCKS,
                            block % CHUNK_BLOCKS,
                            nextData(Sizes.BLOCK_BYTES)));
        }
        return written;
    }

    /** Keeps a request outstanding at the first node for as long as the condition holds. */
    void keepWriting(
            VolumeId volume, int chunks, int bytes, long pauseNanos, BooleanSupplier continues) {
        int block = random.nextInt(chunks * CHUNK_BYTES / bytes) * (bytes / Sizes.BLOCK_BYTES);
        submit(
                write(volume, block / CHUNK_BLOCKS, block % CHUNK_BLOCKS, nextData(bytes)),
                _ -> {
                    if (continues.getAsBoolean()) {
                        world.after(
                                pauseNanos,
                                () -> keepWriting(volume, chunks, bytes, pauseNanos, continues));
                    }
                });
    }

    void submit(PgRequest request, Consumer<PgReply> done) {
        NodeId node = cluster.nodes().stream().filter(cluster::isUp).findFirst().orElseThrow();
        ScriptedVolume.groupsOf(cluster, node)
                .submit(request, cluster.runningOn(node).orElseThrow().shard("client"), done);
    }

    void await(PgRequest request) {
        List<PgReply> replies = new ArrayList<>();
        submit(request, replies::add);
        until(() -> !replies.isEmpty());
        assertThat(replies).singleElement().isInstanceOf(PgReply.Done.class);
    }

    void until(BooleanSupplier condition) {
        assertThat(world.runUntil(condition, TIMEOUT)).as("in time").isTrue();
    }

    /** Kills a node whose disk has every entry, and waits until its groups have removed it. */
    void stop(NodeId node) {
        world.runFor(3 * SECOND);
        cluster.kill(node);
        until(() -> groups().stream().noneMatch(group -> group.members().containsKey(node)));
    }

    void limitCopies(long bytesPerSecondMin, long bytesPerSecondMax) {
        ClusterSettings settings = cluster.newest().settings();
        cluster.submit(
                new JobCommand.ChangeSettings(
                        settings,
                        new ClusterSettings(
                                settings.away(),
                                settings.movesPerNodeMax(),
                                settings.rebalances(),
                                bytesPerSecondMin,
                                bytesPerSecondMax)));
    }

    Collection<PgConfig> groups() {
        return cluster.newest().placementGroups().values();
    }

    boolean isWhole(PgConfig group) {
        return group.members().keySet().equals(group.targets())
                && group.members().values().stream()
                        .allMatch(member ->
                                cluster.runningOn(member.node())
                                        .filter(process -> process.id().equals(member.process()))
                                        .isPresent());
    }

    boolean isWhole() {
        return groups().stream().allMatch(this::isWhole);
    }

    void awaitEqualReplicas() {
        assertThat(endsWithEqualReplicas()).as("equal replicas").isTrue();
    }

    /** Waits until every group is whole, and compares its replicas. */
    boolean endsWithEqualReplicas() {
        until(this::isWhole);
        world.runFor(SECOND);
        return groups().stream()
                .allMatch(group ->
                        group.members().keySet().stream()
                                        .map(node -> disk(node).digests(group.id()))
                                        .distinct()
                                        .count()
                                == 1);
    }

    SimDisk disk(NodeId node) {
        return cluster.disksOf(node).getFirst();
    }

    /** Writes to the disk of a stopped node. */
    void storeOn(NodeId node, StoreOp... ops) {
        List<WriteResult> results = new ArrayList<>();
        disk(node).open(cluster.tools().process()).write(List.of(ops), Runnable::run, results::add);
        until(() -> !results.isEmpty());
        assertThat(results).containsExactly(WriteResult.DURABLE);
    }

    /** Observes what is submitted to a node's disk. */
    void onWrites(NodeId node, Consumer<StoreOp> observer) {
        disk(node).limitTo(SimDisk.UNLIMITED - 1); // only a limited disk is observed
        disk(node).observe((_, _, batch) -> batch.forEach(observer));
    }

    long copiedBlocks() {
        return processes.stream().mapToLong(process -> process.counters().copiedBytes.sum()).sum()
                / Sizes.BLOCK_BYTES;
    }

    long blocksRead() {
        return cluster.nodes().stream().mapToLong(node -> disk(node).blocksRead()).sum();
    }
}
