package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Copying;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.state.ControlState;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Combines the nodes' estimates of rebuilds, drains and rebalances. */
public final class CopyingViews {
    private CopyingViews() {}

    /** Null if nothing is being copied. */
    public static @Nullable Copying of(ControlState state, Collection<Schemas.Local> answers) {
        // A job assigns only a few replicas at a time, and nodes know only of those.
        long ofJobs =
                state.jobs()
                        .open()
                        .filter(JobRecord::isRunning)
                        .filter(job -> !job.kind().isPerGroup())
                        .mapToLong(job -> job.total() - job.done())
                        .max()
                        .orElse(0);
        return sum(
                answers.stream().map(Schemas.Local::copying).filter(Objects::nonNull).toList(),
                ofJobs);
    }

    static @Nullable Copying sum(List<Copying> nodes, long replicasOfJobs) {
        int assigned = nodes.stream().mapToInt(Copying::replicas).sum();
        if (assigned == 0) {
            return null;
        }
        int replicas = Math.clamp(replicasOfJobs, assigned, Integer.MAX_VALUE);
        long replicaBytes = nodes.stream().mapToLong(Copying::bytes).sum() / assigned;
        long unassignedBytes = (replicas - assigned) * replicaBytes;
        return estimate(
                replicas,
                replicas * replicaBytes,
                nodes.stream().mapToLong(Copying::bytesLeft).sum() + unassignedBytes,
                nodes.stream().mapToLong(Copying::bytesPerSecond).sum());
    }

    public static Copying estimate(int replicas, long bytes, long bytesLeft, long bytesPerSecond) {
        Long seconds = bytesPerSecond == 0 ? null : Math.ceilDiv(bytesLeft, bytesPerSecond);
        return new Copying(replicas, bytes, bytesLeft, bytesPerSecond, seconds);
    }
}
