package io.ashlar.replication.group.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.group.shared.ChangeBudget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node holds of a group, on a real device that has little room. */
class ReplicaTest {
    private static final PgId PG = new PgId(1, 0);
    private static final long ROOM = 4 << 20;

    /** The device cannot grow beyond its first 16 MiB of pages, and one of them is taken. */
    private static final int TOO_MANY_BLOCKS = 16 * (1 << 20) / Sizes.BLOCK_BYTES;

    @TempDir Path directory;

    private DeviceConfig config() {
        return DeviceConfig.of(directory, new UUID(1, 2), new NodeId(1), new BootTimeClock())
                .withNativeDirectory(Path.of("target", "native"))
                .withReserveBytes(DeviceConfig.RESERVE_BYTES_MIN)
                .withJournalBytes(DeviceConfig.JOURNAL_BYTES_MIN)
                .withCapacityBytes(
                        DeviceConfig.RESERVE_BYTES_MIN + DeviceConfig.JOURNAL_BYTES_MIN + ROOM)
                .withMemory(1 << 20, 1 << 20);
    }

    private static LogEntry entry(long sequence, int blocks) {
        ChunkId chunk = new ChunkId(new VolumeId(1), ChunkId.FIRST_LAYER, 0);
        return new LogEntry(1, sequence, LogEntry.Kind.WRITE, new BlockRange(chunk, 0, blocks));
    }

    private static Blocks data(int blocks) {
        byte[] bytes = new byte[blocks * Sizes.BLOCK_BYTES];
        Arrays.fill(bytes, (byte) 7);
        return Blocks.checksummed(Payload.of(bytes));
    }

    /**
     * Protects a write that was acknowledged without this node, while it learned and its device had
     * no room: a log that names it would say that it is there (docs/dev/protocol.md, "No gaps").
     */
    @Test
    void theLogNamesNothingThatTheDeviceRefuses() throws Exception {
        RocksChunkDevice.format(config(), RandomSource.system());
        QueuedShard shard = new QueuedShard();
        List<Boolean> stored = new ArrayList<>();
        List<LogEntry> log = List.of(entry(1, 1), entry(2, 1), entry(3, TOO_MANY_BLOCKS));
        try (ChunkDevice device = RocksChunkDevice.open(config(), _ -> false)) {
            Replica replica =
                    new Replica(
                            PG,
                            device,
                            shard,
                            ReplicationSettings.DEFAULT,
                            PgRules.ALL,
                            new Recording(() -> false, () -> true, new ChangeBudget(0)));
            replica.append(entry(1, 1), data(1), false, _ -> {});
            replica.append(entry(2, 1), data(1), false, stored::add);
            replica.append(entry(3, TOO_MANY_BLOCKS), data(TOO_MANY_BLOCKS), false, stored::add);
            replica.storeLearnState(null, stored::add);
            replica.append(entry(4, 1), data(1), false, stored::add);
            // One task can carry several answers.
            while (stored.size() < 4) {
                shard.runOne();
            }
            assertThat(stored).containsExactly(true, false, true, false);
        }
        try (ChunkDevice device = RocksChunkDevice.open(config(), _ -> false)) {
            assertThat(device.load(PG).log()).isEqualTo(log.subList(0, 2));
        }
    }

    /** Protects the heap and the cache of a volume that gets a snapshot every few seconds. */
    @Test
    void aSnapshotEvictsTheLayerMapsOfTheFormerLayer() throws Exception {
        RocksChunkDevice.format(config(), RandomSource.system());
        QueuedShard shard = new QueuedShard();
        try (ChunkDevice device = RocksChunkDevice.open(config(), _ -> false)) {
            LayerMaps maps = new LayerMaps(PG, device, shard, List::of);
            var former = loadedRoute(maps, shard, new ChunkId(new VolumeId(1), 2, 0));
            var unrelated = loadedRoute(maps, shard, new ChunkId(new VolumeId(2), 2, 0));
            var newest = loadedRoute(maps, shard, new ChunkId(new VolumeId(1), 3, 1));
            assertThat(former.isCurrent()).isFalse();
            assertThat(unrelated.isCurrent()).isTrue();
            assertThat(newest.isCurrent()).isTrue();
        }
    }

    private static LayerMaps.Route loadedRoute(LayerMaps maps, QueuedShard shard, ChunkId chunk)
            throws InterruptedException {
        var beneath =
                List.of(new LayerSpan(chunk.volume(), ChunkId.FIRST_LAYER, chunk.layer() - 1));
        maps.onMiss(chunk, beneath);
        maps.onMiss(chunk, beneath);
        shard.runOne();
        return maps.route(new BlockRange(chunk, 0, 1), beneath, PgRules.ALL);
    }
}
