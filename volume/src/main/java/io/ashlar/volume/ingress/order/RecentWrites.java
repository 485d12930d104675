package io.ashlar.volume.ingress.order;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The ranges that one host's associations have written recently, for {@code WriteGate}. An evicted
 * write counts as a write to every block. Times are round trip counts ({@link
 * TicketBook#roundTrips}).
 */
public final class RecentWrites {
    /** A host that writes on two paths at once needs one ping per path per this many writes. */
    static final int ENTRIES_MAX = 1024;

    private record Write(long association, WriteRange range, long time) {}

    /** The newest of some writes, and the newest of those by any other association. */
    private static final class Newest {
        private long association;
        private long time;
        private long othersTime;

        void add(Write write) {
            if (write.association != association) {
                othersTime = time;
                association = write.association;
            }
            time = write.time;
        }

        boolean hasOtherSince(long except, long since) {
            return (except == association ? othersTime : time) >= since;
        }
    }

    private final Deque<Write> writes = new ArrayDeque<>();
    private final Newest all = new Newest();
    private final Newest evicted = new Newest();

    /** Times must not decrease. */
    public void add(long association, WriteRange range, long time) {
        Write write = new Write(association, range, time);
        all.add(write);
        writes.addLast(write);
        if (writes.size() > ENTRIES_MAX) {
            evicted.add(writes.removeFirst());
        }
    }

    /** Whether another association may have written into the range at or after that time. */
    public boolean isOverwritten(long association, WriteRange range, long since) {
        if (!all.hasOtherSince(association, since)) {
            return false;
        }
        if (evicted.hasOtherSince(association, since)) {
            return true;
        }
        for (Write write : writes.reversed()) {
            if (write.time < since) {
                break;
            }
            if (write.association != association && write.range.overlaps(range)) {
                return true;
            }
        }
        return false;
    }
}
