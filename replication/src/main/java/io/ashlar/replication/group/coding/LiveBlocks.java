package io.ashlar.replication.group.coding;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.ErasureCode;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.Stripe;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Blocks of one chunk's frozen layers, in memory, while they are encoded into stripes or written
 * back to replicas.
 */
final class LiveBlocks {
    /** By layer, then by first block. */
    private final TreeMap<Long, TreeMap<Integer, Blocks>> runs = new TreeMap<>();

    private int count;

    /** The contents of a new stripe. */
    record Packed(List<Stripe.Extent> extents, int[] checksums, List<Blocks> data) {}

    void add(long layer, int first, Blocks blocks) {
        runs.computeIfAbsent(layer, _ -> new TreeMap<>()).put(first, blocks);
        count += blocks.count();
    }

    void addAll(LiveBlocks others) {
        others.runs.forEach(
                (layer, ofLayer) -> ofLayer.forEach((first, blocks) -> add(layer, first, blocks)));
    }

    int count() {
        return count;
    }

    /** Each run, by its range in a chunk. None is longer than a message allows. */
    SequencedMap<BlockRange, Blocks> ranges(ChunkId chunk) {
        SequencedMap<BlockRange, Blocks> ranges = new LinkedHashMap<>();
        runs.forEach((layer, ofLayer) ->
                ofLayer.forEach((first, blocks) ->
                        ranges.put(
                                new BlockRange(chunk.in(layer), first, blocks.count()), blocks)));
        return ranges;
    }

    /** Divides the blocks evenly among as few stripes as can hold them. */
    List<Packed> pack(ErasureCode code) {
        int stripes = Math.ceilDiv(count, code.data() * Fragment.BLOCKS_MAX);
        int blocksEach = Math.ceilDiv(count, stripes * code.data()) * code.data();
        List<Packed> packed = new ArrayList<>();
        List<Stripe.Extent> extents = new ArrayList<>();
        List<Blocks> parts = new ArrayList<>();
        int position = 0;
        for (var layer : runs.entrySet()) {
            for (var run : layer.getValue().entrySet()) {
                for (int taken = 0, length; taken < run.getValue().count(); taken += length) {
                    length = Math.min(run.getValue().count() - taken, blocksEach - position);
                    extend(
                            extents,
                            new Stripe.Extent(
                                    layer.getKey(), run.getKey() + taken, length, position));
                    parts.add(run.getValue().part(taken, length));
                    position += length;
                    if (position == blocksEach) {
                        packed.add(stripe(code, extents, parts, position));
                        position = 0;
                    }
                }
            }
        }
        if (position > 0) {
            packed.add(stripe(code, extents, parts, position));
        }
        return packed;
    }

    private static void extend(List<Stripe.Extent> extents, Stripe.Extent next) {
        Stripe.Extent last = extents.isEmpty() ? null : extents.getLast();
        if (last != null && last.layer() == next.layer() && last.end() == next.first()) {
            extents.set(extents.size() - 1, last.part(last.first(), next.end()));
        } else {
            extents.add(next);
        }
    }

    /** Empties both lists. */
    private static Packed stripe(
            ErasureCode code, List<Stripe.Extent> extents, List<Blocks> parts, int blocks) {
        int length = Math.ceilDiv(blocks, code.data());
        parts.add(Blocks.zeros(length * code.data() - blocks));
        Blocks all = Blocks.joined(parts);
        var packed =
                new Packed(
                        List.copyOf(extents),
                        Arrays.copyOf(all.checksums(), blocks),
                        IntStream.range(0, code.data())
                                .mapToObj(i -> all.part(i * length, length))
                                .toList());
        extents.clear();
        parts.clear();
        return packed;
    }
}
