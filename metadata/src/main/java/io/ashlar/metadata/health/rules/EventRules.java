package io.ashlar.metadata.health.rules;

import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.health.ClusterEvent;
import io.ashlar.metadata.health.EventLog;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;

/** Updates the {@link EventLog}, within its limits. */
final class EventRules {
    private EventRules() {}

    static Result note(Step step, HealthCommand.NoteConditions command) {
        if (command.millis() <= 0
                || command.present().size() > Limits.OPEN_EVENTS_MAX
                || !command.present().stream().allMatch(EventRules::isValid)) {
            throw Rejection.invalid(
                    "the conditions exceed the event log's limits; report this as a bug");
        }
        Administration before = step.state().administration();
        EventLog log = before.eventLog().withPresent(command.present(), command.millis());
        return step.applied(step.state().withAdministration(before.withEventLog(log)));
    }

    private static boolean isValid(ClusterEvent event) {
        return event.isOpen()
                && event.code().length() <= Limits.NAME_MAX
                && event.subject().length() <= Limits.EVENT_TEXT_MAX
                && event.message().length() <= Limits.EVENT_TEXT_MAX;
    }
}
