package io.ashlar.control.health;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.control.checks.HealthChecks;
import io.ashlar.control.checks.conditions.Severity;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.control.cluster.ClusterOperations;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.health.ClusterEvent;
import io.ashlar.metadata.health.EventLog;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** On the Raft leader, runs the health checks and records each change in the {@link EventLog}. */
public record EventRecorder(ControlAccess control, ClusterOperations cluster) {

    private static final Duration PERIOD = Duration.ofSeconds(10);

    /** So that a condition of every volume leaves room for a lost node. */
    private static final int OPEN_PER_CODE_MAX = 24;

    public Task task() {
        return Task.every("health events", PERIOD, this::record).onLeader(control::isLeader);
    }

    /** Submits a command only if a condition has begun or ended. */
    public void record() {
        ControlState state = control.newest();
        if (!state.isFounded()) {
            return;
        }
        ClusterSurvey survey = cluster.survey(state);
        // An interrupted survey lacks answers.
        if (!survey.isInTouch() || Thread.currentThread().isInterrupted()) {
            return;
        }
        EventLog log = state.administration().eventLog();
        List<ClusterEvent> present = present(survey, log);
        if (!log.withPresent(present, survey.nowMillis()).equals(log)) {
            control.submitPlain(new HealthCommand.NoteConditions(present, survey.nowMillis()));
        }
    }

    /** Open events come first, so that the limits never end one. */
    private static List<ClusterEvent> present(ClusterSurvey survey, EventLog log) {
        Map<String, ClusterEvent> reported = new LinkedHashMap<>();
        HealthChecks.report(survey).conditions().stream()
                .filter(condition -> !condition.severity().equals(Severity.INFO.name()))
                .map(condition -> event(condition, survey.nowMillis()))
                .forEach(event -> reported.putIfAbsent(event.key(), event));
        Predicate<ClusterEvent> isUnknown = isUnknown(survey);
        Map<String, ClusterEvent> present = new LinkedHashMap<>();
        log.open().stream()
                .filter(event -> reported.containsKey(event.key()) || isUnknown.test(event))
                .forEach(event -> present.put(event.key(), event));
        reported.forEach(present::putIfAbsent);
        Map<String, Integer> counts = new HashMap<>();
        return present.values().stream()
                .filter(event -> counts.merge(event.code(), 1, Integer::sum) <= OPEN_PER_CODE_MAX)
                .limit(Limits.OPEN_EVENTS_MAX)
                .toList();
    }

    /**
     * Whether only a node that does not answer could say that an event has ended. A failed device
     * is no longer registered, so its node is taken from the message.
     */
    public static Predicate<ClusterEvent> isUnknown(ClusterSurvey survey) {
        List<NodeRecord> silent =
                survey.state().nodes().values().stream()
                        .filter(node -> !survey.answers().containsKey(node.id()))
                        .toList();
        return event -> silent.stream().anyMatch(node -> concerns(event, node));
    }

    private static boolean concerns(ClusterEvent event, NodeRecord node) {
        String id = Integer.toString(node.id().value());
        String[] parts = event.subject().split("/", -1);
        return switch (parts[0]) {
            case "node" -> parts[1].equals(id);
            case "link" -> List.of(parts[1].split("-", -1)).contains(id);
            case "device" ->
                    event.message().startsWith("node " + id + ":")
                            || node.devices().stream()
                                    .anyMatch(device -> device.value().toString().equals(parts[1]));
            default -> false;
        };
    }

    public static ClusterEvent event(Condition condition, long millis) {
        String message = condition.message();
        return new ClusterEvent(
                condition.code(),
                condition.subject(),
                condition.severity().equals(Severity.CRITICAL.name()),
                message.substring(0, Math.min(message.length(), Limits.EVENT_TEXT_MAX)),
                millis,
                0);
    }
}
