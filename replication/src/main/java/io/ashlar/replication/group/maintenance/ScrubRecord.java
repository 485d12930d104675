package io.ashlar.replication.group.maintenance;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.ScrubStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A group's scrub history in this process, across terms. Kept only in memory: an extra pass after a
 * restart is cheaper than a Raft command for every pass. Owned by the group's shard.
 */
public final class ScrubRecord {
    /** Maximum delay before a job's pass is retried. */
    private static final long ORDER_RETRY_NANOS_MAX = 5_000_000_000L;

    /**
     * The parameters of a pass.
     *
     * @param job the job that requested it, or 0 for a scheduled pass
     */
    public record Order(long job, Optional<VolumeId> volume, boolean deep) {
        boolean isForJob() {
            return job != 0;
        }
    }

    /** Where an interrupted pass stopped. All chunks up to {@code last} have been compared. */
    private record Stopped(Order order, ChunkId last) {}

    private final PgId pg;
    private final ScrubSettings settings;
    private @Nullable Stopped stopped;
    private long lightDueNanos;
    private long deepDueNanos;
    private long lightEndedNanos = -1;
    private long deepEndedNanos = -1;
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

    private boolean isOrderDue(long nowNanos) {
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

    boolean isDue(long nowNanos) {
        return isOrderDue(nowNanos)
                || nowNanos - lightDueNanos >= 0
                || nowNanos - deepDueNanos >= 0;
    }

    /**
     * Starts a pass. A deep pass clears the unrecoverable blocks in its scope, since it checks them
     * again.
     */
    void begin(Order pass) {
        if (pass.deep) {
            unrecoverable.removeIf(place ->
                    pass.volume.isEmpty() || pass.volume.get().equals(place.chunk().volume()));
        }
    }

    /**
     * Returns where an interrupted run of this pass stopped. Resuming there keeps an occasionally
     * slow member from preventing a long pass from ever finishing.
     */
    Optional<ChunkId> comparedTo(Order pass) {
        Stopped before = stopped;
        return before != null && before.order.equals(pass)
                ? Optional.of(before.last)
                : Optional.empty();
    }

    /** Records a completed pass. */
    void ended(Order pass, long nowNanos) {
        problem = "";
        stopped = null;
        if (pass.isForJob()) {
            jobDone = pass.job;
        }
        if (pass.volume.isPresent()) {
            return;
        }
        lightEndedNanos = nowNanos;
        lightDueNanos = nowNanos + settings.lightNanos();
        if (pass.deep) {
            deepEndedNanos = nowNanos;
            deepDueNanos = nowNanos + settings.deepNanos();
        } else {
            lightPasses++;
        }
    }

    /**
     * Records an interrupted pass.
     *
     * @param last the last chunk compared, if any
     */
    void interrupted(Order pass, Optional<ChunkId> last, String why, long nowNanos) {
        problem = why;
        stopped = last.map(chunk -> new Stopped(pass, chunk)).orElse(null);
        orderDueNanos = nowNanos + Math.min(settings.retryNanos(), ORDER_RETRY_NANOS_MAX);
        lightDueNanos = Math.max(lightDueNanos, nowNanos + settings.retryNanos());
        deepDueNanos = Math.max(deepDueNanos, nowNanos + settings.retryNanos());
    }

    /**
     * Records a block that no member has intact. Returns false if it is already recorded or the
     * list is full.
     */
    boolean noteUnrecoverable(ChunkId chunk, int block) {
        return unrecoverable.size() < ScrubStatus.PLACES_MAX
                && unrecoverable.add(new ScrubStatus.BlockLocation(chunk, block));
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
                lightEndedNanos < 0 ? -1 : nowNanos - lightEndedNanos,
                deepEndedNanos < 0 ? -1 : nowNanos - deepEndedNanos,
                bytes,
                damaged,
                repaired,
                inconsistent,
                List.copyOf(unrecoverable),
                problem);
    }
}
