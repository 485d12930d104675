package io.ashlar.replication.group.coding;

import io.ashlar.common.ChunkId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.group.blocks.ChunkIndex;
import io.ashlar.replication.group.jobs.Job;
import io.ashlar.replication.group.jobs.Pass;
import io.ashlar.replication.group.jobs.Source;
import io.ashlar.replication.group.shared.CodingServices;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Walks a group's stripe maps at the start of a term and for each revision of the pool's coding. It
 * counts their space, adapts them to the layout and the code, and reports when all conform
 * (docs/dev/protocol.md, "Fragment layouts"). Owned by the group's shard.
 */
final class StripeAudit extends Job<StripeAudit.Walk> {
    private static final long RETRY_NANOS_MIN = 1_000_000_000L;

    /**
     * The delay before an incomplete walk is retried doubles, up to this fraction of the cold time.
     */
    private static final int RETRIES_PER_COLD_TIME = 4;

    private final CodingTerm term;
    private final Encoding encoding;
    private final DamageWatch damage;

    /** Null until a walk has counted it. */
    private @Nullable EncodedSpace space;

    /** Whether a lost map was replaced. Its space cannot be subtracted, so all is counted again. */
    private boolean isMiscounted;

    /** The revision to which all stripes conform, and the one of the last walk; 0 for none. */
    private long conforming;

    private long walked;
    private boolean hasRemnants;
    private long retryNanos;
    private long pauseNanos;

    StripeAudit(CodingTerm term, Encoding encoding, DamageWatch damage) {
        super(term);
        this.damage = damage;
        this.term = term;
        this.encoding = encoding;
        retryNanos = nanos();
    }

    /**
     * Whether the space is known. A map that is created during the first walk might not be counted.
     */
    boolean hasCounted() {
        return space != null;
    }

    EncodedSpace space() {
        Walk running = running();
        return space != null ? space : running != null ? running.sum : EncodedSpace.NONE;
    }

    void onReplaced(ChunkIndex former, StripeMap present) {
        ChunkId id = former.id();
        isMiscounted |= former.isLost();
        EncodedSpace change = present.space().minus(former.map().space());
        if (space != null) {
            space = space.plus(change);
        }
        Walk running = running();
        if (running != null && running.counted != null && id.compareTo(running.counted) <= 0) {
            running.sum = running.sum.plus(change);
        }
    }

    @Override
    public void onTick(long nowNanos) {
        PoolCoding coding = group.coding();
        if (!coding.isActive() || !primary.isServing()) {
            return;
        }
        wake();
        if (isAwaited()
                && conforming == coding.revision()
                && nowNanos - retryNanos >= 0
                && damage.isRecorded()) {
            retryNanos = nowNanos + RETRY_NANOS_MIN;
            var report =
                    new ClusterCommand.ReportStripes(
                            group.id(), primary.primaryEpoch(), conforming);
            term.report(hasRemnants ? new ClusterCommand.ReportRemnants(report) : report);
        }
    }

    @Override
    protected @Nullable Walk plan() {
        PoolCoding coding = group.coding();
        if (isMiscounted) {
            isMiscounted = false;
            space = null;
        }
        boolean isRetryDue = walked != coding.revision() || nanos() - retryNanos >= 0;
        boolean isDue =
                isAwaited()
                        ? conforming != coding.revision() && (space == null || isRetryDue)
                        : space == null;
        return coding.isActive() && isDue ? new Walk() : null;
    }

    final class Walk extends Pass<ChunkId> {
        private final long revision = group.coding().revision();

        /** The space of the chunks up to {@link #counted}. */
        private EncodedSpace sum = EncodedSpace.NONE;

        private @Nullable ChunkId counted;
        private boolean isComplete = true;
        private boolean foundRemnants;

        Walk() {
            super(StripeAudit.this);
        }

        @Override
        protected Source<ChunkId> items() {
            // The device does not list the maps that it has not stored yet.
            return chunks().where(ChunkId::isStripeMap).after(primary::afterCommit);
        }

        @Override
        protected boolean isWanted() {
            return revision == group.coding().revision();
        }

        /** An operator may have paused the rebalance. */
        @Override
        protected boolean admit(ChunkId id) {
            return !isAwaited() || balanceJob().map(JobRecord::isRunning).orElse(true);
        }

        @Override
        protected void visit(ChunkId id, Step step) {
            maps.lookUp(
                    id,
                    chunk -> {
                        counted = id;
                        sum = sum.plus(chunk.map().space());
                        Consumer<Boolean> then =
                                conforms -> {
                                    isComplete &= conforms;
                                    step.done();
                                };
                        if (isAwaited()) {
                            adapt(this, chunk, then);
                        } else {
                            then.accept(false);
                        }
                    });
        }

        @Override
        protected void finish(Runnable done) {
            if (space == null) {
                space = sum;
            }
            primary.afterCommit(() -> {
                if (isActive()) {
                    done.run();
                    onWalked(this);
                }
            });
        }
    }

    private boolean isAwaited() {
        return group.coding().left().contains(group.id());
    }

    private Optional<JobRecord> balanceJob() {
        return group.coding().isBalancing()
                ? group.view().jobs().openLike(new JobKind.Rebalance(0))
                : Optional.empty();
    }

    /** A map that is being swept conforms once it is gone. */
    private void adapt(Walk running, ChunkIndex chunk, Consumer<Boolean> done) {
        ChunkId id = chunk.id();
        if (!term.mayRepair(id)) {
            done.accept(chunk.mapBlocks() == 0);
        } else if (chunk.isLost()) {
            examine(running, id, done);
        } else if (!isOutdated(chunk)
                || !term.mayWork()
                || (group.coding().code().isEmpty() && !primary.hasHeadroom())) {
            place(running, chunk, done);
        } else {
            encoding.code(
                    CodingServices.Work.REPAIR,
                    id,
                    Set.of(),
                    isSettled -> onRecoded(running, id, isSettled, done));
        }
    }

    private void onRecoded(Walk running, ChunkId id, boolean isSettled, Consumer<Boolean> done) {
        maps.lookUp(
                id,
                chunk -> {
                    if (chunk.isLost() || (isSettled && isOutdated(chunk))) {
                        examine(running, id, done);
                    } else {
                        place(running, chunk, done);
                    }
                });
    }

    private boolean isOutdated(ChunkIndex chunk) {
        return chunk.map().stripes().stream().anyMatch(term::isOutdated);
    }

    /** Moves the fragments that are outside the layout, or not on their preferred devices. */
    private void place(Walk running, ChunkIndex found, Consumer<Boolean> done) {
        ChunkId id = found.id();
        if (!new StripeRepair(term, found, balanceJob().isPresent()).isDue()) {
            done.accept(!isOutdated(found));
            return;
        }
        term.withChunk(
                CodingServices.Work.REPAIR,
                id,
                (chunk, lock) -> placeLocked(running, chunk, lock, done));
    }

    private void placeLocked(
            Walk running, ChunkIndex chunk, CodingTerm.ChunkLock lock, Consumer<Boolean> done) {
        var repair = new StripeRepair(term, chunk, balanceJob().isPresent());
        Runnable then =
                () -> {
                    if (chunk.isLost() || repair.hasMetDamage()) {
                        examine(running, chunk.id(), done);
                    } else {
                        done.accept(repair.isComplete() && repair.hasCode());
                    }
                };
        repair.repair(() -> lock.release(repair.movedBytes(), then));
    }

    /** Remnants conform once their loss can be recorded. */
    private void examine(Walk running, ChunkId id, Consumer<Boolean> done) {
        damage.examine(
                id,
                result -> {
                    running.foundRemnants |= result.hasRemnants();
                    boolean mayRemain = environment.rules().has(Rule.REMNANTS_CONFORM);
                    done.accept(result.conforms() && (mayRemain || !result.hasRemnants()));
                });
    }

    private void onWalked(Walk ended) {
        long now = nanos();
        long pauseMax =
                TimeUnit.SECONDS.toNanos(group.coding().coldSeconds()) / RETRIES_PER_COLD_TIME;
        pauseNanos =
                Math.max(
                        RETRY_NANOS_MIN,
                        walked == ended.revision ? Math.min(2 * pauseNanos, pauseMax) : 0);
        walked = ended.revision;
        hasRemnants = ended.foundRemnants;
        boolean conforms = ended.isComplete || !environment.rules().has(Rule.LAYOUT_COMPLETE);
        conforming = conforms ? ended.revision : conforming;
        retryNanos = conforms ? now : now + pauseNanos;
        onTick(now);
    }
}
