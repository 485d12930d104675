package io.ashlar.cli.client;

/**
 * A destructive action, which needs a {@link Confirmation}.
 *
 * @param what completes "this would ..."
 * @param deletes whether it deletes data, now or later, or reduces its protection
 * @param asks false if only a dry run shows it
 */
public record Action(String what, boolean deletes, boolean asks) {
    public static Action of(String what) {
        return new Action(what, false, true);
    }

    public static Action deleting(String what) {
        return of(what).deletingIf(true);
    }

    public Action deletingIf(boolean losesData) {
        return new Action(what, losesData, asks);
    }

    /** For a command that is destructive only with some arguments. */
    public Action askingIf(boolean isDestructive) {
        return new Action(what, deletes, isDestructive);
    }

    Action and(String more) {
        return new Action(what + ", and " + more, deletes, asks);
    }

    /** The output of a dry run. */
    public String would() {
        return "nothing was changed; this would " + what + "\n";
    }
}
