package io.ashlar.replication.lease;

import io.ashlar.common.Clock;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Sides;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.wire.LeaseMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Decides whether this node defers to the other of two {@link Sides} (docs/protocol.md,
 * "Tie-break"). Safety does not depend on it. Thread-safe.
 */
public final class TieBreak {
    private record Known(ControlState state, Sides sides) {}

    private record Report(List<NodeId> winners, long atNanos) {}

    private final NodeId self;
    private final Clock clock;
    private final MetadataClient metadata;
    private final Leases leases;
    private final ReplicationSettings settings;
    private final Map<NodeId, Report> reports = new ConcurrentHashMap<>();
    private volatile Known known = new Known(ControlState.initial(), Sides.NONE);

    public TieBreak(
            NodeId self,
            Clock clock,
            MetadataClient metadata,
            Leases leases,
            ReplicationSettings settings) {
        this.self = self;
        this.clock = clock;
        this.metadata = metadata;
        this.leases = leases;
        this.settings = settings;
    }

    /** The sides in the present view. */
    public Sides sides() {
        return known().sides;
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged view is the same instance
    private Known known() {
        ControlState state = metadata.state();
        Known last = known;
        if (last.state != state) {
            last = new Known(state, Sides.of(state));
            known = last;
        }
        return last;
    }

    /**
     * On a tie-breaker, the report for the losing side. A winner leaves it two heartbeats before
     * its lease ends, so that a real failure is not taken over any later.
     */
    public Optional<LeaseMessage.Working> report() {
        Known now = known();
        if (!now.sides.isTieBreaker(self)) {
            return Optional.empty();
        }
        long silenceNanos = settings.leaseNanos() - 2 * settings.heartbeatNanos();
        return Optional.of(
                new LeaseMessage.Working(
                        winners(now)
                                .filter(winner ->
                                        !leases.isUnresponsive(winner, silenceNanos)
                                                && !leases.isIsolated(winner))
                                .map(ProcessId::node)
                                .toList()));
    }

    private static Stream<ProcessId> winners(Known known) {
        return known.sides.winners().stream()
                .map(id -> Objects.requireNonNull(known.state.nodes().get(id)).process());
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
        Known now = known();
        if (!now.sides.losers().contains(self)
                || !winners(now).allMatch(winner -> leases.isUnresponsive(winner, silenceNanos))) {
            return false;
        }
        Set<NodeId> working = new HashSet<>();
        reports.forEach((from, report) -> {
            List<NodeId> winners =
                    report.winners.stream().filter(now.sides.winners()::contains).toList();
            if (!winners.isEmpty() && clock.nanos() - report.atNanos < settings.leaseNanos()) {
                working.add(from);
                working.addAll(winners);
            }
        });
        List<NodeId> voters = metadata.voters();
        return 2 * voters.stream().filter(working::contains).count() > voters.size();
    }
}
