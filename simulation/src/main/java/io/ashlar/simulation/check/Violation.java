package io.ashlar.simulation.check;

/** An invariant of docs/dev/protocol.md does not hold. */
public final class Violation extends AssertionError {
    private final String invariant;

    public Violation(String invariant, String message) {
        super(invariant + ": " + message);
        this.invariant = invariant;
    }

    /** The invariant's name. */
    public String invariant() {
        return invariant;
    }
}
