package io.ashlar.volume.statistics;

import io.ashlar.common.StageTimes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.trace.SlowLog;
import io.ashlar.common.trace.Steps;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/** A node's volume metrics since it started. Thread-safe. */
public final class VolumeCounters {
    /** Why an owner rejects a part. */
    public enum Refusal {
        /** The ticket is not newer than the host's activity on another path, or than a reset. */
        TICKET,
        /** The ticket is older than the age bound. */
        AGE,
        /** The part was addressed to, or admitted by, a deposed owner. */
        EPOCH,
        /**
         * The part arrived on a different path than the last one, and its host abandoned that path
         * without answering a ping.
         */
        UNPROVEN
    }

    /** Time that host reads and writes spent in the stages outside the placement groups. */
    public final StageTimes stages = new StageTimes();

    /** The slowest recent commands that this node received from hosts. */
    public final SlowLog<Steps.AtIngress> slowCommands = new SlowLog<>(Steps.COMMANDS);

    /** The slowest recent parts of the volumes that this node owns. */
    public final SlowLog<Steps.AtOwner> slowParts = new SlowLog<>(Steps.PARTS);

    /** Parts of commands that were admitted. */
    public final LongAdder admitted = new LongAdder();

    /** Parts that were held by the owner during a planned move. */
    public final LongAdder held = new LongAdder();

    /** Parts that this node, as ingress, forwarded to a new owner. */
    public final LongAdder forwarded = new LongAdder();

    /** Changes of a host's ingress. */
    public final LongAdder ingressSwitches = new LongAdder();

    /** Volumes that this node started to serve. */
    public final LongAdder changes = new LongAdder();

    /** Moves away from this node that succeeded, and that failed. */
    public final LongAdder moved = new LongAdder();

    public final LongAdder notMoved = new LongAdder();

    private final SortedMap<Refusal, LongAdder> refusals;
    private final ConcurrentSkipListMap<VolumeId, LongAdder> refusedByVolume =
            new ConcurrentSkipListMap<>();

    public VolumeCounters() {
        SortedMap<Refusal, LongAdder> each = new TreeMap<>();
        for (Refusal refusal : Refusal.values()) {
            each.put(refusal, new LongAdder());
        }
        refusals = Collections.unmodifiableSortedMap(each);
    }

    /** Counts a refused part. */
    public void refused(VolumeId volume, Refusal refusal) {
        LongAdder sum = refusals.get(refusal);
        if (sum != null) {
            sum.increment();
        }
        refusedByVolume.computeIfAbsent(volume, _ -> new LongAdder()).increment();
    }

    /** Drops the counters of a deleted volume. */
    public void forget(VolumeId volume) {
        refusedByVolume.remove(volume);
    }

    /** Keeps the counters of deleted volumes from outnumbering those that exist. */
    public void trim(Set<VolumeId> volumes) {
        stages.trim(volumes);
        if (refusedByVolume.size() > volumes.size()) {
            refusedByVolume.keySet().retainAll(volumes);
        }
    }

    /** Refused parts by reason. */
    public SortedMap<Refusal, LongAdder> refusals() {
        return refusals;
    }

    /** Returns the refused parts per volume, omitting volumes with none. */
    public SortedMap<VolumeId, Long> refusedByVolume() {
        SortedMap<VolumeId, Long> sums = new TreeMap<>();
        refusedByVolume.forEach((volume, sum) -> sums.put(volume, sum.sum()));
        return sums;
    }
}
