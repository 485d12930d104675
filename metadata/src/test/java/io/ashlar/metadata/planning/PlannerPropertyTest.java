package io.ashlar.metadata.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.RandomSource;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Placement: no two replicas in one failure domain, even loads and leads, little movement. */
class PlannerPropertyTest {
    private static List<NodeRecord> nodes(int count, int domains) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> Fixture.node(id, 1, "rack" + id % domains, 1))
                .toList();
    }

    @Test
    void threeNodesHoldAllAndLeadInTurn() {
        List<Placement> groups = Planner.place(64, 3, nodes(3, 3));
        assertThat(groups).hasSize(64).allMatch(g -> g.targets().equals(Fixture.nodes(1, 2, 3)));
        TreeMap<NodeId, Integer> leads = leads(groups);
        assertThat(leads.values()).containsExactlyInAnyOrder(21, 21, 22);
        for (int i = 2; i < 64; i++) {
            assertThat(
                            new TreeSet<>(
                                    List.of(
                                            groups.get(i).primary(),
                                            groups.get(i - 1).primary(),
                                            groups.get(i - 2).primary())))
                    .hasSize(3);
        }
    }

    @Test
    void domainsAreNeverSharedAndLoadsAreEven() {
        for (long seed = 0; seed < 200; seed++) {
            RandomSource random = RandomSource.seeded(seed);
            int domains = 1 + random.nextInt(6);
            List<NodeRecord> nodes = new ArrayList<>();
            for (int id = 1; id <= domains + random.nextInt(8); id++) {
                String domain = "rack" + (id <= domains ? id : random.nextInt(domains) + 1);
                nodes.add(Fixture.node(id, 1, domain, 1 + random.nextInt(3)));
            }
            int pgCount = 1 << random.nextInt(9);
            int replicas = 1 + random.nextInt(5);
            List<Placement> groups = Planner.place(pgCount, replicas, nodes);
            assertThat(groups).hasSize(pgCount);
            for (Placement group : groups) {
                assertThat(group.targets())
                        .as("seed %s", seed)
                        .hasSize(Math.min(replicas, domains))
                        .contains(group.primary());
                assertThat(group.targets().stream().map(n -> domain(nodes, n)).distinct())
                        .as("seed %s", seed)
                        .hasSize(group.targets().size());
            }
        }
    }

    @Test
    void loadsFollowWeightsWithinOne() {
        List<NodeRecord> nodes = new ArrayList<>();
        for (int id = 1; id <= 8; id++) {
            nodes.add(Fixture.node(id, 1, "host" + id, id <= 4 ? 1 : 2));
        }
        List<Placement> groups = Planner.place(256, 3, nodes);
        var loads = Planner.loads(groups.stream().map(Placement::targets).toList());
        loads.forEach((node, load) ->
                assertThat(load)
                        .isBetween(node.value() <= 4 ? 63 : 127, node.value() <= 4 ? 65 : 129));
        assertThat(
                        Collections.max(leads(groups).values())
                                - Collections.min(leads(groups).values()))
                .isLessThanOrEqualTo(1);
    }

    @Test
    void sameInputSamePlacement() {
        List<NodeRecord> reversed = new ArrayList<>(nodes(7, 7));
        Collections.reverse(reversed);
        assertThat(Planner.place(128, 3, reversed)).isEqualTo(Planner.place(128, 3, nodes(7, 7)));
    }

    @Test
    void cordonedAndDisklessNodesGetNothing() {
        List<NodeRecord> nodes = new ArrayList<>(nodes(4, 4));
        nodes.set(0, nodes.get(0).withAdminState(AdminState.CORDONED));
        nodes.add(Fixture.node(5, 1, "other", 0));
        for (Placement group : Planner.place(16, 3, nodes)) {
            assertThat(group.targets()).isEqualTo(Fixture.nodes(2, 3, 4));
        }
    }

    @Test
    void aNewNodeTakesItsShareAndLittleElseMoves() {
        for (int count = 4; count <= 10; count++) {
            List<SortedSet<NodeId>> before =
                    Planner.place(256, 3, nodes(count, count)).stream()
                            .map(Placement::targets)
                            .toList();
            List<SortedSet<NodeId>> after =
                    Planner.place(256, 3, nodes(count + 1, count + 1)).stream()
                            .map(Placement::targets)
                            .toList();
            int share = 256 * 3 / (count + 1);
            assertThat(moved(before, after)).as("to %s nodes", count + 1).isLessThan(2 * share);
        }
    }

    @Test
    void retargetingMovesNoMoreThanTheNewNodesShare() {
        for (int count = 3; count <= 8; count++) {
            ControlState state = stateWith(nodes(count, count), 64);
            Pool pool = state.pools().get(1);
            assertThat(Planner.retarget(state, pool, Set.of(), Set.of(), Links.INTACT)).isEmpty();
            int added = count + 1;
            ControlState more =
                    ControlStateMachine.apply(
                                    state,
                                    100,
                                    new ClusterCommand.RegisterNode(
                                            Fixture.node(added, 1, "new" + added, 1)))
                            .state();
            var changes = Planner.retarget(more, pool, Set.of(), Set.of(), Links.INTACT);
            int moved = 0;
            for (var change : changes.entrySet()) {
                TreeSet<NodeId> gained = new TreeSet<>(change.getValue().targets());
                gained.removeAll(state.placementGroups().get(change.getKey()).targets());
                moved += gained.size();
            }
            assertThat(moved).isBetween(64 * 3 / added - 1, 64 * 3 / added + 1);
        }
    }

    @Test
    void retargetingReplacesWhatIsGoneAndLittleElse() {
        ControlState state = stateWith(nodes(5, 5), 64);
        List<SortedSet<NodeId>> before = new ArrayList<>();
        List<SortedSet<NodeId>> after = new ArrayList<>();
        var changes =
                Planner.retarget(
                        state, state.pools().get(1), Fixture.nodes(2), Set.of(), Links.INTACT);
        state.placementGroups()
                .forEach((pg, group) -> {
                    before.add(group.targets());
                    after.add(changes.getOrDefault(pg, group.placement()).targets());
                });
        assertThat(after).allMatch(t -> t.size() == 3 && !t.contains(new NodeId(2)));
        int lost = Planner.loads(before).get(new NodeId(2));
        assertThat(moved(before, after)).isBetween(lost, lost + lost / 4);
        assertThat(Planner.loads(after).values()).allMatch(load -> load == 48);
    }

    /**
     * Protects hosts from needless copying: whatever an operator changes, what moves is what quotas
     * and failure domains ask for. The least is what nodes must gain to hold their share, which is
     * rounded in favour of who holds more; replicas that have lost their place must move as well.
     */
    @Test
    void anyChangeOfNodesMovesLittleMoreThanTheLeastAndEndsByWeight() {
        long moved = 0;
        long least = 0;
        for (long seed = 0; seed < 400; seed++) {
            RandomSource random = RandomSource.seeded(seed);
            int domains = 3 + random.nextInt(5);
            Fixture cluster = new Fixture();
            cluster.applied(new ClusterCommand.InitializeCluster(Fixture.CLUSTER));
            List<NodeRecord> nodes = new ArrayList<>();
            for (int id = 1; id <= domains + random.nextInt(6); id++) {
                String domain = "rack" + (id <= domains ? id : random.nextInt(domains) + 1);
                nodes.add(Fixture.node(id, 1, domain, 1 + random.nextInt(3)));
            }
            nodes.forEach(node -> cluster.applied(new ClusterCommand.RegisterNode(node)));
            int pgCount = 16 << random.nextInt(5);
            cluster.applied(
                    new ClusterCommand.CreatePool("p", 3, 2, Planner.place(pgCount, 3, nodes)));
            TreeSet<NodeId> leaving = new TreeSet<>();
            change(cluster, random, nodes.size(), domains, leaving);
            ControlState state = cluster.state();
            var changes =
                    Planner.retarget(state, state.pools().get(1), leaving, Set.of(), Links.INTACT);
            List<SortedSet<NodeId>> before = new ArrayList<>();
            List<SortedSet<NodeId>> after = new ArrayList<>();
            state.placementGroups()
                    .forEach((pg, group) -> {
                        before.add(group.targets());
                        after.add(changes.getOrDefault(pg, group.placement()).targets());
                    });
            for (SortedSet<NodeId> targets : after) {
                assertThat(targets).as("seed %s", seed).hasSize(3);
                assertThat(targets.stream().map(n -> domainOf(state, n)).distinct())
                        .as("seed %s: %s", seed, targets)
                        .hasSize(3);
            }
            List<NodeRecord> open =
                    state.nodes().values().stream()
                            .filter(node -> !leaving.contains(node.id()))
                            .toList();
            var held = Planner.loads(before);
            var quotas = Quotas.of(pgCount, 3, open, held).nodes();
            var loads = Planner.loads(after);
            long gain = 0;
            for (var quota : quotas.entrySet()) {
                assertThat(loads.getOrDefault(quota.getKey(), 0))
                        .as("seed %s: %s of %s", seed, quota.getKey(), quotas)
                        .isBetween(quota.getValue() - 1, quota.getValue() + 1);
                gain += Math.max(0, quota.getValue() - held.getOrDefault(quota.getKey(), 0));
            }
            long forced = 0;
            for (SortedSet<NodeId> targets : before) {
                TreeSet<String> seen = new TreeSet<>();
                for (NodeId node : targets) {
                    boolean isLost = leaving.contains(node) || !seen.add(domainOf(state, node));
                    forced += isLost ? 1 : 0;
                }
            }
            moved += moved(before, after);
            least += Math.max(gain, forced);
            assertThat(moved(before, after))
                    .as("seed %s: gain %s, forced %s", seed, gain, forced)
                    .isLessThanOrEqualTo((int) (gain + forced) * 3 / 2 + 2);
        }
        System.out.printf("%d replicas moved, at least %d had to%n", moved, least);
        assertThat(moved).isLessThanOrEqualTo(least * 11 / 10);
    }

    /** One thing that an operator or a failure does to a cluster. */
    private static void change(
            Fixture cluster,
            RandomSource random,
            int count,
            int domains,
            SortedSet<NodeId> leaving) {
        NodeId some = new NodeId(1 + random.nextInt(count));
        switch (random.nextInt(4)) {
            case 0 ->
                    cluster.applied(
                            new ClusterCommand.RegisterNode(
                                    Fixture.node(
                                            count + 1,
                                            1,
                                            "rack" + (1 + random.nextInt(domains + 1)),
                                            1 + random.nextInt(3))));
            case 1 -> {
                ControlState state = cluster.state();
                long others =
                        state.nodes().values().stream()
                                .filter(node -> !node.id().equals(some))
                                .map(NodeRecord::failureDomain)
                                .distinct()
                                .count();
                if (others >= 3) {
                    leaving.add(some);
                }
            }
            case 2 -> {
                int weight = 512 * (1 + random.nextInt(8));
                cluster.applied(
                        new ClusterCommand.SetNode(some, OptionalInt.of(weight), Optional.empty()));
            }
            default ->
                    cluster.applied(
                            new ClusterCommand.SetNode(
                                    some, OptionalInt.empty(), Optional.of("rack-of-its-own")));
        }
    }

    private static String domainOf(ControlState state, NodeId node) {
        NodeRecord record = state.nodes().get(node);
        return record == null ? "?" : record.failureDomain();
    }

    /** Protects the other nodes' disks and networks: what a node leaves goes to its heir alone. */
    @Test
    void aNodeThatIsReplacedHandsItsReplicasDownOneForOne() {
        List<NodeRecord> four = new ArrayList<>(nodes(4, 4));
        ControlState state = stateWith(four, 64);
        for (Command command :
                List.of(
                        new ClusterCommand.RegisterNode(Fixture.node(5, 1, "new", 1)),
                        new ClusterCommand.ReplaceNode(
                                new NodeId(2), new NodeId(5), Fixture.STAMP))) {
            var result = ControlStateMachine.apply(state, 100, command);
            assertThat(result.outcome()).isInstanceOf(Outcome.Applied.class);
            state = result.state();
        }
        var changes =
                Planner.retarget(
                        state, state.pools().get(1), Fixture.nodes(2), Set.of(), Links.INTACT);
        for (PgConfig group : state.placementGroups().values()) {
            SortedSet<NodeId> expected = new TreeSet<>(group.targets());
            if (expected.remove(new NodeId(2))) {
                expected.add(new NodeId(5));
            }
            assertThat(changes.getOrDefault(group.id(), group.placement()).targets())
                    .isEqualTo(expected);
        }
    }

    /** Protects copies from a slip of an operator: a label that two nodes share drops none. */
    @Test
    void aSharedFailureDomainTakesNoCopyAwayWhileThereIsNoOtherPlace() {
        ControlState state = stateWith(nodes(3, 3), 64);
        String taken = domainOf(state, new NodeId(1));
        Command relabel =
                new ClusterCommand.SetNode(new NodeId(2), OptionalInt.empty(), Optional.of(taken));
        ControlState shared = ControlStateMachine.apply(state, 100, relabel).state();
        Planner.retarget(shared, shared.pools().get(1), Set.of(), Set.of(), Links.INTACT)
                .forEach((pg, placement) -> {
                    assertThat(placement.targets()).isEqualTo(Fixture.nodes(1, 2, 3));
                    PgConfig group = shared.placementGroups().get(pg);
                    assertThat(
                                    ControlStateMachine.apply(
                                                    shared,
                                                    101,
                                                    new ClusterCommand.RetargetGroup(
                                                            pg, group.placement(), placement))
                                            .outcome())
                            .isInstanceOf(Outcome.Applied.class);
                });
    }

    @Test
    void whatHasNoOtherPlaceStays() {
        // Three nodes and three replicas: nothing can move, so nothing is taken from anybody.
        ControlState state = stateWith(nodes(3, 3), 64);
        Pool pool = state.pools().get(1);
        assertThat(Planner.retarget(state, pool, Set.of(), Fixture.nodes(2), Links.INTACT))
                .isEmpty();
        var changes = Planner.retarget(state, pool, Fixture.nodes(2), Set.of(), Links.INTACT);
        changes.forEach((pg, placement) -> {
            assertThat(placement.targets()).isEqualTo(Fixture.nodes(1, 2, 3));
            assertThat(placement.primary()).isNotEqualTo(new NodeId(2));
        });
        // Leads can move: a node that drains gives up those that it has.
        assertThat(changes).hasSizeBetween(21, 22);
    }

    @Test
    void leadsEndEvenAfterARetargetAndFewMove() {
        ControlState state = stateWith(nodes(3, 3), 64);
        ControlState more =
                ControlStateMachine.apply(
                                state,
                                100,
                                new ClusterCommand.RegisterNode(Fixture.node(4, 1, "new4", 1)))
                        .state();
        var changes = Planner.retarget(more, more.pools().get(1), Set.of(), Set.of(), Links.INTACT);
        List<Placement> after = new ArrayList<>();
        int moved = 0;
        for (PgConfig group : more.placementGroups().values()) {
            Placement placement = changes.getOrDefault(group.id(), group.placement());
            after.add(placement);
            moved += placement.primary().equals(group.preferred()) ? 0 : 1;
        }
        assertThat(leads(after).values()).allMatch(count -> count == 16);
        assertThat(moved).isLessThan(32);
    }

    private static ControlState stateWith(List<NodeRecord> nodes, int pgCount) {
        Fixture cluster = new Fixture();
        cluster.applied(new ClusterCommand.InitializeCluster(Fixture.CLUSTER));
        nodes.forEach(node -> cluster.applied(new ClusterCommand.RegisterNode(node)));
        cluster.applied(new ClusterCommand.CreatePool("p", 3, 2, Planner.place(pgCount, 3, nodes)));
        return cluster.state();
    }

    private static int moved(List<SortedSet<NodeId>> before, List<SortedSet<NodeId>> after) {
        int moved = 0;
        for (int i = 0; i < before.size(); i++) {
            TreeSet<NodeId> gained = new TreeSet<>(after.get(i));
            gained.removeAll(before.get(i));
            moved += gained.size();
        }
        return moved;
    }

    private static TreeMap<NodeId, Integer> leads(List<Placement> groups) {
        TreeMap<NodeId, Integer> leads = new TreeMap<>();
        groups.forEach(g -> leads.merge(g.primary(), 1, Integer::sum));
        return leads;
    }

    private static String domain(List<NodeRecord> nodes, NodeId id) {
        return nodes.stream()
                .filter(n -> n.id().equals(id))
                .findFirst()
                .orElseThrow()
                .failureDomain();
    }
}
