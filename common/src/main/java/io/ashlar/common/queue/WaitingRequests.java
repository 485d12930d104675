package io.ashlar.common.queue;

import io.ashlar.common.BlockRange;
import io.ashlar.common.Check;
import io.ashlar.common.Sizes;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The queued reads or writes of one disk, or the queued frames of one link. If all of them fit in
 * one batch, they go in arrival order. Otherwise volumes are served round-robin, so a request waits
 * for only one request of each other volume.
 *
 * <p>If a group's requests must stay in order, a request is preceded by the earlier ones of its
 * group, whichever volume they belong to.
 */
public final class WaitingRequests<T extends Request> {
    /** How many of a volume's requests are examined for merging. */
    private static final int MERGE_SCAN_MAX = 64;

    private static final class Waiting<T> {
        /** Null once taken; the entry may still be in another list. */
        @Nullable T request;

        Waiting(T request) {
            this.request = request;
        }
    }

    /** One volume's requests, in arrival order. */
    private record Line<T>(@Nullable Object volume, ArrayDeque<Waiting<T>> waiting) {}

    private final boolean isOrdered;

    /** Requests that are not assigned to a volume's queue yet. */
    private final ArrayDeque<T> arrived = new ArrayDeque<>();

    private final Map<@Nullable Object, Line<T>> lines = new HashMap<>();
    private final ArrayDeque<Line<T>> turns = new ArrayDeque<>();
    private final Map<@Nullable Object, ArrayDeque<Waiting<T>>> groups = new HashMap<>();

    /** The number of requests in {@link #lines}. */
    private int linedUp;

    private long bytes;

    /**
     * @param isOrdered whether requests of a group keep their order
     */
    public WaitingRequests(boolean isOrdered) {
        this.isOrdered = isOrdered;
    }

    public int count() {
        return arrived.size() + linedUp;
    }

    public long bytes() {
        return bytes;
    }

    public void add(T request) {
        arrived.add(request);
        bytes += request.bytes();
    }

    /**
     * Takes one batch, with at least one request if any is queued.
     *
     * @param into must be empty
     */
    public void take(List<T> into, int countMax, long bytesMax) {
        Check.invariant(into.isEmpty(), "%s requests are still there", into.size());
        if (linedUp == 0
                && (arrived.size() == 1 || (arrived.size() <= countMax && bytes <= bytesMax))) {
            into.addAll(arrived);
            arrived.clear();
            bytes = 0;
            return;
        }
        lineUpArrivals();
        takeByTurns(into, countMax, bytesMax);
        clearIfEmpty();
    }

    /**
     * Takes the requests of the volumes that have little queued. If each of them has earlier ones
     * of its group before it, those are taken too; otherwise such requests stay.
     *
     * @param into must be empty
     * @param volumeBytesMax the most that such a volume has queued
     */
    public void takeOfLightVolumes(List<T> into, long volumeBytesMax, int countMax, long bytesMax) {
        Check.invariant(isOrdered, "the groups are not ordered");
        lineUpArrivals();
        List<Line<T>> light = turns.stream().filter(line -> isLight(line, volumeBytesMax)).toList();
        takeOf(light, false, into, countMax, bytes - bytesMax);
        if (into.isEmpty()) {
            takeOf(light, true, into, countMax, bytes - bytesMax);
        }
        clearIfEmpty();
    }

    private void takeOf(
            List<Line<T>> light,
            boolean withEarlier,
            List<T> into,
            int countMax,
            long bytesLeftMin) {
        for (Line<T> line : light) {
            for (T next = first(line.waiting);
                    next != null && into.size() < countMax;
                    next = first(line.waiting)) {
                ArrayDeque<Waiting<T>> group = Objects.requireNonNull(groups.get(next.group()));
                T oldest = Objects.requireNonNull(first(group));
                if ((oldest != next && !withEarlier) || bytes - oldest.bytes() < bytesLeftMin) {
                    break;
                }
                take(group, into);
            }
        }
    }

    private static <T extends Request> boolean isLight(Line<T> line, long bytesMax) {
        long total = 0;
        for (Waiting<T> waiting : line.waiting) {
            total += waiting.request == null ? 0 : waiting.request.bytes();
            if (total > bytesMax) {
                return false;
            }
        }
        return true;
    }

    /** Whether a request of a group is queued. The groups must be ordered. */
    public boolean has(Object group) {
        lineUpArrivals();
        ArrayDeque<Waiting<T>> waiting = groups.get(group);
        return waiting != null && first(waiting) != null;
    }

    private void lineUpArrivals() {
        for (T next = arrived.poll(); next != null; next = arrived.poll()) {
            lineUp(next);
        }
    }

    private void clearIfEmpty() {
        if (linedUp == 0) {
            lines.clear();
            turns.clear();
            groups.clear();
        }
    }

    private void lineUp(T request) {
        Waiting<T> waiting = new Waiting<>(request);
        Line<T> line = lines.get(request.volume());
        if (line == null) {
            line = new Line<>(request.volume(), new ArrayDeque<>());
            lines.put(request.volume(), line);
            turns.add(line);
        }
        line.waiting.add(waiting);
        if (isOrdered) {
            groups.computeIfAbsent(request.group(), _ -> new ArrayDeque<>()).add(waiting);
        }
        linedUp++;
    }

    private void takeByTurns(List<T> into, int countMax, long bytesMax) {
        long taken = 0;
        while (linedUp > 0) {
            Line<T> line = turns.getFirst();
            T next = first(line.waiting);
            if (next == null) {
                turns.removeFirst();
                lines.remove(line.volume);
                continue;
            }
            ArrayDeque<Waiting<T>> before = isOrdered ? groups.get(next.group()) : null;
            T request;
            do {
                request = before == null ? next : Objects.requireNonNull(first(before));
                if (into.size() == countMax
                        || (!into.isEmpty() && taken + request.bytes() > bytesMax)) {
                    return; // it is still this volume's turn
                }
                taken += request.bytes();
                take(before == null ? line.waiting : before, into);
            } while (request != next);
            turns.add(turns.removeFirst());
        }
    }

    /** Returns the first request that has not been taken, dropping those that have. */
    private static <T> @Nullable T first(ArrayDeque<Waiting<T>> waiting) {
        while (!waiting.isEmpty() && waiting.getFirst().request == null) {
            waiting.removeFirst();
        }
        return waiting.isEmpty() ? null : waiting.getFirst().request;
    }

    private void take(ArrayDeque<Waiting<T>> from, List<T> into) {
        take(from.removeFirst(), into, into.size());
    }

    private void take(Waiting<T> waiting, List<T> into, int at) {
        T request = waiting.request;
        if (request != null) {
            into.add(at, request);
            waiting.request = null;
            bytes -= request.bytes();
            linedUp--;
        }
    }

    /**
     * Adds the requests that are adjacent to the one taken, so that all are read together.
     *
     * @param into one request on entry; all of them in block order on return
     * @param bytesMax the limit for their total size
     */
    public void takeNeighbours(List<T> into, long bytesMax) {
        T taken = into.getFirst();
        Line<T> line = linedUp == 0 || taken.range() == null ? null : lines.get(taken.volume());
        boolean isAny = line != null;
        while (isAny) { // a sequential stream may have arrived out of order
            isAny = takeSomeNeighbours(Objects.requireNonNull(line), into, bytesMax);
        }
    }

    private boolean takeSomeNeighbours(Line<T> line, List<T> into, long bytesMax) {
        BlockRange range = Objects.requireNonNull(into.getFirst().range());
        int first = range.first();
        int end = Objects.requireNonNull(into.getLast().range()).end();
        int before = into.size();
        int scanned = 0;
        for (Waiting<T> waiting : line.waiting) {
            T next = waiting.request;
            BlockRange found = next == null ? null : next.range();
            if (next != null
                    && found != null
                    && (found.first() == end || found.end() == first)
                    && (long) (end - first + found.count()) * Sizes.BLOCK_BYTES <= bytesMax
                    && found.chunk().equals(range.chunk())
                    && Objects.equals(next.group(), into.getFirst().group())) {
                boolean isBehind = found.first() == end;
                take(waiting, into, isBehind ? into.size() : 0);
                first = isBehind ? first : found.first();
                end = isBehind ? found.end() : end;
            }
            if (++scanned == MERGE_SCAN_MAX) {
                break;
            }
        }
        return into.size() > before;
    }
}
