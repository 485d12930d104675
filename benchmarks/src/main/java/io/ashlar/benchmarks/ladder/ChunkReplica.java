package io.ashlar.benchmarks.ladder;

import static io.ashlar.common.Sizes.BLOCK_BYTES;

import io.ashlar.benchmarks.tools.Devices;
import io.ashlar.benchmarks.tools.GroupLogs;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.Check;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Ashlar's own chunk store, with a log entry and a commit point for each write. */
final class ChunkReplica implements Replica {
    private static final VolumeId VOLUME = new VolumeId(1);

    private final GroupLogs logs = new GroupLogs(LadderNode.GROUPS);
    private final ChunkDevice device;
    private final Shard loop;

    ChunkReplica(Path directory, Shard loop) {
        DeviceConfig config = Devices.config(directory);
        this.device = Devices.create(config);
        this.loop = loop;
    }

    @Override
    public void write(int group, int block, ByteBuf data, int checksum, Runnable done) {
        byte[] bytes = new byte[BLOCK_BYTES];
        data.getBytes(data.readerIndex(), bytes);
        Blocks contents = new Blocks(Payload.of(bytes), new int[] {checksum}).verified();
        device.write(
                logs.append(new PgId(1, group), range(block), contents),
                loop,
                result -> {
                    Check.invariant(
                            result instanceof WriteResult.Durable, "a write failed: %s", result);
                    done.run();
                });
    }

    @Override
    public void read(int group, int block, Consumer<byte[]> done) {
        device.read(
                new PgId(1, group),
                range(block),
                loop,
                result -> done.accept(((ReadResult.Ok) result).blocks().data().toByteArray()));
    }

    private static BlockRange range(int block) {
        ChunkId chunk = new ChunkId(VOLUME, 1, block / LadderNode.CHUNK_BLOCKS);
        return new BlockRange(chunk, block % LadderNode.CHUNK_BLOCKS, 1);
    }
}
