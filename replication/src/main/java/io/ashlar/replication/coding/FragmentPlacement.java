package io.ashlar.replication.coding;

import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.metadata.cluster.FragmentInventory;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.FragmentLayout.Target;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Where one chunk's fragments belong. Devices are ranked for each chunk by weighted rendezvous
 * hashing, so that they fill evenly, and a change moves few fragments. That decides the order of
 * the failure domains. Within each, devices are ranked again by their slots, with the same draw in
 * all domains. A stripe therefore lies on disks of one slot, and disks of different slots share
 * none.
 */
public final class FragmentPlacement {
    private final List<Target> ranked;
    private final Map<DeviceId, Target> byDevice = new HashMap<>();

    public FragmentPlacement(FragmentLayout layout, FragmentInventory inventory, ChunkId chunk) {
        record Ranked(Target target, double domainScore, double score) {}
        Map<String, Double> domainScores = new HashMap<>();
        long key = mix(mix(chunk.volume().value()) + chunk.index());
        for (Target target : layout.targets()) {
            domainScores.merge(target.domain(), ownScore(key, target), Math::min);
            byDevice.put(target.device(), target);
        }
        ranked =
                layout.targets().stream()
                        .map(target -> {
                            FragmentInventory.Holder holder =
                                    inventory.holders().get(target.device());
                            return new Ranked(
                                    target,
                                    domainScores.getOrDefault(target.domain(), 0.0),
                                    holder == null
                                            ? ownScore(key, target)
                                            : score(mix(mix(key) + holder.slot()), target));
                        })
                        .sorted(
                                Comparator.comparingDouble(Ranked::domainScore)
                                        .thenComparingDouble(Ranked::score))
                        .map(Ranked::target)
                        .toList();
    }

    private static double ownScore(long key, Target target) {
        UUID id = target.device().value();
        return score(
                mix(mix(key + id.getMostSignificantBits()) + id.getLeastSignificantBits()), target);
    }

    private static double score(long hash, Target target) {
        return -StrictMath.log(((hash >>> 11) + 1) * 0x1p-53) / target.weight();
    }

    /** SplitMix64's finalizer, a bijection. */
    public static long mix(long value) {
        long z = (value ^ value >>> 30) * 0xBF58_476D_1CE4_E5B9L;
        z = (z ^ z >>> 27) * 0x94D0_49BB_1331_11EBL;
        return z ^ z >>> 31;
    }

    /** The devices that accept new fragments, the preferred one first. */
    public List<Target> candidates() {
        return ranked.stream().filter(Target::isOpen).toList();
    }

    /** The fragments that are outside the layout, or in the failure domain of an earlier one. */
    public List<Integer> misplaced(Stripe stripe) {
        Set<String> domains = new HashSet<>();
        List<Integer> misplaced = new ArrayList<>();
        for (int i = 0; i < stripe.fragments().size(); i++) {
            Target target = byDevice.get(stripe.fragments().get(i).device());
            if (target == null || !domains.add(target.domain())) {
                misplaced.add(i);
            }
        }
        return misplaced;
    }

    /**
     * The device to which a fragment should move for balance, in a stripe without misplaced ones.
     */
    public Optional<Target> betterDevice(Stripe stripe, int fragment) {
        Set<String> seen = new HashSet<>();
        List<Target> wanted = new ArrayList<>();
        for (Target target : ranked) {
            if (wanted.size() < stripe.code().width() && seen.add(target.domain())) {
                wanted.add(target);
            }
        }
        List<Target> present =
                stripe.fragments().stream()
                        .map(each -> Objects.requireNonNull(byDevice.get(each.device())))
                        .toList();
        Target from = present.get(fragment);
        if (wanted.contains(from) || !from.isOpen()) {
            return Optional.empty();
        }
        List<String> used = present.stream().map(Target::domain).toList();
        return wanted.stream()
                .filter(target -> target.domain().equals(from.domain()))
                .findFirst()
                .or(() ->
                        wanted.stream()
                                .filter(target -> !used.contains(target.domain()))
                                .findFirst())
                .filter(Target::isOpen);
    }
}
