package io.ashlar.volume.owner;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.volume.ByteRange;
import io.ashlar.volume.IoError;
import io.ashlar.volume.owner.ownership.OwnerContext;
import io.ashlar.volume.owner.parts.DirtyChunks;
import io.ashlar.volume.owner.parts.OwnedPart;
import io.ashlar.volume.owner.parts.UndecidedParts;
import io.ashlar.volume.owner.parts.WriteOrder;
import io.ashlar.volume.wire.Action;
import io.ashlar.volume.wire.ToIngress;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues a volume's admitted parts to the placement groups (docs/dev/protocol.md, "Tickets" and
 * "One write per block"). It serializes overlapping writes, rejects parts that exceed the age
 * bound, and retries those that a group could not accept.
 */
final class PartIssuer {
    private static final Logger LOG = LoggerFactory.getLogger(PartIssuer.class);

    /** Callbacks for the parts' progress. */
    interface Decisions {
        /** The part has completed and can have no further effect. Reply to its ingress. */
        void onDecided(OwnedPart part, ToIngress answer);

        /** Whether its ticket is older than the age bound. */
        boolean isTooOld(OwnedPart part);

        /** A group has a higher access epoch. */
        void onFenced(long accessEpoch);

        /** Executes a reservation change, and completes it with {@link PartIssuer#decide}. */
        void onChange(OwnedPart part, ReservationChange change);

        /**
         * Looks up a reusable copy point, and completes the part with {@link PartIssuer#decide}.
         */
        void onFind(OwnedPart part, List<ByteRange> ranges);

        /** Formats the volume, and completes the part with {@link PartIssuer#decide}. */
        void onFormat(OwnedPart part);

        /** Returns the reply if the part must be dropped instead of retried, or null. */
        @Nullable ToIngress answerIfDropped(OwnedPart part);
    }

    private final long accessEpoch;
    private final OwnerContext context;
    private final Decisions decisions;
    private final WriteOrder writes = new WriteOrder();

    /** Admitted parts that have not completed, in admission order. */
    private final UndecidedParts undecided = new UndecidedParts();

    /** Writes whose ranges have been unlocked, about to be issued. */
    private final Deque<OwnedPart> freed = new ArrayDeque<>();

    private VolumeRecord record;
    private Pool pool;

    /** An earlier owner may have written any chunk. */
    private DirtyChunks dirty = DirtyChunks.all();

    private boolean isIssuingFreed;
    private boolean isOver;

    PartIssuer(VolumeRecord record, Pool pool, OwnerContext context, Decisions decisions) {
        this.accessEpoch = record.accessEpoch();
        this.record = record;
        this.pool = pool;
        this.context = context;
        this.decisions = decisions;
    }

    void onView(VolumeRecord newer, Pool newerPool) {
        record = newer;
        pool = newerPool;
    }

    /** Returns the chunks that were written since the last call; at first, all of them. */
    DirtyChunks takeDirty() {
        DirtyChunks taken = dirty;
        dirty = DirtyChunks.none();
        return taken;
    }

    /** Returns the volume's record from the latest view. */
    VolumeRecord record() {
        return record;
    }

    /** Returns the incomplete parts, in admission order. */
    Collection<OwnedPart> undecided() {
        return undecided;
    }

    void admit(OwnedPart part, long admission) {
        part.state = OwnedPart.State.ADMITTED;
        part.admission = admission;
        part.host.onAdmitted(part.from);
        undecided.append(part);
        if (!part.isWrite() || writes.add(part)) {
            issue(part);
        }
    }

    /** Abandons all parts. Those in flight may still take effect. */
    void cancelAll() {
        isOver = true;
        for (OwnedPart part : undecided) {
            Shard.Cancellable request = part.request;
            if (request != null) {
                request.cancel();
            }
        }
        undecided.unlinkAll();
        freed.clear();
    }

    /**
     * Issues a part. The age bound is checked here, after all waiting except that of a read for
     * memory: a late read is harmless.
     */
    private void issue(OwnedPart part) {
        if (decisions.isTooOld(part)) {
            decide(part, part.refused(accessEpoch, true, context.ticks().fresh()));
        } else if (context.bytes().reserveReply(part, context.shard(), () -> start(part))) {
            start(part);
        }
    }

    private void start(OwnedPart part) {
        part.state = OwnedPart.State.ISSUED;
        if (part.message.action() instanceof Action.ChangeReservations(var change)) {
            decisions.onChange(part, change);
            return;
        }
        if (part.message.action() instanceof Action.FindCopyPoint(var ranges)) {
            decisions.onFind(part, ranges);
            return;
        }
        if (part.message.action() instanceof Action.Format) {
            decisions.onFormat(part);
            return;
        }
        if (part.issuedNanos == 0) {
            part.issuedNanos = context.clock().nanos();
        }
        Shard.Cancellable request =
                context.groups()
                        .submit(request(part), context.shard(), reply -> onReply(part, reply));
        if (part.state == OwnedPart.State.ISSUED) {
            part.request = request;
        }
    }

    /** Returns the group for a part that reads or writes. */
    PgId group(OwnedPart part) {
        return record.placementGroup(part.chunk(), pool);
    }

    private PgRequest request(OwnedPart part) {
        PgId pg = group(part);
        ChunkId chunk = record.chunk(part.chunk());
        return switch (part.message.action()) {
            case Action.Read(_, int offset, int length) ->
                    new PgRequest.Read(pg, accessEpoch, chunk, offset, length);
            case Action.Write(_, int offset, var data, int[] checksums) ->
                    new PgRequest.Write(pg, accessEpoch, chunk, offset, data, checksums);
            case Action.OrWrite(_, int offset, var data, int[] checksums) ->
                    new PgRequest.OrWrite(pg, accessEpoch, chunk, offset, data, checksums);
            case Action.Trim(_, int first, int blocks) ->
                    new PgRequest.Trim(pg, accessEpoch, new BlockRange(chunk, first, blocks));
            case Action.CompareAndWrite(
                            _,
                            var compared,
                            var data,
                            int[] checksums,
                            CompareMark mark,
                            var answered) ->
                    new PgRequest.CompareAndWrite(
                            pg, accessEpoch, chunk, compared, data, checksums, mark, answered);
            case Action.Settle(_, CompareMark mark) ->
                    new PgRequest.Settle(pg, accessEpoch, chunk, mark);
            case Action.FindCopyPoint _,
                    Action.Format _,
                    Action.Flush _,
                    Action.ChangeReservations _ ->
                    throw new IllegalStateException(part + " has no placement group");
        };
    }

    private void onReply(OwnedPart part, PgReply reply) {
        if (isOver || part.state != OwnedPart.State.ISSUED) {
            return;
        }
        part.request = null;
        if (part.isWrite()) {
            dirty.add(part.chunk());
        }
        switch (reply) {
            case PgReply.Done(var data, int[] checksums) ->
                    decide(part, part.done(data, checksums));
            case PgReply.Fenced(long epoch) -> decisions.onFenced(Math.max(epoch, accessEpoch + 1));
            case PgReply.Busy _ -> {
                // No longer in flight, so it may be retried or dropped.
                part.state = OwnedPart.State.ADMITTED;
                ToIngress dropped = decisions.answerIfDropped(part);
                if (dropped != null) {
                    decide(part, dropped);
                } else {
                    retryLater(part);
                }
            }
            case PgReply.Unrecovered _ ->
                    decide(
                            part,
                            part.failed(
                                    part.isWrite()
                                            ? IoError.WRITE_FAULT
                                            : IoError.UNRECOVERED_READ));
            case PgReply.OutOfSpace _ -> decide(part, part.failed(IoError.OUT_OF_SPACE));
            case PgReply.Installed installed -> {
                LOG.error("{} was answered {}", part.message.action(), installed);
                decide(part, part.failed(IoError.INTERNAL));
            }
            case PgReply.Damaged(String reason) -> {
                LOG.error(
                        LogMarkers.CORRUPTED_IN_TRANSIT,
                        "{}, {}: the host's data was corrupted in transit; it may retry: {}",
                        record.id(),
                        part.message.action(),
                        reason);
                decide(part, part.failed(IoError.FENCED));
            }
            case PgReply.Refused(String reason) -> {
                LOG.warn("{} refused {}: {}", record.id(), part.message.action(), reason);
                decide(part, part.failed(IoError.INTERNAL));
            }
        }
    }

    private void retryLater(OwnedPart part) {
        context.shard()
                .schedule(
                        context.settings().busyRetry().toNanos(),
                        () -> {
                            if (!isOver && part.state == OwnedPart.State.ADMITTED) {
                                issue(part);
                            }
                        });
    }

    /** Completes a part that is not in flight, and unlocks its range. */
    void decide(OwnedPart part, ToIngress answer) {
        undecided.unlink(part);
        part.host.onDecided(part.from);
        decisions.onDecided(part, answer);
        if (part.isWrite()) {
            freed.addAll(writes.remove(part));
            issueFreed();
        }
    }

    /** Iterates instead of recursing, since a long chain of writes may all have expired. */
    private void issueFreed() {
        if (isIssuingFreed) {
            return;
        }
        isIssuingFreed = true;
        for (OwnedPart part = freed.poll(); part != null; part = freed.poll()) {
            if (!isOver && part.state == OwnedPart.State.ADMITTED) {
                issue(part);
            }
        }
        isIssuingFreed = false;
    }
}
