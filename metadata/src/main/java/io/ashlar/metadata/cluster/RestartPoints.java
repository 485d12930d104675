package io.ashlar.metadata.cluster;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Where a group's log ended when a restarted member became primary (docs/dev/protocol.md, "Kept
 * replicas"). A replica that has committed more proves that this member's disk was restored from an
 * earlier image.
 *
 * @param sinceEpoch entries before it may have been lost legitimately, by a recovery or as cached
 *     writes
 * @param points the oldest first
 * @param sources the processes with whose logs the group last restarted, until its volumes are held
 * @param absent the members that this restart left out
 */
public record RestartPoints(
        long sinceEpoch, List<Point> points, List<ProcessId> sources, List<NodeId> absent) {
    public static final int POINTS_MAX = 8;
    public static final RestartPoints NONE = new RestartPoints(0, List.of());

    /** How many older points remain when a group restarts with all its targets as members. */
    private static final int OLDER_POINTS = 4;

    /** The group's history has no entry beyond {@code sequence} of the epochs in this range. */
    public record Point(long fromEpoch, long toEpoch, long sequence) {
        boolean excludes(long epoch, long through) {
            return epoch >= fromEpoch && epoch < toEpoch && through > sequence;
        }
    }

    public RestartPoints {
        points = List.copyOf(points);
        sources = List.copyOf(sources);
        absent = List.copyOf(absent);
    }

    public RestartPoints(long sinceEpoch, List<Point> points) {
        this(sinceEpoch, points, List.of(), List.of());
    }

    public RestartPoints withSources(List<ProcessId> processes, List<NodeId> leftOut) {
        return new RestartPoints(sinceEpoch, points, processes, leftOut);
    }

    /** Whether any point concerns entries of this epoch or later ones. */
    public boolean endAfter(long epoch) {
        return !points.isEmpty() && points.getLast().toEpoch > epoch;
    }

    /**
     * The last sequence number that the history shares with a log, if the log has committed more.
     *
     * @param epoch of the log's last entry
     */
    public OptionalLong exceededBy(long epoch, long committed) {
        return points.stream()
                .filter(point -> point.excludes(epoch, committed))
                .mapToLong(Point::sequence)
                .min();
    }

    /** The history continues with a log that ends at this entry. */
    public RestartPoints continuing(long epoch, long sequence) {
        return new RestartPoints(
                sinceEpoch,
                points.stream().filter(point -> !point.excludes(epoch, sequence)).toList(),
                sources,
                absent);
    }

    /**
     * Adds the point at which a term begins. It replaces the points that exclude no more than it.
     *
     * @param wasWhole whether all targets were members. Otherwise an absent one may need the oldest
     *     points, so a newer one is dropped if there are too many
     */
    public RestartPoints with(long primaryEpoch, long sequence, boolean wasWhole) {
        List<Point> next = new ArrayList<>(points);
        next.removeIf(point -> point.fromEpoch >= sinceEpoch && point.sequence >= sequence);
        if (wasWhole && next.size() > OLDER_POINTS) {
            next.subList(0, next.size() - OLDER_POINTS).clear();
        } else if (next.size() == POINTS_MAX) {
            next.remove(POINTS_MAX - 2);
        }
        next.add(new Point(sinceEpoch, primaryEpoch, sequence));
        return new RestartPoints(sinceEpoch, next, sources, absent);
    }

    /** Later points say nothing about entries before this epoch. */
    public RestartPoints since(long epoch) {
        return new RestartPoints(epoch, points, sources, absent);
    }
}
