package io.ashlar.replication.coding;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.FragmentInventory;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.FragmentLayout.Target;
import io.ashlar.metadata.cluster.GroupSet;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FragmentPlacementTest {
    private static final int CHUNKS = 12_000;

    /** Nodes with twelve equal disks each. */
    private static FragmentLayout rack(int nodes) {
        return new FragmentLayout(
                IntStream.range(0, 12 * nodes)
                        .mapToObj(i ->
                                new Target(
                                        new DeviceId(new UUID(i / 12, i)),
                                        new NodeId(1 + i / 12),
                                        "node" + i / 12,
                                        1000,
                                        true))
                        .toList());
    }

    /** Each disk has the slot of its place in the node. */
    private static FragmentInventory slots(FragmentLayout layout) {
        TreeMap<DeviceId, FragmentInventory.Holder> holders = new TreeMap<>();
        layout.targets()
                .forEach(target ->
                        holders.put(
                                target.device(),
                                new FragmentInventory.Holder(
                                        (int) target.device().value().getLeastSignificantBits()
                                                % 12,
                                        1,
                                        true,
                                        target.domain())));
        return new FragmentInventory(holders, 0, GroupSet.EMPTY, false);
    }

    private static List<DeviceId> devices(
            FragmentLayout layout, FragmentInventory inventory, int index) {
        Set<String> domains = new HashSet<>();
        return new FragmentPlacement(layout, inventory, new ChunkId(new VolumeId(3), 1, index))
                .candidates().stream()
                        .filter(target -> domains.add(target.domain()))
                        .limit(6)
                        .map(Target::device)
                        .toList();
    }

    @Test
    void disksFillEvenlyAndANewNodeTakesOnlyItsShare() {
        FragmentLayout before = rack(12);
        FragmentLayout after = rack(13);
        FragmentInventory slots = slots(after);
        Map<DeviceId, Integer> counts = new HashMap<>();
        int moved = 0;
        for (int index = 0; index < CHUNKS; index++) {
            List<DeviceId> devices = devices(before, slots, index);
            devices.forEach(device -> counts.merge(device, 1, Integer::sum));
            moved +=
                    (int)
                            devices(after, slots, index).stream()
                                    .filter(device -> !devices.contains(device))
                                    .count();
        }
        assertThat(counts.values())
                .hasSize(144)
                .allSatisfy(count -> assertThat(count).isBetween(420, 580));
        assertThat(moved / (6.0 * CHUNKS)).isBetween(0.07, 0.085);
    }

    /** Of the 380,160 sets of three disks in three nodes, 12 slots times 220 share stripes. */
    @Test
    void fewSetsOfThreeDisksShareAStripe() {
        assertThat(triples(slots(rack(12)))).isBetween(2600, 2640);
        assertThat(triples(FragmentInventory.NONE)).isGreaterThan(20_000);
    }

    private static int triples(FragmentInventory inventory) {
        FragmentLayout layout = rack(12);
        Set<String> triples = new HashSet<>();
        for (int index = 0; index < CHUNKS / 8; index++) {
            List<DeviceId> devices = devices(layout, inventory, index);
            for (int bits = 0; bits < 1 << devices.size(); bits++) {
                if (Integer.bitCount(bits) == 3) {
                    triples.add(
                            BitSet.valueOf(new long[] {bits}).stream()
                                    .mapToLong(
                                            i -> devices.get(i).value().getLeastSignificantBits())
                                    .sorted()
                                    .boxed()
                                    .toList()
                                    .toString());
                }
            }
        }
        return triples.size();
    }

    @Test
    void aFragmentOutsideTheLayoutOrInAUsedDomainIsMisplaced() {
        List<Fragment> fragments =
                Stream.of(new UUID(0, 0), new UUID(9, 9), new UUID(0, 1), new UUID(1, 12))
                        .map(id -> new Fragment(new DeviceId(id), 1, 0))
                        .toList();
        var stripe = new Stripe(new ErasureCode(2, 2), fragments, List.of(), new int[1]);
        assertThat(
                        new FragmentPlacement(
                                        rack(4),
                                        FragmentInventory.NONE,
                                        new ChunkId(new VolumeId(3), 1, 0))
                                .misplaced(stripe))
                .containsExactly(1, 2);
    }
}
