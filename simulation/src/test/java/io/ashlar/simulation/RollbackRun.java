package io.ashlar.simulation;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.GroupContents;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.metadata.recovery.Branch;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.Stamp;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.GroupStatus;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.group.replica.LearnState;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.faults.FaultKind;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimProcess;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * A cluster in which one machine is put back to an earlier image. Each write goes to a block of its
 * own, so a lost one cannot hide behind a later one. The other workloads are off, since their
 * checks assume that no acknowledged write is ever missing.
 */
final class RollbackRun {
    private static final int CHUNKS = 64;
    private static final int BLOCKS = Founding.CHUNK_BYTES / Sizes.BLOCK_BYTES;
    private static final long SETTLE_NANOS = 40 * SECOND;
    private static final long CONVERGE_NANOS = 120 * SECOND;

    /** A machine's Raft log and disks at one instant. */
    record Image(NodeId node, int logEnd, Timeline timeline, Map<SimDisk, SimDisk.Image> disks) {}

    final SimulatedCluster cluster;
    final VolumeId volume;
    private final SortedSet<Integer> acknowledged = new TreeSet<>();

    /** The writes that must survive, each with the disks that had it at the rollback. */
    private final SortedMap<Integer, List<SimDisk>> covered = new TreeMap<>();

    private int written;

    RollbackRun(long seed, Options options, PgRules rules) {
        var program =
                new ReplicationProgram(rules, ReplicationProgram.settings(seed), HealingRules.ALL);
        cluster =
                new SimulatedCluster(
                        seed,
                        options.under(Options.Load.idle()),
                        program,
                        Boolean.getBoolean("sim.trace"));
        cluster.setWorking(false);
        volume = new ScriptedVolume(cluster, CHUNKS, Founding.CHUNK_BYTES).chunk(0).volume();
        cluster.world().runFor(2 * SECOND);
    }

    List<NodeId> servers() {
        return cluster.nodes().stream().filter(node -> !cluster.simNode(node).isWitness()).toList();
    }

    /** Writes the next block through any server that is up; the reply may take any time. */
    void write() {
        List<NodeId> up = servers().stream().filter(cluster::isUp).toList();
        if (up.isEmpty() || written == CHUNKS * BLOCKS) {
            return;
        }
        int block = written++;
        Payload data = dataOf(block);
        submit(
                cluster.world().random().pick(up),
                block,
                (group, epoch) ->
                        new PgRequest.Write(
                                group,
                                epoch,
                                rangeOf(block).chunk(),
                                offsetOf(block),
                                data,
                                Blocks.checksummed(data).checksums()),
                reply -> {
                    if (reply instanceof PgReply.Done) {
                        acknowledged.add(block);
                    }
                });
    }

    void writeFor(long nanos) {
        for (long left = nanos; left > 0; left -= 50 * MILLI) {
            write();
            cluster.world().runFor(50 * MILLI);
        }
    }

    int acknowledgedWrites() {
        return acknowledged.size();
    }

    private void submit(
            NodeId node,
            int block,
            BiFunction<PgId, Long, PgRequest> request,
            Consumer<PgReply> done) {
        SimNode.Life life = cluster.simNode(node).life();
        VolumeRecord record = life.metadata().state().volumes().get(volume);
        if (record != null) {
            life.program()
                    .groups()
                    .submit(
                            request.apply(groupOf(block), record.accessEpoch()),
                            life.process().shard("script"),
                            done);
        }
    }

    Image image(NodeId node) {
        SimNode machine = cluster.simNode(node);
        Map<SimDisk, SimDisk.Image> disks = new LinkedHashMap<>();
        machine.disks().forEach(disk -> disks.put(disk, disk.image()));
        return new Image(node, cluster.log().logEnd(node), machine.history().stored(), disks);
    }

    /** Leaves the machine powered off. */
    void restore(Image image) {
        SimNode machine = cluster.simNode(image.node);
        acknowledged.forEach(block -> cover(block, machine));
        cluster.putBack(image.node, image.disks);
        machine.disks().forEach(cluster.invariants()::onRestored);
        machine.history().replace(image.timeline);
        cluster.log().restore(image.node, image.logEnd);
    }

    /** A server takes with it the writes that no other replica knows to be committed. */
    private void cover(int block, SimNode restored) {
        List<SimDisk> holders =
                cluster.nodes().stream()
                        .filter(node -> !node.equals(restored.id()))
                        .flatMap(node -> cluster.simNode(node).disks().stream())
                        .filter(disk ->
                                holds(disk, block)
                                        && (restored.isWitness() || isCommittedOn(disk, block)))
                        .toList();
        if (!holders.isEmpty()) {
            covered.put(block, holders);
        }
    }

    /** Requires all writes that are acknowledged so far to survive, wherever they are. */
    void coverAll() {
        acknowledged.forEach(block -> covered.putIfAbsent(block, List.of()));
    }

    private boolean holds(SimDisk disk, int block) {
        List<LayerSpan> layers = cluster.newest().volume(volume).layers().layers(volume);
        return !disk.hasFailed()
                && isData(disk.onDisk(groupOf(block), layers, rangeOf(block)).data(), block);
    }

    private boolean isCommittedOn(SimDisk disk, int block) {
        disk.sync();
        ChunkDevice device = disk.open(offlineProcess(disk.node()));
        // The node may not have divided its replica since a split.
        for (PgId pg = groupOf(block); ; pg = pg.parent()) {
            if (isInDoubt(device.load(pg), block)) {
                return false;
            }
            if (pg.index() < cluster.options().cluster().groups()) {
                return true;
            }
        }
    }

    private boolean isInDoubt(GroupContents contents, int block) {
        return LearnState.decode(contents.state()) != null
                || contents.log().stream()
                        .anyMatch(entry ->
                                entry.range().overlaps(rangeOf(block))
                                        && entry.sequence() > contents.committed());
    }

    private SimProcess offlineProcess(NodeId node) {
        return new SimProcess(cluster.world(), new ProcessId(node, 0), new UUID(0, 0), 0);
    }

    /**
     * Ends all faults, and checks that each covered write is either served, or kept by a node that
     * is reported.
     *
     * @return the reported nodes
     */
    Set<NodeId> healAndCheck() {
        cluster.healAllFaults();
        cluster.network().endSpikes();
        for (long left = SETTLE_NANOS; left > 0; left -= 5 * SECOND) {
            cluster.world().runFor(5 * SECOND);
            startAll();
        }
        Set<NodeId> reported = reported();
        for (int block : readMissing()) {
            boolean isKept =
                    reported.stream()
                            .flatMap(node -> cluster.simNode(node).disks().stream())
                            .anyMatch(disk -> holds(disk, block));
            if (!isKept && covered.get(block).stream().allMatch(this::isIntact)) {
                throw new Violation(
                        "R9",
                        "block %s of %s is neither served, nor kept by one of %s"
                                .formatted(block, groupOf(block), reported));
            }
        }
        return reported;
    }

    private boolean isIntact(SimDisk disk) {
        return !disk.hasFailed() && cluster.disk(disk.id()) != null;
    }

    private void startAll() {
        cluster.nodes().stream().filter(node -> !cluster.isUp(node)).forEach(cluster::restart);
    }

    private Set<NodeId> reported() {
        Set<NodeId> nodes = new TreeSet<>(cluster.newest().history().diverged());
        for (SimNode node : cluster.simNodes()) {
            if (node.life() != null
                    && node.life().program().groups() instanceof ReplicationNode groups
                    && groups.groups().stream()
                            .anyMatch(group -> group.role() == GroupStatus.Role.KEPT)) {
                nodes.add(node.id());
            }
        }
        return nodes;
    }

    /** The covered blocks for which some server returns other data, or no answer. */
    SortedSet<Integer> readMissing() {
        SortedSet<Integer> missing = new TreeSet<>();
        for (NodeId node : servers().stream().filter(cluster::isUp).toList()) {
            Set<Integer> open = new TreeSet<>(covered.keySet());
            for (int attempt = 0;
                    attempt < 30 && !open.isEmpty() && cluster.isUp(node);
                    attempt++) {
                List.copyOf(open).forEach(block -> read(node, block, open, missing));
                cluster.world().runUntil(open::isEmpty, SECOND);
            }
            missing.addAll(open);
        }
        return missing;
    }

    /** Bit rot may take a write's last copy. That gives a medium error, and never old data. */
    private boolean hasRot() {
        return cluster.options().faults().kinds().contains(FaultKind.FLIP_BITS);
    }

    private void read(NodeId node, int block, Set<Integer> open, Set<Integer> missing) {
        submit(
                node,
                block,
                (group, epoch) ->
                        new PgRequest.Read(
                                group,
                                epoch,
                                rangeOf(block).chunk(),
                                offsetOf(block),
                                Sizes.BLOCK_BYTES),
                reply -> {
                    if (reply instanceof PgReply.Done done
                            && open.remove(block)
                            && !isData(done.data(), block)) {
                        missing.add(block);
                    }
                    if (reply instanceof PgReply.Unrecovered && hasRot()) {
                        open.remove(block);
                    }
                });
    }

    /**
     * The operator keeps the cluster's side; all replicas must then become equal.
     *
     * @return false if that is impossible, because a group has only members on foreign devices
     */
    boolean discardNewerData() {
        for (Set<NodeId> nodes = reported(); !nodes.isEmpty(); nodes = reported()) {
            if (cluster.newest().placementGroups().values().stream().anyMatch(this::isForeign)) {
                return false;
            }
            nodes.forEach(this::discardOn);
            cluster.world().runFor(10 * SECOND);
        }
        releaseVolumes();
        cluster.convergence().await(CONVERGE_NANOS);
        if (hasRot()) {
            // A catch-up leaves unchanged blocks as they are. The scrub fails on intact ones that
            // differ.
            cluster.convergence().scrubEverything(CONVERGE_NANOS);
        }
        cluster.invariants().checkReplicasEqual();
        return true;
    }

    void releaseVolumes() {
        cluster.submit(
                cluster.log()
                        .assumingDetached(
                                new ClusterCommand.ReleaseVolumes(
                                        List.copyOf(cluster.newest().recovery().held().keySet()))));
        cluster.submit(new ClusterCommand.FinishRecovery());
    }

    private boolean isForeign(PgConfig group) {
        List<SimDisk> disks =
                group.members().values().stream()
                        .map(member -> cluster.disk(member.device()))
                        .filter(disk -> disk != null && !disk.hasFailed())
                        .toList();
        return !disks.isEmpty() && disks.stream().allMatch(this::isForeign);
    }

    /** No recovery has stamped it, so the timeline of its node decides. */
    private boolean isForeign(SimDisk disk) {
        long generation = cluster.newest().recovery().generation();
        var device =
                new Inventory.Device(
                        disk.id(),
                        Inventory.Condition.USABLE,
                        "/data",
                        Stamp.of(generation),
                        cluster.simNode(disk.node()).history().stored(),
                        Optional.empty());
        return !new Branch(generation, cluster.newest().timeline()).includes(device);
    }

    /** Wipes the node's foreign devices, and discards its kept replicas as a recovery does. */
    private void discardOn(NodeId node) {
        SimNode machine = cluster.simNode(node);
        cluster.kill(node);
        for (int i = 0; i < machine.disks().size(); i++) {
            SimDisk disk = machine.disks().get(i);
            if (isForeign(disk)) {
                machine.replaceDisk(i);
            } else if (!disk.hasFailed()) {
                OfflineReplicas.of(disk, offlineProcess(node)).discardNewer(cluster.newest());
            }
        }
        machine.history().replace(Timeline.NONE);
        cluster.restart(node);
    }

    private BlockRange rangeOf(int block) {
        return new BlockRange(
                new ChunkId(volume, ChunkId.FIRST_LAYER, block % CHUNKS), block / CHUNKS, 1);
    }

    private int offsetOf(int block) {
        return rangeOf(block).first() * Sizes.BLOCK_BYTES;
    }

    private PgId groupOf(int block) {
        VolumeRecord record = cluster.newest().volume(volume);
        return record.placementGroup(block % CHUNKS, cluster.newest().pools().get(record.pool()));
    }

    private static Payload dataOf(int block) {
        return Payload.of(ByteBuffer.allocate(Sizes.BLOCK_BYTES).putInt(block + 1).array());
    }

    private static boolean isData(Payload data, int block) {
        return data.length() == Sizes.BLOCK_BYTES
                && !data.isZero()
                && ByteBuffer.wrap(data.array()).getInt(data.offset()) == block + 1;
    }
}
