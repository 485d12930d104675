package io.ashlar.replication.group.jobs;

import io.ashlar.metadata.state.ControlState;
import org.jspecify.annotations.Nullable;

/** A primary's background job, which runs one {@link Pass} at a time. It lasts for one term. */
public abstract class Job<P extends Pass<?>> extends TermWork implements MaintenanceTask {
    private @Nullable P running;
    private long earliestNanos;

    protected Job(TermWork term) {
        super(term);
        this.earliestNanos = term.nanos();
    }

    /** Returns the next pass, or null if there is no work. It is called again after each pass. */
    protected abstract @Nullable P plan();

    protected final @Nullable P running() {
        return running;
    }

    /** Starts a pass, or lets the running one continue. Call it when the work may have changed. */
    public final void wake() {
        if (running != null) {
            running.proceed();
        } else if (primary.isServing() && nanos() - earliestNanos >= 0) {
            running = plan();
            if (running != null) {
                running.start(this::onEnded);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged component is the same instance
    protected final void wakeIfJobsChanged(ControlState former) {
        if (former.jobs() != group.view().jobs()) {
            wake();
        }
    }

    @Override
    public void onTick(long nowNanos) {
        wake();
    }

    @Override
    public void close() {
        if (running != null) {
            running.cancel();
        }
    }

    private void onEnded(long delayNanos) {
        running = null;
        earliestNanos = nanos() + delayNanos;
        group.shard().schedule(delayNanos, this::wake);
    }
}
