package io.ashlar.replication.group.coding;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.group.blocks.ChunkIndex;
import io.ashlar.replication.group.jobs.Pass;
import io.ashlar.replication.group.jobs.Source;
import io.ashlar.replication.wire.FragmentMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Deletes those of a device's offered fragments that no stripe map will ever name
 * (docs/dev/protocol.md, "Unused fragments"). Owned by the group's shard.
 */
final class UnusedFragments extends Pass<ChunkId> {
    private final CodingTerm term;
    private final FragmentMessage.Offer offer;
    private final IntConsumer done;
    private final Runnable refuse;

    private final List<ChunkId> unused = new ArrayList<>();

    /**
     * Neither callback runs after the term has ended.
     *
     * @param done receives the number of deleted fragments, if all were examined
     */
    UnusedFragments(
            CodingTerm term, FragmentMessage.Offer offer, IntConsumer done, Runnable refuse) {
        super(term);
        this.term = term;
        this.offer = offer;
        this.done = done;
        this.refuse = refuse;
    }

    @Override
    protected Source<ChunkId> items() {
        return Source.of(offer.fragments());
    }

    @Override
    protected void visit(ChunkId fragment, Step step) {
        boolean isForeign = !term.group.isOwn(fragment.index());
        if (!term.mayWork() || (isForeign && term.environment.rules().has(Rule.OFFER_OWN_CHUNKS))) {
            cancel();
            refuse.run();
        } else {
            term.maps.lookUp(fragment, chunk -> examine(fragment, chunk, step));
        }
    }

    private void examine(ChunkId fragment, ChunkIndex chunk, Step step) {
        List<Fragment> named = chunk.map().fragments();
        if ((term.writing.contains(fragment.layer())
                        && term.environment.rules().has(Rule.OFFER_NOT_WRITING))
                || chunk.isLost()
                || named.stream().anyMatch(each -> each.number() == fragment.layer())) {
            step.skip();
        } else if (named.isEmpty()) {
            unused.add(fragment);
            step.skip();
        } else {
            // A stale map may need the fragment, as the successor of those that it names.
            var search = new FragmentSearch(term, chunk.id());
            search.list(
                    named.stream().map(Fragment::device).toList(),
                    () -> {
                        if (chunk.map().stripes().stream()
                                .allMatch(each -> isDecodable(each, search))) {
                            unused.add(fragment);
                        }
                        step.skip();
                    });
        }
    }

    private static boolean isDecodable(Stripe stripe, FragmentSearch search) {
        return stripe.isTombstone()
                || stripe.fragments().stream().filter(search::has).count() >= stripe.code().data();
    }

    /** A commit proves that no later term had begun when the device listed the fragments. */
    @Override
    protected void finish(Runnable end) {
        end.run();
        Runnable send =
                () -> {
                    unused.removeIf(each -> term.adopted.contains(each.layer()));
                    term.environment
                            .fragments()
                            .delete(offer.device(), term.group.fragmentHome(), unused);
                    done.accept(unused.size());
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
