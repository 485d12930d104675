package io.ashlar.metadata.command;

import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;

/** The state and log index at which a command is applied, with factories for its two outcomes. */
record Step(ControlState state, long index) {
    private static final int MESSAGE_MAX = 400;

    Result applied(ControlState next, long value) {
        return new Result(next.at(index), new Outcome.Applied(index, value));
    }

    Result applied(ControlState next) {
        return applied(next, 0);
    }

    Result rejected(Reason reason, String message) {
        String bounded =
                message.length() <= MESSAGE_MAX ? message : message.substring(0, MESSAGE_MAX);
        return new Result(state.at(index), new Outcome.Rejected(index, reason, bounded));
    }
}
