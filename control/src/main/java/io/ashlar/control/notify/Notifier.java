package io.ashlar.control.notify;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.control.checks.ClusterSurvey;
import io.ashlar.control.checks.HealthChecks;
import io.ashlar.control.checks.HealthCode;
import io.ashlar.control.cluster.ClusterOperations;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.LocalNode;
import io.ashlar.control.health.EventRecorder;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.health.ClusterEvent;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.state.ControlState;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends health notifications. The Raft leader records each delivery in the control state, so a new
 * leader repeats at most the last message. Without a leader, one server reports the loss of quorum.
 */
public final class Notifier {
    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ControlAccess control;
    private final ClusterOperations cluster;
    private final LocalNode local;
    private final Map<String, Backlog> backlogs = new HashMap<>();
    private final Map<String, Backlog> quorumBacklogs = new HashMap<>();

    /** What this node has told each channel without a leader. */
    private final Map<String, List<ClusterEvent>> unrecorded = new HashMap<>();

    private final Map<String, Long> failedNanos = new HashMap<>();

    public Notifier(ControlAccess control, ClusterOperations cluster, LocalNode local) {
        this.control = control;
        this.cluster = cluster;
        this.local = local;
    }

    public Task task() {
        return Task.every("notifications", PERIOD, () -> run(control.env().nanos()));
    }

    static String clusterName(ControlState state) {
        return state.clusterId().toString().substring(0, 8);
    }

    /** One round; not thread-safe. */
    public void run(long nowNanos) throws InterruptedException {
        ControlState state = control.newest();
        Collection<NotificationChannel> channels = state.administration().channels().values();
        Stream.of(backlogs, quorumBacklogs, unrecorded, failedNanos)
                .forEach(map -> map.keySet().retainAll(state.administration().channels().keySet()));
        boolean isLeader = control.isLeader() && control.isInTouch();
        if (!isLeader) {
            backlogs.clear();
        }
        if (control.isInTouch() && unrecorded.values().stream().allMatch(List::isEmpty)) {
            quorumBacklogs.clear();
            if (!isLeader) {
                return;
            }
        }
        if (channels.isEmpty() || state.isWitness(local.self().node())) {
            return;
        }
        ClusterSurvey survey = cluster.survey(state);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        } // the survey lacks answers
        List<Condition> conditions = HealthChecks.report(survey).conditions();
        for (NotificationChannel channel : channels) {
            Task.noteProgress();
            reportQuorum(channel, survey, conditions, nowNanos);
            if (isLeader && survey.isInTouch()) {
                report(channel, state, conditions, nowNanos);
            }
        }
    }

    /**
     * Takes from the event log what is present, since that keeps the conditions of silent nodes,
     * and is bounded.
     */
    private void report(
            NotificationChannel channel,
            ControlState state,
            List<Condition> conditions,
            long nowNanos)
            throws InterruptedException {
        Set<String> present =
                state.administration().eventLog().open().stream()
                        .map(ClusterEvent::key)
                        .collect(Collectors.toSet());
        List<Condition> wanted =
                conditions.stream()
                        .filter(condition ->
                                condition.mutedUntil() == null
                                        && present.contains(Backlog.key(condition))
                                        && !condition.subject().equals("channel/" + channel.name()))
                        .toList();
        Notice notice =
                backlogs.computeIfAbsent(channel.name(), _ -> new Backlog())
                        .due(clusterName(state), channel.announced(), wanted, present, nowNanos);
        if (!isDue(channel, notice, nowNanos)) {
            return;
        }
        String error = send(channel, notice, nowNanos);
        if (error.isEmpty() || !error.equals(channel.error())) {
            control.submitPlain(
                    new HealthCommand.NoteDelivery(
                            channel.name(),
                            error.isEmpty()
                                    ? after(channel.announced(), notice)
                                    : channel.announced(),
                            error));
        }
    }

    private void reportQuorum(
            NotificationChannel channel,
            ClusterSurvey survey,
            List<Condition> conditions,
            long nowNanos)
            throws InterruptedException {
        List<Condition> lost =
                conditions.stream()
                        .filter(condition -> condition.code().equals(HealthCode.NO_QUORUM.name()))
                        .toList();
        boolean isFirst =
                survey.answers().keySet().stream()
                        .noneMatch(node ->
                                node.value() < survey.self().value()
                                        && !survey.state().isWitness(node));
        List<ClusterEvent> told = unrecorded.getOrDefault(channel.name(), List.of());
        Notice notice =
                quorumBacklogs
                        .computeIfAbsent(channel.name(), _ -> new Backlog())
                        .due(
                                clusterName(survey.state()),
                                told,
                                isFirst ? lost : List.of(),
                                lost.stream().map(Backlog::key).collect(Collectors.toSet()),
                                nowNanos);
        if (isDue(channel, notice, nowNanos) && send(channel, notice, nowNanos).isEmpty()) {
            unrecorded.put(channel.name(), after(told, notice));
        }
    }

    private boolean isDue(NotificationChannel channel, Notice notice, long nowNanos) {
        Long failed = failedNanos.get(channel.name());
        return !notice.isEmpty() && (failed == null || nowNanos - failed >= RETRY_NANOS);
    }

    /** Returns why it has failed; empty if it has not. */
    private String send(NotificationChannel channel, Notice notice, long nowNanos)
            throws InterruptedException {
        try {
            Destination.open(channel, local.keys().keys()).send(notice);
            failedNanos.remove(channel.name());
            return "";
        } catch (IOException e) {
            LOG.warn(
                    "a message to channel {} will be retried: {}",
                    channel.name(),
                    Destination.reason(e));
            failedNanos.put(channel.name(), nowNanos);
            return Destination.reason(e);
        }
    }

    private List<ClusterEvent> after(List<ClusterEvent> announced, Notice notice) {
        long millis =
                Math.max(
                        control.env().millis(),
                        announced.stream().mapToLong(ClusterEvent::beganMillis).max().orElse(0)
                                + 1);
        return Stream.concat(
                        announced.stream().filter(event -> !notice.resolved().contains(event)),
                        notice.raised().stream()
                                .map(condition -> EventRecorder.event(condition, millis)))
                .toList();
    }
}
