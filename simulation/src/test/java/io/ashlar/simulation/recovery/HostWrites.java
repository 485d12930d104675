package io.ashlar.simulation.recovery;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.coding.StripeMapCodec;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The hosts' writes in all generations. Each goes to blocks of its own, so that a later write
 * cannot hide a lost one.
 */
final class HostWrites {
    private static final int ATTEMPTS = 4;
    private static final int AWAITED_ATTEMPTS = 60;

    /** A block that was written once. */
    record Write(VolumeId volume, long chunk, int block) {
        byte[] data() {
            return ByteBuffer.allocate(Sizes.BLOCK_BYTES)
                    .putLong(volume.value())
                    .putLong(chunk)
                    .putInt(block)
                    .array();
        }
    }

    enum Reading {
        INTACT,
        /** It reads as zeros, or is in no volume. */
        MISSING,
        MEDIUM_ERROR,
        NO_ANSWER
    }

    /** The acknowledged writes, each with the generation that has acknowledged it. */
    final Map<Write, Generation> acknowledged = new LinkedHashMap<>();

    private final RecoverableCluster cluster;
    private final SimRandom random;

    /** The number of blocks that were sent to each chunk, by its id in the first layer. */
    private final Map<ChunkId, Integer> counts = new HashMap<>();

    HostWrites(RecoverableCluster cluster) {
        this.cluster = cluster;
        random = cluster.world.random().split();
    }

    private List<RecoverableNode> servers(Generation generation) {
        return cluster.serving(generation).stream().filter(node -> !node.isWitness).toList();
    }

    /**
     * Sends one write to a random volume that is not held. The reply may take any time. The checks
     * read its first and last block.
     */
    void write(Generation generation, int blocks) {
        ControlState state = generation.state();
        List<VolumeRecord> volumes =
                state.volumes().values().stream()
                        .filter(volume -> !state.recovery().holds(volume.id()))
                        .toList();
        if (volumes.isEmpty() || servers(generation).isEmpty()) {
            return;
        }
        VolumeRecord volume = random.pick(volumes);
        long chunk = random.nextInt((int) volume.chunkCount());
        int end = counts.merge(volume.chunk(chunk).in(ChunkId.FIRST_LAYER), blocks, Integer::sum);
        if (end > volume.chunkBytes() / Sizes.BLOCK_BYTES) {
            return;
        }
        var first = new Write(volume.id(), chunk, end - blocks);
        var last = new Write(volume.id(), chunk, end - 1);
        ByteBuffer bytes = ByteBuffer.allocate(blocks * Sizes.BLOCK_BYTES);
        for (int block = first.block; block < end; block++) {
            bytes.put(new Write(volume.id(), chunk, block).data());
        }
        Payload data = Payload.of(bytes.array());
        random.pick(servers(generation))
                .submit(
                        new PgRequest.Write(
                                groupOf(first, state),
                                volume.accessEpoch(),
                                volume.chunk(chunk),
                                first.block * Sizes.BLOCK_BYTES,
                                data,
                                Blocks.checksummed(data).checksums()),
                        reply -> {
                            if (reply instanceof PgReply.Done) {
                                acknowledged.put(first, generation);
                                acknowledged.put(last, generation);
                            }
                        });
    }

    private static PgId groupOf(Write write, ControlState state) {
        VolumeRecord volume = state.volume(write.volume);
        return volume.placementGroup(write.chunk, state.pools().get(volume.pool()));
    }

    /**
     * Reads every acknowledged write in a generation.
     *
     * @param isAwaited selects the writes whose reads are retried for longer
     */
    Map<Write, Reading> readAll(Generation generation, Predicate<Write> isAwaited) {
        Map<Write, Reading> readings = new LinkedHashMap<>();
        acknowledged.keySet().forEach(write -> readings.put(write, Reading.NO_ANSWER));
        for (int i = 0; i < AWAITED_ATTEMPTS; i++) {
            List<Write> open =
                    readings.keySet().stream()
                            .filter(write -> readings.get(write) == Reading.NO_ANSWER)
                            .filter(i < ATTEMPTS ? _ -> true : isAwaited)
                            .toList();
            if (open.isEmpty()) {
                break;
            }
            List<RecoverableNode> servers = servers(generation);
            if (!servers.isEmpty()) {
                open.forEach(
                        write -> read(write, random.pick(servers), generation.state(), readings));
            }
            cluster.world.runFor(i == 0 ? 100 * SimWorld.MILLI : SimWorld.SECOND);
        }
        return new LinkedHashMap<>(readings);
    }

    private void read(
            Write write, RecoverableNode node, ControlState state, Map<Write, Reading> readings) {
        VolumeRecord volume = state.volumes().get(write.volume);
        if (volume == null || write.chunk >= volume.chunkCount()) {
            readings.put(write, Reading.MISSING);
            return;
        }
        node.submit(
                new PgRequest.Read(
                        groupOf(write, state),
                        volume.accessEpoch(),
                        volume.chunk(write.chunk),
                        write.block * Sizes.BLOCK_BYTES,
                        Sizes.BLOCK_BYTES),
                reply -> {
                    if (reply instanceof PgReply.Done done) {
                        readings.put(write, readingOf(write, done.data()));
                    } else if (reply instanceof PgReply.Unrecovered) {
                        readings.put(write, Reading.MEDIUM_ERROR);
                    }
                });
    }

    private static Reading readingOf(Write write, Payload data) {
        if (data.isZero()) {
            return Reading.MISSING;
        }
        if (!Arrays.equals(write.data(), data.toByteArray())) {
            throw new AssertionError(write + " reads as data that no host has written there");
        }
        return Reading.INTACT;
    }

    /** The acknowledged writes that a disk has in a replica, or in a stripe map. */
    Set<Write> storedOn(StampedDisk disk) {
        Set<Write> stored = new HashSet<>();
        for (PgId group : disk.contents.groups()) {
            if (!Fragment.isHome(group)) {
                disk.contents
                        .chunks(group)
                        .forEach(chunk -> add(disk.contents, group, chunk, stored));
            }
        }
        stored.retainAll(acknowledged.keySet());
        return stored;
    }

    private void add(SimDisk disk, PgId group, ChunkId chunk, Set<Write> stored) {
        List<LayerSpan> layer =
                List.of(new LayerSpan(chunk.volume(), chunk.layer(), chunk.layer()));
        if (chunk.isStripeMap()) {
            BitSet blocks = disk.layers(group, chunk, false).above().get(chunk.layer());
            Payload map =
                    disk.inCache(group, layer, new BlockRange(chunk, 0, blocks.length())).data();
            StripeMapCodec.decode(map).orElse(StripeMap.EMPTY).blocks().values().stream()
                    .flatMapToInt(BitSet::stream)
                    .forEach(block -> stored.add(new Write(chunk.volume(), chunk.index(), block)));
            return;
        }
        for (Write write : acknowledged.keySet()) {
            if (write.volume.equals(chunk.volume())
                    && write.chunk == chunk.index()
                    && !disk.inCache(group, layer, new BlockRange(chunk, write.block, 1))
                            .data()
                            .isZero()) {
                stored.add(write);
            }
        }
    }
}
