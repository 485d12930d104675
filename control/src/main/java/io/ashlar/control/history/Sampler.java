package io.ashlar.control.history;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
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

/**
 * Measures the whole cluster at the start of each minute, on the servers that are voters. So the
 * history has several copies in different failure domains, outside the Raft log. It uses only
 * requests that earlier releases answer too.
 */
public final class Sampler {
    private static final long MINUTE_MILLIS = 60_000;

    /** A shorter interval would not be representative of its minute. */
    private static final long PAUSE_MILLIS_MIN = 20_000;

    private final ControlAccess control;
    private final NodeId self;
    private final LocalRaft raft;
    private final Supplier<Map<NodeId, Schemas.OwnerCounts>> counts;
    private final Function<ControlState, Map<NodeId, Schemas.Local>> reports;
    private final Meter meter = new Meter();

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
        return Task.paced("history", () -> sample(store)).onPlatformThread();
    }

    private Duration sample(ObjLongConsumer<Minute> store) {
        long offsetMillis = 0;
        if (isRecorder()) {
            Map<NodeId, Schemas.OwnerCounts> counted = counts.get();
            ControlState state = control.newest();
            Map<NodeId, Schemas.Local> reported = reports.apply(state);
            long millis = medianMillis(reported.values());
            offsetMillis = millis - control.env().millis();
            long ended = Math.floorDiv(millis + MINUTE_MILLIS / 2, MINUTE_MILLIS);
            store.accept(
                    meter.measure(state, counted, reported),
                    (ended - 1) * HistoryQuery.MINUTE_SECONDS);
        } else {
            meter.reset();
        }
        long pause =
                MINUTE_MILLIS - Math.floorMod(control.env().millis() + offsetMillis, MINUTE_MILLIS);
        return Duration.ofMillis(pause < PAUSE_MILLIS_MIN ? pause + MINUTE_MILLIS : pause);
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
