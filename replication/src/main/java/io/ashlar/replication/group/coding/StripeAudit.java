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
import io.ashlar.replication.group.shared.CodingServices;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Walks a group's stripe maps at the start of a term and for each revision of the pool's coding. It
 * counts their space, adapts them to the layout and the code, and reports when all conform
 * (docs/protocol.md, "Fragment layouts"). Owned by the group's shard.
 */
final class StripeAudit {
    private static final long RETRY_NANOS_MIN = 1_000_000_000L;

    /**
     * The pause before a walk that has left work is repeated doubles up to this part of the cold
     * time.
     */
    private static final int RETRIES_PER_COLD_TIME = 4;

    /** One walk. */
    private final class Pass {
        final long revision = term.group.coding().revision();
        final GroupWalk walk = new GroupWalk(term, null, ChunkId::isStripeMap);

        /** The space of the chunks up to {@link #counted}. */
        EncodedSpace space = EncodedSpace.NONE;

        @Nullable ChunkId counted;
        boolean isComplete = true;
    }

    private final CodingTerm term;
    private final Encoding encoding;
    private @Nullable Pass pass;
    private boolean isBusy;

    /** Null until a walk has counted it. */
    private @Nullable EncodedSpace space;

    /** The revision to which all stripes conform, and the one of the last walk; 0 for none. */
    private long conforming;

    private long walked;
    private long retryNanos;
    private long pauseNanos;

    StripeAudit(CodingTerm term, Encoding encoding) {
        this.term = term;
        this.encoding = encoding;
        retryNanos = term.environment.clock().nanos();
    }

    /**
     * Whether the space is known. A map that is created during the first walk might not be counted.
     */
    boolean hasCounted() {
        return space != null;
    }

    EncodedSpace space() {
        Pass running = pass;
        return space != null ? space : running != null ? running.space : EncodedSpace.NONE;
    }

    void onReplaced(ChunkId id, StripeMap former, StripeMap present) {
        EncodedSpace change = present.space().minus(former.space());
        if (space != null) {
            space = space.plus(change);
        }
        Pass running = pass;
        if (running != null && running.counted != null && id.compareTo(running.counted) <= 0) {
            running.space = running.space.plus(change);
        }
    }

    void onTick(long nowNanos) {
        PoolCoding coding = term.group.coding();
        if (!coding.isActive() || !term.primary.isServing()) {
            return;
        }
        boolean isAwaited = coding.left().contains(term.group.id());
        boolean isRetryDue = nowNanos - retryNanos >= 0;
        if (isAwaited && conforming == coding.revision()) {
            if (isRetryDue) {
                retryNanos = nowNanos + RETRY_NANOS_MIN;
                term.environment
                        .metadata()
                        .submit(
                                new ClusterCommand.ReportStripes(
                                        term.group.id(), term.primary.primaryEpoch(), conforming),
                                term.group.shard(),
                                _ -> {});
            }
        } else if (!isBusy
                && (pass != null
                        || space == null
                        || (isAwaited && (walked != coding.revision() || isRetryDue)))) {
            next();
        }
    }

    private void next() {
        Pass running = pass;
        if (!term.primary.isServing()) {
            return;
        }
        if (running == null || running.revision != term.group.coding().revision()) {
            Pass begun = new Pass();
            pass = begun;
            isBusy = true;
            // The device does not list the maps that it has not stored yet.
            term.primary.afterCommit(() -> resume(begun));
        } else {
            resume(running);
        }
    }

    private void resume(Pass running) {
        isBusy = !(isAwaited() && balanceJob().filter(job -> !job.isRunning()).isPresent());
        if (isBusy) {
            running.walk.next(id -> {
                if (id == null) {
                    end(running);
                } else {
                    visit(running, id);
                }
            });
        }
    }

    private boolean isAwaited() {
        return term.group.coding().left().contains(term.group.id());
    }

    private Optional<JobRecord> balanceJob() {
        return term.group.coding().isBalancing()
                ? term.group.view().jobs().openLike(new JobKind.Rebalance(0))
                : Optional.empty();
    }

    private void visit(Pass running, ChunkId id) {
        long beganNanos = term.environment.clock().nanos();
        term.maps.lookUp(
                id.volume(),
                id.index(),
                chunk -> {
                    running.counted = id;
                    running.space = running.space.plus(chunk.map().space());
                    Consumer<Boolean> then =
                            conforms -> {
                                running.isComplete &= conforms;
                                term.environment.throttle(
                                        term.group.shard(), beganNanos, this::next);
                            };
                    if (isAwaited()) {
                        adapt(chunk, then);
                    } else {
                        then.accept(false);
                    }
                });
    }

    /** A map that is being swept conforms once it is gone. */
    private void adapt(ChunkIndex chunk, Consumer<Boolean> done) {
        ChunkId id = chunk.id();
        if (chunk.isLost() || !term.mayChange(id)) {
            done.accept(chunk.mapBlocks() == 0);
            return;
        }
        PoolCoding coding = term.group.coding();
        if (chunk.map().stripes().stream()
                .allMatch(stripe -> coding.code().equals(Optional.of(stripe.code())))) {
            if (new StripeRepair(term, chunk, balanceJob().isPresent()).isDue()) {
                repair(id, false, repair -> done.accept(repair.isComplete()));
            } else {
                done.accept(true);
            }
        } else if (coding.code().isEmpty() && !term.primary.hasHeadroom()) {
            repair(id, false, _ -> done.accept(false));
        } else {
            encoding.code(
                    CodingServices.Work.REPAIR,
                    id,
                    isSettled ->
                            repair(
                                    id,
                                    false,
                                    repair -> done.accept(isSettled && repair.isComplete())));
        }
    }

    /**
     * @param verifies whether the fragments are read first, so that damaged ones are replaced too
     */
    void repair(ChunkId id, boolean verifies, Consumer<StripeRepair> done) {
        List<StripeRepair> made = new ArrayList<>(1);
        term.withChunk(
                CodingServices.Work.REPAIR,
                id,
                moved ->
                        term.maps.lookUp(
                                id.volume(),
                                id.index(),
                                chunk -> {
                                    var repair =
                                            new StripeRepair(
                                                    term,
                                                    chunk,
                                                    !verifies && balanceJob().isPresent());
                                    made.add(repair);
                                    Runnable replace =
                                            () ->
                                                    repair.repair(() ->
                                                            moved.accept(repair.movedBytes()));
                                    if (verifies) {
                                        repair.verify(replace);
                                    } else {
                                        replace.run();
                                    }
                                }),
                () -> done.accept(made.getFirst()));
    }

    private void end(Pass running) {
        if (space == null) {
            space = running.space;
        }
        pass = null;
        term.primary.afterCommit(() -> {
            long now = term.environment.clock().nanos();
            isBusy = false;
            long pauseMax =
                    TimeUnit.SECONDS.toNanos(term.group.coding().coldSeconds())
                            / RETRIES_PER_COLD_TIME;
            pauseNanos =
                    Math.max(
                            RETRY_NANOS_MIN,
                            walked == running.revision ? Math.min(2 * pauseNanos, pauseMax) : 0);
            walked = running.revision;
            boolean conforms =
                    running.isComplete || !term.environment.rules().has(Rule.LAYOUT_COMPLETE);
            conforming = conforms ? running.revision : conforming;
            retryNanos = conforms ? now : now + pauseNanos;
            onTick(now);
        });
    }
}
