package io.ashlar.control.history;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.HistoryQuery;
import io.ashlar.control.core.LocalRaft;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the whole cluster at the start of each minute, on the servers that are voters. So the
 * history has several copies in different failure domains, outside the Raft log.
 */
public final class Sampler {
    private static final long MINUTE_MILLIS = 60_000;

    private final ControlAccess control;
    private final NodeId self;
    private final LocalRaft raft;
    private final Supplier<Map<NodeId, Schemas.OwnerCounts>> counts;
    private final Function<ControlState, Map<NodeId, Schemas.Local>> reports;
    private final Meter meter = new Meter();
    private final VolumeLocations changes = new VolumeLocations();

    /** Ends the watch of the control state, which the first step starts. */
    private @Nullable Runnable endWatch;

    private boolean isFirstStep = true;

    public Sampler(
            ControlAccess control,
            NodeId self,
            LocalRaft raft,
            Supplier<Map<NodeId, Schemas.OwnerCounts>> counts,
            Function<ControlState, Map<NodeId, Schemas.Local>> reports) {
        this.control = control;
        this.self = self;
        this.raft = raft;
        this.counts = counts;
        this.reports = reports;
    }

    /**
     * @param store takes a minute with its start, in seconds since 1970; it may block
     */
    public Task task(ObjLongConsumer<Minute> store) {
        return Task.paced("history", () -> sample(store))
                .onPlatformThread()
                .withCleanup(this::stopWatching);
    }

    private void stopWatching() {
        if (endWatch != null) {
            endWatch.run();
            endWatch = null;
        }
    }

    private Duration sample(ObjLongConsumer<Minute> store) {
        if (endWatch == null) {
            endWatch = control.watch(changes::onState);
        }
        if (!isRecorder()) {
            meter.reset();
            var _ = changes.take();
            long now = control.env().millis();
            return pause(endedMinute(now), now);
        }
        Map<NodeId, Schemas.OwnerCounts> counted = counts.get();
        ControlState state = control.newest();
        Map<VolumeId, VolumeLocations.Location> changed = changes.take();
        Map<NodeId, Schemas.Local> reported = reports.apply(state);
        long millis = medianMillis(reported.values());
        long minute = endedMinute(millis);
        long nanos = control.env().nanos();
        store.accept(
                meter.measure(state, changed, counted, reported),
                (minute - 1) * HistoryQuery.MINUTE_SECONDS);
        return pause(minute, millis + Duration.ofNanos(control.env().nanos() - nanos).toMillis());
    }

    /**
     * The full minute for which a step at this time stands, since 1970. The first step takes the
     * last one, so that the second has no I/O of two minutes. Later ones take the nearest, since
     * timers and clocks differ.
     */
    private long endedMinute(long millis) {
        long rounding = isFirstStep ? 0 : MINUTE_MILLIS / 2;
        isFirstStep = false;
        return Math.floorDiv(millis + rounding, MINUTE_MILLIS);
    }

    /** Until the next full minute. */
    private static Duration pause(long minute, long nowMillis) {
        return Duration.ofMillis(Math.max(0, (minute + 1) * MINUTE_MILLIS - nowMillis));
    }

    /** A node that is out of touch would report volumes as idle that others have taken over. */
    private boolean isRecorder() {
        NodeRecord node = control.newest().nodes().get(self);
        return node != null
                && !node.isWitness()
                && control.isInTouch()
                && raft.voters().contains(self);
    }

    /** So that one wrong clock does not move points. */
    private long medianMillis(Collection<Schemas.Local> reported) {
        List<Long> clocks =
                reported.stream()
                        .map(Schemas.Local::wallMillis)
                        .filter(Objects::nonNull)
                        .sorted()
                        .toList();
        return clocks.isEmpty() ? control.env().millis() : clocks.get(clocks.size() / 2);
    }
}
