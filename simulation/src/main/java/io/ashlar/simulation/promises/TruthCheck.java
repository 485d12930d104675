package io.ashlar.simulation.promises;

import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the claims of health and {@code ok-to-stop}: the invariant "truth" of
 * docs/dev/protocol.md.
 */
public record TruthCheck(Testbed cluster, SimRandom random) {
    private static final long SAMPLE_NANOS_MAX = SimWorld.SECOND;
    private static final long NAMING_NANOS = 30 * SimWorld.SECOND;
    private static final List<HealthCode> LAYOUT_WARNINGS =
            List.of(
                    HealthCode.LAYOUT_UNSAFE,
                    HealthCode.LAST_REPLICA,
                    HealthCode.SITE_REDUNDANCY_LOST,
                    HealthCode.GROUPS_UNAVAILABLE);

    /**
     * Nodes whose loss the cluster claims to survive.
     *
     * @param pool the pool that the claim is about; null for all
     */
    private record Promise(Set<NodeId> nodes, @Nullable Pool pool, HealthProbe health) {
        boolean covers(int id) {
            return pool == null || pool.id() == id;
        }

        Violation broken(String how) {
            return new Violation(
                    "truth",
                    (pool == null
                                    ? "ok-to-stop agrees to "
                                    : "pool " + pool.name() + " is said to survive ")
                            + nodes
                            + ", but "
                            + how
                            + "; health: "
                            + health);
        }
    }

    /** From now on, compares promises with the disks at random instants. That disturbs no node. */
    public void sample() {
        promises().forEach(this::checkDisks);
        cluster.world().after(random.between(1, SAMPLE_NANOS_MAX), this::sample);
    }

    /** One random set of nodes for each pool, and those of a few to which ok-to-stop agrees. */
    private List<Promise> promises() {
        ControlState state = cluster.newest();
        var health = new HealthProbe(cluster);
        List<Promise> promises = new ArrayList<>();
        if (!health.hasLeader()) {
            return promises;
        }
        List<NodeRecord> running =
                state.nodes().values().stream()
                        .filter(node -> cluster.runningOn(node.id()).isPresent())
                        .toList();
        SortedMap<String, Integer> survived = health.failuresSurvived();
        for (Pool pool : state.pools().values()) {
            int count = survived.getOrDefault(pool.name(), 0);
            if (count > 0) {
                Set<String> domains =
                        some(
                                running.stream().map(NodeRecord::failureDomain).distinct().toList(),
                                count);
                promises.add(
                        new Promise(
                                running.stream()
                                        .filter(node -> domains.contains(node.failureDomain()))
                                        .map(NodeRecord::id)
                                        .collect(Collectors.toCollection(TreeSet::new)),
                                pool,
                                health));
            }
        }
        for (int count = 1; count <= 3; count++) {
            Set<NodeId> nodes = some(running.stream().map(NodeRecord::id).toList(), count);
            if (health.isOkToStop(nodes)) {
                promises.add(new Promise(nodes, null, health));
            }
        }
        sideOfLayout(running, health).ifPresent(promises::add);
        return promises;
    }

    /** Without a warning, a cluster with a witness survives the loss of either site or server. */
    private Optional<Promise> sideOfLayout(List<NodeRecord> running, HealthProbe health) {
        ControlState state = cluster.newest();
        boolean hasSites = !Topology.spannedSites(state).isEmpty();
        if (!(hasSites || Topology.isTwoServers(state))
                || LAYOUT_WARNINGS.stream().anyMatch(health::has)) {
            return Optional.empty();
        }
        NodeRecord lost = random.pick(state.servers());
        Set<NodeId> side =
                running.stream()
                        .filter(node ->
                                hasSites ? node.site().equals(lost.site()) : node.equals(lost))
                        .map(NodeRecord::id)
                        .collect(Collectors.toCollection(TreeSet::new));
        return Optional.of(new Promise(side, state.pools().firstEntry().getValue(), health));
    }

    private <T extends Comparable<T>> Set<T> some(List<T> all, int count) {
        Set<T> chosen = new TreeSet<>();
        while (chosen.size() < Math.min(count, all.size())) {
            chosen.add(random.pick(all));
        }
        return chosen;
    }

    /** Corrupt blocks count as present, since nothing may have read them yet. */
    private void checkDisks(Promise promise) {
        ControlState state = cluster.newest();
        for (PgConfig group : state.placementGroups().values()) {
            List<SimDisk> replicas = cluster.liveReplicas(group);
            if (!promise.covers(group.id().pool()) || replicas.isEmpty()) {
                continue;
            }
            if (replicas.stream().map(SimDisk::node).allMatch(promise.nodes::contains)) {
                throw promise.broken(group.id() + " has no other replica");
            }
            PgId home =
                    Fragment.home(
                            group.id(),
                            Objects.requireNonNull(state.pools().get(group.id().pool()))
                                    .striping());
            cluster.mapsOn(replicas.getFirst(), group.id())
                    .forEach((chunk, map) -> {
                        VolumeRecord volume = state.volumes().get(chunk.volume());
                        if (volume != null && volume.pool() == group.id().pool()) {
                            map.stripes()
                                    .forEach(stripe -> checkStripe(promise, home, chunk, stripe));
                        }
                    });
        }
    }

    private void checkStripe(Promise promise, PgId home, ChunkId chunk, Stripe stripe) {
        List<NodeId> holders =
                stripe.fragments().stream()
                        .flatMap(fragment ->
                                cluster
                                        .workingDisk(fragment.device())
                                        .filter(disk ->
                                                disk.isDurable(home, chunk.in(fragment.number())))
                                        .stream())
                        .map(SimDisk::node)
                        .filter(node -> cluster.runningOn(node).isPresent())
                        .toList();
        long left = holders.stream().filter(node -> !promise.nodes.contains(node)).count();
        if (left < stripe.code().data()
                && holders.size() >= stripe.code().data()
                && !cluster.newest().pools().values().stream()
                        .flatMap(pool -> pool.damage().ranges(GroupDamage.Kind.LOST).stream())
                        .anyMatch(range -> range.volume().equals(chunk.volume()))) {
            throw promise.broken("a stripe of " + chunk + " has its fragments on " + holders);
        }
    }

    /**
     * Stops the nodes of one promise, reads everything, and starts them again. All corruption must
     * have been scrubbed.
     */
    public void stopAndRead(Contents contents) {
        // A pool's promise is about its data. Reading it also needs a Raft majority.
        List<Promise> promises =
                promises().stream()
                        .filter(promise ->
                                2
                                                * cluster.nodes().stream()
                                                        .filter(node ->
                                                                cluster.isUp(node)
                                                                        && !promise.nodes.contains(
                                                                                node))
                                                        .count()
                                        > cluster.nodes().size())
                        .filter(promise ->
                                !promise.health.has(HealthCode.GROUPS_UNAVAILABLE)
                                        && !promise.health.has(HealthCode.FRAGMENTS_UNAVAILABLE))
                        .toList();
        if (promises.isEmpty()) {
            return;
        }
        promises.forEach(this::checkDisks);
        Promise promise = random.pick(promises);
        promise.health.conditions();
        cluster.world().trace("--- %s are stopped, as health allows", promise.nodes);
        promise.nodes.forEach(cluster::kill);
        for (Contents.Failure failure :
                contents.read(reader -> promise.covers(contents.record(reader.volume()).pool()))) {
            if (!promise.health.names(
                    HealthCode.BLOCKS_LOST,
                    contents.record(failure.reader().volume()).name(),
                    failure.block())) {
                throw promise.broken(failure + " cannot be read");
            }
        }
        promise.nodes.forEach(cluster::restart);
    }

    /**
     * Reads everything while all nodes are up. A read may fail only with a loss that health names.
     */
    public List<Contents.Failure> checkFailuresNamed(Contents contents) {
        List<Long> terms = terms();
        List<Contents.Failure> failures = contents.read(_ -> true);
        for (Contents.Failure failure : failures) {
            if (!failure.isLost()) {
                throw new Violation(
                        "end",
                        "with all nodes up, a read neither ends nor fails: "
                                + failure
                                + "; health: "
                                + new HealthProbe(cluster));
            }
        }
        List<Contents.Failure> unnamed = new ArrayList<>(failures);
        awaitNaming(unnamed);
        if (!unnamed.isEmpty() && !terms.equals(terms())) {
            // A primary was replaced before its report was committed. The next read must do.
            unnamed.retainAll(contents.read(_ -> true));
            awaitNaming(unnamed);
        }
        if (!unnamed.isEmpty() && contents.read(_ -> true).contains(unnamed.getFirst())) {
            throw new Violation(
                    "truth",
                    unnamed.getFirst() + " is not named by health: " + new HealthProbe(cluster));
        }
        return failures;
    }

    private List<Long> terms() {
        return cluster.newest().placementGroups().values().stream()
                .map(PgConfig::primaryEpoch)
                .toList();
    }

    /** Removes the failures that health names. */
    private void awaitNaming(List<Contents.Failure> unnamed) {
        cluster.await(
                () -> {
                    var health = new HealthProbe(cluster);
                    unnamed.removeIf(failure ->
                            health.names(
                                    HealthCode.BLOCKS_LOST,
                                    cluster.newest().volume(failure.reader().volume()).name(),
                                    failure.block()));
                    return unnamed.isEmpty();
                },
                NAMING_NANOS);
    }
}
