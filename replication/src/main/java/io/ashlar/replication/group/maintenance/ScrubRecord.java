package io.ashlar.replication.group.maintenance;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.ScrubHistory;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.ScrubStatus;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group's scrub history in this process, across terms. Each term {@linkplain #adopt adopts} what
 * other primaries have done. Owned by the group's shard.
 */
public final class ScrubRecord {
    /** Maximum delay before a job's pass is retried. */
    private static final long ORDER_RETRY_NANOS_MAX = 5_000_000_000L;

    private static final long NEVER = Long.MIN_VALUE;

    /** Two ends of a pass that are this close are the same one, seen through two clocks. */
    private static final long SAME_END_NANOS = 60_000_000_000L;

    /**
     * The parameters of a pass.
     *
     * @param job the job that requested it, or 0 for a scheduled pass
     */
    public record Order(long job, Optional<VolumeId> volume, boolean deep) {
        boolean isForJob() {
            return job != 0;
        }

        boolean isScheduledDeep() {
            return job == 0 && deep;
        }
    }

    /** Where an interrupted pass stopped. All chunks up to {@code last} have been compared. */
    private record Stopped(Order order, ChunkId last) {}

    private final PgId pg;
    private final ScrubSettings settings;
    private final long salt;

    /** Of a job's pass, or of a light one. */
    private @Nullable Stopped stopped;

    /** Of the scheduled deep pass, which other passes must not reset. */
    private Optional<ChunkId> deepCursor = Optional.empty();

    private long retryNanos;
    private long lightDueNanos;
    private long deepDueNanos;
    private long lightEndedNanos = NEVER;
    private long deepEndedNanos = NEVER;
    private @Nullable Order order;
    private long orderDueNanos;

    /** The last job whose pass completed. */
    private long jobDone;

    private String problem = "";
    private final Set<ScrubStatus.BlockLocation> unrecoverable = new LinkedHashSet<>();
    int lightPasses;
    long bytes;
    long damaged;
    long repaired;
    long inconsistent;

    /**
     * @param salt differs for each process, so that different groups are scrubbed first after each
     *     start
     */
    public ScrubRecord(PgId pg, ScrubSettings settings, long nowNanos, long salt) {
        this.pg = pg;
        this.salt = salt;
        this.retryNanos = nowNanos;
        this.orderDueNanos = nowNanos;
        this.settings = settings;
        this.lightDueNanos = nowNanos + spread(salt, settings.lightNanos());
        this.deepDueNanos = nowNanos + spread(~salt, settings.deepNanos());
    }

    /** Returns a pseudo-random offset within an interval, to spread the groups' passes. */
    private long spread(long salt, long interval) {
        long z = (salt + pg.index()) * 0x9E37_79B9_7F4A_7C15L + pg.pool();
        z = (z ^ z >>> 30) * 0xBF58_476D_1CE4_E5B9L;
        z = (z ^ z >>> 27) * 0x94D0_49BB_1331_11EBL;
        return Math.floorMod(z ^ z >>> 31, interval);
    }

    /** Continues from the recorded history, where that is ahead of this process's own. */
    void adopt(ScrubHistory history, long nowNanos) {
        long light = endOf(history.sinceLightNanos(), nowNanos);
        long deep = endOf(history.sinceDeepNanos(), nowNanos);
        long began = nowNanos - history.knownNanos();
        if (isLater(light, lightEndedNanos)) {
            lightEndedNanos = light;
            lightDueNanos = light + settings.lightNanos();
            lightPasses = history.lightPasses();
        } else if (lightEndedNanos == NEVER) {
            lightDueNanos = began + spread(salt, settings.lightNanos());
        }
        if (isLater(deep, deepEndedNanos)) {
            deepEndedNanos = deep;
            deepDueNanos = deep + settings.deepNanos();
            deepCursor = Optional.empty();
        } else if (deepEndedNanos == NEVER) {
            deepDueNanos = began + spread(~salt, settings.deepNanos());
        }
        if (!isLater(deepEndedNanos, deep)) {
            deepCursor =
                    Stream.concat(deepCursor.stream(), history.deepCursor().stream())
                            .max(Comparator.naturalOrder());
        }
        if (deepCursor.isPresent()) {
            deepDueNanos = Math.min(deepDueNanos, nowNanos);
        }
    }

    private static long endOf(long sinceNanos, long nowNanos) {
        return sinceNanos < 0 ? NEVER : nowNanos - sinceNanos;
    }

    private static boolean isLater(long endNanos, long otherNanos) {
        return endNanos != NEVER && (otherNanos == NEVER || endNanos - otherNanos > SAME_END_NANOS);
    }

    /**
     * Sets the pass that a job requests, according to the newest view. Only a later view clears it.
     */
    public void want(@Nullable Order wanted) {
        order = wanted;
    }

    /** Whether a running pass is still requested. */
    boolean isWanted(Order pass) {
        return !pass.isForJob() || pass.equals(order);
    }

    private boolean isOrdered() {
        return order != null && order.job != jobDone;
    }

    boolean isOrderDue(long nowNanos) {
        return isOrdered() && nowNanos - orderDueNanos >= 0;
    }

    /** Returns the pass that is due, or null. */
    @Nullable Order due(long nowNanos) {
        if (isOrderDue(nowNanos)) {
            return order;
        }
        return isDue(nowNanos)
                ? new Order(0, Optional.empty(), nowNanos - deepDueNanos >= 0)
                : null;
    }

    private boolean isDue(long nowNanos) {
        return isOrderDue(nowNanos)
                || (nowNanos - retryNanos >= 0
                        && (nowNanos - lightDueNanos >= 0 || nowNanos - deepDueNanos >= 0));
    }

    /** When a scheduled pass became due. Interruptions do not change that. */
    long dueNanos(Order pass) {
        return pass.deep ? deepDueNanos : lightDueNanos;
    }

    /**
     * Starts a pass. A deep pass clears the unrecoverable blocks in its scope, since it checks them
     * again; a resumed one keeps those that it has passed.
     */
    void begin(Order pass) {
        if (pass.deep) {
            Optional<ChunkId> passed = comparedTo(pass);
            unrecoverable.removeIf(place ->
                    (pass.volume.isEmpty() || pass.volume.get().equals(place.chunk().volume()))
                            && (passed.isEmpty() || place.chunk().compareTo(passed.get()) > 0));
        }
    }

    /**
     * Returns where an interrupted run of this pass stopped. Resuming there keeps an occasionally
     * slow member from preventing a long pass from ever finishing.
     */
    Optional<ChunkId> comparedTo(Order pass) {
        if (pass.isScheduledDeep()) {
            return deepCursor;
        }
        Stopped before = stopped;
        return before != null && before.order.equals(pass)
                ? Optional.of(before.last)
                : Optional.empty();
    }

    /** Records that a pass has compared all chunks up to this one. */
    void compared(Order pass, ChunkId last) {
        if (pass.isScheduledDeep()) {
            deepCursor = Optional.of(last);
        } else {
            stopped = new Stopped(pass, last);
        }
    }

    /** Records a completed pass. */
    void ended(Order pass, long nowNanos) {
        problem = "";
        if (stopped != null && stopped.order.equals(pass)) {
            stopped = null;
        }
        if (pass.isForJob()) {
            jobDone = pass.job;
        }
        if (pass.volume.isPresent()) {
            return;
        }
        lightEndedNanos = nowNanos;
        lightDueNanos = nowNanos + settings.lightNanos();
        if (pass.deep) {
            deepCursor = Optional.empty();
            deepEndedNanos = nowNanos;
            deepDueNanos = nowNanos + settings.deepNanos();
        } else {
            lightPasses++;
        }
    }

    /** Records an interrupted pass. */
    void interrupted(String why, long nowNanos) {
        problem = why;
        orderDueNanos = nowNanos + Math.min(settings.retryNanos(), ORDER_RETRY_NANOS_MAX);
        retryNanos = nowNanos + settings.retryNanos();
    }

    /**
     * Records a block that no member has intact. Returns false if it is already recorded or the
     * list is full.
     */
    boolean noteUnrecoverable(ChunkId chunk, int block) {
        return unrecoverable.size() < ScrubStatus.PLACES_MAX
                && unrecoverable.add(new ScrubStatus.BlockLocation(chunk, block));
    }

    /** Forgets blocks of a chunk that were lost, in any layer, and no longer are. */
    void forgetUnrecoverable(ChunkId chunk, BitSet blocks) {
        unrecoverable.removeIf(place ->
                place.chunk().in(chunk.layer()).equals(chunk) && blocks.get(place.block()));
    }

    ScrubStatus status(long nowNanos, @Nullable Order running, long chunksDone) {
        ScrubStatus.State state =
                running != null
                        ? ScrubStatus.State.RUNNING
                        : isOrdered() ? ScrubStatus.State.WAITING : ScrubStatus.State.IDLE;
        Order shown = running != null ? running : order;
        return new ScrubStatus(
                pg,
                state,
                shown != null && shown.deep,
                chunksDone,
                lightEndedNanos == NEVER ? -1 : nowNanos - lightEndedNanos,
                deepEndedNanos == NEVER ? -1 : nowNanos - deepEndedNanos,
                bytes,
                damaged,
                repaired,
                inconsistent,
                List.copyOf(unrecoverable),
                lightPasses,
                deepCursor,
                problem);
    }
}
