package io.ashlar.replication.group.coding;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.metadata.model.Command;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.FragmentPlacement;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.group.blocks.ChunkIndex;
import io.ashlar.replication.group.blocks.FragmentRead;
import io.ashlar.replication.group.blocks.StripeRows;
import io.ashlar.replication.group.blocks.Suspects;
import io.ashlar.replication.group.jobs.TermWork;
import io.ashlar.replication.group.shared.CodingServices;
import io.ashlar.replication.group.shared.CopyBudget;
import io.ashlar.replication.group.shared.FragmentClient;
import io.ashlar.replication.group.shared.Turn;
import io.ashlar.replication.wire.FragmentMessage;
import io.ashlar.replication.wire.FragmentMessage.Reply;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The state that the coding tasks of one term share. Owned by the group's shard. */
final class CodingTerm extends TermWork {
    private static final long BUDGET_POLL_NANOS = 20_000_000L;

    /** The lock and the turn of the work on one chunk. */
    interface ChunkLock {
        /**
         * Unlocks the chunk, and continues when the copy rate allows it.
         *
         * @param movedBytes what the work has sent between nodes
         */
        void release(long movedBytes, Runnable then);
    }

    final Suspects suspects;

    /** The numbers of the fragments that are being written, and that no map names yet. */
    final Set<Long> writing = new HashSet<>();

    /** The numbers of the fragments that a map may adopt as successors, and that must be kept. */
    final Set<Long> adopted = new HashSet<>();

    private final List<Turn> turns = new ArrayList<>();
    private long fragments;

    CodingTerm(TermWork term) {
        super(term);
        this.suspects = repair.suspects();
    }

    /**
     * A recovered state may not list every reader, so only repairs run until the recovery is
     * finished.
     */
    boolean mayWork() {
        return primary.isServing() && !group.view().recovery().isOpen();
    }

    /**
     * Whether a stripe whose nodes are down may have a successor. Otherwise reads wait for them.
     */
    boolean mayReplaceUnavailable() {
        return group.view().recovery().generation() != 0 && group.mayHaveStaleMaps();
    }

    /** Makes a device read a whole fragment, and answer with its digest. */
    void verify(ChunkId chunk, Stripe stripe, Fragment fragment, Consumer<Reply> done) {
        var range = new BlockRange(chunk.in(fragment.number()), 0, stripe.fragmentBlocks());
        environment
                .fragments()
                .ask(
                        fragment.device(),
                        id ->
                                new FragmentMessage.Get(
                                        id, fragment.device(), group.fragmentHome(), range, true),
                        FragmentClient.BACKGROUND_NANOS,
                        group.shard(),
                        done);
    }

    /**
     * A hash of 62 bits, since an epoch alone can need 41. It is never the first layer, which
     * stores no zeros.
     */
    long nextFragmentNumber() {
        long term =
                FragmentPlacement.mix(
                        FragmentPlacement.mix(group.id().pool()) + primary.primaryEpoch());
        long hash = FragmentPlacement.mix(term + ++fragments);
        return Math.max(ChunkId.FIRST_LAYER + 1, hash >>> 2);
    }

    /**
     * Runs work once it gets a turn and the chunk is locked. The turn lasts until the copy rate
     * allows more.
     */
    void withChunk(CodingServices.Work kind, ChunkId id, BiConsumer<ChunkIndex, ChunkLock> work) {
        if (!primary.isClosed()) {
            Turn turn = new Turn(group.shard());
            turns.add(turn);
            turn.take(
                    environment.coding().turns(),
                    kind,
                    () ->
                            maps.lock(
                                    id,
                                    (chunk, unlock) -> work.accept(chunk, lockOf(turn, unlock))));
        }
    }

    private ChunkLock lockOf(Turn turn, Runnable unlock) {
        return (movedBytes, then) -> {
            unlock.run();

            charge(
                    movedBytes,
                    () -> {
                        turns.remove(turn);
                        turn.release();
                        then.run();
                    });
        };
    }

    private void charge(long bytes, Runnable then) {
        if (primary.isClosed()) {
            return;
        }
        int charged = Math.clamp(bytes, 0, Integer.MAX_VALUE);
        CopyBudget copies = environment.copies();
        if (charged == 0) {
            then.run();
        } else if (copies.begin(
                environment.self(), Long.MAX_VALUE, charged, CopyBudget.Pace.YIELDING, nanos())) {
            copies.end(environment.self(), charged);
            then.run();
        } else {
            group.shard().schedule(BUDGET_POLL_NANOS, () -> charge(bytes, then));
        }
    }

    /** Reads or decodes a whole fragment. */
    void read(ChunkId id, Stripe stripe, int fragment, Consumer<FragmentRead.Result> done) {
        FragmentRead.whole(
                group,
                environment,
                id,
                stripe,
                fragment,
                result -> {
                    if (primary.isServing()) {
                        done.accept(result);
                    }
                });
    }

    /**
     * Whether a locked chunk may be changed. Its volume cannot leave the pool and return unnoticed,
     * since a move into the pool needs this group's report.
     */
    boolean mayChange(ChunkId id) {
        return mayWork() && mayRepair(id);
    }

    /** Like {@link #mayChange}, for a change that drops no block from the map. */
    boolean mayRepair(ChunkId id) {
        return primary.isServing() && group.resident(id.volume()) != null;
    }

    /** Whether a stripe has a different code than its pool. */
    boolean isOutdated(Stripe stripe) {
        return !group.coding().code().equals(Optional.of(stripe.code()));
    }

    /** Reads a damaged stripe as far as it can be decoded. */
    void readRows(ChunkId id, Stripe stripe, Consumer<StripeRows.Result> done) {
        new StripeRows(
                        group,
                        id,
                        stripe,
                        0,
                        stripe.fragmentBlocks(),
                        FragmentClient.BACKGROUND_NANOS,
                        rows -> {
                            if (primary.isServing()) {
                                done.accept(rows);
                            }
                        })
                .read(new BitSet());
    }

    /** Submits a report. The view shows whether it has arrived. */
    void report(Command command) {
        environment.metadata().submit(command, group.shard(), _ -> {});
    }

    void close() {
        turns.forEach(Turn::close);
        turns.clear();
    }
}
