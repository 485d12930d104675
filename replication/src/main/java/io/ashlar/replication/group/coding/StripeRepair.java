package io.ashlar.replication.group.coding;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.cluster.FragmentLayout.Target;
import io.ashlar.metadata.cluster.GroupDamage.Kind;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.group.blocks.ChunkIndex;
import io.ashlar.replication.group.blocks.StripeCheck;
import io.ashlar.replication.group.blocks.StripeRows;
import io.ashlar.replication.group.shared.FragmentClient;
import io.ashlar.replication.wire.FragmentMessage.Status;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the fragments of a locked chunk that are damaged, lost or misplaced
 * (docs/dev/protocol.md, "Fragment layouts"). A replacement is a new fragment, copied or decoded,
 * and the former one is deleted when the map no longer names it. Owned by the group's shard.
 */
final class StripeRepair {
    private static final Logger LOG = LoggerFactory.getLogger(StripeRepair.class);

    private final CodingTerm term;
    private final ChunkIndex chunk;
    private final FragmentWrites writes;
    private final boolean balances;
    private final List<Stripe> stripes;
    private final Set<Fragment> damaged = new HashSet<>();

    /** Those of them that still take space. */
    private final Set<Fragment> corrupt = new HashSet<>();

    /** The fragments whose devices a node lists, and which did not answer. */
    private final Set<Fragment> silent = new HashSet<>();

    /**
     * The fragments of the stripes that have unreadable blocks, and of those with readable ones
     * too.
     */
    private final Set<Fragment> undecodable = new HashSet<>();

    private final Set<Fragment> salvageable = new HashSet<>();

    /** The stripes of which every live block is lost, by index. */
    private final BitSet remnants = new BitSet();

    /** The fragments that could not be read for their replacement, and never can. */
    private final Set<Fragment> lost = new HashSet<>();

    private boolean isCommitted = true;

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

    /** Whether all fragments lie within the layout now, except the lost ones of remnants. */
    boolean isComplete() {
        return isCommitted
                && IntStream.range(0, stripes.size())
                        .allMatch(index -> {
                            Stripe stripe = stripes.get(index);
                            return writes.placement.misplaced(stripe).stream()
                                    .map(stripe.fragments()::get)
                                    .allMatch(fragment ->
                                            remnants.get(index)
                                                    && (isGone(fragment)
                                                            || lost.contains(fragment)));
                        });
    }

    /** Whether all stripes but the remnants have the pool's code. */
    boolean hasCode() {
        return IntStream.range(0, stripes.size())
                .allMatch(index -> remnants.get(index) || !term.isOutdated(stripes.get(index)));
    }

    /** Whether it has found anything that {@link #verify} and {@link #assess} should examine. */
    boolean hasMetDamage() {
        return !damaged.isEmpty()
                || !lost.isEmpty()
                || stripes.stream()
                        .anyMatch(stripe -> count(stripe, this::isGone) > stripe.code().parity());
    }

    /** Whether every fragment's state is known, and the stored map is the one that was assessed. */
    boolean isConclusive() {
        return isCommitted
                && stripes.stream().allMatch(stripe -> count(stripe, silent::contains) == 0);
    }

    boolean hasRemnants() {
        return !remnants.isEmpty();
    }

    Set<Fragment> undecodable() {
        return undecodable;
    }

    Set<Fragment> salvageable() {
        return salvageable;
    }

    long movedBytes() {
        return movedBytes;
    }

    /** The findings of {@link #verify}, and the result of {@link #repair}. */
    StripeCheck result() {
        return new StripeCheck(
                verifiedBytes, found, isCommitted ? found - damaged.size() : 0, List.of());
    }

    private boolean isGone(Fragment fragment) {
        return term.environment.fragments().nodeOf(fragment.device()) == null;
    }

    private static int count(Stripe stripe, Predicate<Fragment> test) {
        return (int) stripe.fragments().stream().filter(test).count();
    }

    /** Makes the reachable devices read all fragments, and compares their digests. */
    void verify(Runnable then) {
        verify(0, then);
    }

    private void verify(int index, Runnable then) {
        if (index == stripes.size()) {
            then.run();
            return;
        }
        Stripe stripe = stripes.get(index);
        FragmentClient client = term.environment.fragments();
        List<Fragment> asked =
                stripe.fragments().stream()
                        .filter(fragment -> client.isUp(fragment.device()))
                        .toList();
        stripe.fragments().stream()
                .filter(fragment -> !asked.contains(fragment) && !isGone(fragment))
                .forEach(silent::add);
        int[] left = {asked.size() + 1};
        Runnable onAnswer =
                () -> {
                    if (--left[0] == 0 && term.primary.isServing()) {
                        verify(index + 1, then);
                    }
                };
        verifiedBytes += (long) stripe.fragmentBlocks() * Sizes.BLOCK_BYTES;
        for (Fragment fragment : asked) {
            term.verify(
                    chunk.id(),
                    stripe,
                    fragment,
                    reply -> {
                        if (reply.status() == Status.DAMAGED) {
                            corrupt.add(fragment);
                        }
                        if (reply.status() == Status.DAMAGED
                                || (reply.status() == Status.DONE
                                        && reply.digest() != fragment.digest())) {
                            noteDamage(fragment);
                        } else if (reply.status() != Status.DONE) {
                            silent.add(fragment);
                        }
                        onAnswer.run();
                    });
        }
        onAnswer.run();
    }

    /** Without the lease, a later primary may have deleted the fragment. */
    private void noteDamage(Fragment fragment) {
        if (!term.primary.hasLease()) {
            silent.add(fragment);
        } else if (damaged.add(fragment)) {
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

                    if (map.equals(chunk.map())) {
                        writes.end(map);
                        then.run();
                        return;
                    }
                    writes.commit(
                            chunk,
                            map,
                            isStored -> {
                                isCommitted = isStored;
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

    /** Two passes over each stripe: the fragments whose devices are gone, then the others. */
    private void repair(int index, int step, Runnable then) {
        if (index == stripes.size()) {
            then.run();
            return;
        }
        Stripe stripe = stripes.get(index);
        int width = stripe.code().width();
        int fragment = step % width;
        Fragment present = stripe.fragments().get(fragment);
        Runnable next =
                step + 1 < 2 * width
                        ? () -> repair(index, step + 1, then)
                        : () -> term.group.shard().execute(() -> repair(index + 1, 0, then));
        if (isGone(present) != (step < width)) {
            next.run();
            return;
        }
        Set<String> domains = otherDomains(stripe, fragment);
        List<Target> candidates =
                candidates(stripe, fragment).stream()
                        .filter(target ->
                                !domains.contains(target.domain())
                                        && term.environment.fragments().isUp(target.device()))
                        .toList();
        if (candidates.isEmpty() || stripe.isTombstone() || !term.mayRepair(chunk.id())) {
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
                        if (result.isLost() && term.primary.hasLease()) {
                            lost.add(stripe.fragments().get(fragment));
                        }
                        next.run();
                        return;
                    }
                    movedBytes += blocks.data().length();
                    boolean isFreed =
                            (!damaged.contains(present) || corrupt.contains(present))
                                    && term.mayWork();
                    int freed = isFreed ? blocks.count() : 0;
                    writes.willFree(present.device(), freed);
                    writes.store(
                            stripe,
                            fragment,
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
                                    writes.willFree(present.device(), -freed);
                                }
                                next.run();
                            });
                });
    }

    /** Records the damage that is left after {@link #verify} and {@link #repair}. */
    void assess(ChunkDamage damage, Runnable then) {
        assess(0, damage, then);
    }

    private void assess(int from, ChunkDamage damage, Runnable then) {
        for (int index = from; index < stripes.size(); index++) {
            Stripe stripe = stripes.get(index);
            int bad = count(stripe, damaged::contains);
            int missing = bad + count(stripe, this::isGone);
            if (stripe.isTombstone()) {
                remnants.set(index);
                damage.add(Kind.LOST, stripe.blocksAt(_ -> true), 0);
            } else if (missing + (bad > 0 ? count(stripe, silent::contains) : 0)
                    > stripe.code().parity()) {
                int at = index;
                term.readRows(
                        chunk.id(),
                        stripe,
                        rows -> {
                            assess(at, rows, damage);
                            assess(at + 1, damage, then);
                        });
                return;
            } else if (bad + untracked(stripe) > 0) {
                damage.add(Kind.DEGRADED, stripe.blocksAt(_ -> true), bad + untracked(stripe));
            }
            if (term.mayReplaceUnavailable()
                    && !stripe.isTombstone()
                    && missing + count(stripe, silent::contains) > stripe.code().parity()) {
                undecodable.addAll(stripe.fragments()); // Its successor may be readable.
            }
        }
        then.run();
    }

    private void assess(int index, StripeRows.Result rows, ChunkDamage damage) {
        Stripe stripe = stripes.get(index);
        if (!term.primary.hasLease()) {
            silent.addAll(stripe.fragments());
            return;
        }
        var gone = stripe.blocksAt(rows.lost()::get);
        var waiting =
                stripe.blocksAt(
                        position -> rows.unreadable().get(position) && !rows.lost().get(position));
        var readable = stripe.blocksAt(position -> !rows.unreadable().get(position));
        int fragments = rows.damagedPerRow() + untracked(stripe);
        damage.add(Kind.LOST, gone, 0);
        damage.add(Kind.UNAVAILABLE, waiting, Math.min(fragments, stripe.code().parity()));
        damage.add(
                Kind.DEGRADED,
                readable,
                rows.unreadable().isEmpty() ? fragments : stripe.code().parity());
        remnants.set(index, waiting.isEmpty() && readable.isEmpty());
        if (!gone.isEmpty() || !waiting.isEmpty()) {
            undecodable.addAll(stripe.fragments());
        }
        if (!readable.isEmpty() && !rows.unreadable().isEmpty()) {
            stripe.fragments().stream()
                    .filter(fragment -> !fragment.isMissing())
                    .forEach(salvageable::add);
        }
    }

    /** The missing fragments that the pool's holders do not account for. */
    private int untracked(Stripe stripe) {
        return count(stripe, fragment -> !writes.coding.holders().containsKey(fragment.device()));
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

    /**
     * The failure domains of the stripe's other fragments. That of a lost device is free only for
     * another lost one: health counts one missing fragment for it, and would overlook a second.
     */
    private Set<String> otherDomains(Stripe stripe, int fragment) {
        Set<String> domains = new HashSet<>();
        boolean isLost = isGone(stripe.fragments().get(fragment));
        for (int i = 0; i < stripe.code().width(); i++) {
            DeviceId device = stripe.fragments().get(i).device();
            NodeRecord listing = term.environment.fragments().nodeOf(device);
            NodeId holder = writes.coding.holders().get(device);
            NodeRecord node =
                    listing != null || isLost || holder == null
                            ? listing
                            : term.group.view().nodes().get(holder);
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
