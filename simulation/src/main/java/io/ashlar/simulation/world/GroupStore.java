package io.ashlar.simulation.world;

import io.ashlar.chunkstore.BlockHashes;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.GroupContents;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.Check;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** A simulated device's contents for one placement group. */
final class GroupStore {
    /** A lost block also counts as corrupt; its data is meaningless. */
    private record Block(Payload data, int checksum, boolean damaged, boolean lost) {}

    /** The last sequence numbers of a changed range. */
    private record Noted(long own, long copied) {}

    private static final Block LOST =
            new Block(Payload.zeros(Sizes.BLOCK_BYTES), Crc32c.OF_ZERO_BLOCK, true, true);

    private final NavigableMap<ChunkId, NavigableMap<Integer, Block>> chunks = new TreeMap<>();
    private List<LogEntry> log = new ArrayList<>();
    private long committed;
    private Payload state = Payload.EMPTY;
    private Payload layout = Payload.EMPTY;
    private final NavigableMap<BlockRange, Noted> changes = new TreeMap<>(ChangedRange.ORDER);
    private Payload history = Payload.EMPTY;

    GroupStore copy() {
        GroupStore copy = new GroupStore();
        chunks.forEach((id, blocks) -> copy.chunks.put(id, new TreeMap<>(blocks)));
        copy.log = new ArrayList<>(log);
        copy.committed = committed;
        copy.state = state;
        copy.layout = layout;
        copy.changes.putAll(changes);
        copy.history = history;
        return copy;
    }

    /** A copy of the chunks that satisfy a condition. */
    GroupStore only(Predicate<ChunkId> isKept) {
        GroupStore part = new GroupStore();
        chunks.forEach((id, blocks) -> {
            if (isKept.test(id)) {
                part.chunks.put(id, blocks);
            }
        });
        return part;
    }

    /**
     * @param home the store of the op's home, which has its chunks
     */
    void apply(StoreOp op, GroupStore home) {
        switch (op) {
            case StoreOp.Append append -> {
                log.add(append.entry());
                BlockRange range = append.entry().range();
                switch (append.entry().kind()) {
                    case TRIM -> home.trim(range);
                    case HIDE -> home.put(range, Blocks.zeros(range.count()));
                    case WRITE -> home.put(range, append.blocks());
                    case FORCE -> {
                        // changes no contents
                    }
                }
            }
            case StoreOp.Copy copy -> home.put(copy.range(), copy.blocks());
            case StoreOp.Lose lose -> {
                for (int i = lose.range().first(); i < lose.range().end(); i++) {
                    home.chunks
                            .computeIfAbsent(lose.range().chunk(), _ -> new TreeMap<>())
                            .put(i, LOST);
                }
            }
            case StoreOp.Erase erase -> home.chunks.remove(erase.chunk());
            case StoreOp.PutLayout put -> layout = put.layout();
            case StoreOp.Committed noted -> committed = noted.sequence();
            case StoreOp.ReplaceLog replace -> {
                log.clear();
                log.addAll(replace.entries());
            }
            case StoreOp.TrimLog trim ->
                    log.removeIf(entry -> entry.sequence() <= trim.throughSequence());
            case StoreOp.PutState put -> state = put.state();
            case StoreOp.NoteChanges note ->
                    note.ranges().forEach(each -> note(each, note.isCopy()));
            case StoreOp.PutHistory put -> history = put.history();
            case StoreOp.ForgetChanges _ -> forgetChanges();
            case StoreOp.DropGroup _ -> {
                forgetChanges();
                chunks.clear();
                log.clear();
                committed = 0;
                state = Payload.EMPTY;
                layout = Payload.EMPTY;
            }
        }
    }

    private void note(ChangedRange change, boolean isCopy) {
        Noted former = changes.getOrDefault(change.range(), new Noted(0, 0));
        changes.put(
                change.range(),
                isCopy
                        ? new Noted(former.own, change.sequence())
                        : new Noted(change.sequence(), former.copied));
    }

    private void forgetChanges() {
        changes.clear();
        history = Payload.EMPTY;
    }

    List<ChangedRange> changes(Optional<BlockRange> after, int max) {
        return after.map(range -> changes.tailMap(range, false)).orElse(changes).entrySet().stream()
                .limit(max)
                .map(item ->
                        new ChangedRange(
                                item.getKey(),
                                Math.max(item.getValue().own, item.getValue().copied)))
                .toList();
    }

    BitSet storedBlocks(ChunkId chunk) {
        BitSet blocks = new BitSet();
        chunks.getOrDefault(chunk, new TreeMap<>()).keySet().forEach(blocks::set);
        return blocks;
    }

    NavigableMap<Long, BitSet> allocated(VolumeId volume, long index) {
        NavigableMap<Long, BitSet> layers = new TreeMap<>();
        chunks.subMap(
                        new ChunkId(volume, ChunkId.FIRST_LAYER, index),
                        true,
                        new ChunkId(volume, Long.MAX_VALUE, index),
                        true)
                .forEach((chunk, blocks) -> {
                    BitSet allocated = new BitSet();
                    blocks.forEach((number, block) ->
                            allocated.set(number, block.checksum() != Crc32c.OF_ZERO_BLOCK));
                    layers.put(chunk.layer(), allocated);
                });
        return layers;
    }

    /** Without the blocks of zeros. */
    long allocatedCount() {
        return chunks.values().stream()
                .flatMap(blocks -> blocks.values().stream())
                .filter(block -> block.checksum() != Crc32c.OF_ZERO_BLOCK)
                .count();
    }

    int blockCount(BlockRange range) {
        return stored(range).size();
    }

    /** Applies an entry with only its first blocks, as a torn write. */
    void applyTorn(StoreOp.Append append, int blocks) {
        log.add(append.entry());
        BlockRange range = append.entry().range();
        if (append.entry().kind() == LogEntry.Kind.WRITE && blocks > 0) {
            Payload data = append.blocks().data().slice(0, blocks * Sizes.BLOCK_BYTES);
            put(new BlockRange(range.chunk(), range.first(), blocks), Blocks.checksummed(data));
        }
    }

    private void trim(BlockRange range) {
        NavigableMap<Integer, Block> blocks = chunks.get(range.chunk());
        if (blocks != null) {
            blocks.subMap(range.first(), range.end()).clear();
            if (blocks.isEmpty()) {
                chunks.remove(range.chunk());
            }
        }
    }

    private void put(BlockRange range, Blocks contents) {
        Check.invariant(
                contents.count() == range.count(), "%s with %s blocks", range, contents.count());
        Check.invariant(
                contents.firstMismatch() < 0, "a store was given damaged blocks for %s", range);
        for (int i = 0; i < range.count(); i++) {
            boolean isZero = contents.checksums()[i] == Crc32c.OF_ZERO_BLOCK;
            if ((isZero && range.chunk().isOfFirstLayer()) || contents.isAbsent(i)) {
                trim(new BlockRange(range.chunk(), range.first() + i, 1));
            } else {
                Payload data = contents.data().slice(i * Sizes.BLOCK_BYTES, Sizes.BLOCK_BYTES);
                chunks.computeIfAbsent(range.chunk(), _ -> new TreeMap<>())
                        .put(
                                range.first() + i,
                                new Block(data, contents.checksums()[i], false, false));
            }
        }
    }

    /** The number of the first corrupt block in the range, or -1. */
    int firstDamaged(BlockRange range) {
        for (var entry : stored(range).entrySet()) {
            if (entry.getValue().damaged()) {
                return entry.getKey();
            }
        }
        return -1;
    }

    /** The stored blocks of a range, by number. */
    private Map<Integer, Block> stored(BlockRange range) {
        NavigableMap<Integer, Block> blocks = chunks.get(range.chunk());
        return blocks == null ? Map.of() : blocks.subMap(range.first(), range.end());
    }

    boolean isLost(BlockRange range) {
        return stored(range).values().stream().anyMatch(Block::lost);
    }

    Inspection inspect(BlockRange range) {
        int[] checksums = read(range).checksums();
        BitSet damaged = new BitSet();
        stored(range)
                .forEach((number, block) -> damaged.set(number - range.first(), block.damaged()));
        return new Inspection(checksums, damaged);
    }

    Inspection inspectHashes(BlockRange range) {
        Inspection found = inspect(range);
        stored(range)
                .forEach((number, block) ->
                        found.checksums()[number - range.first()] =
                                BlockHashes.shortOf(block.data().array(), block.data().offset()));
        return found;
    }

    /** The corrupt blocks, by chunk. */
    Map<ChunkId, Set<Integer>> damaged() {
        Map<ChunkId, Set<Integer>> damaged = new TreeMap<>();
        chunks.forEach((chunk, blocks) ->
                blocks.forEach((number, block) -> {
                    if (block.damaged()) {
                        damaged.computeIfAbsent(chunk, _ -> new TreeSet<>()).add(number);
                    }
                }));
        return damaged;
    }

    Blocks read(BlockRange range) {
        byte[] data = new byte[range.count() * Sizes.BLOCK_BYTES];
        int[] checksums = new int[range.count()];
        if (range.chunk().isOfFirstLayer()) {
            Arrays.fill(checksums, Crc32c.OF_ZERO_BLOCK);
        } // else they are Blocks.ABSENT
        stored(range)
                .forEach((number, block) -> {
                    int at = number - range.first();
                    block.data().copyTo(0, data, at * Sizes.BLOCK_BYTES, Sizes.BLOCK_BYTES);
                    checksums[at] = block.checksum();
                });
        return new Blocks(Payload.of(data), checksums);
    }

    /** The stored ranges that supply a range's data through these layers. */
    List<BlockRange> find(List<LayerSpan> layers, BlockRange range) {
        return ChunkLayers.find(
                layers,
                range,
                span -> above(span.volume(), range.chunk().index(), span.first(), span.last()));
    }

    /** Reads through layers without checking for corruption. */
    Blocks readLayers(List<LayerSpan> layers, BlockRange range) {
        byte[] data = new byte[range.count() * Sizes.BLOCK_BYTES];
        for (BlockRange part : find(layers, range)) {
            Payload found = read(part).data();
            int at = (part.first() - range.first()) * Sizes.BLOCK_BYTES;
            found.copyTo(0, data, at, found.length());
        }
        return Blocks.checksummed(Payload.of(data));
    }

    boolean hasShadowed() {
        for (var lower : chunks.entrySet()) {
            for (var upper : chunks.tailMap(lower.getKey(), false).entrySet()) {
                if (!upper.getKey().in(1).equals(lower.getKey().in(1))
                        || upper.getKey().isStripeMap()) {
                    break;
                }
                if (upper.getValue().keySet().stream().anyMatch(lower.getValue()::containsKey)) {
                    return true;
                }
            }
        }
        return false;
    }

    ChunkLayers layers(VolumeId volume, long index) {
        return new ChunkLayers(
                chunks.containsKey(new ChunkId(volume, ChunkId.FIRST_LAYER, index)),
                above(volume, index, ChunkId.FIRST_LAYER + 1, Long.MAX_VALUE));
    }

    private NavigableMap<Long, BitSet> above(VolumeId volume, long index, long first, long last) {
        NavigableMap<Long, BitSet> above = new TreeMap<>();
        chunks.subMap(
                        new ChunkId(volume, Math.max(first, ChunkId.FIRST_LAYER + 1), index),
                        true,
                        new ChunkId(volume, Math.max(last, ChunkId.FIRST_LAYER + 1), index),
                        true)
                .forEach((chunk, blocks) -> {
                    if (chunk.layer() <= last) {
                        BitSet bits = new BitSet();
                        blocks.keySet().forEach(bits::set);
                        above.put(chunk.layer(), bits);
                    }
                });
        return above;
    }

    /** Reads without checksum verification: corrupt data is returned with matching checksums. */
    Blocks readUnverified(BlockRange range) {
        Blocks whole = read(range);
        int damaged = firstDamaged(range);
        if (damaged < 0) {
            return whole;
        }
        byte[] data = whole.data().toByteArray();
        data[(damaged - range.first()) * Sizes.BLOCK_BYTES] ^= 1;
        return Blocks.checksummed(Payload.of(data));
    }

    /** Corrupts a random stored block, and returns its description. */
    String damage(SimRandom random) {
        if (chunks.isEmpty()) {
            return "nothing";
        }
        ChunkId chunk = random.pick(List.copyOf(chunks.keySet()));
        NavigableMap<Integer, Block> blocks =
                java.util.Objects.requireNonNull(chunks.get(chunk), "a chunk of the list");
        int number = random.pick(List.copyOf(blocks.keySet()));
        damage(chunk, number);
        return chunk + "[" + number + "]";
    }

    /** Does nothing if the block is not stored. */
    void damage(ChunkId chunk, int number) {
        chunks.getOrDefault(chunk, new TreeMap<>())
                .computeIfPresent(
                        number,
                        (_, block) ->
                                new Block(block.data(), block.checksum(), true, block.lost()));
    }

    List<ChunkId> chunksAfter(ChunkId after, int max) {
        return chunks.tailMap(after, false).keySet().stream().limit(max).toList();
    }

    List<ChunkId> firstChunks(int max) {
        return chunks.keySet().stream().limit(max).toList();
    }

    /**
     * A digest of a chunk.
     *
     * @param damagedToo whether corrupt blocks contribute a distinct value, as on a device; false
     *     compares only intact contents
     */
    long digest(ChunkId chunk, boolean damagedToo) {
        NavigableMap<Integer, Block> blocks = chunks.get(chunk);
        long digest = 0;
        if (blocks != null) {
            for (var entry : blocks.entrySet()) {
                long mixed = entry.getKey() * 0x9E3779B97F4A7C15L ^ entry.getValue().checksum();
                mixed = (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
                if (!entry.getValue().damaged()) {
                    digest += mixed ^ (mixed >>> 32);
                } else if (damagedToo) {
                    digest += ~mixed ^ (mixed >>> 32);
                }
            }
        }
        return digest;
    }

    Payload layout() {
        return layout;
    }

    GroupContents contents() {
        return new GroupContents(List.copyOf(log), committed, state, history);
    }

    long lastSequence() {
        return log.isEmpty() ? 0 : log.getLast().sequence();
    }

    boolean isEmpty() {
        return chunks.isEmpty()
                && log.isEmpty()
                && state.length() == 0
                && layout.length() == 0
                && history.length() == 0
                && changes.isEmpty();
    }

    long blockCount() {
        long count = 0;
        for (NavigableMap<Integer, Block> blocks : chunks.values()) {
            count += blocks.size();
        }
        return count;
    }
}
