package io.ashlar.simulation.workload;

import io.ashlar.common.NodeId;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks two {@link Rival}s (F4). From the response to a preemption until the other host starts to
 * acquire the volume, the preemptor has it exclusively, provided that the other was idle when the
 * preemption was sent and so has only reads and writes in flight. In that window no later write of
 * the other host succeeds, nor a read under exclusive access, and the preemptor reads only what it
 * has read or written before.
 */
public final class Rivalry {
    /**
     * The state when a command was sent.
     *
     * @param window the window that was open, -1 for none
     * @param seen what the preemptor had read last in it; null if nothing
     * @param hasWritten whether a write of the preemptor in it was done
     */
    record Moment(long window, @Nullable Long seen, boolean hasWritten) {}

    private final SimWorld world;
    private final List<NodeId> rivals = new ArrayList<>();
    private final Set<NodeId> busy = new HashSet<>();
    private long begun;
    private long begunAtPreempt = -1;
    private long windows;
    private @Nullable NodeId owner;

    /** What the preemptor has read last in this window. */
    private @Nullable Long seen;

    private boolean hasWritten;

    public Rivalry(SimWorld world) {
        this.world = world;
    }

    void join(NodeId rival) {
        rivals.add(rival);
    }

    /** The key of the other one. */
    long other(NodeId rival) {
        return rivals.getFirst().equals(rival)
                ? rivals.getLast().value()
                : rivals.getFirst().value();
    }

    boolean isOwner(NodeId rival) {
        return rival.equals(owner);
    }

    /** A host starts to acquire the volume, which closes the window. */
    void begins(NodeId rival) {
        busy.add(rival);
        begun++;
        owner = null;
    }

    void ends(NodeId rival) {
        busy.remove(rival);
    }

    void preempts(NodeId rival) {
        boolean isAlone = busy.size() == 1 && busy.contains(rival);
        if (!isAlone) {
            begunAtPreempt = -1;
        } else if (begunAtPreempt != begun) {
            begunAtPreempt = begun;
        }
    }

    void preempted(NodeId rival) {
        if (begunAtPreempt == begun) {
            owner = rival;
            windows++;
            seen = null;
            hasWritten = false;
            world.trace("%s has the block for itself", rival);
        }
    }

    /** The state for a command that is sent now. */
    Moment now(NodeId rival) {
        return new Moment(owner == null ? -1 : windows, seen, hasWritten);
    }

    private boolean isInWindow(Moment moment) {
        return owner != null && moment.window() == windows;
    }

    void wrote(NodeId rival, long value, Moment sent) {
        if (!isInWindow(sent)) {
            return;
        }

        if (!rival.equals(owner)) {
            throw new Violation(
                    "F4", rival + " wrote " + value + " after " + owner + " had preempted it");
        }
        hasWritten = true;
    }

    void read(NodeId rival, long value, Moment sent, boolean isExclusive) {
        if (!isInWindow(sent)) {
            return;
        }

        if (!rival.equals(owner)) {
            if (isExclusive) {
                throw new Violation("F4", rival + " read after " + owner + " had preempted it");
            }
            return;
        }
        Long before = sent.seen();
        boolean isOwn = value >>> 32 == rival.value();
        if (!isOwn && (sent.hasWritten() || (before != null && before != value))) {
            throw new Violation(
                    "F4",
                    rival + " reads " + value + " of the other, whom it preempted, not " + before);
        }
        seen = value;
    }
}
