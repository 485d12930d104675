package io.ashlar.volume.ingress;

import io.ashlar.common.Clock;
import io.ashlar.common.ProcessId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The tickets that this ingress holds, by owner process, with the number of their arrival here
 * (docs/protocol.md, "Tickets"). Connections note arrival numbers, which say nothing about owners;
 * a command's ticket is found when its owner is known. Safe for use by any thread.
 */
public final class TicketBook {
    /** Tickets kept of one owner; with the spacing they reach back past any age bound in use. */
    private static final int TICKETS_MAX = 128;

    private static final int OWNERS_MAX = 1024;

    /**
     * @param isKept whether it is not thinned out
     */
    private record Held(long arrival, long tick, long nanos, boolean isKept) {}

    private final Clock clock;
    private final long spacingNanos;

    /** Each list is oldest first, and nobody changes it. */
    private final ConcurrentSkipListMap<ProcessId, List<Held>> byOwner =
            new ConcurrentSkipListMap<>();

    private final AtomicLong roundTrips = new AtomicLong();
    private volatile long arrivals;
    private volatile Map<ProcessId, Long> newestTicks = Map.of();

    public TicketBook(Clock clock, long ageMaxNanos) {
        this.clock = clock;
        this.spacingNanos = ageMaxNanos / (TICKETS_MAX / 2);
    }

    /** How many tickets have arrived. What is read here was held at this moment. */
    public long arrivals() {
        return arrivals;
    }

    /** Numbers a {@link RoundTrip}. */
    long beginRoundTrip() {
        return roundTrips.incrementAndGet();
    }

    /** How many round trips have begun; one with a higher number begins after this moment. */
    long roundTrips() {
        return roundTrips.get();
    }

    /** A ticket has arrived. */
    public void onTicket(ProcessId owner, long tick) {
        add(owner, tick, false);
    }

    /**
     * A ticket has arrived that tells what is newer than a reset from what it has ended. It stays,
     * or commands of right after it would get one of before, and be refused.
     */
    void onResetTicket(ProcessId owner, long tick) {
        add(owner, tick, true);
    }

    private synchronized void add(ProcessId owner, long tick, boolean isKept) {
        if (tick <= 0) {
            return;
        }
        if (!byOwner.containsKey(owner) && byOwner.size() >= OWNERS_MAX) {
            byOwner.pollFirstEntry();
        }
        List<Held> held = new ArrayList<>(byOwner.getOrDefault(owner, List.of()));
        Held newest = held.isEmpty() ? null : held.getLast();
        if (newest != null && newest.tick >= tick) {
            return;
        }
        if (newest != null && !newest.isKept) {
            // Thinned out: one that came right after the one before it gives way. Commands that
            // would have had it get an older one, which is safe.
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
        arrivals = arrival; // after the ticket is in place, for whoever reads both
    }

    /** The newest tick of the owner that had arrived by then; 0 if none. */
    long tick(ProcessId owner, long arrival) {
        List<Held> held = byOwner.getOrDefault(owner, List.of());
        for (int i = held.size() - 1; i >= 0; i--) {
            Held ticket = held.get(i);
            if (ticket.arrival <= arrival) {
                return ticket.tick;
            }
        }
        return 0;
    }

    /** The newest tick of every owner; the map does not change. */
    Map<ProcessId, Long> newestTicks() {
        return newestTicks;
    }

    /** The newest tick of the owner. */
    long newest(ProcessId owner) {
        return tick(owner, Long.MAX_VALUE);
    }
}
