package io.ashlar.control.history;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.control.history.VolumeLocations.Location;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Turns the nodes' cumulative counters into one minute's I/O. A volume is known if all its owners
 * in that minute were measured, and a total if all its volumes are, including deleted ones. It does
 * no I/O, and takes the length of an interval from each node's monotonic clock. Not thread-safe.
 */
final class Meter {
    private static final double MINUTE_NANOS = 60e9;

    /** One missed sample is tolerated; the mean of a longer time says little about this minute. */
    private static final long INTERVAL_NANOS_MAX = Duration.ofSeconds(150).toNanos();

    /** The rate of a shorter time is not that of its minute. */
    private static final long INTERVAL_NANOS_MIN = Duration.ofSeconds(50).toNanos();

    /** Commands, bytes and nanoseconds, of reads and then of writes. */
    private static final int COUNTERS = 6;

    /** What each counter is divided by. */
    private static final double[] UNITS = {1, 1024, 1000, 1, 1024, 1000};

    /** How many earlier minutes the longest interval can overlap. */
    private static final int EARLIER_MINUTES = 3;

    private record Reading(String incarnation, long nanos, Map<Long, long[]> byVolume) {
        /** If so, the counters of a later reading are all the process's I/O. */
        boolean hasNoIo() {
            return byVolume.values().stream()
                    .flatMapToLong(Arrays::stream)
                    .allMatch(value -> value == 0);
        }
    }

    private final Map<NodeId, Reading> readings = new HashMap<>();
    private Collection<VolumeRecord> formerVolumes = List.of();

    /**
     * The pools of deleted volumes, by minute, newest first. An owner may report their I/O late.
     */
    private final Deque<Map<Long, Integer>> poolsOfDeleted = new ArrayDeque<>();

    /** Forgets the last readings, so that the next ones only start a minute. */
    void reset() {
        readings.clear();
        formerVolumes = List.of();
        poolsOfDeleted.clear();
    }

    /**
     * @param changes since the last call
     * @param counts of the nodes that have answered
     * @param reports likewise
     */
    Minute measure(
            ControlState state,
            Map<VolumeId, Location> changes,
            Map<NodeId, Schemas.OwnerCounts> counts,
            Map<NodeId, Schemas.Local> reports) {
        Map<Long, double[]> work = new HashMap<>();
        Set<NodeId> measured = new HashSet<>();
        // An owner keeps the counters of deleted volumes only for a while, and not all of many.
        Set<Long> dropped = new HashSet<>();
        readings.keySet().retainAll(state.nodes().keySet());
        counts.forEach((node, answer) -> {
            Reading now = reading(answer);
            Reading before = readings.put(node, now);
            if (before != null && isComparable(before, now)) {
                measured.add(node);
                addWork(before, now, work);
                before.byVolume().keySet().stream()
                        .filter(volume -> !now.byVolume().containsKey(volume))
                        .forEach(dropped::add);
            }
        });

        SortedMap<Long, Sums> volumes = new TreeMap<>();
        var totals = new Totals(state.pools().keySet());
        locations(state, changes)
                .forEach((id, location) -> {
                    double[] own =
                            Objects.requireNonNullElseGet(
                                    work.remove(id.value()), () -> new double[COUNTERS]);
                    if (measured.containsAll(location.owners()) && !dropped.contains(id.value())) {
                        volumes.put(id.value(), sums(own));
                        totals.add(location.pool(), own);
                    } else {
                        totals.markUnknown(location.pool());
                    }
                });
        work.forEach((volume, late) -> {
            if (Arrays.stream(late).anyMatch(value -> value > 0)) {
                poolOfDeleted(state, volume)
                        .ifPresentOrElse(
                                pool -> totals.add(pool, late), () -> totals.addWithoutPool(late));
            }
        });
        return new Minute(capacity(state, reports), totals.cluster(), totals.pools(), volumes);
    }

    /** Of all volumes that existed at some time in the minute. Ends the minute. */
    private Map<VolumeId, Location> locations(ControlState state, Map<VolumeId, Location> changes) {
        Map<VolumeId, Location> locations = new HashMap<>();
        formerVolumes.forEach(volume -> VolumeLocations.add(locations, volume));
        changes.forEach((id, location) -> locations.merge(id, location, Location::then));
        formerVolumes = state.volumes().values();
        formerVolumes.forEach(volume -> VolumeLocations.add(locations, volume));

        Map<Long, Integer> deleted = new HashMap<>();
        locations.forEach((id, location) -> {
            VolumeRecord volume = state.volumes().get(id);
            if (volume == null || volume.isTrashed()) {
                deleted.put(id.value(), location.pool());
            }
        });
        poolsOfDeleted.addFirst(deleted);
        if (poolsOfDeleted.size() > 1 + EARLIER_MINUTES) {
            poolsOfDeleted.removeLast();
        }
        return locations;
    }

    /** Empty if this node has never seen the volume, and there are several pools. */
    private Optional<Integer> poolOfDeleted(ControlState state, long volume) {
        if (state.pools().size() == 1) {
            return Optional.of(state.pools().firstKey());
        }
        return poolsOfDeleted.stream()
                .map(pools -> pools.get(volume))
                .filter(Objects::nonNull)
                .findFirst();
    }

    /** The I/O of the cluster and of each pool. */
    private static final class Totals {
        private final double[] ofAll = new double[COUNTERS];
        private final Map<Integer, double[]> ofKnownPools = new HashMap<>();
        private boolean areAllKnown = true;

        Totals(Set<Integer> pools) {
            pools.forEach(pool -> ofKnownPools.put(pool, new double[COUNTERS]));
        }

        void add(int pool, double[] work) {
            Meter.add(ofAll, work);
            ofKnownPools.computeIfPresent(pool, (_, sum) -> Meter.add(sum, work));
        }

        void addWithoutPool(double[] work) {
            Meter.add(ofAll, work);
            ofKnownPools.clear();
        }

        void markUnknown(int pool) {
            areAllKnown = false;
            ofKnownPools.remove(pool);
        }

        Optional<Sums> cluster() {
            return areAllKnown ? Optional.of(sums(ofAll)) : Optional.empty();
        }

        SortedMap<Long, Sums> pools() {
            SortedMap<Long, Sums> pools = new TreeMap<>();
            ofKnownPools.forEach((pool, sum) -> pools.put((long) pool, sums(sum)));
            return pools;
        }
    }

    private static Reading reading(Schemas.OwnerCounts counts) {
        Map<Long, long[]> byVolume = new HashMap<>();
        for (Schemas.VolumeCounts volume : counts.volumes()) {
            Schemas.IoCounts reads = volume.reads();
            Schemas.IoCounts writes = volume.writes();
            byVolume.put(
                    volume.volume(),
                    new long[] {
                        commands(reads), reads.bytes(), reads.nanos(),
                        commands(writes), writes.bytes(), writes.nanos()
                    });
        }
        return new Reading(counts.incarnation(), counts.nanos(), byVolume);
    }

    private static long commands(Schemas.IoCounts counts) {
        long sum = 0;
        for (int i = 1; i < counts.buckets().size(); i += 2) {
            sum += counts.buckets().get(i);
        }
        return sum;
    }

    private static boolean isComparable(Reading before, Reading now) {
        long nanos = now.nanos() - before.nanos();
        return before.incarnation().equals(now.incarnation())
                && nanos > (before.hasNoIo() ? 0 : INTERVAL_NANOS_MIN)
                && nanos <= INTERVAL_NANOS_MAX;
    }

    /** Scaled to a minute, unless the rest of the minute had no I/O. */
    private static void addWork(Reading before, Reading now, Map<Long, double[]> work) {
        double nanos = (double) (now.nanos() - before.nanos());
        double scale = before.hasNoIo() && nanos < MINUTE_NANOS ? 1 : MINUTE_NANOS / nanos;
        now.byVolume()
                .forEach((volume, counters) -> {
                    long[] earlier = before.byVolume().getOrDefault(volume, new long[COUNTERS]);
                    double[] sum = work.computeIfAbsent(volume, _ -> new double[COUNTERS]);
                    for (int i = 0; i < COUNTERS; i++) {
                        sum[i] += Math.max(0, counters[i] - earlier[i]) * scale;
                    }
                });
    }

    private static double[] add(double[] sum, double[] more) {
        Arrays.setAll(sum, i -> sum[i] + more[i]);
        return sum;
    }

    private static Sums sums(double[] work) {
        long[] values = new long[1 + COUNTERS];
        Arrays.setAll(values, i -> i == 0 ? 1 : Math.round(work[i - 1] / UNITS[i - 1]));
        return Sums.of(values);
    }

    /** Unknown while a node with replicas is silent. Once they are rebuilt, it no longer counts. */
    private static Optional<Sums> capacity(ControlState state, Map<NodeId, Schemas.Local> reports) {
        if (!reports.keySet().containsAll(state.nodes().keySet())
                && !state.placementGroups().values().stream()
                        .allMatch(group -> reports.keySet().containsAll(group.targets()))) {
            return Optional.empty();
        }
        long used = 0;
        long capacity = 0;
        for (Schemas.Local report : reports.values()) {
            for (Schemas.Device device : report.devices()) {
                used += Objects.requireNonNullElse(device.usedBytes(), 0L);
                capacity += Objects.requireNonNullElse(device.capacityBytes(), 0L);
            }
        }
        return Optional.of(Sums.of(1, used >> 10, capacity >> 10));
    }
}
