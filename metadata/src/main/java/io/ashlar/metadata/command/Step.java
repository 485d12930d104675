package io.ashlar.metadata.command;

import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;

/**
 * The state and log index at which a command is applied, with factories for its two outcomes.
 *
 * @param checksQuotas false within a command that checks them on its own result
 */
record Step(ControlState state, long index, boolean checksQuotas) {
    private static final int MESSAGE_MAX = 400;

    Step(ControlState state, long index) {
        this(state, index, true);
    }

    Step withoutQuotas() {
        return new Step(state, index, false);
    }

    boolean isVersion3() {
        return state.versions().active() >= 3;
    }

    /** Format version 2 also checks quotas on the intermediate states of a command. */
    Step forNestedCommand() {
        return isVersion3() ? withoutQuotas() : this;
    }

    Result applied(ControlState next, long value) {
        return new Result(next.at(index), new Outcome.Applied(index, value));
    }

    Result applied(ControlState next) {
        return applied(next, 0);
    }

    Result rejected(Reason reason, String message) {
        return new Result(state.at(index), new Outcome.Rejected(index, reason, truncated(message)));
    }

    /**
     * From format version 3 on it keeps surrogate pairs whole, since half of one has no encoding.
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
