package io.ashlar.nvme.controller;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.Notice;
import io.ashlar.nvme.command.ReservationLog;
import io.ashlar.volume.IoRequest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What one controller has learned of other hosts' reservation changes: the queue of notification
 * log pages (base specification section 8.19.1), and when its host was preempted. Owned by the
 * controller's shard.
 */
final class ReservationNotices {
    private static final int QUEUED_MAX = 64;

    /** Each type of log page is masked by the bit of its number. */
    private static final int MASK_BITS = 0b1110;

    private final AsyncEvents events;
    private final ArrayDeque<ReservationLog> queued = new ArrayDeque<>(0);
    private final Map<VolumeId, Integer> masks = new HashMap<>();

    /** The value of {@link #preemptions} after the last preemption on each volume. */
    private final Map<VolumeId, Long> preempted = new ConcurrentHashMap<>();

    private volatile long preemptions;
    private long count;

    ReservationNotices(AsyncEvents events) {
        this.events = events;
    }

    void add(VolumeId volume, Notice.Kind kind) {
        if (kind == Notice.Kind.PREEMPTED) {
            long number = preemptions + 1;
            preempted.put(volume, number); // first, for readers on other shards
            preemptions = number;
        }
        int type = ReservationLog.typeOf(kind);
        if ((mask(volume) & 1 << type) != 0) {
            return;
        }
        count++;
        if (queued.size() < QUEUED_MAX) {
            queued.add(new ReservationLog(count, type, (int) volume.value()));
        } else {
            // The gap in the counts tells the host that notifications were lost.
            ReservationLog last = queued.removeLast();
            queued.add(new ReservationLog(count, last.type(), last.namespaceId()));
        }
        events.raise(AsyncEvents.Kind.RESERVATION);
    }

    /** Removes the oldest log page. */
    Payload takeLogPage() {
        ReservationLog oldest = queued.poll();
        if (!queued.isEmpty()) {
            events.raise(AsyncEvents.Kind.RESERVATION);
        }
        return (oldest == null ? ReservationLog.EMPTY : oldest).encode(queued.size());
    }

    int mask(VolumeId volume) {
        return masks.getOrDefault(volume, 0);
    }

    void setMask(VolumeId volume, int mask) {
        masks.put(volume, mask & MASK_BITS);
    }

    /** A controller reset. */
    void reset() {
        queued.clear();
        masks.clear();
        count = 0;
    }

    /** How often the host has lost a registration, on any volume. Thread-safe. */
    long preemptions() {
        return preemptions;
    }

    /**
     * Whether a request must be aborted, because it changes data and its host was preempted while
     * its command waited here. The owner aborts only what has reached it. Thread-safe.
     *
     * @param before {@link #preemptions} when the command arrived
     */
    boolean isPreempted(IoRequest request, long before) {
        return before != preemptions
                && preempted.getOrDefault(request.volume(), 0L) > before
                && (request instanceof IoRequest.Write
                        || request instanceof IoRequest.Zero
                        || request instanceof IoRequest.CompareAndWrite);
    }
}
