package io.ashlar.metadata.rules;

import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;

/** The outcome of one command, which is never Unknown, and the state after it. */
public record Result(ControlState state, Outcome outcome) {
    /** The value of a command that was applied, such as the id of what it created. */
    public long value() {
        return ((Outcome.Applied) outcome).value();
    }

    public Result with(ControlState other) {
        return new Result(other, outcome);
    }
}
