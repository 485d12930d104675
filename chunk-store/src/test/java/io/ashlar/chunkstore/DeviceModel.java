package io.ashlar.chunkstore;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.data.Crc32c;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a device must hold after some batches: the checksum of each block, and each group's log and
 * committed point. Immutable, so that a test can keep every state that a power cut may go back to.
 */
record DeviceModel(
        Map<Place, int[]> checksums, Map<PgId, List<LogEntry>> logs, Map<PgId, Long> committed) {
    static final DeviceModel EMPTY = new DeviceModel(Map.of(), Map.of(), Map.of());

    /** Tests use the first mebibyte of each chunk. */
    static final int CHUNK_BLOCKS = 256;

    record Place(PgId pg, ChunkId chunk) {
        BlockRange range() {
            return new BlockRange(chunk, 0, CHUNK_BLOCKS);
        }
    }

    DeviceModel after(List<StoreOp> ops) {
        DeviceModel next =
                new DeviceModel(
                        new HashMap<>(checksums), new HashMap<>(logs), new HashMap<>(committed));
        for (StoreOp op : ops) {
            switch (op) {
                case StoreOp.Append(var pg, _, var entry, var blocks) -> {
                    next.set(pg, entry.range(), blocks);
                    next.logOf(pg).add(entry);
                }
                case StoreOp.Copy(var pg, _, var range, var blocks) -> next.set(pg, range, blocks);
                case StoreOp.Committed(var pg, long sequence) -> next.committed.put(pg, sequence);
                case StoreOp.DropGroup(var pg) -> {
                    next.checksums.keySet().removeIf(place -> place.pg.equals(pg));
                    next.committed.remove(pg);
                    next.logs.remove(pg);
                }
                case StoreOp.TrimLog(var pg, long through) ->
                        next.logOf(pg).removeIf(entry -> entry.sequence() <= through);
                default -> throw new AssertionError(op + " is not modelled");
            }
        }
        return next;
    }

    /** Replaces a log, which earlier states share, with a copy to modify. */
    private List<LogEntry> logOf(PgId pg) {
        logs.put(pg, new ArrayList<>(logs.getOrDefault(pg, List.of())));
        return logs.get(pg);
    }

    private void set(PgId pg, BlockRange range, Blocks blocks) {
        Place place = new Place(pg, range.chunk());
        int[] changed = checksumsOf(place).clone();
        for (int i = 0; i < range.count(); i++) {
            changed[range.first() + i] =
                    blocks.count() == 0 ? Crc32c.OF_ZERO_BLOCK : blocks.checksums()[i];
        }
        checksums.put(place, changed);
    }

    int[] checksumsOf(Place place) {
        int[] known = checksums.get(place);
        if (known != null) {
            return known;
        }
        int[] zeros = new int[CHUNK_BLOCKS];
        Arrays.fill(zeros, Crc32c.OF_ZERO_BLOCK);
        return zeros;
    }

    long blocksOf(int pool) {
        return checksums.entrySet().stream()
                .filter(entry -> entry.getKey().pg.pool() == pool)
                .flatMapToInt(entry -> Arrays.stream(entry.getValue()))
                .filter(checksum -> checksum != Crc32c.OF_ZERO_BLOCK)
                .count();
    }
}
