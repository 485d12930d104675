package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.TestDevice.CHUNK;
import static io.ashlar.chunkstore.TestDevice.PG;
import static io.ashlar.chunkstore.TestDevice.blocks;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.rocks.FormerDevice;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Listings are complete while the layout migration moves blocks into the index. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ListingDuringMigrationTest {
    private static final int COUNT = 60;
    private static final List<ChunkId> CHUNKS =
            IntStream.range(0, COUNT).mapToObj(TestDevice::chunk).toList();

    @TempDir Path directory;

    @Test
    void everyChunkIsListed() throws Exception {
        store(List.of(PG), CHUNKS);
        repeatUntilMigrated(
                device -> assertThat(device.chunks(PG, Optional.empty(), COUNT)).isEqualTo(CHUNKS));
    }

    @Test
    void everyGroupIsListed() throws Exception {
        List<PgId> groups = IntStream.range(0, COUNT).mapToObj(i -> new PgId(1, i)).toList();
        store(groups, List.of(CHUNK));
        repeatUntilMigrated(device -> assertThat(device.device.groups()).hasSameSizeAs(groups));
    }

    @Test
    void theChunkThatIsBeingMovedKeepsItsLayerAndDigest() throws Exception {
        store(List.of(PG), CHUNKS);
        repeatUntilMigrated(device -> {
            long left = device.device.formerBytes() / Sizes.BLOCK_BYTES;
            ChunkId next = CHUNKS.get(Math.clamp(COUNT - left, 0, COUNT - 1));
            assertThat(device.layers(next.volume(), next.index()).hasFirst()).isTrue();
            assertThat(device.digest(next)).isNotEqualTo(ChunkDigest.OF_ZEROS);
        });
    }

    /** With a fixed capacity, because the migration pauses while free space is low. */
    private DeviceConfig config() {
        return TestDevice.config(directory).withCapacityBytes(2L << 30);
    }

    /**
     * Stores one block per chunk, so that one commit moves a whole chunk. The second half of the
     * chunks is compressed.
     */
    private void store(List<PgId> groups, List<ChunkId> chunks) throws Exception {
        try (FormerDevice device = new FormerDevice(config())) {
            for (PgId pg : groups) {
                for (ChunkId chunk : chunks) {
                    if (chunk.index() == COUNT / 2) {
                        device.compress();
                    }
                    device.write(new StoreOp.Copy(pg, new BlockRange(chunk, 0, 1), blocks(1, 1)));
                }
            }
        }
    }

    private void repeatUntilMigrated(Consumer<TestDevice> check) {
        try (TestDevice device = new TestDevice(config())) {
            do {
                check.accept(device);
                assertThat(device.device.failure()).isEmpty();
            } while (device.device.formerBytes() > 0 && !Thread.interrupted());
            check.accept(device);
        }
    }
}
