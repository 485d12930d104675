package io.ashlar.simulation.workload;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.simulation.check.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The expected contents of a volume and its snapshots, and the state of its requests. */
final class ModelVolume {
    /** The value of a region that no member has intact. */
    static final long ANYTHING = -1;

    /** The regions of one chunk. */
    static final int REGIONS = Region.ofChunk(new VolumeId(1), 0).size();

    /** A region of a volume, in its newest layer or in a snapshot's. */
    record Place(long layer, int region) {}

    final VolumeId id;

    /** Sends all requests of one access epoch, as an owner does; null at first. */
    CloneWorkload.@Nullable Tools tools;

    /** The value of each region of each chunk. */
    long[] values;

    /** The values at each frozen layer. */
    final SortedMap<Long, long[]> snapshots = new TreeMap<>();

    /** Regions to verify before any other operation. */
    final Deque<Place> toSee = new ArrayDeque<>();

    /** The region whose newest write has an unknown outcome or may still be lost, or -1. */
    int doubtful = -1;

    /** The value of that write. */
    long perhaps;

    /** Whether that write may be only in the page cache. */
    boolean needsFlush;

    /** Counts the requests, so that a late reply is recognized. */
    long turn;

    boolean isBusy;

    /** Whether only its snapshots are left, after a deferred deletion. */
    boolean isDeleted;

    /** Whether all regions were queued for a check after its fill or flatten. */
    boolean isChecked;

    ModelVolume(VolumeId id, long[] values) {
        this.id = id;
        this.values = values;
    }

    VolumeRecord record(ControlState state) {
        VolumeRecord record = state.volumes().get(id);
        if (record == null) {
            throw new Violation("layers", id + " is gone, but was not deleted");
        }
        return record;
    }

    Region region(int index) {
        return Region.ofChunk(id, index / REGIONS).get(index % REGIONS);
    }

    /** Whether nothing is in flight or undecided. */
    boolean isSettled() {
        return !isBusy && doubtful < 0;
    }

    /** All regions of the volume and its snapshots. */
    List<Place> places(ControlState state) {
        List<Place> places = new ArrayList<>();
        for (int index = 0; !isDeleted && index < values.length; index++) {
            places.add(new Place(record(state).layer(), index));
        }
        snapshots.forEach((layer, frozen) -> {
            for (int index = 0; index < frozen.length; index++) {
                places.add(new Place(layer, index));
            }
        });
        return places;
    }
}
