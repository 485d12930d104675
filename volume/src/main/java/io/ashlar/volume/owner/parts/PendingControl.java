package io.ashlar.volume.owner.parts;

import io.ashlar.common.ProcessId;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.wire.ToOwner;

/** An ingress's pending control request. */
public final class PendingControl {
    public final ProcessId from;
    public final ToOwner.Control message;

    /**
     * Parts up to this admission number preceded the request. Later ones have newer tickets, and
     * are different commands.
     */
    public final long admission;

    /** Its arrival time. */
    public final long nanos;

    /** Whether all covered parts have completed, and only the proof of ownership is outstanding. */
    public boolean isProving;

    /** Whether the delay has been logged. */
    public boolean isExplained;

    public PendingControl(ProcessId from, ToOwner.Control message, long admission, long nanos) {
        this.from = from;
        this.message = message;
        this.admission = admission;
        this.nanos = nanos;
    }

    /** Whether the reply guarantees to the host that a command will not take effect on any path. */
    public boolean isAbort() {
        return message.scope().isPromise();
    }

    /** Whether the request drops this part. */
    public boolean covers(OwnedPart part) {
        boolean isSame = part.from.equals(from);
        return switch (message.scope()) {
            case SETTLE -> isSame && part.message.part() <= message.subject();
            case ABORT ->
                    isSame
                            && part.message.association() == message.association()
                            && part.message.command() == message.subject();
            case CONNECTION -> isSame && part.message.connection() == message.subject();
            case ASSOCIATION, NEXUS ->
                    isSame && part.message.association() == message.association();
            case RESET, TARGET_RESET, POWER_ON_RESET, CLEAR -> true;
        };
    }

    /**
     * Whether this part must complete first. An abort on one path also waits for the host's parts
     * from other paths, since the owner cannot tell whether one is the same command.
     */
    public boolean waitsFor(OwnedPart part, FenceRules rules) {
        if (part.admission > admission) {
            return false;
        }
        if (covers(part)) {
            return true;
        }
        return isAbort()
                && rules.has(Rule.DRAIN)
                && part.message.host().equals(message.host())
                && !(part.from.equals(from) && part.message.association() == message.association());
    }
}
