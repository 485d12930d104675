package io.ashlar.replication.group.primary;

import io.ashlar.chunkstore.BlockCipher;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.BaseBlocks;
import io.ashlar.replication.group.blocks.LayeredReader;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.blocks.ReadModifyWrite;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.List;
import java.util.Objects;

/**
 * Executes the admitted requests that change blocks. Each locks its range until its entry is
 * appended, and is answered when that commits. Owned by the group's shard.
 */
final class WriteRequests {
    private final Primary primary;
    private final Requests requests;
    private final OpenRequests open;
    private final GroupEnvironment environment;
    private final RangeLock gate;
    private final LayeredReader seen;
    private final BaseBlocks bases;
    private final CompareRequests comparisons;
    private final OrRequests orWrites;

    WriteRequests(
            Primary primary, Requests requests, OpenRequests open, GroupEnvironment environment) {
        this.primary = primary;
        this.requests = requests;
        this.open = open;
        this.environment = environment;
        this.gate = requests.gate();
        this.seen = requests.seen();
        this.bases = requests.bases();
        ReadModifyWrite blocks = new ReadModifyWrite(environment.rules(), gate, seen);
        this.comparisons = new CompareRequests(primary, environment.rules(), blocks);
        this.orWrites = new OrRequests(primary, blocks);
    }

    /**
     * Whether the group accepts writes. If not, completes the request with an error. Operations
     * that free space are accepted on full devices, which keep a reserve for them.
     */
    private boolean acceptsWrites(OwnerRequest request, boolean freesSpace) {
        if (!primary.hasMinimum()) {
            requests.finish(request, new PgReply.Busy(primary.belowMinimum()));
            return false;
        }
        if (!freesSpace && !primary.isWritable()) {
            requests.finish(request, new PgReply.OutOfSpace());
            return false;
        }
        return true;
    }

    void admitWrite(OwnerRequest request, PgRequest.Write write) {
        if (!acceptsWrites(request, false)) {
            return;
        }
        if (isDamaged(request, write.offset(), write.data(), write.checksums())) {
            return;
        }
        open.beginWrite(request);
        BlockRange range = Objects.requireNonNull(request.range);
        boolean isWhole =
                write.offset() % Sizes.BLOCK_BYTES == 0
                        && write.data().length() % Sizes.BLOCK_BYTES == 0;
        if (isWhole && (gate.isUnused() || !environment.rules().has(Rule.SHORT_PATH_UNLOCKED))) {
            // The short path: nothing can run between the admission and the append.

            appendWhole(request, write, range);
            return;
        }
        gate.acquire(
                range,
                () -> {
                    if (requests.isDropped(request)) {
                        gate.release(range);
                    } else if (isWhole) {
                        appendWhole(request, write, range);
                        gate.release(range);
                    } else {
                        widen(request, write, range);
                    }
                });
    }

    private void appendWhole(OwnerRequest request, PgRequest.Write write, BlockRange range) {
        Blocks blocks = request.cipher.seal(range, new Blocks(write.data(), write.checksums()));
        boolean isAsSent = request.cipher == BlockCipher.NONE;
        primary.log()
                .writeWhole(
                        range,
                        blocks,
                        isAsSent ? request.origin : null,
                        reply -> requests.finish(request, reply));
    }

    /** Pads an unaligned write to whole blocks by read-modify-write, with the range locked. */
    private void widen(OwnerRequest request, PgRequest.Write write, BlockRange range) {
        boolean held = environment.rules().has(Rule.WIDEN_HELD);
        if (!held) {
            gate.release(range);
        }
        seen.read(
                range,
                stored -> {
                    if (requests.isDropped(request)) {
                        // Already completed.
                    } else if (stored == null) {
                        requests.finish(
                                request, new PgReply.Unrecovered(range + " has no intact copy"));
                    } else {
                        Blocks old = request.cipher.open(range, stored);
                        byte[] merged = old.data().toByteArray();
                        int at = write.offset() - range.first() * Sizes.BLOCK_BYTES;
                        write.data().copyTo(0, merged, at, write.data().length());
                        int end = at + write.data().length();
                        int[] checksums = new int[old.count()];
                        for (int i = 0; i < checksums.length; i++) {
                            int from = Math.max(at, i * Sizes.BLOCK_BYTES);
                            int bytes = Math.min(end, (i + 1) * Sizes.BLOCK_BYTES) - from;
                            int written = write.checksums()[i];
                            checksums[i] =
                                    bytes == Sizes.BLOCK_BYTES
                                            ? written
                                            : old.checksumWith(from, bytes, written);
                        }
                        primary.log()
                                .write(
                                        LogEntry.Kind.WRITE,
                                        range,
                                        request.cipher.seal(
                                                range, new Blocks(Payload.of(merged), checksums)),
                                        primary.log()
                                                .marks()
                                                .outside(
                                                        range,
                                                        write.offset(),
                                                        write.data().length()),
                                        reply -> requests.finish(request, reply));
                    }
                    if (held) {
                        gate.release(range);
                    }
                },
                () -> {
                    requests.finish(request, BaseBlocks.UNAVAILABLE);
                    if (held) {
                        gate.release(range);
                    }
                });
    }

    void admitFlush(OwnerRequest request) {
        open.beginWrite(request);
        primary.log().fsync(reply -> requests.finish(request, reply));
    }

    void admitOr(OwnerRequest request, PgRequest.OrWrite or) {
        if (!acceptsWrites(request, false)
                || isDamaged(request, or.offset(), or.data(), or.checksums())) {
            return;
        }
        open.beginWrite(request);
        orWrites.admit(
                or,
                Objects.requireNonNull(request.range),
                request.cipher,
                () -> requests.isDropped(request),
                reply -> requests.finish(request, reply));
    }

    /** Admits a COMPARE AND WRITE, or the request that settles one. */
    void admitCompare(OwnerRequest request, PgRequest what) {
        if (!acceptsWrites(request, what instanceof PgRequest.Settle)) {
            return;
        }
        open.beginWrite(request);
        comparisons.admit(
                what,
                Objects.requireNonNull(request.range),
                request.cipher,
                () -> requests.isDropped(request),
                reply -> requests.finish(request, reply));
    }

    void admitTrim(OwnerRequest request, PgRequest.Trim trim) {
        if (!acceptsWrites(request, true)) {
            return;
        }
        open.beginWrite(request);
        BlockRange range = trim.range();
        gate.acquire(
                range,
                () -> {
                    if (requests.isDropped(request)) {
                        gate.release(range);
                    } else if (bases.of(trim.volume()) != null
                            && environment.rules().has(Rule.TRIM_HIDES_BASE)) {
                        appendTrim(request, range, true);
                    } else {
                        seen.mayBeInOlderLayers(
                                range, isInOlderLayer -> trim(request, range, isInOlderLayer));
                    }
                });
    }

    /**
     * Trims a locked range. Where nothing is stored or visible, the trim changes nothing and is
     * answered like a read, without a log entry (docs/dev/protocol.md, "Discards").
     *
     * @param isInOlderLayer whether an older layer has blocks in the range, which must be hidden
     *     because a snapshot still needs them
     */
    private void trim(OwnerRequest request, BlockRange range, boolean isInOlderLayer) {
        if (isInOlderLayer || primary.isUncommitted(range)) {
            appendTrim(request, range, isInOlderLayer);
            return;
        }
        seen.mayStore(
                range,
                isStored -> {
                    if (isStored || !primary.log().mayOmitTrim(range)) {
                        appendTrim(request, range, false);
                        return;
                    }
                    if (!requests.isDropped(request) && acceptsWrites(request, true)) {
                        requests.finish(request, PgReply.DONE);
                    }
                    gate.release(range);
                });
    }

    private void appendTrim(OwnerRequest request, BlockRange range, boolean isInOlderLayer) {
        if (!requests.isDropped(request)) {
            boolean hides = isInOlderLayer && environment.rules().has(Rule.TRIM_HIDES);
            primary.log()
                    .write(
                            hides ? LogEntry.Kind.HIDE : LogEntry.Kind.TRIM,
                            range,
                            Blocks.checksummed(Payload.EMPTY),
                            List.of(),
                            reply -> requests.finish(request, reply));
        }
        gate.release(range);
    }

    /**
     * Verifies the data's checksums. On a mismatch, completes the request and returns true. Data
     * from this process is verified too: it may have waited in memory since it arrived, and
     * encryption and ORWRITE compute new checksums from it.
     */
    private boolean isDamaged(OwnerRequest request, int offset, Payload data, int[] checksums) {
        int at = 0;
        int piece = 0;
        while (at < data.length()) {
            int remaining = Sizes.BLOCK_BYTES - (offset + at) % Sizes.BLOCK_BYTES;
            int bytes = Math.min(remaining, data.length() - at);
            if (piece >= checksums.length || data.crc32c(at, bytes) != checksums[piece]) {
                requests.finish(
                        request,
                        new PgReply.Damaged(
                                "checksum of piece " + piece + " does not match its data"));
                return true;
            }
            at += bytes;
            piece++;
        }
        return false;
    }
}
