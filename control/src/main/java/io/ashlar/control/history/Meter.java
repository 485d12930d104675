package io.ashlar.control.history;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Turns the nodes' cumulative counters into one minute's I/O. A volume is known if its owners at
 * both ends of the minute were measured, and a total if all its volumes are. It does no I/O, and
 * takes the length of an interval from each node's monotonic clock. Not thread-safe.
 */
public final class Meter {
    private static final double MINUTE_NANOS = 60e9;

    /** One missed sample is tolerated; the mean of a longer time says little about this minute. */
    private static final long INTERVAL_NANOS_MAX = Duration.ofSeconds(150).toNanos();

    /** Commands, bytes and nanoseconds, of reads and then of writes. */
    private static final int COUNTERS = 6;

    /** What each counter is divided by. */
    private static final double[] UNITS = {1, 1024, 1000, 1, 1024, 1000};

    private record Reading(String incarnation, long nanos, Map<Long, long[]> byVolume) {}

    private final Map<NodeId, Reading> readings = new HashMap<>();
    private Map<VolumeId, NodeId> owners = Map.of();

    /** Forgets the last readings, so that the next ones only start a minute. */
    public void reset() {
        readings.clear();
        owners = Map.of();
    }

    /**
     * @param counts of the nodes that have answered
     * @param reports likewise
     */
    public Minute measure(
            ControlState state,
            Map<NodeId, Schemas.OwnerCounts> counts,
            Map<NodeId, Schemas.Local> reports) {
        Map<Long, double[]> work = new HashMap<>();
        Set<NodeId> measured = new HashSet<>();
        readings.keySet().retainAll(state.nodes().keySet());
        counts.forEach((node, answer) -> {
            Reading now = reading(answer);
            Reading before = readings.put(node, now);
            if (before != null && isComparable(before, now)) {
                measured.add(node);
                addWork(before, now, work);
            }
        });

        SortedMap<Long, Sums> volumes = new TreeMap<>();
        Map<Integer, double[]> ofPools = new HashMap<>();
        state.pools().keySet().forEach(pool -> ofPools.put(pool, new double[COUNTERS]));
        double[] ofAll = new double[COUNTERS];
        boolean areAllKnown = true;
        Map<VolumeId, NodeId> formerOwners = owners;
        owners = new HashMap<>();
        for (VolumeRecord volume : state.volumes().values()) {
            if (volume.isTrashed()) {
                continue;
            }
            NodeId owner = volume.owner().node();
            owners.put(volume.id(), owner);
            if (measured.contains(owner)
                    && measured.contains(formerOwners.getOrDefault(volume.id(), owner))) {
                double[] own = work.getOrDefault(volume.id().value(), new double[COUNTERS]);
                volumes.put(volume.id().value(), sums(own));
                add(ofAll, own);
                ofPools.computeIfPresent(volume.pool(), (_, sum) -> add(sum, own));
            } else {
                areAllKnown = false;
                ofPools.remove(volume.pool());
            }
        }
        SortedMap<Long, Sums> pools = new TreeMap<>();
        ofPools.forEach((pool, sum) -> pools.put((long) pool, sums(sum)));
        return new Minute(
                capacity(state, reports),
                areAllKnown ? Optional.of(sums(ofAll)) : Optional.empty(),
                pools,
                volumes);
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
                && nanos > 0
                && nanos <= INTERVAL_NANOS_MAX;
    }

    /** Scaled to a minute. */
    private static void addWork(Reading before, Reading now, Map<Long, double[]> work) {
        double scale = MINUTE_NANOS / (now.nanos() - before.nanos());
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
