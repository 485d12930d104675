package io.ashlar.replication.group.coding;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.wire.FragmentMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Deletes those of a device's offered fragments that no stripe map will ever name
 * (docs/protocol.md, "Unused fragments"). Owned by the group's shard.
 */
final class UnusedFragments {
    private final CodingTerm term;
    private final FragmentMessage.Offer offer;
    private final Consumer<Boolean> done;
    private final Deque<ChunkId> left;
    private final List<ChunkId> unused = new ArrayList<>();

    /**
     * @param done receives whether all fragments were examined; not called after the term has ended
     */
    UnusedFragments(CodingTerm term, FragmentMessage.Offer offer, Consumer<Boolean> done) {
        this.term = term;
        this.offer = offer;
        this.done = done;
        left = new ArrayDeque<>(offer.fragments());
    }

    void next() {
        PgRules rules = term.environment.rules();
        ChunkId fragment = left.poll();
        if (fragment == null) {
            delete();
        } else if (!term.mayWork()
                || (!term.group.isOwn(fragment.index()) && rules.has(Rule.OFFER_OWN_CHUNKS))) {
            done.accept(false);
        } else {
            term.maps.lookUp(
                    fragment.volume(),
                    fragment.index(),
                    chunk -> {
                        boolean isWriting =
                                term.writing.contains(fragment.layer())
                                        && rules.has(Rule.OFFER_NOT_WRITING);
                        if (!isWriting
                                && !chunk.isLost()
                                && chunk.map().fragments().stream()
                                        .noneMatch(named -> named.number() == fragment.layer())) {
                            unused.add(fragment);
                        }
                        next();
                    });
        }
    }

    /** A commit proves that no later term had begun when the device listed the fragments. */
    private void delete() {
        Runnable send =
                () -> {
                    term.environment
                            .coding()
                            .fragments()
                            .delete(offer.device(), term.group.fragmentHome(), unused);
                    done.accept(true);
                };
        if (unused.isEmpty() || !term.environment.rules().has(Rule.OFFER_CONFIRMED)) {
            send.run();
        } else {
            var range = new BlockRange(unused.getFirst().in(ChunkId.STRIPE_MAP_LAYER), 0, 1);
            term.primary.append(
                    LogEntry.Kind.FORCE, range, Blocks.checksummed(Payload.EMPTY), _ -> send.run());
        }
    }
}
