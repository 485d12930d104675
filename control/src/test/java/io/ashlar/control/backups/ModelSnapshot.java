package io.ashlar.control.backups;

import io.ashlar.backup.SnapshotSource;
import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.format.Manifest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;

/**
 * A snapshot whose slices are generated from seeds.
 *
 * @param slices the seed of each slice that is not zeros
 * @param base the snapshot of the previous backup, or null
 */
record ModelSnapshot(
        Manifest.Settings settings, NavigableMap<Long, Long> slices, ModelSnapshot base)
        implements SnapshotSource {
    static final int SLICE = IndexPage.SLICE_BYTES;
    static final long BYTES = 2 * IndexPage.BYTES;

    /** The seed of a slice that the cluster cannot read. */
    static final long LOST = -1;

    /** The slices that tests write, in two index pages. */
    static final long[] SLICES = {
        0, 1, 2, 9, IndexPage.SLICES, IndexPage.SLICES + 1, IndexPage.SLICES + 7
    };

    static byte[] slice(Long seed) {
        byte[] data = new byte[SLICE];
        if (seed != null) {
            byte[] start = new byte[1000];
            new Random(seed).nextBytes(start);
            System.arraycopy(start, 0, data, 0, start.length);
        }
        return data;
    }

    @Override
    public boolean hasBase(UUID snapshot) {
        return base != null && base.settings.snapshot().equals(snapshot);
    }

    @Override
    public Extents extents(long offset, UUID from) {
        Map<Long, Long> before = from == null ? Map.of() : base.slices;
        return new Extents(
                Arrays.stream(SLICES)
                        .filter(slice ->
                                slice * SLICE >= offset
                                        && !Objects.equals(slices.get(slice), before.get(slice)))
                        .mapToObj(slice ->
                                new Extent(slice * SLICE, SLICE, !slices.containsKey(slice)))
                        .toList(),
                BYTES);
    }

    @Override
    public byte[] read(long offset, int length) {
        ByteBuffer data = ByteBuffer.allocate(length);
        for (long slice = offset / SLICE; data.hasRemaining(); slice++) {
            if (slices.getOrDefault(slice, 0L) == LOST) {
                throw new UnreadableException("no replica has it");
            }
            data.put(slice(slices.get(slice)));
        }
        return data.array();
    }
}
