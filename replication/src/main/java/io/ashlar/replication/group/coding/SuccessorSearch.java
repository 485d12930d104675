package io.ashlar.replication.group.coding;

import io.ashlar.common.DeviceId;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.coding.StripeMapCodec;
import io.ashlar.replication.coding.Successors;
import io.ashlar.replication.group.blocks.ChunkIndex;
import io.ashlar.replication.wire.FragmentMessage.Status;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Looks on the devices for the stripes that have replaced a locked chunk's unreadable ones, and
 * points the map at them (docs/dev/protocol.md, "Stale maps"). It does not call back after the term
 * has ended. Owned by the group's shard.
 */
final class SuccessorSearch {
    private final CodingTerm term;
    private final ChunkIndex chunk;
    private final Set<Fragment> undecodable;
    private final Consumer<Boolean> done;
    private final FragmentWrites writes;
    private final FragmentSearch search;
    private int unverified;
    private boolean areIntact = true;

    /**
     * @param undecodable the fragments of the unreadable stripes
     * @param done receives whether the map may have changed
     */
    SuccessorSearch(
            CodingTerm term, ChunkIndex chunk, Set<Fragment> undecodable, Consumer<Boolean> done) {
        this.term = term;
        this.chunk = chunk;
        this.undecodable = undecodable;
        this.done = done;
        this.writes = new FragmentWrites(term, chunk.id());
        this.search = new FragmentSearch(term, chunk.id());
    }

    void start() {
        // A group that has reported the layout must name no device outside it.
        boolean hasReported = !writes.coding.left().contains(term.group.id());
        Set<DeviceId> devices =
                hasReported
                        ? writes.coding.layout().devices().keySet()
                        : writes.coding.holders().keySet();
        search.list(devices, () -> search.describe(chunk.map(), this::relink));
    }

    private void relink(List<Stripe> found) {
        StripeMap certain =
                Successors.relink(chunk.map(), this::isUndecodable, this::isAbsent, found);
        if (isNew(certain)) {
            writes.commit(chunk, certain, _ -> done.accept(true));
            return;
        }
        StripeMap map =
                Successors.relink(chunk.map(), this::isUndecodable, this::isUnavailable, found);
        if (term.mayReplaceUnavailable() && isNew(map)) {
            commitIfIntact(map);
        } else {
            done.accept(false);
        }
    }

    private boolean isNew(StripeMap map) {
        VolumeRecord volume = term.group.resident(chunk.id().volume());
        return volume != null
                && !chunk.map().fragments().containsAll(map.fragments())
                && StripeMapCodec.fits(map, volume.chunkBlocks());
    }

    /** The stripes that are given up may be intact, so their replacements must be, too. */
    private void commitIfIntact(StripeMap map) {
        List<Fragment> known = chunk.map().fragments();
        unverified = 1;
        for (Stripe stripe : map.stripes()) {
            if (known.containsAll(stripe.fragments())) {
                continue;
            }
            for (Fragment fragment : stripe.fragments()) {
                if (!isUnavailable(fragment)) {
                    unverified++;
                    term.adopted.add(fragment.number());
                    term.verify(
                            chunk.id(),
                            stripe,
                            fragment,
                            reply ->
                                    onVerified(
                                            map,
                                            reply.status() == Status.DONE
                                                    && reply.digest() == fragment.digest()));
                } else if (!fragment.isMissing() && !known.contains(fragment)) {
                    areIntact = false; // its node has just failed
                }
            }
        }
        onVerified(map, true);
    }

    private void onVerified(StripeMap map, boolean isIntact) {
        areIntact &= isIntact;
        if (--unverified > 0 || !term.primary.isServing()) {
            return;
        }
        if (areIntact) {
            writes.commit(chunk, map, _ -> done.accept(true));
        } else {
            done.accept(false);
        }
    }

    private boolean isUndecodable(Stripe stripe) {
        return !stripe.isTombstone() && undecodable.containsAll(stripe.fragments());
    }

    /** Reads must not wait for a node that is down, if other fragments have the same blocks. */
    private boolean isUnavailable(Fragment fragment) {
        return !term.environment.fragments().isUp(fragment.device()) || isAbsent(fragment);
    }

    private boolean isAbsent(Fragment fragment) {
        return term.environment.fragments().nodeOf(fragment.device()) == null
                || (search.hasAnswered(fragment.device()) && !search.has(fragment));
    }
}
