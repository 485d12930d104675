package io.ashlar.replication.group.blocks;

import io.ashlar.chunkstore.BlockCipher;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.ExternalImages;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads blocks from the external bases of volumes, and stores them where the volume has none of its
 * own (docs/dev/protocol.md, "External bases"). Owned by the group's shard.
 */
public final class BaseBlocks {
    /**
     * Hosts' reads fetch whole units of this many blocks, which is what a backup stores together.
     */
    public static final int UNIT_BLOCKS = 16;

    public static final PgReply UNAVAILABLE =
            new PgReply.Busy("its backup, image or fragments are unreachable");

    private static final int ENTRY_BLOCKS = Sizes.PAYLOAD_BYTES_MAX / Sizes.BLOCK_BYTES;

    /** A request that waits longer is refused, because a fence would wait for it. */
    private static final long WAIT_NANOS = 2_000_000_000L;

    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final RangeLock gate;
    private final StripeMaps maps;

    /** A retry joins the fetch that its first attempt has started. */
    private final Map<BlockRange, List<Consumer<ExternalImages.Result>>> fetches = new HashMap<>();

    /**
     * Fetched for hosts and not yet committed. Limited, because their reads do not wait for that.
     */
    private int storingBlocks;

    public BaseBlocks(PrimaryTerm primary, GroupContext group, RangeLock gate, StripeMaps maps) {
        this.maps = maps;
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
        this.replica = group.replica();
        this.gate = gate;
    }

    /** Null unless the volume is being filled. */
    public @Nullable ExternalBase of(VolumeId volume) {
        return group.view().backups().bases().get(volume);
    }

    /**
     * Replaces absent blocks by those of the base, as they would be stored.
     *
     * @param done receives null if the base has lost them
     * @param unavailable runs instead if the request should be retried
     */
    void complete(
            ExternalBase base,
            BlockRange range,
            Blocks own,
            Consumer<@Nullable Blocks> done,
            Runnable unavailable) {
        int first = range.first() / UNIT_BLOCKS * UNIT_BLOCKS;
        BlockRange units =
                new BlockRange(
                        range.chunk(),
                        first,
                        Math.ceilDiv(range.end(), UNIT_BLOCKS) * UNIT_BLOCKS - first);
        var wait =
                new Wait(result -> {
                    VolumeRecord volume = group.view().volumes().get(range.chunk().volume());
                    BlockCipher cipher = volume == null ? null : environment.ciphers().of(volume);
                    if (result instanceof ExternalImages.Data(var data) && cipher != null) {
                        Payload part =
                                data.slice(
                                        (range.first() - first) * Sizes.BLOCK_BYTES,
                                        range.count() * Sizes.BLOCK_BYTES);
                        done.accept(own.over(cipher.seal(range, Blocks.checksummed(part))));
                    } else if (result instanceof ExternalImages.Damaged
                            && of(range.chunk().volume()) != null) {
                        done.accept(null);
                    } else if (environment.rules().has(Rule.BASE_OR_BUSY)) {
                        unavailable.run();
                    } else {
                        done.accept(own.over(Blocks.zeros(own.count())));
                    }
                });
        boolean isRunning = fetches.containsKey(units);
        fetches.computeIfAbsent(units, _ -> new ArrayList<>()).add(wait);
        if (!isRunning) {
            fetch(
                    base,
                    units,
                    true,
                    result -> {
                        Objects.requireNonNull(fetches.remove(units))
                                .forEach(each -> each.accept(result));
                        if (result instanceof ExternalImages.Data(var data)
                                && storingBlocks < ENTRY_BLOCKS) {
                            storingBlocks += units.count();
                            store(units, data, _ -> storingBlocks -= units.count());
                        }
                    });
        }
    }

    /** Passes on the first of a result and a timeout. */
    private final class Wait implements Consumer<ExternalImages.Result> {
        private final Shard.Cancellable timeout;
        private @Nullable Consumer<ExternalImages.Result> then;

        Wait(Consumer<ExternalImages.Result> then) {
            this.then = then;
            this.timeout =
                    group.shard()
                            .schedule(WAIT_NANOS, () -> accept(new ExternalImages.Unavailable()));
        }

        @Override
        public void accept(ExternalImages.Result result) {
            Consumer<ExternalImages.Result> waiting = then;
            then = null;
            timeout.cancel();
            if (waiting != null && !primary.isClosed()) {
                waiting.accept(result);
            }
        }
    }

    /** Reads a range of a base. What lies beyond the base's end is zeros. */
    public void fetch(
            ExternalBase base,
            BlockRange range,
            boolean isForHost,
            Consumer<ExternalImages.Result> done) {
        VolumeRecord volume = group.view().volumes().get(range.chunk().volume());
        if (volume == null) {
            done.accept(new ExternalImages.Unavailable());
            return;
        }
        long offset =
                range.chunk().index() * volume.chunkBytes()
                        + (long) range.first() * Sizes.BLOCK_BYTES;
        int length = range.count() * Sizes.BLOCK_BYTES;
        if (offset >= base.bytes()) {
            done.accept(new ExternalImages.Data(Payload.zeros(length)));
            return;
        }
        int within = (int) Math.min(length, base.bytes() - offset);
        environment
                .images()
                .read(
                        new ExternalImages.Read(volume.id(), base, offset, within, isForHost),
                        group.shard(),
                        result ->
                                done.accept(
                                        within < length
                                                        && result
                                                                instanceof
                                                                ExternalImages.Data(var data)
                                                ? new ExternalImages.Data(
                                                        Payload.of(
                                                                Arrays.copyOf(
                                                                        data.toByteArray(),
                                                                        length)))
                                                : result));
    }

    /** Finds the blocks of a chunk that the volume's own layers have, discarded ones included. */
    public void own(VolumeRecord volume, long chunk, long lastLayer, Consumer<BitSet> done) {
        maps.lookUp(
                StripeMaps.idOf(volume.id(), chunk),
                found -> {
                    BitSet own = new BitSet();
                    found.all().above().headMap(lastLayer, true).values().forEach(own::or);
                    done.accept(own);
                });
    }

    /**
     * Appends the blocks that are not zeros, and that the volume lacks. The range is locked
     * meanwhile, so no host's write is overwritten.
     *
     * @param data the base's contents of the range
     * @param done receives whether that succeeded; not called after the term has ended
     */
    public void store(BlockRange range, Payload data, Consumer<Boolean> done) {
        if (data.isZero()) {
            done.accept(true);
        } else {
            gate.acquire(
                    range, () -> replica.whenQuiet(range, () -> storeLocked(range, data, done)));
        }
    }

    private void storeLocked(BlockRange range, Payload data, Consumer<Boolean> done) {
        VolumeRecord volume = writable(range);
        if (volume == null) {
            gate.release(range);
            done.accept(false);
            return;
        }
        boolean sparesOwn = environment.rules().has(Rule.FILL_SPARES_OWN);
        own(
                volume,
                range.chunk().index(),
                volume.layer(),
                own -> {
                    append(range, Blocks.checksummed(data), sparesOwn ? own : new BitSet(), done);
                    gate.release(range);
                });
    }

    private void append(BlockRange range, Blocks blocks, BitSet own, Consumer<Boolean> done) {
        VolumeRecord volume = writable(range);
        BlockCipher cipher = volume == null ? null : environment.ciphers().of(volume);
        if (cipher == null) {
            done.accept(false);
            return;
        }
        BitSet wanted = new BitSet();
        for (int block = 0; block < range.count(); block++) {
            wanted.set(block, !own.get(range.first() + block) && !blocks.isZero(block));
        }
        if (wanted.isEmpty()) {
            done.accept(true);
        }
        for (int from = wanted.nextSetBit(0); from >= 0; ) {
            int end = Math.min(wanted.nextClearBit(from), from + ENTRY_BLOCKS);
            BlockRange run = new BlockRange(range.chunk(), range.first() + from, end - from);
            Blocks sealed = cipher.seal(run, blocks.part(from, end - from));
            from = wanted.nextSetBit(end);
            // Entries commit in order.
            primary.appendContents(
                    run,
                    sealed,
                    from >= 0 ? null : reply -> done.accept(reply instanceof PgReply.Done));
        }
    }

    /** The volume, if base blocks may be written to this range now. */
    private @Nullable VolumeRecord writable(BlockRange range) {
        VolumeRecord volume = group.view().volumes().get(range.chunk().volume());
        return volume != null
                        && volume.layer() == range.chunk().layer()
                        && of(volume.id()) != null
                        && primary.isServing()
                        && primary.acceptsBackgroundWrites()
                ? volume
                : null;
    }
}
