package io.ashlar.metadata.command;

import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.Administration;
import io.ashlar.metadata.state.ClusterEvent;
import io.ashlar.metadata.state.EventLog;
import io.ashlar.metadata.state.Limits;

/** Updates the {@link EventLog}, within its limits. */
final class EventRules {
    private EventRules() {}

    static Result note(Step step, Command.NoteConditions command) {
        if (command.millis() <= 0
                || command.present().size() > Limits.OPEN_EVENTS_MAX
                || !command.present().stream().allMatch(EventRules::isValid)) {
            return step.rejected(
                    Reason.INVALID,
                    "the conditions exceed the event log's limits; report this as a bug");
        }
        Administration before = step.state().administration();
        EventLog log = before.eventLog().withPresent(command.present(), command.millis());
        return step.applied(step.state().withAdministration(before.with(log)));
    }

    private static boolean isValid(ClusterEvent event) {
        return event.isOpen()
                && event.code().length() <= Limits.NAME_MAX
                && event.subject().length() <= Limits.EVENT_TEXT_MAX
                && event.message().length() <= Limits.EVENT_TEXT_MAX;
    }
}
