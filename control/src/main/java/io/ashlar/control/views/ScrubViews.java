package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.common.Sizes;
import io.ashlar.control.core.Lookup;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.ScrubStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Scrub results as the API shows them. */
public final class ScrubViews {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private ScrubViews() {}

    /** Summarizes this node's scrubs. */
    public static Schemas.NodeScrub of(List<ScrubStatus> scrubs, ControlState state) {
        List<Schemas.Lost> lost = new ArrayList<>();
        SortedMap<String, Integer> problems = new TreeMap<>();
        SortedMap<String, Schemas.Scrubbed> scrubbed = new TreeMap<>();
        for (ScrubStatus scrub : scrubs) {
            scrub.unrecoverable().forEach(place -> lost.add(lost(state, place)));
            scrubbed.put(
                    scrub.pg().toString(),
                    new Schemas.Scrubbed(
                            seconds(scrub.sinceLightNanos()), seconds(scrub.sinceDeepNanos())));
            if (!scrub.problem().isEmpty()) {
                problems.merge(scrub.problem(), 1, Integer::sum);
            }
        }
        var light =
                scrubs.stream()
                        .mapToLong(ScrubStatus::sinceLightNanos)
                        .filter(n -> n >= 0)
                        .summaryStatistics();
        var deep =
                scrubs.stream()
                        .mapToLong(ScrubStatus::sinceDeepNanos)
                        .filter(n -> n >= 0)
                        .summaryStatistics();
        return new Schemas.NodeScrub(
                scrubs.size(),
                count(scrubs, ScrubStatus.State.RUNNING),
                count(scrubs, ScrubStatus.State.WAITING),
                (int) light.getCount(),
                seconds(light.getMax()),
                (int) deep.getCount(),
                seconds(deep.getMax()),
                scrubs.stream().mapToLong(ScrubStatus::chunksDone).sum(),
                scrubs.stream().mapToLong(ScrubStatus::bytes).sum(),
                scrubs.stream().mapToLong(ScrubStatus::damaged).sum(),
                scrubs.stream().mapToLong(ScrubStatus::repaired).sum(),
                scrubs.stream().mapToLong(ScrubStatus::inconsistent).sum(),
                lost,
                problems,
                scrubbed);
    }

    private static int count(List<ScrubStatus> scrubs, ScrubStatus.State state) {
        return (int) scrubs.stream().filter(scrub -> scrub.state() == state).count();
    }

    private static @Nullable Long seconds(long nanos) {
        return nanos < 0 ? null : nanos / NANOS_PER_SECOND;
    }

    private static Schemas.Lost lost(ControlState state, ScrubStatus.BlockLocation place) {
        VolumeRecord volume = state.volumes().get(place.chunk().volume());
        int chunkBytes = volume == null ? Sizes.CHUNK_BYTES_DEFAULT : volume.chunkBytes();
        return new Schemas.Lost(
                Lookup.nameOf(state, place.chunk().volume()),
                place.chunk().index() * chunkBytes + (long) place.block() * Sizes.BLOCK_BYTES,
                Sizes.BLOCK_BYTES);
    }
}
