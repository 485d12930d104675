package io.ashlar.control.notify;

import io.ashlar.control.checks.Causes;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.health.EventRecorder;
import io.ashlar.metadata.health.ClusterEvent;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The notifications that were sent to a channel, as the control state keeps them in {@link
 * NotificationChannel#announced}. An entry's beginning is when its message was sent, and its end
 * when "resolved" was sent.
 *
 * <pre>
 * pending (no beginning) ─► open ─► closed (kept for a day, to detect flapping)
 * </pre>
 */
record Ledger(List<ClusterEvent> entries) {
    private static final long HISTORY_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final int CLOSED_MAX = 256;
    private static final long QUIET_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final int DOUBLINGS_MAX = 8;

    static Ledger of(ControlState state, String channel) {
        NotificationChannel found = state.administration().channels().get(channel);
        return new Ledger(found == null ? List.of() : found.announced());
    }

    static boolean isQuorumLoss(ClusterEvent entry) {
        return entry.code().equals(HealthCode.NO_QUORUM.name());
    }

    List<ClusterEvent> pending() {
        return entries.stream().filter(entry -> entry.beganMillis() == 0).toList();
    }

    List<ClusterEvent> open() {
        return entries.stream()
                .filter(entry -> entry.beganMillis() != 0 && entry.isOpen())
                .toList();
    }

    /**
     * How long a condition must be absent to count as resolved: it doubles for each time that it
     * ended in the last day.
     */
    long quietMillis(ClusterEvent open, long nowMillis) {
        long recurrences =
                entries.stream()
                        .filter(entry ->
                                entry.key().equals(open.key()) && isRecent(entry, nowMillis))
                        .count();
        return QUIET_MILLIS << Math.min(recurrences, DOUBLINGS_MAX);
    }

    private static boolean isRecent(ClusterEvent entry, long nowMillis) {
        return !entry.isOpen() && Math.abs(nowMillis - entry.endedMillis()) < HISTORY_MILLIS;
    }

    /** Whether a loss of quorum that lasted beyond this time is accounted for. */
    boolean hasQuorumLossSince(long millis) {
        return entries.stream()
                .anyMatch(entry ->
                        isQuorumLoss(entry) && (entry.isOpen() || entry.endedMillis() >= millis));
    }

    /** Whether it accounts for a message that was sent at the event's beginning. */
    private boolean covers(ClusterEvent sent) {
        return entries.stream()
                .anyMatch(entry ->
                        entry.key().equals(sent.key())
                                && entry.beganMillis() != 0
                                && (entry.isOpen() || entry.beganMillis() == sent.beganMillis()));
    }

    Ledger withPending(Collection<ClusterEvent> pending) {
        return with(entries.stream().filter(entry -> entry.beganMillis() != 0), pending.stream());
    }

    /** Adds a message that was sent without a leader. It ends an earlier one that it repeats. */
    Ledger withQuorumLoss(ClusterEvent sent) {
        List<ClusterEvent> repeated =
                open().stream()
                        .filter(entry ->
                                entry.key().equals(sent.key())
                                        && entry.beganMillis() < sent.beganMillis())
                        .toList();
        return (repeated.isEmpty() ? this : withClosed(repeated, sent.beganMillis()))
                .withOpen(List.of(sent));
    }

    private Ledger withOpen(List<ClusterEvent> sent) {
        Set<String> keys = sent.stream().map(ClusterEvent::key).collect(Collectors.toSet());
        return with(
                entries.stream()
                        .filter(entry -> entry.beganMillis() != 0 || !keys.contains(entry.key())),
                sent.stream().filter(event -> !covers(event)));
    }

    /** Another leader may have sent the same meanwhile. */
    Ledger withDelivered(Notice notice, long sentMillis) {
        long millis = sentMillis;
        for (ClusterEvent entry : open()) {
            millis += entry.beganMillis() == millis ? 1 : 0; // the beginning identifies a message
        }
        long began = millis;
        return withClosed(notice.resolved(), sentMillis)
                .withOpen(
                        notice.raised().stream()
                                .map(each -> EventRecorder.event(each, began))
                                .toList());
    }

    /** Consequences that end with their outage do not count as flapping. */
    private Ledger withClosed(List<ClusterEvent> resolved, long millis) {
        boolean endsOutage = resolved.stream().anyMatch(entry -> Causes.isOutage(entry.code()));
        Stream<ClusterEvent> closing =
                resolved.stream()
                        .filter(entries::contains)
                        .filter(entry -> !(endsOutage && Causes.followsOutages(entry.code())))
                        .map(entry ->
                                new ClusterEvent(
                                        entry.code(),
                                        entry.subject(),
                                        entry.isCritical(),
                                        "",
                                        entry.beganMillis(),
                                        millis));
        List<ClusterEvent> closed =
                Stream.concat(entries.stream().filter(entry -> !entry.isOpen()), closing).toList();
        List<ClusterEvent> kept = new ArrayList<>();
        boolean hasQuorumLoss = false;
        for (ClusterEvent entry : closed.reversed()) {
            // The last loss of quorum stays, because nodes remember it for longer.
            if ((isRecent(entry, millis) && kept.size() < CLOSED_MAX)
                    || (isQuorumLoss(entry) && !hasQuorumLoss)) {
                kept.add(entry);
                hasQuorumLoss |= isQuorumLoss(entry);
            }
        }
        return with(
                kept.reversed().stream(),
                entries.stream().filter(entry -> entry.isOpen() && !resolved.contains(entry)));
    }

    private Ledger with(Stream<ClusterEvent> first, Stream<ClusterEvent> second) {
        return new Ledger(Stream.concat(first, second).toList());
    }

    /** Submits a command unless the control state has this already. */
    void record(ControlAccess control, String channel, String error) {
        NotificationChannel stored = control.newest().administration().channels().get(channel);
        if (stored != null && !stored.withDelivery(entries, error).equals(stored)) {
            control.submitPlain(new HealthCommand.NoteDelivery(channel, entries, error));
        }
    }
}
