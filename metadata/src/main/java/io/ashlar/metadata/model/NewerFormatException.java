package io.ashlar.metadata.model;

/** A command needs a newer format version than the active one. */
public final class NewerFormatException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public NewerFormatException(int needed, int active) {
        super(refusal(needed, active));
    }

    /** The message, with the remedy. */
    public static String refusal(int needed, int active) {
        return "this needs format version %s, and the cluster uses %s; upgrade all nodes, then run 'ashlar upgrade finalize'"
                .formatted(needed, active);
    }
}
