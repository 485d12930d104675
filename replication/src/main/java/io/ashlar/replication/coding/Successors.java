package io.ashlar.replication.coding;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Points a stale stripe map at the fragments that have replaced its own (docs/dev/protocol.md,
 * "Stale maps"). The map alone determines which blocks are live. A successor only supplies a block
 * of the same layer, number and checksum.
 */
public final class Successors {
    private record Block(long layer, int number, int checksum) {}

    private Successors() {}

    /**
     * @param isBroken whether a stripe of the map has unreadable blocks
     * @param isAbsent whether a fragment cannot be read at its recorded location
     * @param found stripes from the descriptions of fragments that the map does not name
     */
    public static StripeMap relink(
            StripeMap map,
            Predicate<Stripe> isBroken,
            Predicate<Fragment> isAbsent,
            List<Stripe> found) {
        List<Stripe> stripes = new ArrayList<>();
        List<Stripe> broken = new ArrayList<>();
        Set<Fragment> used = new HashSet<>();
        for (Stripe stripe : map.stripes()) {
            Stripe completed = stripe;
            for (Stripe other : isBroken.test(stripe) ? found : List.<Stripe>of()) {
                if (isUnused(other, used)) {
                    Stripe next =
                            completed.completedBy(
                                    other,
                                    fragment ->
                                            stripe.fragments().contains(fragment)
                                                    && isAbsent.test(fragment));
                    used.addAll(next.fragments());
                    completed = next;
                }
            }
            long present =
                    completed.fragments().stream()
                            .filter(fragment ->
                                    !stripe.fragments().contains(fragment)
                                            || !isAbsent.test(fragment))
                            .count();
            (isBroken.test(stripe) && present < stripe.code().data() ? broken : stripes)
                    .add(completed);
        }
        for (Stripe candidate : found) {
            Stripe successor =
                    found.stream()
                            .filter(other -> isUnused(other, used))
                            .reduce(
                                    candidate,
                                    (all, other) -> all.completedBy(other, Fragment::isMissing));
            if (isUnused(candidate, used)
                    && successor.fragments().stream().filter(each -> !each.isMissing()).count()
                            >= successor.code().data()) {
                Stripe adopted = restricted(successor, broken);
                if (!adopted.extents().isEmpty()) {
                    used.addAll(adopted.fragments());
                    stripes.add(adopted);
                    broken = new StripeMap(broken).without(adopted.blocksAt(_ -> true)).stripes();
                }
            }
        }
        stripes.addAll(broken);
        return new StripeMap(stripes);
    }

    /** Two stripes must not share a fragment, since either may delete it. */
    private static boolean isUnused(Stripe stripe, Set<Fragment> used) {
        return stripe.fragments().stream()
                .noneMatch(fragment -> !fragment.isMissing() && used.contains(fragment));
    }

    /** The successor, with only those blocks that the broken stripes name too. */
    private static Stripe restricted(Stripe successor, List<Stripe> broken) {
        Set<Block> wanted = new HashSet<>();
        broken.forEach(stripe -> forEachBlock(stripe, wanted::add));
        Map<Long, BitSet> others = new TreeMap<>();
        forEachBlock(
                successor,
                block -> {
                    if (!wanted.contains(block)) {
                        others.computeIfAbsent(block.layer, _ -> new BitSet()).set(block.number);
                    }
                });
        return successor.without(others);
    }

    private static void forEachBlock(Stripe stripe, Consumer<Block> action) {
        for (Stripe.Extent extent : stripe.extents()) {
            for (int i = 0; i < extent.count(); i++) {
                action.accept(
                        new Block(
                                extent.layer(),
                                extent.first() + i,
                                stripe.checksums()[extent.position() + i]));
            }
        }
    }
}
