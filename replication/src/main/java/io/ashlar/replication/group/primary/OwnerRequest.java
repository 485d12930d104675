package io.ashlar.replication.group.primary;

import io.ashlar.chunkstore.BlockCipher;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.data.CompareMark;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.group.replica.PartBlocks;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An in-flight request from a volume's owner. {@code answered} prevents a second reply. */
final class OwnerRequest {
    static final long NO_BARRIER = -1;

    final PgRequest what;
    final RequestOrigin origin;

    /** The affected blocks, or null for a request about a whole volume or group. */
    final @Nullable BlockRange range;

    final Consumer<Optional<PgReply>> answer;
    final long receivedNanos;

    /** Whether this is host I/O, to which background work yields. */
    final boolean isForHost;

    boolean answered;

    // Maintained by OpenRequests:
    OpenRequests.@Nullable Wait wait;
    OpenRequests.Access access = OpenRequests.Access.NONE;
    @Nullable OwnerRequest previous;
    @Nullable OwnerRequest next;

    /**
     * The log index of a read barrier that began after its arrival; the maximum until that ends.
     */
    long barrierIndex = NO_BARRIER;

    /** Whether a read ignores the layer map, after an attempt by it has failed. */
    boolean readsAllLayers;

    /** The time that a read has spent at the device. */
    long readNanos;

    /** Set on admission. */
    BlockCipher cipher = BlockCipher.NONE;

    /**
     * @param isOfHost whether the request counts as host I/O, provided that it has a block range
     */
    OwnerRequest(
            PgRequest what,
            RequestOrigin origin,
            Consumer<Optional<PgReply>> answer,
            long receivedNanos,
            boolean isOfHost) {
        this.what = what;
        this.origin = origin;
        this.range = rangeOf(what);
        this.answer = answer;
        this.receivedNanos = receivedNanos;
        this.isForHost = isOfHost && range != null;
    }

    private static @Nullable BlockRange rangeOf(PgRequest what) {
        return switch (what) {
            case PgRequest.Write write ->
                    PartBlocks.of(write.chunk(), write.offset(), write.data().length());
            case PgRequest.OrWrite or -> PartBlocks.of(or.chunk(), or.offset(), or.data().length());
            case PgRequest.Read read -> PartBlocks.of(read.chunk(), read.offset(), read.length());
            case PgRequest.ReadSnapshot read ->
                    PartBlocks.of(read.chunk(), read.offset(), read.length());
            case PgRequest.CompareAndWrite compare -> blocksOf(compare.chunk(), compare.mark());
            case PgRequest.Settle settle -> blocksOf(settle.chunk(), settle.mark());
            case PgRequest.Trim trim -> trim.range();
            case PgRequest.ListChanges _,
                    PgRequest.ListOwn _,
                    PgRequest.ConfirmReclaim _,
                    PgRequest.Fence _,
                    PgRequest.Force _ ->
                    null;
        };
    }

    private static BlockRange blocksOf(ChunkId chunk, CompareMark mark) {
        return PartBlocks.of(chunk, mark.offset(), mark.length());
    }
}
