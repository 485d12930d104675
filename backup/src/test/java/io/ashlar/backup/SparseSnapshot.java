package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.format.Manifest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A snapshot whose blocks are generated from seeds.
 *
 * @param blocks the seed of each block that is not zeros, by its index
 * @param earlier the snapshots that it can be compared with
 */
record SparseSnapshot(
        Manifest.Settings settings,
        NavigableMap<Long, Long> blocks,
        Map<UUID, NavigableMap<Long, Long>> earlier,
        AtomicLong readBytes)
        implements SnapshotSource {
    static final int BLOCK = 4096;
    private static final int EXTENTS_PER_PAGE = 5;

    static SparseSnapshot empty(String name, long bytes) {
        UUID identity = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        var settings =
                new Manifest.Settings(
                        name,
                        identity,
                        new UUID(0, 0),
                        bytes,
                        512,
                        false,
                        new TreeMap<>(Map.of("app", name)));
        return new SparseSnapshot(settings, new TreeMap<>(), Map.of(), new AtomicLong());
    }

    /**
     * The next snapshot, after writes and discards around the borders of slices and index pages.
     */
    SparseSnapshot next(Random random, int changes, long bytes) {
        NavigableMap<Long, Long> next = new TreeMap<>(blocks.headMap(bytes / BLOCK));
        for (int i = 0; i < changes; i++) {
            long border =
                    random.nextBoolean()
                            ? bytes
                            : random.nextLong(bytes / IndexPage.BYTES + 1) * IndexPage.BYTES;
            long block = Math.clamp(border / BLOCK + random.nextInt(-50, 50), 0, bytes / BLOCK - 1);
            if (random.nextInt(5) == 0) {
                next.subMap(block, block + 20).clear();
            } else {
                next.put(block, random.nextLong());
            }
        }
        var changed =
                new Manifest.Settings(
                        settings.name(),
                        settings.identity(),
                        new UUID(random.nextLong(), 1),
                        bytes,
                        512,
                        false,
                        settings.labels());
        return new SparseSnapshot(
                changed, next, Map.of(settings.snapshot(), blocks), new AtomicLong());
    }

    SparseSnapshot next(Random random, int changes) {
        return next(random, changes, settings.bytes());
    }

    @Override
    public boolean hasBase(UUID snapshot) {
        return earlier.containsKey(snapshot);
    }

    @Override
    public Extents extents(long offset, UUID base) {
        NavigableMap<Long, Long> before = base == null ? new TreeMap<>() : earlier.get(base);
        TreeSet<Long> all = new TreeSet<>(blocks.keySet());
        all.addAll(before.keySet());
        List<Extent> extents =
                all.subSet(offset / BLOCK, settings.bytes() / BLOCK).stream()
                        .filter(block -> !Objects.equals(blocks.get(block), before.get(block)))
                        .limit(EXTENTS_PER_PAGE)
                        .map(block -> new Extent(block * BLOCK, BLOCK, !blocks.containsKey(block)))
                        .toList();
        return new Extents(
                extents,
                extents.size() < EXTENTS_PER_PAGE ? settings.bytes() : extents.getLast().end());
    }

    @Override
    public byte[] read(long offset, int length) {
        readBytes.addAndGet(length);
        return contents(offset, length);
    }

    private byte[] contents(long offset, int length) {
        ByteBuffer data = ByteBuffer.allocate(length);
        blocks.subMap(offset / BLOCK, (offset + length) / BLOCK)
                .forEach((block, seed) -> {
                    byte[] bytes = new byte[BLOCK];
                    new SplittableRandom(seed).nextBytes(bytes);
                    data.put((int) (block * BLOCK - offset), bytes);
                });
        return data.array();
    }

    /** Compares every slice that either side has. */
    void assertEquals(Image image) {
        assertThat(image.bytes()).isEqualTo(settings.bytes());
        TreeSet<Long> slices = new TreeSet<>();
        blocks.keySet().forEach(block -> slices.add(block * BLOCK / IndexPage.SLICE_BYTES));
        for (long at = 0; at < image.bytes(); ) {
            long data = image.skipZeros(at);
            if (data == at) {
                slices.add(at / IndexPage.SLICE_BYTES);
            }
            at = Math.max(data, at + IndexPage.SLICE_BYTES);
        }
        for (long slice : slices) {
            long offset = slice * IndexPage.SLICE_BYTES;
            int length = (int) Math.min(IndexPage.SLICE_BYTES, image.bytes() - offset);
            assertThat(Arrays.mismatch(image.read(offset, length), contents(offset, length)))
                    .as("slice %s", slice)
                    .isEqualTo(-1);
        }
    }
}
