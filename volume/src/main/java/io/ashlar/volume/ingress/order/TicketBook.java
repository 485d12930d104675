package io.ashlar.volume.ingress.order;

import io.ashlar.common.ProcessId;
import io.ashlar.common.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The tickets that this node holds as ingress, by owner process, each with its local arrival number
 * (docs/dev/protocol.md, "Tickets"). Connections record arrival numbers, which are independent of
 * owners; a command's ticket is looked up once its owner is known. Thread-safe.
 */
public final class TicketBook {
    /** Tickets kept per owner. With the spacing, they cover more than the age bound. */
    private static final int TICKETS_MAX = 128;

    private static final int OWNERS_MAX = 1024;

    /**
     * @param isKept whether the ticket is exempt from thinning
     */
    private record Held(long arrival, long tick, long nanos, boolean isKept) {}

    private final Clock clock;
    private final long spacingNanos;

    /** Each list is immutable, oldest first. */
    private final Map<ProcessId, List<Held>> byOwner = new ConcurrentHashMap<>();

    private final AtomicLong roundTrips = new AtomicLong();
    private volatile long arrivals;
    private volatile Map<ProcessId, Long> newestTicks = Map.of();

    public TicketBook(Clock clock, long ageMaxNanos) {
        this.clock = clock;
        this.spacingNanos = ageMaxNanos / (TICKETS_MAX / 2);
    }

    /** Returns the number of tickets that have arrived so far. */
    public long arrivals() {
        return arrivals;
    }

    /** Numbers a {@code RoundTrip}. */
    public long beginRoundTrip() {
        return roundTrips.incrementAndGet();
    }

    /**
     * Returns the number of round trips started. One with a higher number starts after this call.
     */
    public long roundTrips() {
        return roundTrips.get();
    }

    public void onTicket(ProcessId owner, long tick) {
        add(owner, tick, false);
    }

    /**
     * Adds a ticket issued just after a reset. It is exempt from thinning; otherwise commands that
     * follow the reset would get an earlier ticket and be rejected.
     */
    public void onResetTicket(ProcessId owner, long tick) {
        add(owner, tick, true);
    }

    private synchronized void add(ProcessId owner, long tick, boolean isKept) {
        if (tick <= 0) {
            return;
        }
        if (!byOwner.containsKey(owner) && byOwner.size() >= OWNERS_MAX) {
            evictLongestSilent();
        }
        List<Held> held = new ArrayList<>(byOwner.getOrDefault(owner, List.of()));
        Held newest = held.isEmpty() ? null : held.getLast();
        if (newest != null && newest.tick >= tick) {
            return;
        }
        if (newest != null && !newest.isKept) {
            // Drop a ticket that closely followed its predecessor. Commands that would have used it
            // get an older one, which is safe.
            held.removeLast();
            Held before = held.isEmpty() ? null : held.getLast();
            if (before == null || newest.nanos - before.nanos >= spacingNanos) {
                held.add(newest);
            }
        }
        long arrival = arrivals + 1;
        held.add(new Held(arrival, tick, clock.nanos(), isKept));
        if (held.size() > TICKETS_MAX) {
            held.removeFirst();
        }
        byOwner.put(owner, List.copyOf(held));
        Map<ProcessId, Long> ticks = new HashMap<>();
        byOwner.forEach((each, tickets) -> ticks.put(each, tickets.getLast().tick));
        newestTicks = Map.copyOf(ticks);
        arrivals = arrival; // published after the ticket, for readers of both
    }

    private void evictLongestSilent() {
        byOwner.entrySet().stream()
                .min(Comparator.comparingLong(owner -> owner.getValue().getLast().arrival))
                .ifPresent(owner -> byOwner.remove(owner.getKey()));
    }

    /** Returns the owner's newest tick as of an arrival number, or 0. */
    public long tick(ProcessId owner, long arrival) {
        List<Held> held = byOwner.getOrDefault(owner, List.of());
        for (int i = held.size() - 1; i >= 0; i--) {
            Held ticket = held.get(i);
            if (ticket.arrival <= arrival) {
                return ticket.tick;
            }
        }
        return 0;
    }

    /** Returns an immutable map of each owner's newest tick. */
    public Map<ProcessId, Long> newestTicks() {
        return newestTicks;
    }

    long newest(ProcessId owner) {
        return tick(owner, Long.MAX_VALUE);
    }
}
