package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.TestDevice.PG;
import static io.ashlar.chunkstore.TestDevice.blocks;
import static io.ashlar.chunkstore.TestDevice.zeros;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What snapshots and clones rest on: a block shows the newest layer that has it. */
class LayersTest {
    private static final VolumeId VOLUME = new VolumeId(7);
    private static final VolumeId CLONE = new VolumeId(9);
    private static final Blocks NONE = Blocks.checksummed(Payload.EMPTY);

    @TempDir Path directory;
    private TestDevice device;
    private long sequence;

    @BeforeEach
    void open() {
        device = TestDevice.formatted(directory);
    }

    @AfterEach
    void close() {
        device.close();
    }

    private void reopen() {
        device.close();
        device = new TestDevice(TestDevice.config(directory));
    }

    private static BlockRange in(VolumeId volume, long layer, int first, int count) {
        return new BlockRange(new ChunkId(volume, layer, 3), first, count);
    }

    @Test
    void aReadThatKeepsMeetingTrimsDoesNotFailTheDevice() {
        // Protects a disk from being replaced because a merge raced with a read.
        Blocks contents = TestDevice.blocks(1, 5);
        write(LogEntry.Kind.WRITE, in(VOLUME, 2, 0, 1), contents);
        // Every further span widens the gap between the lookup and the read.
        List<LayerSpan> layers = new ArrayList<>(List.of(new LayerSpan(VOLUME, 2, 1 << 20)));
        layers.addAll(Collections.nCopies(2_000, new LayerSpan(CLONE, 2, 2)));
        AtomicBoolean isReading = new AtomicBoolean(true);
        CompletableFuture<Void> merges =
                CompletableFuture.runAsync(() -> {
                    for (long layer = 2; isReading.get() && layer < 1 << 20; layer++) {
                        device.writeCached(
                                TestDevice.append(
                                        ++sequence, in(VOLUME, layer + 1, 0, 1), contents),
                                TestDevice.trim(++sequence, in(VOLUME, layer, 0, 1)));
                    }
                });
        try {
            for (int i = 0; i < 10; i++) {
                assertThat(device.readLayers(layers, in(VOLUME, 1, 0, 1)).data())
                        .isEqualTo(contents.data());
            }
        } finally {
            isReading.set(false);
            merges.join();
        }
        assertThat(device.device.failure()).isEmpty();
    }

    private void write(LogEntry.Kind kind, BlockRange range, Blocks contents) {
        LogEntry entry = new LogEntry(1, ++sequence, kind, range);
        assertThat(device.write(new StoreOp.Append(PG, entry, contents)))
                .isEqualTo(WriteResult.DURABLE);
    }

    /** A layer has what was written to it and nothing else, so that the rest shows through. */
    @Test
    void aLaterLayerTellsAbsentBlocksFromZeros() {
        write(LogEntry.Kind.WRITE, in(VOLUME, 2, 0, 2), blocks(2, 1));
        write(LogEntry.Kind.WRITE, in(VOLUME, 2, 1, 1), zeros(1));
        write(LogEntry.Kind.HIDE, in(VOLUME, 2, 5, 1), NONE);
        for (int i = 0; i < 2; i++) {
            Blocks found = device.readOk(in(VOLUME, 2, 0, 6));
            assertThat(found.isAbsent(0) || found.isZero(0)).isFalse();
            assertThat(found.isZero(1)).isTrue();
            assertThat(found.isAbsent(2)).isTrue();
            assertThat(found.isZero(5)).isTrue();
            assertThat(found.firstMismatch()).isEqualTo(-1);
            assertThat(device.inspect(in(VOLUME, 2, 0, 6)).checksums())
                    .isEqualTo(found.checksums());
            assertThat(device.layers(VOLUME, 3).above()).isEqualTo(Map.of(2L, bits(0, 1, 5)));
            reopen();
        }
        write(LogEntry.Kind.TRIM, in(VOLUME, 2, 0, 1024), NONE);
        assertThat(device.layers(VOLUME, 3).above()).isEmpty();
        assertThat(device.chunks(PG, Optional.empty(), 5)).isEmpty();
    }

    /** A node that gives a group up and gets it again at once shows nothing of before. */
    @Test
    void whatIsWrittenRightAfterADropIsAllThereIs() {
        write(LogEntry.Kind.WRITE, in(VOLUME, 2, 0, 2), blocks(2, 1));
        LogEntry entry = new LogEntry(1, ++sequence, LogEntry.Kind.WRITE, in(VOLUME, 2, 5, 1));
        device.device.write(List.of(new StoreOp.DropGroup(PG)), Runnable::run, _ -> {});
        assertThat(device.write(new StoreOp.Append(PG, entry, blocks(1, 2))))
                .isEqualTo(WriteResult.DURABLE);
        assertThat(device.layers(VOLUME, 3).above()).isEqualTo(Map.of(2L, bits(5)));
    }

    private static BitSet bits(int... set) {
        BitSet bits = new BitSet();
        for (int bit : set) {
            bits.set(bit);
        }
        return bits;
    }

    /** Copies for a learner carry what is absent, and make its layer equal. */
    @Test
    void aCopyOfALayerHasTheSameDigest() {
        write(LogEntry.Kind.WRITE, in(VOLUME, 4, 3, 2), blocks(2, 1));
        write(LogEntry.Kind.HIDE, in(VOLUME, 4, 7, 3), NONE);
        Blocks contents = device.readOk(in(VOLUME, 4, 0, 16));
        BlockRange copy = in(CLONE, 4, 0, 16);
        device.write(new StoreOp.Copy(PG, copy, blocks(16, 9)));
        device.write(new StoreOp.Copy(PG, copy, contents));
        assertThat(device.readOk(copy).checksums()).isEqualTo(contents.checksums());
        assertThat(device.digest(copy.chunk()))
                .isNotZero()
                .isEqualTo(device.digest(in(VOLUME, 4, 0, 1).chunk()));
        write(LogEntry.Kind.TRIM, in(CLONE, 4, 7, 1), NONE);
        assertThat(device.digest(copy.chunk()))
                .isNotEqualTo(device.digest(in(VOLUME, 4, 0, 1).chunk()));
    }

    /** A dropped group leaves no map of blocks that are gone. */
    @Test
    void mapsGoWithTheirGroup() {
        write(LogEntry.Kind.WRITE, in(VOLUME, 2, 0, 2), blocks(2, 1));
        device.write(new StoreOp.DropGroup(PG));
        assertThat(device.layers(VOLUME, 3).above()).isEmpty();
        write(LogEntry.Kind.WRITE, in(VOLUME, 2, 4, 1), blocks(1, 1));
        assertThat(device.layers(VOLUME, 3).above()).isEqualTo(Map.of(2L, bits(4)));
        device.write(new StoreOp.DropGroup(PG));
        assertThat(device.device.groups()).isEmpty();
    }

    /** A plain model of layers as maps agrees, whatever is written, hidden and trimmed where. */
    @Test
    void readersSeeTheNewestContentsOfEachBlock() {
        RandomSource random = RandomSource.seeded(11);
        Map<VolumeId, TreeMap<Long, TreeMap<Integer, Payload>>> model = new TreeMap<>();
        for (int step = 0; step < 400; step++) {
            VolumeId volume = random.nextInt(3) == 0 ? CLONE : VOLUME;
            long layer = (volume.equals(CLONE) ? 2 : 1) + random.nextInt(4);
            int first = random.nextInt(60);
            BlockRange range = in(volume, layer, first, 1 + random.nextInt(64 - first));
            Blocks contents = NONE;
            LogEntry.Kind kind = LogEntry.Kind.values()[random.nextInt(3)];
            if (kind == LogEntry.Kind.WRITE) {
                contents =
                        random.nextInt(4) == 0 ? zeros(range.count()) : blocks(range.count(), step);
            }
            write(kind, range, contents);
            TreeMap<Integer, Payload> blocks =
                    model.computeIfAbsent(volume, _ -> new TreeMap<>())
                            .computeIfAbsent(layer, _ -> new TreeMap<>());
            for (int i = 0; i < range.count(); i++) {
                if (kind == LogEntry.Kind.TRIM) {
                    blocks.remove(first + i);
                } else {
                    blocks.put(
                            first + i,
                            kind == LogEntry.Kind.HIDE
                                    ? Payload.zeros(Sizes.BLOCK_BYTES)
                                    : contents.data().slice(i * 4096, 4096));
                }
            }
            if (step % 97 == 0) {
                reopen();
            }
            compare(random, model, "step " + step);
        }
    }

    private void compare(
            RandomSource random,
            Map<VolumeId, TreeMap<Long, TreeMap<Integer, Payload>>> model,
            String step) {
        List<LayerSpan> layers = new ArrayList<>();
        if (random.nextInt(2) == 0) {
            layers.add(new LayerSpan(CLONE, 2, 2 + random.nextInt(4)));
        }
        layers.add(new LayerSpan(VOLUME, 1 + random.nextInt(2), 2 + random.nextInt(3)));
        if (random.nextInt(3) == 0) {
            // As of a volume that was made smaller, perhaps before it was cloned.
            int end = random.nextInt(64);
            int upper = random.nextInt(layers.size());
            for (int i = upper; i < layers.size(); i++) {
                layers.set(i, layers.get(i).until(in(VOLUME, 1, 0, 1).chunk().index(), end));
            }
        }
        int first = random.nextInt(60);
        BlockRange range = in(VOLUME, 1, first, 1 + random.nextInt(64 - first));
        Blocks found = device.readLayers(layers, range);
        assertThat(found.firstMismatch()).isEqualTo(-1);
        assertThat(found.hasAbsent()).isFalse();
        for (int i = 0; i < range.count(); i++) {
            Payload expected = Payload.zeros(Sizes.BLOCK_BYTES);
            search:
            for (LayerSpan span : layers) {
                if (first + i >= span.seenOf(range.chunk().index())) {
                    break;
                }
                for (var layer :
                        model.getOrDefault(span.volume(), new TreeMap<>())
                                .subMap(span.first(), true, span.last(), true)
                                .descendingMap()
                                .values()) {
                    Payload block = layer.get(first + i);
                    if (block != null) {
                        expected = block;
                        break search;
                    }
                }
            }
            assertThat(found.data().slice(i * 4096, 4096))
                    .as("%s, block %s of %s", step, first + i, layers)
                    .isEqualTo(expected);
        }
    }
}
