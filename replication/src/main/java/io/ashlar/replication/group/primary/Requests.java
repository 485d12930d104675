package io.ashlar.replication.group.primary;

import io.ashlar.chunkstore.BlockCipher;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.BaseBlocks;
import io.ashlar.replication.group.blocks.BlockRepair;
import io.ashlar.replication.group.blocks.FrozenReader;
import io.ashlar.replication.group.blocks.LayeredReader;
import io.ashlar.replication.group.blocks.LayeredReader.Underlay;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.blocks.ReadModifyWrite;
import io.ashlar.replication.group.blocks.StripeMaps;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.LayerMaps;
import io.ashlar.replication.group.replica.PartBlocks;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.CopyBudget;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes owners' requests at a primary: checks access epochs, pads writes to whole blocks, reads
 * under the lease, and repairs corrupt blocks. Owned by the group's shard.
 */
public final class Requests {
    /** Maximum requests queued until the primary is serving. Further ones are redirected. */
    private static final int WAITING_MAX = 4_096;

    private record FenceWait(OwnerRequest fence, Set<OwnerRequest> older) {}

    private record ReadWait(Runnable then, Set<OwnerRequest> older) {}

    private record CommitWait(long sequence, Runnable then) {}

    private final PgId pg;
    private final Primary primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final RangeLock gate = new RangeLock();
    private final BlockRepair repair;
    private final StripeMaps maps;
    private final FrozenReader frozen;
    private final BaseBlocks bases;
    private final LayeredReader seen;
    private final CompareRequests comparisons;
    private final OrRequests orWrites;
    private final SnapshotRequests snapshots;

    /** The installed access epochs that may not be in this node's view yet. */
    private final Map<VolumeId, Long> installed = new HashMap<>();

    private final Set<OwnerRequest> writes = new LinkedHashSet<>();

    /** In-flight reads, tracked so that they can be redirected when the term ends. */
    private final Set<OwnerRequest> reads = new LinkedHashSet<>();

    private final List<FenceWait> fences = new ArrayList<>();

    /** Fences waiting for the secondaries' read leases to end. */
    private final Set<OwnerRequest> recalling = new LinkedHashSet<>();

    /** Tasks waiting for earlier reads to complete. */
    private final List<ReadWait> readWaits = new ArrayList<>();

    private final ArrayDeque<CommitWait> commitWaits = new ArrayDeque<>();

    private List<OwnerRequest> waitingToServe = new ArrayList<>();
    private List<OwnerRequest> waitingForView = new ArrayList<>();
    private List<OwnerRequest> waitingForCommit = new ArrayList<>();
    private List<OwnerRequest> waitingForLease = new ArrayList<>();
    private boolean closed;

    Requests(Primary primary, GroupContext group, GroupEnvironment environment, Replica replica) {
        this.pg = group.id();
        this.primary = primary;
        this.group = group;
        this.environment = environment;
        this.replica = replica;
        this.repair = new BlockRepair(primary, group, environment, replica, gate);
        this.maps = new StripeMaps(primary, group, environment, replica, gate, repair);
        this.frozen = new FrozenReader(primary, group, environment, replica, repair, maps);
        this.bases = new BaseBlocks(primary, group, environment, replica, gate, maps);
        this.seen =
                new LayeredReader(environment.rules(), group, replica, repair, bases, maps, frozen);
        ReadModifyWrite blocks = new ReadModifyWrite(environment.rules(), gate, seen);
        this.comparisons = new CompareRequests(primary, environment.rules(), blocks);
        this.orWrites = new OrRequests(primary, blocks);
        this.snapshots = new SnapshotRequests(primary, this, group, environment, replica);
    }

    StripeMaps maps() {
        return maps;
    }

    FrozenReader frozen() {
        return frozen;
    }

    BlockRepair repair() {
        return repair;
    }

    LayeredReader seen() {
        return seen;
    }

    BaseBlocks bases() {
        return bases;
    }

    RangeLock gate() {
        return gate;
    }

    /**
     * Accepts a request. {@code answer} receives the reply, or empty if this process is no longer
     * the primary.
     */
    public void submit(PgRequest what, RequestOrigin origin, Consumer<Optional<PgReply>> answer) {
        group.markActive();
        OwnerRequest request =
                new OwnerRequest(what, origin, answer, environment.clock().nanos(), isOfHost(what));
        if (request.isForHost) {
            environment.copies().requestBegan();
        }
        if (closed) {
            finish(request, null);
        } else if (!primary.isServing() || group.handsOver()) {
            if (waitingToServe.size() >= WAITING_MAX) {
                finish(request, null);
            } else {
                waitingToServe.add(request);
            }
        } else {
            admit(request);
        }
    }

    /** Snapshot reads and writes to a volume being imported are background I/O. */
    private boolean isOfHost(PgRequest what) {
        return !(what instanceof PgRequest.ReadSnapshot)
                && !group.view().imports().running().containsKey(what.volume());
    }

    /** Admits the requests that were queued during reconcile or a proposed hand-over. */
    void resume() {
        List<OwnerRequest> waited = waitingToServe;
        waitingToServe = new ArrayList<>();
        for (OwnerRequest request : waited) {
            admit(request);
        }
    }

    void close() {
        closed = true;
        List<List<OwnerRequest>> lists =
                List.of(
                        waitingToServe,
                        waitingForView,
                        waitingForCommit,
                        waitingForLease,
                        List.copyOf(recalling),
                        List.copyOf(reads),
                        List.copyOf(writes));
        for (List<OwnerRequest> list : lists) {
            for (OwnerRequest request : list) {
                finish(request, null);
            }
        }
        for (FenceWait wait : fences) {
            finish(wait.fence, null);
        }
        fences.clear();
        recalling.clear();
        repair.close();
    }

    void finish(OwnerRequest request, @Nullable PgReply reply) {
        if (request.answered) {
            return;
        }
        request.answered = true;
        noteEnd(request, reply);
        request.answer.accept(Optional.ofNullable(reply));
        if (reads.remove(request) && !readWaits.isEmpty()) {
            for (ReadWait wait : List.copyOf(readWaits)) {
                wait.older.remove(request);
                if (wait.older.isEmpty() && readWaits.remove(wait)) {
                    wait.then.run();
                }
            }
        }
        if (writes.remove(request) && !fences.isEmpty()) {
            for (Iterator<FenceWait> each = fences.iterator(); each.hasNext(); ) {
                FenceWait wait = each.next();
                wait.older.remove(request);
                if (wait.older.isEmpty()) {
                    each.remove();
                    finish(wait.fence, installed());
                }
            }
        }
    }

    /** Queues a request to be admitted again under the next view. */
    void awaitView(OwnerRequest request) {
        waitingForView.add(request);
    }

    /** After a read barrier, readmits the waiting request; replies Busy if the barrier failed. */
    void endViewWait(OwnerRequest request, boolean isConfirmed) {
        if (request.answered || !waitingForView.remove(request)) {
            return;
        }
        if (isConfirmed) {
            admit(request);
        } else {
            finish(request, new PgReply.Busy("this node has no contact with a leader"));
        }
    }

    /** Registers a read, so that the blocks it may access are not reclaimed before it completes. */
    void beginRead(OwnerRequest request) {
        reads.add(request);
    }

    /** Records the latency of a host request. Requests that were not served are not counted. */
    private void noteEnd(OwnerRequest request, @Nullable PgReply reply) {
        if (!request.isForHost) {
            return;
        }
        CopyBudget copies = environment.copies();
        if (reply == null || reply instanceof PgReply.Fenced) {
            copies.requestDropped();
        } else {
            boolean isRead = request.what instanceof PgRequest.Read;
            long nanos = environment.clock().nanos() - request.receivedNanos;
            copies.requestEnded(isRead, nanos);
            primary.times().onEnded(request, nanos);
        }
    }

    /** Runs the task once all in-flight reads have completed. See {@link Lead#afterReads}. */
    void afterReads(Runnable then) {
        if (reads.isEmpty() || !environment.rules().has(Rule.RECLAIM_AFTER_READS)) {
            then.run();
        } else {
            readWaits.add(new ReadWait(then, new LinkedHashSet<>(reads)));
        }
    }

    /** Runs the task once the entry with this sequence number is committed. */
    void afterCommit(long sequence, Runnable then) {
        if (replica.committed() >= sequence) {
            then.run();
        } else {
            commitWaits.add(new CommitWait(sequence, then));
        }
    }

    // ---- admission

    /**
     * Returns the lowest access epoch accepted for a volume: the higher of the installed one and
     * the one in this node's view.
     */
    private long accessFloor(VolumeId volume) {
        VolumeRecord record = group.view().volumes().get(volume);
        long inView = record == null ? 0 : record.accessEpoch();
        return Math.max(inView, installed.getOrDefault(volume, 0L));
    }

    /** Whether this node's view includes every access epoch that was installed here. */
    boolean viewIncludesFences() {
        return installed.isEmpty();
    }

    private boolean isFenced(OwnerRequest request) {
        return environment.rules().has(Rule.ACCESS_EPOCH)
                && request.what.accessEpoch() < accessFloor(request.what.volume());
    }

    private void refuseFenced(OwnerRequest request) {
        environment.counters().fenced.increment();
        finish(request, new PgReply.Fenced(accessFloor(request.what.volume())));
    }

    /**
     * Executes a request in the current view. A read whose layers have changed starts here again.
     */
    void admit(OwnerRequest request) {
        VolumeRecord volume = group.view().volumes().get(request.what.volume());
        if (volume == null) {
            if (request.what.volume().value() >= group.view().nextVolumeId()) {
                waitingForView.add(request);
            } else {
                finish(request, new PgReply.Refused(request.what.volume() + " was deleted"));
            }
            return;
        }
        if (request.what instanceof PgRequest.ReadSnapshot read) {
            if (!isKeyMissing(request, volume)) {
                snapshots.read(request, read, volume);
            }
            return;
        }
        if (request.what instanceof PgRequest.ListChanges list) {
            snapshots.listChanges(request, list, volume);
            return;
        }
        if (request.what instanceof PgRequest.ConfirmReclaim confirm) {
            snapshots.confirmReclaim(request, confirm, volume);
            return;
        }
        if (request.what instanceof PgRequest.ListOwn list) {
            snapshots.listOwn(request, list, volume);
            return;
        }
        if (isFenced(request)) {
            refuseFenced(request);
            return;
        }
        if (request.what.accessEpoch() > volume.accessEpoch()) {
            installed.merge(request.what.volume(), request.what.accessEpoch(), Math::max);
        }
        if (isKeyMissing(request, volume)) {
            return;
        }
        BlockRange range = request.range;
        if (range != null) {
            ChunkId chunk = range.chunk();
            boolean isBeyond =
                    chunk.index() >= volume.chunkCount()
                            && chunk.layer()
                                    == volume.layer() // otherwise the volume has been shrunk since
                            && environment.rules().has(Rule.GROWTH_SHOWN);
            if (chunk.layer() > volume.layer() || isBeyond) {
                waitingForView.add(request);
                return;
            }
            if (isFrozen(request)) {
                finish(request, new PgReply.Busy("its layer is frozen"));
                return;
            }
            int chunkBlocks = volume.chunkBytes() / Sizes.BLOCK_BYTES;
            if (range.end() > chunkBlocks || !group.holds(volume, chunk.index())) {
                finish(request, new PgReply.Refused(range + " is not in " + pg));
                return;
            }
        }
        switch (request.what) {
            case PgRequest.Write write -> admitWrite(request, write);
            case PgRequest.OrWrite or -> admitOr(request, or);
            case PgRequest.CompareAndWrite compare -> admitCompare(request, compare);
            case PgRequest.Settle settle -> admitCompare(request, settle);
            case PgRequest.Trim trim -> admitTrim(request, trim);
            case PgRequest.Read _ -> read(request);
            case PgRequest.ReadSnapshot _,
                    PgRequest.ListChanges _,
                    PgRequest.ListOwn _,
                    PgRequest.ConfirmReclaim _ -> {
                // dispatched above
            }
            case PgRequest.Fence fence -> admitFence(request, fence);
            case PgRequest.Force _ -> {
                writes.add(request);
                primary.fsync(reply -> finish(request, reply));
            }
        }
    }

    /**
     * Replies Busy and returns true if the request needs the contents of a volume whose key this
     * node cannot unwrap. The owner retries it.
     */
    private boolean isKeyMissing(OwnerRequest request, VolumeRecord volume) {
        if (request.what instanceof PgRequest.Fence
                || request.what instanceof PgRequest.Force
                || request.what instanceof PgRequest.Trim) {
            return false;
        }
        BlockCipher cipher = environment.ciphers().of(volume);
        if (cipher == null) {
            finish(request, new PgReply.Busy("its cluster key is missing"));
            return true;
        }
        request.cipher = cipher;
        return false;
    }

    /**
     * Whether the group accepts writes. If not, completes the request with an error. Operations
     * that free space are accepted on full devices, which keep a reserve for them.
     */
    private boolean acceptsWrites(OwnerRequest request, boolean freesSpace) {
        if (primary.config().members().size() < group.inSyncMin()) {
            finish(request, new PgReply.Busy(primary.belowMinimum()));
            return false;
        }
        if (!freesSpace && !primary.isWritable()) {
            finish(request, new PgReply.OutOfSpace());
            return false;
        }
        return true;
    }

    private void admitWrite(OwnerRequest request, PgRequest.Write write) {
        if (!acceptsWrites(request, false)) {
            return;
        }
        if (isDamaged(request, write.offset(), write.data(), write.checksums())) {
            return;
        }
        writes.add(request);
        BlockRange range = java.util.Objects.requireNonNull(request.range);
        boolean whole =
                write.offset() % Sizes.BLOCK_BYTES == 0
                        && write.data().length() % Sizes.BLOCK_BYTES == 0;
        gate.acquire(
                range,
                () -> {
                    if (isDropped(request)) {
                        gate.release(range);
                    } else if (whole) {
                        Blocks blocks =
                                request.cipher.seal(
                                        range, new Blocks(write.data(), write.checksums()));
                        boolean isAsSent = request.cipher == BlockCipher.NONE;
                        primary.writeWhole(
                                range,
                                blocks,
                                isAsSent ? request.origin : null,
                                reply -> finish(request, reply));
                        gate.release(range);
                    } else {
                        widen(request, write, range);
                    }
                });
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
                    if (isDropped(request)) {
                        // Already completed.
                    } else if (stored == null) {
                        finish(request, new PgReply.Unrecovered(range + " has no intact copy"));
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
                        primary.write(
                                LogEntry.Kind.WRITE,
                                range,
                                request.cipher.seal(
                                        range, new Blocks(Payload.of(merged), checksums)),
                                primary.marks()
                                        .outside(range, write.offset(), write.data().length()),
                                reply -> finish(request, reply));
                    }
                    if (held) {
                        gate.release(range);
                    }
                },
                () -> {
                    finish(request, BaseBlocks.UNAVAILABLE);
                    if (held) {
                        gate.release(range);
                    }
                });
    }

    private void admitOr(OwnerRequest request, PgRequest.OrWrite or) {
        if (!acceptsWrites(request, false)
                || isDamaged(request, or.offset(), or.data(), or.checksums())) {
            return;
        }
        writes.add(request);
        orWrites.admit(
                or,
                java.util.Objects.requireNonNull(request.range),
                request.cipher,
                () -> isDropped(request),
                reply -> finish(request, reply));
    }

    /** Admits a COMPARE AND WRITE, or the request that settles one. */
    private void admitCompare(OwnerRequest request, PgRequest what) {
        if (!acceptsWrites(request, what instanceof PgRequest.Settle)) {
            return;
        }
        writes.add(request);
        comparisons.admit(
                what,
                java.util.Objects.requireNonNull(request.range),
                request.cipher,
                () -> isDropped(request),
                reply -> finish(request, reply));
    }

    private void admitTrim(OwnerRequest request, PgRequest.Trim trim) {
        if (!acceptsWrites(request, true)) {
            return;
        }
        writes.add(request);
        BlockRange range = trim.range();
        gate.acquire(
                range,
                () -> {
                    if (isDropped(request)) {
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
     * answered like a read, without a log entry (docs/protocol.md, "Discards").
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
                    if (isStored || !primary.mayOmitTrim(range)) {
                        appendTrim(request, range, false);
                        return;
                    }
                    if (!isDropped(request) && acceptsWrites(request, true)) {
                        finish(request, PgReply.DONE);
                    }
                    gate.release(range);
                });
    }

    private void appendTrim(OwnerRequest request, BlockRange range, boolean isInOlderLayer) {
        if (!isDropped(request)) {
            boolean hides = isInOlderLayer && environment.rules().has(Rule.TRIM_HIDES);
            primary.write(
                    hides ? LogEntry.Kind.HIDE : LogEntry.Kind.TRIM,
                    range,
                    Blocks.checksummed(Payload.EMPTY),
                    List.of(),
                    reply -> finish(request, reply));
        }
        gate.release(range);
    }

    /** Whether a request that has waited must be dropped. If so, it has been completed. */
    private boolean isDropped(OwnerRequest request) {
        if (closed || request.answered) {
            return true;
        }
        if (isFenced(request)) {
            refuseFenced(request);
            return true;
        }
        if (isFrozen(request)) {
            // A duplicate of a request that completed before the snapshot, so its data is already
            // written.
            finish(request, new PgReply.Busy("its layer is frozen"));
            return true;
        }
        return false;
    }

    private boolean isFrozen(OwnerRequest request) {
        return request.range != null && seen.isFrozen(request.range.chunk());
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
                finish(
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

    /**
     * Confirms the fence once all writes admitted under a lower access epoch have completed. Those
     * still waiting for a lock are rejected.
     */
    private void admitFence(OwnerRequest request, PgRequest.Fence fence) {
        recalling.add(request);
        primary.readLeases()
                .recall(() -> {
                    if (recalling.remove(request)) {
                        drainBefore(request, fence);
                    }
                });
    }

    private void drainBefore(OwnerRequest request, PgRequest.Fence fence) {
        Set<OwnerRequest> older = new LinkedHashSet<>();
        for (OwnerRequest write : List.copyOf(writes)) {
            if (write.what.volume().equals(fence.volume())
                    && write.what.accessEpoch() < fence.accessEpoch()) {
                older.add(write);
            }
        }
        if (older.isEmpty() || !environment.rules().has(Rule.ACCESS_DRAIN)) {
            finish(request, installed());
        } else {
            fences.add(new FenceWait(request, older));
        }
    }

    private PgReply installed() {
        return new PgReply.Installed(environment.self(), primary.primaryEpoch());
    }

    // ---- reads

    private void read(OwnerRequest request) {
        BlockRange range = java.util.Objects.requireNonNull(request.range);
        if (environment.rules().has(Rule.READ_WAIT) && primary.isUncommitted(range)) {
            waitingForCommit.add(request);
            return;
        }
        if (isFrozen(request)) {
            finish(request, new PgReply.Busy("its layer is frozen"));
            return;
        }
        Underlay underlay = seen.underlay(range.chunk().volume());
        reads.add(request);
        boolean leaseBefore = environment.rules().has(Rule.READ_CHECK) || primary.hasLease();
        long beganNanos = environment.clock().nanos();
        LayerMaps.Route route =
                request.readsAllLayers || underlay.base() != null
                        ? null
                        : replica.layerMaps().route(range, underlay.spans(), environment.rules());
        replica.read(
                route == null ? range : route.source(),
                result -> {
                    primary.times().onRead(request, environment.clock().nanos() - beganNanos);
                    if (closed) {
                        return;
                    }
                    if (isFenced(request)) {
                        refuseFenced(request);
                    } else if (environment.rules().has(Rule.READ_WAIT)
                            && environment.rules().has(Rule.READ_CHECK)
                            && primary.isUncommitted(range)) {
                        waitingForCommit.add(request);
                    } else if (environment.rules().has(Rule.READ_CHECK)
                            ? !primary.hasLease()
                            : !leaseBefore) {
                        waitingForLease.add(request);
                    } else if (route != null) {
                        answerRead(request, range, route, result);
                    } else {
                        answerRead(request, range, underlay, result);
                    }
                });
    }

    private void answerRead(
            OwnerRequest request, BlockRange range, LayerMaps.Route route, ReadResult result) {
        Blocks blocks = route.isCurrent() ? route.blocks(result) : null;
        if (blocks == null) {
            request.readsAllLayers = true;
            read(request);
        } else {
            PgRequest.Read read = (PgRequest.Read) request.what;
            answerRead(request, range, read.offset(), read.length(), blocks);
        }
    }

    private void answerRead(
            OwnerRequest request, BlockRange range, Underlay underlay, ReadResult result) {
        PgRequest.Read read = (PgRequest.Read) request.what;
        switch (result) {
            case ReadResult.Ok(Blocks own) when !own.hasAbsent() ->
                    answerRead(request, range, read.offset(), read.length(), own);
            case ReadResult.Ok(Blocks own) -> {
                if (underlay.base() == null) {
                    replica.layerMaps().onMiss(range.chunk(), underlay.spans());
                }
                seen.complete(
                        underlay,
                        range,
                        own,
                        all -> {
                            if (seen.isCurrent(read.volume(), underlay)) {
                                answerRead(request, range, read.offset(), read.length(), all);
                            } else {
                                admit(request);
                            }
                        },
                        () -> finish(request, BaseBlocks.UNAVAILABLE));
            }
            case ReadResult.Corrupt(_, int block, String reason) -> {
                environment.counters().corrupt.increment();
                repair.repair(
                        range,
                        repaired -> {
                            if (repaired) {
                                read(request);
                            } else {
                                finish(
                                        request,
                                        new PgReply.Unrecovered(
                                                range.chunk() + " block " + block + ": " + reason));
                            }
                        });
            }
            case ReadResult.Failed(String reason) -> group.leave(reason);
        }
    }

    void answerRead(
            OwnerRequest request,
            BlockRange range,
            int offset,
            int length,
            @Nullable Blocks blocks) {
        if (blocks == null) {
            finish(request, new PgReply.Unrecovered(range + " has no intact copy"));
            return;
        }
        environment.counters().reads.increment();
        environment.counters().readBytes.add(length);
        finish(
                request,
                PartBlocks.reply(offset, length, range, request.cipher.open(range, blocks)));
    }

    // ---- callbacks

    void onCommit() {
        List<OwnerRequest> waited = waitingForCommit;
        waitingForCommit = new ArrayList<>();
        for (OwnerRequest request : waited) {
            read(request);
        }
        repair.onCommit();
        while (!closed
                && !commitWaits.isEmpty()
                && commitWaits.getFirst().sequence() <= replica.committed()) {
            commitWaits.removeFirst().then().run();
        }
    }

    void onView() {
        installed
                .entrySet()
                .removeIf(each -> {
                    VolumeRecord record = group.view().volumes().get(each.getKey());
                    return record == null || record.accessEpoch() >= each.getValue();
                });
        List<OwnerRequest> waited = waitingForView;
        waitingForView = new ArrayList<>();
        for (OwnerRequest request : waited) {
            admit(request);
        }
    }

    /** Whether no request is outstanding. */
    boolean isIdle() {
        return waitingToServe.isEmpty()
                && waitingForView.isEmpty()
                && waitingForCommit.isEmpty()
                && waitingForLease.isEmpty()
                && reads.isEmpty()
                && writes.isEmpty()
                && fences.isEmpty()
                && repair.isIdle();
    }

    void onTick() {
        List<OwnerRequest> waited = waitingForLease;
        waitingForLease = new ArrayList<>();
        for (OwnerRequest request : waited) {
            read(request);
        }
        repair.onTick();
    }
}
