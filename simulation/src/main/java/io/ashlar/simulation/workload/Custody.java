package io.ashlar.simulation.workload;

import io.ashlar.common.NodeId;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimWorld;
import org.jspecify.annotations.Nullable;

/**
 * Checks {@link Keeper}s (F4). From the response to a host that sets write protection until it asks
 * to clear it, no write sent in between succeeds, and all reads return the same value.
 */
public final class Custody {
    /** No window is open. */
    private static final long NONE = -1;

    private final SimWorld world;
    private @Nullable NodeId keeper;
    private boolean isProtected;
    private boolean isEnding;
    private long windows;

    /** What was read in this window; null if nothing yet. */
    private @Nullable Long seen;

    public Custody(SimWorld world) {
        this.world = world;
    }

    boolean isFree() {
        return keeper == null;
    }

    boolean isOf(NodeId host) {
        return host.equals(keeper);
    }

    boolean isProtected() {
        return isProtected;
    }

    boolean isEnding() {
        return isEnding;
    }

    /** A host is about to protect the volume. */
    void take(NodeId host) {
        keeper = host;
    }

    /** The host has received the confirmation of the protection. */
    void begins() {
        isProtected = true;
        windows++;
        seen = null;
        world.trace("%s has protected the volume", keeper);
    }

    /** The host is about to clear the protection. */
    void ends() {
        isProtected = false;
        isEnding = true;
    }

    /** The host has received the confirmation of that. */
    void over() {
        isEnding = false;
        keeper = null;
    }

    /** The current window, for a command that is sent now. */
    long window() {
        return isProtected ? windows : NONE;
    }

    private boolean isIn(long sent) {
        return sent != NONE && sent == window();
    }

    void wrote(NodeId host, long value, long sent) {
        if (isIn(sent)) {
            throw new Violation(
                    "F4", host + " wrote " + value + " after " + keeper + " had protected it");
        }
    }

    void read(NodeId host, long value, long sent) {
        if (!isIn(sent)) {
            return;
        }
        Long before = seen;
        if (before != null && before != value) {
            throw new Violation(
                    "F4",
                    host + " reads " + value + " where " + before + " was protected by " + keeper);
        }
        seen = value;
    }
}
