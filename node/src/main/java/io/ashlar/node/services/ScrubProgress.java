package io.ashlar.node.services;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.ScrubMark;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.ScrubHistory;
import io.ashlar.replication.ScrubStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps the scrub progress of this node's primaries in the control state, so that it survives
 * restarts and changes of primary. One command covers all groups, every five minutes and at the end
 * of a scrub job. Confined to one shard, except for {@link #historyOf}.
 */
public final class ScrubProgress {
    private static final long TICK_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int TICKS_PER_REPORT = 150;
    private static final int MARKS_PER_COMMAND_MAX = 2048;

    /** Times are converted from ages, so they differ a little in each report. */
    private static final long SAME_MILLIS = 10_000;

    /** A time further in the future comes from a wrong clock, and would postpone the next pass. */
    private static final long SKEW_MILLIS_MAX = Duration.ofHours(1).toMillis();

    /** Keeps times that come from a wrong clock within the range of nanoseconds. */
    private static final long AGE_MILLIS_MAX = Duration.ofDays(3650).toMillis();

    private final NodeId self;
    private final MetadataClient metadata;
    private final Supplier<List<ScrubStatus>> scrubs;
    private final LongSupplier wallMillis;
    private final Shard shard;
    private volatile boolean isStopped;
    private long jobReported;
    private int ticks;

    public ScrubProgress(
            NodeId self,
            MetadataClient metadata,
            Supplier<List<ScrubStatus>> scrubs,
            LongSupplier wallMillis,
            Shard shard) {
        this.self = self;
        this.metadata = metadata;
        this.scrubs = scrubs;
        this.wallMillis = wallMillis;
        this.shard = shard;
    }

    /** Returns an action that stops it. */
    public Runnable start() {
        jobReported = lastEndedJob(metadata.state());
        shard.schedule(TICK_NANOS, this::onTick);
        return () -> isStopped = true;
    }

    /** The recorded progress of a group, or of the one that it was split off. Thread-safe. */
    public Optional<ScrubHistory> historyOf(PgId pg) {
        ControlState state = metadata.state();
        Pool pool = state.pools().get(pg.pool());
        SortedMap<PgId, ScrubMark> marks = state.jobs().scrubs();
        PgId known = pg;
        while (!marks.containsKey(known)
                && pool != null
                && known.index() >= pool.striping().initial()) {
            known = known.parent();
        }
        return Optional.ofNullable(marks.get(known))
                .map(mark -> history(mark, wallMillis.getAsLong()));
    }

    static ScrubHistory history(ScrubMark mark, long nowMillis) {
        return new ScrubHistory(
                Math.max(0, ageNanos(mark.sinceMillis(), nowMillis)),
                ageNanos(mark.lightMillis(), nowMillis),
                ageNanos(mark.deepMillis(), nowMillis),
                mark.lightPasses(),
                mark.deepCursor());
    }

    /** Returns -1 if the time is unknown. */
    private static long ageNanos(long millis, long nowMillis) {
        return millis == ScrubMark.NEVER || millis - nowMillis > SKEW_MILLIS_MAX
                ? -1
                : TimeUnit.MILLISECONDS.toNanos(Math.clamp(nowMillis - millis, 0, AGE_MILLIS_MAX));
    }

    private void onTick() {
        if (isStopped) {
            return;
        }
        ControlState state = metadata.state();
        long job = lastEndedJob(state);
        if (++ticks >= TICKS_PER_REPORT || job != jobReported) {
            jobReported = job;
            ticks = 0;
            shard.schedule(TICK_NANOS / 2, this::report); // once the statuses are fresh
        }
        shard.schedule(TICK_NANOS, this::onTick);
    }

    private static long lastEndedJob(ControlState state) {
        return state.jobs().all().values().stream()
                .filter(job -> job.kind() instanceof JobKind.Scrub && !job.isOpen())
                .mapToLong(job -> job.id())
                .max()
                .orElse(0);
    }

    /** What a failed command or the limit leaves out is still changed at the next report. */
    private void report() {
        SortedMap<PgId, ScrubMark> changed =
                changed(metadata.state().jobs().scrubs(), scrubs.get(), wallMillis.getAsLong());
        if (!changed.isEmpty() && !isStopped) {
            metadata.submit(new ClusterCommand.NoteScrubs(self, changed), shard, _ -> {});
        }
    }

    /** The marks that differ from the recorded ones. */
    static SortedMap<PgId, ScrubMark> changed(
            SortedMap<PgId, ScrubMark> recorded, List<ScrubStatus> scrubs, long nowMillis) {
        TreeMap<PgId, ScrubMark> changed = new TreeMap<>();
        for (ScrubStatus scrub : scrubs) {
            ScrubMark known = recorded.get(scrub.pg());
            ScrubMark former =
                    known == null
                            ? new ScrubMark(
                                    nowMillis,
                                    ScrubMark.NEVER,
                                    ScrubMark.NEVER,
                                    0,
                                    Optional.empty())
                            : known;
            ScrubMark mark =
                    new ScrubMark(
                            ageNanos(former.sinceMillis(), nowMillis) < 0
                                    ? nowMillis
                                    : former.sinceMillis(),
                            endMillis(scrub.sinceLightNanos(), former.lightMillis(), nowMillis),
                            endMillis(scrub.sinceDeepNanos(), former.deepMillis(), nowMillis),
                            scrub.lightPasses(),
                            scrub.deepCursor());
            if (!mark.equals(known) && changed.size() < MARKS_PER_COMMAND_MAX) {
                changed.put(scrub.pg(), mark);
            }
        }
        return changed;
    }

    private static long endMillis(long sinceNanos, long recorded, long nowMillis) {
        if (sinceNanos < 0) {
            return ageNanos(recorded, nowMillis) < 0 ? ScrubMark.NEVER : recorded;
        }
        long millis = nowMillis - TimeUnit.NANOSECONDS.toMillis(sinceNanos);
        return Math.abs(millis - recorded) < SAME_MILLIS ? recorded : millis;
    }
}
