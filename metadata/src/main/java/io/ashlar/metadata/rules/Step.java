package io.ashlar.metadata.rules;

import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;

/**
 * The state and log index at which a command is applied, with factories for its two outcomes.
 *
 * @param checksQuotas false within a command that checks them on its own result
 */
public record Step(ControlState state, long index, boolean checksQuotas, Machine machine) {
    /** The whole state machine, for commands that are made of others. */
    public interface Machine {
        Result apply(Step step, Command command);

        /** Applies the rules that hold for every command to a result. */
        Result constrain(Step step, Command command, Result result);
    }

    private static final int MESSAGE_MAX = 400;

    /** A step at the same index that checks quotas. */
    public Step on(ControlState other) {
        return new Step(other, index, true, machine);
    }

    /** Applies a command as if it had been submitted alone. */
    public Result apply(Command command) {
        return machine.apply(on(state), command);
    }

    public Step withoutQuotas() {
        return new Step(state, index, false, machine);
    }

    public boolean isVersion3() {
        return state.versions().active() >= 3;
    }

    public boolean isVersion4() {
        return state.versions().active() >= 4;
    }

    /**
     * Applies a part of this step's command. Format version 2 also checks quotas on the
     * intermediate state.
     */
    public Result nested(Command command) {
        return machine.apply(isVersion3() ? withoutQuotas() : this, command);
    }

    public Result applied(ControlState next, long value) {
        return new Result(next.at(index), new Outcome.Applied(index, value));
    }

    public Result applied(ControlState next) {
        return applied(next, 0);
    }

    public Result rejected(Reason reason, String message) {
        return new Result(state.at(index), new Outcome.Rejected(index, reason, truncated(message)));
    }

    /**
     * From format version 3 on it keeps surrogate pairs whole, since an unpaired surrogate cannot
     * be encoded.
     */
    private String truncated(String message) {
        if (message.length() <= MESSAGE_MAX) {
            return message;
        }
        boolean splitsPair =
                isVersion3() && Character.isHighSurrogate(message.charAt(MESSAGE_MAX - 1));
        return message.substring(0, splitsPair ? MESSAGE_MAX - 1 : MESSAGE_MAX);
    }
}
