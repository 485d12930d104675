package io.ashlar.metadata.rules;

import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;

/** The outcome of one command, which is never Unknown, and the state after it. */
public record Result(ControlState state, Outcome outcome) {}
