package io.ashlar.replication.faults;

import io.ashlar.common.NodeId;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Sides;
import io.ashlar.replication.lease.Leases;
import io.ashlar.replication.wire.LeaseMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * Decides whether this node defers to the other of two {@link Sides} (docs/dev/protocol.md,
 * "Tie-break"). Safety does not depend on it. Thread-safe.
 */
public final class TieBreak {
    private record Known(ControlState state, Set<NodeId> absent, Sides sides) {}

    private record Report(List<NodeId> winners, long atNanos) {}

    private final NodeId self;
    private final Clock clock;
    private final MetadataClient metadata;
    private final Leases leases;
    private final Map<NodeId, Report> reports = new ConcurrentSkipListMap<>();
    private volatile Known known = new Known(ControlState.initial(), Set.of(), Sides.NONE);

    TieBreak(NodeId self, Clock clock, MetadataClient metadata, Leases leases) {
        this.self = self;
        this.clock = clock;
        this.metadata = metadata;
        this.leases = leases;
    }

    /**
     * The sides in the present view. A tie-breaker knows better which nodes work, so its choice
     * counts.
     */
    public Sides sides() {
        Sides sides = known().sides;
        for (Report report : reports.values()) {
            if (isFresh(report) && !report.winners.isEmpty()) {
                return sides.losers().containsAll(report.winners) ? sides.reversed() : sides;
            }
        }
        return sides;
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged view is the same instance
    private Known known() {
        ControlState state = metadata.state();
        Known last = known;
        Set<NodeId> absent = last.sides.isTieBreaker(self) ? absent(state) : Set.of();
        if (last.state != state || !last.absent.equals(absent)) {
            last = new Known(state, absent, Sides.of(state, absent));
            known = last;
        }
        return last;
    }

    /**
     * A node counts as absent two heartbeats before its lease ends, so that a real failure is not
     * taken over any later.
     */
    private Set<NodeId> absent(ControlState state) {
        long silenceNanos = metadata.timers().leaseNanos() - 2 * metadata.timers().heartbeatNanos();
        return state.servers().stream()
                .filter(node -> !node.id().equals(self))
                .filter(node ->
                        leases.isUnresponsive(node.process(), silenceNanos)
                                || leases.isIsolated(node.process()))
                .map(NodeRecord::id)
                .collect(Collectors.toSet());
    }

    /** On a tie-breaker, the report for both sides. */
    public Optional<LeaseMessage.Working> report() {
        Known now = known();
        return now.sides.isTieBreaker(self)
                ? Optional.of(
                        new LeaseMessage.Working(
                                now.sides.winners().stream()
                                        .filter(node -> !now.absent.contains(node))
                                        .toList()))
                : Optional.empty();
    }

    private boolean isFresh(Report report) {
        return clock.nanos() - report.atNanos < metadata.timers().leaseNanos();
    }

    public void onReport(NodeId from, LeaseMessage.Working report) {
        reports.put(from, new Report(report.winners(), clock.nanos()));
    }

    /**
     * Whether this node is on the losing side and has had no answer from the winning one for so
     * long, although that has a majority together with the tie-breakers.
     */
    public boolean defers(long silenceNanos) {
        if (reports.isEmpty()) {
            return false;
        }
        Sides sides = sides();
        if (!sides.losers().contains(self)
                || metadata.state().servers().stream()
                        .anyMatch(node ->
                                sides.winners().contains(node.id())
                                        && !leases.isUnresponsive(node.process(), silenceNanos))) {
            return false;
        }
        Set<NodeId> working = new HashSet<>();
        reports.forEach((from, report) -> {
            List<NodeId> winners =
                    report.winners.stream().filter(sides.winners()::contains).toList();
            if (!winners.isEmpty() && isFresh(report)) {
                working.add(from);
                working.addAll(winners);
            }
        });
        List<NodeId> voters = metadata.voters();
        return 2 * voters.stream().filter(working::contains).count() > voters.size();
    }
}
