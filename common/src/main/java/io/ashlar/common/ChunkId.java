package io.ashlar.common;

import java.util.Optional;

/**
 * One chunk of one layer of a volume.
 *
 * @param volume the volume
 * @param layer the generation of the volume's contents, from 1; never reused
 * @param index the chunk's number in the volume's address space, from 0
 */
public record ChunkId(VolumeId volume, long layer, long index) implements Comparable<ChunkId> {
    /**
     * The base layer: its missing blocks read as zeros. In all other layers a missing block differs
     * from a block of zeros.
     */
    public static final long FIRST_LAYER = 1;

    /** The reserved layer with a chunk's stripe map. No span includes it (ADR 45). */
    public static final long STRIPE_MAP_LAYER = 1L << 62;

    public ChunkId {
        Check.argument(layer > 0 && index >= 0, "layer %s, chunk %s", layer, index);
    }

    /**
     * The greatest possible id below all layers of a volume's chunk; empty if there is none. A
     * cursor for listing chunks in order.
     */
    public static Optional<ChunkId> before(VolumeId volume, long index) {
        if (index > 0) {
            return Optional.of(new ChunkId(volume, Long.MAX_VALUE, index - 1));
        }
        return volume.value() == 1
                ? Optional.empty()
                : Optional.of(
                        new ChunkId(
                                new VolumeId(volume.value() - 1), Long.MAX_VALUE, Long.MAX_VALUE));
    }

    /** The greatest possible id below this one, if there is any. */
    public Optional<ChunkId> previous() {
        return isOfFirstLayer() ? before(volume, index) : Optional.of(in(layer - 1));
    }

    /** The same chunk in another layer. */
    public ChunkId in(long otherLayer) {
        return new ChunkId(volume, otherLayer, index);
    }

    public boolean isStripeMap() {
        return layer == STRIPE_MAP_LAYER;
    }

    public boolean isOfFirstLayer() {
        return layer == FIRST_LAYER;
    }

    @Override
    public int compareTo(ChunkId other) {
        int byVolume = volume.compareTo(other.volume);
        if (byVolume != 0) {
            return byVolume;
        }
        int byIndex = Long.compare(index, other.index);
        return byIndex != 0 ? byIndex : Long.compare(layer, other.layer);
    }

    @Override
    public String toString() {
        return volume + "/" + layer + "/" + index;
    }
}
