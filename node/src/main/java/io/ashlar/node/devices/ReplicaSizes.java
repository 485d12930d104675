package io.ashlar.node.devices;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * The estimated sizes of the replicas on one device. A device counts blocks only per pool, so these
 * are divided among the pool's groups by their numbers of chunks.
 *
 * @param bytes the space that each replica takes on the device
 * @param compression the space taken per byte of data; at most 1
 */
record ReplicaSizes(Map<PgId, Long> bytes, double compression) {
    /** Chunks are striped over a pool's groups, so groups with this many are about equal. */
    private static final int CHUNKS_COUNTED_MAX = 1024;

    private static final long TIMEOUT_SECONDS = 10;

    /**
     * Blocks while it lists chunks.
     *
     * @throws TimeoutException if the device hangs or has failed
     */
    static ReplicaSizes measure(ChunkDevice device, List<PgId> groups)
            throws InterruptedException, TimeoutException {
        Map<PgId, Integer> chunks = new HashMap<>();
        Map<Integer, Long> chunksOfPools = new HashMap<>();
        for (PgId pg : groups) {
            List<ChunkId> listed =
                    await(done ->
                            device.chunks(
                                    pg, Optional.empty(), CHUNKS_COUNTED_MAX, Runnable::run, done));
            chunks.put(pg, listed.size());
            chunksOfPools.merge(pg.pool(), (long) listed.size(), Long::sum);
        }
        SortedMap<Integer, Long> blocks =
                await(done -> device.blocksOfPools(chunksOfPools.keySet(), Runnable::run, done));
        long dataBytes = blocks.values().stream().mapToLong(n -> n).sum() * Sizes.BLOCK_BYTES;
        double compression =
                Math.min(1, (double) device.space().usedBytes() / Math.max(1, dataBytes));
        Map<PgId, Long> bytes = new HashMap<>();
        chunks.forEach((pg, count) -> {
            double share = (double) count / Math.max(1, chunksOfPools.getOrDefault(pg.pool(), 0L));
            long poolBytes = blocks.getOrDefault(pg.pool(), 0L) * Sizes.BLOCK_BYTES;
            bytes.put(pg, (long) (share * poolBytes * compression));
        });
        return new ReplicaSizes(bytes, compression);
    }

    private static <T> T await(Consumer<Consumer<T>> request)
            throws InterruptedException, TimeoutException {
        CompletableFuture<T> answer = new CompletableFuture<>();
        request.accept(answer::complete);
        try {
            return answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
