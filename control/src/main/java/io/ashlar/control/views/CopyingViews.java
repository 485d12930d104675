package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.CopyMethod;
import io.ashlar.api.Schemas.Copying;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.CatchUpMethod;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Combines the nodes' estimates of catch-ups, rebuilds, drains and rebalances. */
public final class CopyingViews {
    /** The values of {@link CopyMethod#method}. */
    public static final List<String> METHODS =
            List.of("log", "record", "comparison", "rebuild", "waiting");

    /** Describes one replica whose catch-up has begun, and yields to others. */
    public static final CopyMethod OUTRANKED =
            new CopyMethod(
                    "waiting", "at the minimum rate, because less redundant groups go first", 1);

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
        List<CopyMethod> methods = new ArrayList<>();
        nodes.stream().map(Copying::methods).filter(Objects::nonNull).forEach(methods::addAll);
        methods.add(waiting(replicas - assigned));
        return estimate(
                replicas,
                replicas * replicaBytes,
                nodes.stream().mapToLong(Copying::bytesLeft).sum() + unassignedBytes,
                nodes.stream().mapToLong(Copying::bytesPerSecond).sum(),
                methods);
    }

    /** Describes replicas whose catch-up has not begun. */
    public static CopyMethod waiting(int replicas) {
        return new CopyMethod("waiting", "not started yet, so counted in full", replicas);
    }

    /** Describes one replica that is catching up. */
    public static CopyMethod describe(CatchUpMethod method) {
        return switch (method) {
            case LOG -> new CopyMethod("log", "only the missed writes, which the log lists", 1);
            case RECORD ->
                    new CopyMethod(
                            "record", "only the missed blocks, which the change record lists", 1);
            case REBUILD ->
                    new CopyMethod(
                            "rebuild", "all that the group has, because the replica is empty", 1);
            case NO_RECORD -> comparison("no change record reaches back to when it left");
            case UNTRUSTED_LOG ->
                    comparison("the replica's log does not match the group's history");
        };
    }

    private static CopyMethod comparison(String cause) {
        return new CopyMethod("comparison", "all data is read, because " + cause, 1);
    }

    /**
     * @param methods equal ones are added up
     */
    public static Copying estimate(
            int replicas,
            long bytes,
            long bytesLeft,
            long bytesPerSecond,
            List<CopyMethod> methods) {
        SortedMap<String, CopyMethod> sums = new TreeMap<>();
        for (CopyMethod each : methods) {
            if (each.replicas() > 0) {
                sums.merge(
                        each.method() + each.reason(),
                        each,
                        (one, other) ->
                                new CopyMethod(
                                        one.method(),
                                        one.reason(),
                                        one.replicas() + other.replicas()));
            }
        }
        Long seconds = bytesPerSecond == 0 ? null : Math.ceilDiv(bytesLeft, bytesPerSecond);
        return new Copying(
                replicas, bytes, bytesLeft, bytesPerSecond, seconds, List.copyOf(sums.values()));
    }
}
