package io.ashlar.volume.ingress;

import io.ashlar.common.ProcessId;
import java.util.Map;

/**
 * When an exchange with a host began: a login, a ping, or a refusal that the host answers with a
 * retry. Once it is complete, the host is known to have had the connection after this moment.
 *
 * @param arrival the moment as an arrival number of {@link TicketBook}
 * @param ticks the newest ticket of each owner then; the book itself forgets old ones
 * @param number counts the round trips that this node has begun, for {@link WriteGate}
 */
record RoundTrip(long arrival, Map<ProcessId, Long> ticks, long number) {
    static RoundTrip startingNow(IngressContext context) {
        TicketBook tickets = context.tickets();
        return new RoundTrip(tickets.arrivals(), tickets.newestTicks(), tickets.beginRoundTrip());
    }

    /** The owner's newest tick at that moment; 0 if none had arrived. */
    long tick(ProcessId owner) {
        return ticks.getOrDefault(owner, 0L);
    }

    RoundTrip orLater(RoundTrip other) {
        return other.number > number ? other : this;
    }
}
