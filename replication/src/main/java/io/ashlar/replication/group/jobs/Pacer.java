package io.ashlar.replication.group.jobs;

import io.ashlar.common.Shard;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.DiskBudget;
import io.ashlar.replication.group.shared.Pace;
import io.ashlar.replication.group.shared.Turn;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of one job within the {@link DiskBudget} of the group's device. Owned by the
 * group's shard.
 */
public final class Pacer {
    private final GroupContext group;
    private final Turn turn;

    /**
     * Cancels the timer of a {@link Pace#PERIODIC_COUNT} pause, and runs the next step at once.
     * Null outside such a pause; no other pause can be cut short.
     */
    private @Nullable Runnable resumption;

    public Pacer(GroupContext group) {
        this.group = group;
        this.turn = new Turn(group.shard());
    }

    /** Runs a step once the device has a turn for it. A pause must follow. */
    public void start(Pace pace, Runnable step) {
        budget().start(pace, turn, step);
    }

    /**
     * Charges the device for a step that has just ended, and continues after the resulting pause.
     */
    public void pause(Pace pace, long beganNanos, Runnable next) {
        long nanos = budget().charge(pace, beganNanos);
        if (pace != Pace.PERIODIC_COUNT) {
            pause(nanos, next);
            return;
        }
        turn.release(); // requested counts must not wait for this long pause
        Runnable resume =
                () -> {
                    resumption = null;
                    next.run();
                };
        Shard.Cancellable timer = group.shard().schedule(nanos, resume);
        resumption =
                () -> {
                    timer.cancel();
                    resume.run();
                };
    }

    /** Keeps the turn during the pause, so that other groups do not fill it. */
    void pause(long nanos, Runnable next) {
        Runnable resume =
                () -> {
                    turn.release();
                    next.run();
                };
        if (nanos > 0) {
            group.shard().schedule(nanos, resume);
        } else {
            group.shard().execute(resume);
        }
    }

    /** Ends the pause after a step of {@link Pace#PERIODIC_COUNT}. */
    void resume() {
        if (resumption != null) {
            resumption.run();
        }
    }

    public void close() {
        turn.close();
    }

    private DiskBudget budget() {
        return group.environment().disks().apply(group.replica().device().id());
    }
}
