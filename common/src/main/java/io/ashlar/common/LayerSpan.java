package io.ashlar.common;

import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive layers of one volume; a read returns the newest version of each block among them
 * (docs/dev/protocol.md, "Layers"). The contents of a volume, clone or snapshot are a list of
 * spans, newest first: a block missing from one span is read from the next.
 *
 * <p>Data beyond the end of a shrunk volume stays hidden even if the volume grows again, so a span
 * may end before its chunks do (ADR 20).
 *
 * @param volume the volume that owns the layers
 * @param first the oldest layer, from 1
 * @param last the newest layer
 * @param endChunk the chunk in which the span ends; later chunks are hidden
 * @param endBlock the first hidden block of that chunk
 */
public record LayerSpan(VolumeId volume, long first, long last, long endChunk, int endBlock) {
    public LayerSpan {
        Check.argument(first > 0 && last >= first, "layers %s to %s", first, last);
        Check.argument(endChunk >= 0 && endBlock >= 0, "end at %s, %s", endChunk, endBlock);
    }

    /** A span without an end. */
    public LayerSpan(VolumeId volume, long first, long last) {
        this(volume, first, last, Long.MAX_VALUE, 0);
    }

    /** A copy that hides everything from this block on. */
    public LayerSpan until(long chunk, int block) {
        boolean endsBefore = endChunk < chunk || (endChunk == chunk && endBlock <= block);
        return endsBefore ? this : new LayerSpan(volume, first, last, chunk, block);
    }

    /**
     * The number of visible blocks at the start of a chunk; {@code Integer.MAX_VALUE} if all are
     * visible.
     */
    public int seenOf(long chunk) {
        if (chunk == endChunk) {
            return endBlock;
        }
        return chunk < endChunk ? Integer.MAX_VALUE : 0;
    }

    /** Whether it includes the base layer, below which there is nothing. */
    public boolean isWhole() {
        return first == ChunkId.FIRST_LAYER;
    }

    public boolean contains(ChunkId chunk) {
        return chunk.volume().equals(volume) && chunk.layer() >= first && chunk.layer() <= last;
    }

    /** Whether the two spans share a layer. */
    public boolean overlaps(LayerSpan other) {
        return volume.equals(other.volume) && first <= other.last && other.first <= last;
    }

    /**
     * Returns the layers that only one of two readers has, or that end elsewhere for the other.
     * Both read the same from a chunk that has no data in these layers.
     */
    public static List<LayerSpan> differing(List<LayerSpan> one, List<LayerSpan> other) {
        List<LayerSpan> differing = new ArrayList<>(without(one, other));
        differing.addAll(without(other, one));
        return differing;
    }

    private static List<LayerSpan> without(List<LayerSpan> spans, List<LayerSpan> others) {
        List<LayerSpan> left = spans;
        for (LayerSpan other : others) {
            left = left.stream().flatMap(span -> span.without(other).stream()).toList();
        }
        return left;
    }

    private List<LayerSpan> without(LayerSpan other) {
        if (!overlaps(other) || endChunk != other.endChunk || endBlock != other.endBlock) {
            return List.of(this);
        }
        List<LayerSpan> left = new ArrayList<>(2);
        if (first < other.first) {
            left.add(new LayerSpan(volume, first, other.first - 1, endChunk, endBlock));
        }
        if (last > other.last) {
            left.add(new LayerSpan(volume, other.last + 1, last, endChunk, endBlock));
        }
        return left;
    }

    @Override
    public String toString() {
        String end = endChunk == Long.MAX_VALUE ? "" : " to " + endChunk + "." + endBlock;
        return volume + "/" + first + "-" + last + end;
    }
}
