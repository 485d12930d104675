package io.ashlar.replication.group.coding;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.DeviceId;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.cluster.FragmentLayout.Target;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.group.blocks.ChunkIndex;
import io.ashlar.replication.group.blocks.StripeCheck;
import io.ashlar.replication.group.shared.FragmentClient;
import io.ashlar.replication.wire.FragmentMessage;
import io.ashlar.replication.wire.FragmentMessage.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the fragments of a locked chunk that are damaged, lost or misplaced (docs/protocol.md,
 * "Fragment layouts"). A replacement is a new fragment, copied or decoded, and the former one is
 * deleted when the map no longer names it. Owned by the group's shard.
 */
final class StripeRepair {
    private static final Logger LOG = LoggerFactory.getLogger(StripeRepair.class);

    private final CodingTerm term;
    private final ChunkIndex chunk;
    private final FragmentWrites writes;
    private final boolean balances;
    private final List<Stripe> stripes;
    private final Set<Fragment> damaged = new HashSet<>();
    private final List<Stripe> lost = new ArrayList<>();
    private boolean isComplete = true;
    private int found;
    private long movedBytes;
    private long verifiedBytes;

    /**
     * @param balances whether it also moves fragments to their preferred devices
     */
    StripeRepair(CodingTerm term, ChunkIndex chunk, boolean balances) {
        this.term = term;
        this.chunk = chunk;
        this.balances = balances;
        writes = new FragmentWrites(term, chunk.id());
        stripes = new ArrayList<>(chunk.map().stripes());
    }

    /** Whether any fragment should move. */
    boolean isDue() {
        return stripes.stream()
                .anyMatch(stripe ->
                        !writes.placement.misplaced(stripe).isEmpty()
                                || (balances
                                        && IntStream.range(0, stripe.code().width())
                                                .anyMatch(i ->
                                                        writes.placement
                                                                .betterDevice(stripe, i)
                                                                .isPresent())));
    }

    /** Whether all fragments lie within the layout now. */
    boolean isComplete() {
        return isComplete;
    }

    long movedBytes() {
        return movedBytes;
    }

    /** What {@link #verify} has found, and {@link #repair} has made of it. */
    StripeCheck result() {
        List<BlockRange> unreadable =
                lost.stream()
                        .map(stripe -> stripe.extents().getFirst())
                        .map(extent ->
                                new BlockRange(chunk.id().in(extent.layer()), extent.first(), 1))
                        .toList();
        return new StripeCheck(verifiedBytes, found, found - damaged.size(), unreadable);
    }

    /** Has the devices that are up read all fragments, and compares their digests. */
    void verify(Runnable then) {
        verify(0, then);
    }

    private void verify(int index, Runnable then) {
        if (index == stripes.size()) {
            then.run();
            return;
        }
        Stripe stripe = stripes.get(index);
        FragmentClient client = term.environment.coding().fragments();
        List<Fragment> asked =
                stripe.fragments().stream()
                        .filter(fragment -> client.isUp(fragment.device()))
                        .toList();
        int[] left = {asked.size() + 1};
        Runnable onAnswer =
                () -> {
                    if (--left[0] == 0 && term.primary.isServing()) {
                        verify(index + 1, then);
                    }
                };
        verifiedBytes += (long) stripe.fragmentBlocks() * Sizes.BLOCK_BYTES;
        for (Fragment fragment : asked) {
            var range =
                    new BlockRange(chunk.id().in(fragment.number()), 0, stripe.fragmentBlocks());
            client.ask(
                    fragment.device(),
                    id ->
                            new FragmentMessage.Get(
                                    id, fragment.device(), term.group.fragmentHome(), range, true),
                    FragmentClient.BACKGROUND_NANOS,
                    term.group.shard(),
                    reply -> {
                        if (reply.status() == Status.DAMAGED
                                || (reply.status() == Status.DONE
                                        && reply.digest() != fragment.digest())) {
                            noteDamage(fragment);
                        }
                        onAnswer.run();
                    });
        }
        onAnswer.run();
    }

    /** Without the lease, a later primary may have deleted the fragment. */
    private void noteDamage(Fragment fragment) {
        if (term.primary.hasLease() && damaged.add(fragment)) {
            found++;
            term.environment.counters().corrupt.increment();
            LOG.warn(
                    "{}: damaged fragment of chunk {} of {} on device {}",
                    term.group.id(),
                    chunk.id().index(),
                    chunk.id().volume(),
                    fragment.device());
        }
    }

    /** Replaces what it can, and commits the map. */
    void repair(Runnable then) {
        repair(
                0,
                0,
                () -> {
                    StripeMap map = new StripeMap(stripes);
                    isComplete =
                            !chunk.isLost()
                                    && stripes.stream()
                                            .allMatch(stripe ->
                                                    writes.placement.misplaced(stripe).isEmpty());
                    if (map.equals(chunk.map())) {
                        writes.end(map);
                        then.run();
                        return;
                    }
                    writes.commit(
                            chunk,
                            map,
                            isCommitted -> {
                                isComplete &= isCommitted;
                                if (isCommitted) {
                                    damaged.retainAll(map.fragments());
                                    term.environment
                                            .counters()
                                            .repaired
                                            .add(found - damaged.size());
                                }
                                then.run();
                            });
                });
    }

    private void repair(int index, int fragment, Runnable then) {
        if (index == stripes.size()) {
            then.run();
            return;
        }
        Stripe stripe = stripes.get(index);
        Runnable next =
                fragment + 1 < stripe.code().width()
                        ? () -> repair(index, fragment + 1, then)
                        : () -> term.group.shard().execute(() -> repair(index + 1, 0, then));
        Set<String> domains = otherDomains(stripe, fragment);
        List<Target> candidates =
                candidates(stripe, fragment).stream()
                        .filter(target ->
                                !domains.contains(target.domain())
                                        && term.environment
                                                .coding()
                                                .fragments()
                                                .isUp(target.device()))
                        .toList();
        if (candidates.isEmpty() || lost.contains(stripe) || !term.mayChange(chunk.id())) {
            next.run();
            return;
        }
        term.read(
                chunk.id(),
                stripe,
                fragment,
                result -> {
                    Blocks blocks = result.blocks();
                    result.damaged().stream()
                            .forEach(each -> noteDamage(stripe.fragments().get(each)));
                    if (blocks == null) {
                        if (stripe.fragments().stream().filter(damaged::contains).count()
                                > stripe.code().parity()) {
                            lost.add(stripe);
                        }
                        next.run();
                        return;
                    }
                    movedBytes += blocks.data().length();
                    writes.willFree(stripe.fragments().get(fragment).device(), blocks.count());
                    writes.store(
                            blocks,
                            candidates,
                            domains,
                            stored -> {
                                if (stored != null) {
                                    stripes.set(index, stripe.with(fragment, stored));
                                    term.environment
                                            .counters()
                                            .replacedFragmentBytes
                                            .add(blocks.data().length());
                                } else {
                                    writes.willFree(
                                            stripe.fragments().get(fragment).device(),
                                            -blocks.count());
                                }
                                next.run();
                            });
                });
    }

    /** Where a fragment's replacement may go; nowhere if it needs none. */
    private List<Target> candidates(Stripe stripe, int fragment) {
        List<Integer> misplaced = writes.placement.misplaced(stripe);
        Fragment present = stripe.fragments().get(fragment);
        if (damaged.contains(present) || misplaced.contains(fragment)) {
            // A cordoned node may get a replacement for its own fragment, if no other can.
            return Stream.concat(
                            writes.placement.candidates().stream(),
                            writes.coding.layout().find(present.device()).stream())
                    .distinct()
                    .toList();
        }
        return balances && misplaced.isEmpty()
                ? writes.placement.betterDevice(stripe, fragment).stream().toList()
                : List.of();
    }

    /** The failure domains of the stripe's other fragments, unless their devices are lost. */
    private Set<String> otherDomains(Stripe stripe, int fragment) {
        Set<String> domains = new HashSet<>();
        for (int i = 0; i < stripe.code().width(); i++) {
            DeviceId device = stripe.fragments().get(i).device();
            NodeRecord node = term.environment.coding().fragments().nodeOf(device);
            if (i != fragment) {
                writes.coding
                        .layout()
                        .find(device)
                        .map(Target::domain)
                        .or(() -> Optional.ofNullable(node).map(NodeRecord::failureDomain))
                        .ifPresent(domains::add);
            }
        }
        return domains;
    }
}
