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
        int running = 0;
        int waiting = 0;
        int lightDone = 0;
        long lightSeconds = 0;
        int deepDone = 0;
        long deepSeconds = 0;
        long chunks = 0;
        long bytes = 0;
        long damaged = 0;
        long repaired = 0;
        long inconsistent = 0;
        List<Schemas.Lost> lost = new ArrayList<>();
        SortedMap<String, Integer> problems = new TreeMap<>();
        SortedMap<String, Schemas.Scrubbed> scrubbed = new TreeMap<>();
        for (ScrubStatus scrub : scrubs) {
            running += scrub.state() == ScrubStatus.State.RUNNING ? 1 : 0;
            waiting += scrub.state() == ScrubStatus.State.WAITING ? 1 : 0;
            lightDone += scrub.sinceLightNanos() >= 0 ? 1 : 0;
            lightSeconds = Math.max(lightSeconds, scrub.sinceLightNanos() / NANOS_PER_SECOND);
            deepDone += scrub.sinceDeepNanos() >= 0 ? 1 : 0;
            deepSeconds = Math.max(deepSeconds, scrub.sinceDeepNanos() / NANOS_PER_SECOND);
            chunks += scrub.chunksDone();
            bytes += scrub.bytes();
            damaged += scrub.damaged();
            repaired += scrub.repaired();
            inconsistent += scrub.inconsistent();
            for (ScrubStatus.BlockLocation place : scrub.unrecoverable()) {
                lost.add(lost(state, place));
            }
            scrubbed.put(
                    scrub.pg().toString(),
                    new Schemas.Scrubbed(
                            seconds(scrub.sinceLightNanos()), seconds(scrub.sinceDeepNanos())));
            if (!scrub.problem().isEmpty()) {
                problems.merge(scrub.problem(), 1, Integer::sum);
            }
        }
        return new Schemas.NodeScrub(
                scrubs.size(),
                running,
                waiting,
                lightDone,
                lightDone == 0 ? null : lightSeconds,
                deepDone,
                deepDone == 0 ? null : deepSeconds,
                chunks,
                bytes,
                damaged,
                repaired,
                inconsistent,
                lost,
                problems,
                scrubbed);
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
