package io.ashlar.control.contents;

import io.ashlar.api.Schemas;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.Waits;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.ChunkChanges;
import io.ashlar.replication.ChunkPage;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the data of snapshots and their differences. Any node serves this from the placement
 * groups, one page or piece per request, so the volume's size does not matter.
 */
public record SnapshotContents(
        ControlAccess control, BlockGroups groups, TransferThrottle throttle) {
    /** Maximum data bytes per response. */
    public static final int PIECE_BYTES_MAX = Sizes.PAYLOAD_BYTES_MAX;

    public static final int EXTENTS_MAX = 10_000;
    private static final int TIMEOUT_SECONDS = 30;

    /** The error code for a group's refusal. */
    private static final String REFUSED = "stale";

    /** How long one request scans for data; below the client's timeout. */
    private static final Duration SCAN_MAX = Duration.ofSeconds(10);

    /** Runs callbacks on the calling thread; they only wake the waiting handler. */
    private static final Shard ANY_THREAD =
            new Shard() {
                @Override
                public boolean isCurrent() {
                    return true;
                }

                @Override
                public void execute(Runnable task) {
                    task.run();
                }

                @Override
                public Cancellable schedule(long delayNanos, Runnable task) {
                    throw new UnsupportedOperationException("nothing is scheduled here");
                }
            };

    /**
     * A volume's contents at some time.
     *
     * @param layer the newest layer
     * @param bytes the volume's size at that time
     */
    private record Found(VolumeRecord volume, long layer, long bytes) {
        ChunkId chunk(long index) {
            return new ChunkId(volume.id(), layer, index);
        }
    }

    /**
     * @param data empty if it is all zeros
     * @param checksum the CRC-32C of the data, combined from the stored ones
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    public record Piece(byte[] data, int checksum) {}

    /** Long exports name snapshots by id, because a name can be reused. */
    private static Found find(ControlState state, String volume, String name) {
        VolumeRecord record = Lookup.withSnapshots(state, volume);
        SnapshotRecord snapshot =
                Lookup.snapshotWithId(state, record, name)
                        .orElseGet(() -> Lookup.snapshot(state, record, name));
        return new Found(record, snapshot.layer(), snapshot.bytes());
    }

    // ---- extents

    /** One page of allocated extents, or of differences from another snapshot. */
    public Schemas.Extents extents(
            String volume, String name, @Nullable String from, long offset, int limit) {
        ControlState state = control.current();
        Found found = find(state, volume, name);

        Found base = from == null ? null : base(state, found.volume(), from);
        Schemas.Extents page =
                extents(state, found, base, Lookup.offset(offset, found.bytes()), limit);
        return new Schemas.Extents(
                page.extents(),
                page.next(),
                found.volume().chunkBytes(),
                primaryApis(state, found.volume()));
    }

    /** The API address of each chunk's primary, until the placement groups repeat. */
    private static List<String> primaryApis(ControlState state, VolumeRecord volume) {
        Pool pool = Objects.requireNonNull(state.pools().get(volume.pool()));
        return IntStream.range(0, pool.pgCount())
                .mapToObj(chunk ->
                        Optional.ofNullable(
                                        state.placementGroups()
                                                .get(volume.placementGroup(chunk, pool)))
                                .map(group -> state.nodes().get(group.primary()))
                                .map(node -> node.addresses().api())
                                .orElse(""))
                .toList();
    }

    /**
     * Where a volume differs from one of its snapshots. No host may be writing to it.
     *
     * @param layer the snapshot's newest layer
     * @param offset where to start
     */
    public Schemas.Extents sinceBase(
            ControlState state, VolumeRecord volume, long layer, long offset) {
        Found now = new Found(volume, volume.layer(), volume.bytes());
        return extents(state, now, new Found(volume, layer, volume.bytes()), offset, 1);
    }

    /**
     * Whether two snapshots of a volume may differ at or after an offset.
     *
     * @param offset in bytes
     */
    public boolean mayDiffer(
            ControlState state,
            VolumeRecord volume,
            SnapshotRecord newer,
            SnapshotRecord older,
            long offset) {
        Found found = new Found(volume, newer.layer(), newer.bytes());
        Found base = new Found(volume, older.layer(), older.bytes());
        for (Long next = offset; next != null; ) {
            Schemas.Extents page = extents(state, found, base, next, 1);
            if (!page.extents().isEmpty()) {
                return true;
            }
            next = page.next();
        }
        return false;
    }

    /**
     * The first non-zero data of a snapshot at or after an offset; null if there is none.
     *
     * @param offset in bytes
     */
    public @Nullable Long firstData(
            ControlState state, VolumeRecord volume, SnapshotRecord snapshot, long offset) {
        Found found = new Found(volume, snapshot.layer(), snapshot.bytes());
        long end = control.env().nanos() + SCAN_MAX.toNanos();
        for (Long next = offset; next != null; ) {
            ChangeRequest.checkTimeOfCurrent();
            Schemas.Extents page = extents(state, found, null, next, EXTENTS_MAX);
            for (Schemas.Extent extent : page.extents()) {
                long stop = extent.offset() + extent.length();
                for (long at = extent.offset(); at < stop; at += PIECE_BYTES_MAX) {
                    if (control.env().nanos() > end) {
                        throw ControlException.conflict(
                                "too_much",
                                "there is too much data to scan beyond byte " + at,
                                "discard it from a host ('fstrim', 'blkdiscard'), or use"
                                        + " --discard-data");
                    }
                    int length = (int) Math.min(PIECE_BYTES_MAX, stop - at);
                    if (read(state, found, at, length).data().length > 0) {
                        return at;
                    }
                }
            }
            next = page.next();
        }
        return null;
    }

    /** A snapshot by its name, or of another volume as VOLUME@SNAPSHOT. */
    private static Found base(ControlState state, VolumeRecord volume, String from) {
        int at = from.indexOf('@');
        Found base =
                at < 0
                        ? find(state, Lookup.reference(volume), from)
                        : find(state, from.substring(0, at), from.substring(at + 1));
        VolumeRecord other = base.volume();
        boolean liesAlike =
                other.pool() == volume.pool()
                        && other.base() == volume.base()
                        && other.chunkBytes() == volume.chunkBytes();
        if (!liesAlike) {
            throw ControlException.invalid(
                    "volumes " + other.name() + " and " + volume.name() + " have nothing in common",
                    "compare snapshots of one volume, or of a volume and its clones");
        }
        return base;
    }

    private Schemas.Extents extents(
            ControlState state, Found found, @Nullable Found base, long offset, int limit) {
        Query changes =
                (pg, chunk, count) ->
                        new PgRequest.ListChanges(
                                pg,
                                found.chunk(chunk),
                                count,
                                Optional.ofNullable(base).map(b -> b.chunk(chunk)));
        // Another volume does not move with this one.
        Page page =
                base == null || base.volume().id().equals(found.volume().id())
                        ? acrossMoves(state, found, (now, of) -> scan(now, of, offset, changes))
                        : scan(state, found, offset, changes);
        int chunkBytes = found.volume().chunkBytes();
        ExtentList extents = new ExtentList(offset, found.bytes(), limit);
        page.chunks().forEach((index, chunk) -> extents.add(index * chunkBytes, chunkBytes, chunk));
        return extents.page(page.end());
    }

    /** The stored data that one page of a volume reads. */
    public Schemas.SpacePart usedSpace(String volume, long offset) {
        ControlState state = control.current();
        VolumeRecord record = Lookup.volume(state, volume);
        Schemas.SpacePart part = usedSpace(state, record, offset);
        // After a snapshot, the groups take the former layer for that snapshot's, and list only its
        // own blocks.
        ControlState later = control.current();
        VolumeRecord current = Lookup.volume(later, volume);
        return current.layer() == record.layer() ? part : usedSpace(later, current, offset);
    }

    private Schemas.SpacePart usedSpace(ControlState state, VolumeRecord record, long offset) {
        return space(state, new Found(record, record.layer(), record.bytes()), offset);
    }

    /** Space that only this snapshot references, in one page of the volume. */
    public Schemas.SpacePart ownSpace(String volume, String name, long offset) {
        ControlState state = control.current();
        return space(state, find(state, volume, name), offset);
    }

    private Schemas.SpacePart space(ControlState state, Found found, long offset) {
        Page page =
                scan(
                        state,
                        found,
                        Lookup.offset(offset, found.bytes()),
                        (pg, chunk, count) -> new PgRequest.ListOwn(pg, found.chunk(chunk), count));
        long blocks =
                page.chunks().values().stream().mapToLong(it -> it.data().cardinality()).sum();
        return new Schemas.SpacePart(
                blocks * Sizes.BLOCK_BYTES, page.end() < found.bytes() ? page.end() : null);
    }

    private interface Query {
        PgRequest about(PgId pg, long chunk, int count);
    }

    /**
     * The groups' replies for a range of chunks.
     *
     * @param end the byte offset up to which they are complete
     */
    private record Page(SortedMap<Long, ChunkChanges> chunks, long end) {}

    /**
     * Asks all groups in parallel for their next allocated chunks. The page ends where the shortest
     * reply ends.
     */
    private Page scan(ControlState state, Found found, long offset, Query question) {
        VolumeRecord volume = found.volume();
        int chunkBytes = volume.chunkBytes();
        Pool pool = Objects.requireNonNull(state.pools().get(volume.pool()));
        int groups = pool.pgCount();
        long first = offset / chunkBytes;
        long end = Math.ceilDiv(found.bytes(), chunkBytes);
        List<PgRequest> asked = new ArrayList<>();
        for (long chunk = first; chunk < Math.min(end, first + groups); chunk++) {
            int count = ChunkPage.count(chunk, end, groups);
            asked.add(question.about(volume.placementGroup(chunk, pool), chunk, count));
        }
        TreeMap<Long, ChunkChanges> chunks = new TreeMap<>();
        for (PgReply.Done each : ask(asked)) {
            ChunkPage page = ChunkPage.decode(each.data());
            page.chunks().forEach(chunk -> chunks.put(chunk.index(), chunk));
            end = Math.min(end, page.next());
        }
        ControlState newest = control.newest();
        if (newest.pools().getOrDefault(pool.id(), pool).pgCount() > groups) {
            // A group that has been split has listed only the chunks that it has kept.
            return scan(newest, found, offset, question);
        }
        return new Page(chunks.headMap(end), Math.min(end * chunkBytes, found.bytes()));
    }

    /** One page of a snapshot's allocated extents, or of its differences from an older one. */
    public Schemas.Extents extents(
            VolumeId volume, SnapshotRecord snapshot, @Nullable SnapshotRecord base, long offset) {
        ControlState state = control.newest();
        return extents(
                state,
                found(state, volume, snapshot),
                base == null ? null : found(state, volume, base),
                offset,
                EXTENTS_MAX);
    }

    private static Found found(ControlState state, VolumeId id, SnapshotRecord snapshot) {
        VolumeRecord volume = state.volumes().get(id);
        if (volume == null) {
            throw ControlException.notFound(
                    "the volume of snapshot " + snapshot.name() + " was deleted", "try again");
        }
        return new Found(volume, snapshot.layer(), snapshot.bytes());
    }

    // ---- data

    /**
     * Reads up to {@link #PIECE_BYTES_MAX}, yielding to host I/O, and verifies the stored
     * checksums.
     */
    public byte[] read(VolumeId volume, SnapshotRecord snapshot, long offset, int length) {
        ControlState state = control.newest();
        Piece piece =
                throttle.run(() -> read(state, found(state, volume, snapshot), offset, length));
        if (piece.data().length == 0) {
            return new byte[length];
        }
        if (Payload.of(piece.data()).crc32c(0, length) != piece.checksum()) {
            throw ControlException.internal(
                    "corrupt",
                    "data of snapshot " + snapshot.name() + " does not match its checksum",
                    "check this node's memory and network");
        }
        return piece.data();
    }

    /** A piece of a snapshot's data. */
    public Piece data(String volume, String name, long offset, int length) {
        String id = Lookup.idIn(name).map(UUID::toString).orElse(name);
        ControlState state =
                control.viewWith(view ->
                        Lookup.identified(view, volume)
                                .filter(record -> !record.isInTrash())
                                .or(() -> view.volumeNamed(volume))
                                .flatMap(record -> Lookup.snapshotWithId(view, record, id))
                                .isPresent());
        Found found = find(state, volume, name);
        long bytes = found.bytes();
        Lookup.offset(offset, bytes);
        if (offset % Sizes.BLOCK_BYTES != 0 || length % Sizes.BLOCK_BYTES != 0) {
            throw ControlException.invalid(
                    length + " bytes at " + offset, "give multiples of " + Sizes.BLOCK_BYTES);
        }
        int left = (int) Math.min(length, bytes - offset);
        return throttle.run(() -> read(state, found, offset, left));
    }

    private Piece read(ControlState state, Found found, long offset, int length) {
        return acrossMoves(state, found, (now, of) -> readFromPool(now, of, offset, length));
    }

    private Piece readFromPool(ControlState state, Found found, long offset, int length) {
        VolumeRecord volume = found.volume();
        Pool pool = Objects.requireNonNull(state.pools().get(volume.pool()));
        List<PgRequest> asked = new ArrayList<>();
        for (long at = offset; at < offset + length; ) {
            long chunk = at / volume.chunkBytes();
            int inChunk = (int) (at % volume.chunkBytes());
            int part = (int) Math.min(volume.chunkBytes() - inChunk, offset + length - at);
            PgId pg = volume.placementGroup(chunk, pool);
            asked.add(new PgRequest.ReadSnapshot(pg, found.chunk(chunk), inChunk, part));
            at += part;
        }
        List<PgReply.Done> parts = ask(asked);
        byte[] first = parts.isEmpty() ? new byte[0] : parts.getFirst().data().array();
        boolean isWhole = parts.size() == 1 && first.length == length;
        byte[] piece = isWhole ? first : new byte[length];
        int at = 0;
        int checksum = 0;
        boolean isZero = true;
        for (PgReply.Done part : parts) {
            for (int block : part.checksums()) {
                // Combine the stored checksums, so that the check is end to end.
                checksum = Crc32c.combine(checksum, block, Sizes.BLOCK_BYTES);
            }
            isZero = isZero && part.data().isZero();
            if (!isWhole) {
                part.data().copyTo(0, piece, at, part.data().length());
            }
            at += part.data().length();
        }
        return new Piece(isZero ? new byte[0] : piece, checksum);
    }

    // ---- placement group requests

    /** Repeats a request that the groups refuse because the volume has left their pool. */
    private <T> T acrossMoves(
            ControlState state, Found found, BiFunction<ControlState, Found, T> request) {
        try {
            return request.apply(state, found);
        } catch (ControlException e) {
            if (!e.failure().code().equals(REFUSED)) {
                throw e;
            }
            ControlState now = control.current();
            VolumeRecord moved = now.volumes().get(found.volume().id());
            if (moved == null || moved.pool() == found.volume().pool()) {
                throw e;
            }
            return acrossMoves(now, new Found(moved, found.layer(), found.bytes()), request);
        }
    }

    /** Sends the requests in parallel, and returns their results in order. */
    private List<PgReply.Done> ask(List<PgRequest> requests) {
        long endNanos = control.env().nanos() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        Map<CompletableFuture<PgReply>, Shard.Cancellable> asked = new LinkedHashMap<>();
        for (PgRequest request : requests) {
            var reply = new CompletableFuture<PgReply>();
            asked.put(reply, groups.submit(request, ANY_THREAD, reply::complete));
        }
        try {
            List<PgReply.Done> results = new ArrayList<>();
            for (var reply : asked.keySet()) {
                Duration left = Duration.ofNanos(endNanos - control.env().nanos());
                Optional<PgReply> result = Waits.result(control.env().clock(), reply, left);
                results.add(done(result.orElseThrow(SnapshotContents::slow)));
            }
            return results;
        } finally {
            asked.forEach((reply, request) -> {
                if (!reply.isDone()) {
                    request.cancel();
                }
            });
        }
    }

    private static PgReply.Done done(PgReply reply) {
        return switch (reply) {
            case PgReply.Done done -> done;
            case PgReply.Refused refused ->
                    throw ControlException.conflict(
                            REFUSED,
                            "the snapshot cannot be read: " + refused.reason(),
                            "check whether it still exists with 'ashlar snapshot list'");
            case PgReply.Unrecovered lost ->
                    throw ControlException.internal(
                            "lost",
                            "a part of the snapshot is lost: " + lost.reason(),
                            "'ashlar scrub status' lists the blocks; restore it from a backup");
            default -> throw slow();
        };
    }

    private static ControlException slow() {
        return ControlException.unavailable(
                "no_primary",
                "a placement group does not answer",
                "'ashlar status' shows which is unavailable, and why; try again");
    }
}
