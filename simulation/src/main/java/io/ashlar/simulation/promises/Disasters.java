package io.ashlar.simulation.promises;

import io.ashlar.common.ChunkId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The last phase of a run: damage beyond what the cluster survives, and faults that health must not
 * overlook, each followed by {@link TruthCheck} and {@link EndCheck}.
 */
public final class Disasters {
    private static final int ROUNDS = 3;
    private static final int CHUNKS = 4;
    private static final int CHUNK_BLOCKS = 16;
    private static final long COLD_NANOS = 3 * SimWorld.SECOND;

    private final Testbed cluster;
    private final SimRandom random;
    private final Contents contents;
    private final TruthCheck truth;
    private final EndCheck end;

    /** The volumes that this phase writes. */
    private final List<VolumeId> own = new ArrayList<>();

    public Disasters(Testbed cluster, SimRandom random, TruthCheck truth) {
        this.cluster = cluster;
        this.random = random;
        this.truth = truth;
        contents = new Contents(cluster);
        end = new EndCheck(cluster);
    }

    public void run() {
        cluster.world().trace("--- the disasters begin");
        end.await();
        contents.addAll();
        Pool pool = random.pick(List.copyOf(cluster.newest().pools().values()));
        own.add(
                contents.create(
                        "disasters", pool.name(), CHUNKS, CHUNK_BLOCKS * Sizes.BLOCK_BYTES));
        truth.checkFailuresNamed(contents);
        for (int round = 0; round < ROUNDS; round++) {
            NodeId old = random.pick(cluster.nodes());
            Map<SimDisk, SimDisk.Image> images = new LinkedHashMap<>();
            cluster.disksOf(old).forEach(disk -> images.put(disk, disk.image()));
            use();
            if (random.chance(0.5)) {
                mislead(old, images);
            } else {
                destroy();
            }
        }
        clearLosses();
    }

    /** Writes, snapshots and clones, and waits until that is cold. */
    private void use() {
        VolumeId volume = random.pick(own);
        for (int writes = 1 + random.nextInt(4); writes > 0; writes--) {
            int first = random.nextInt(CHUNKS * CHUNK_BLOCKS);
            contents.write(volume, first, 1 + random.nextInt(CHUNKS * CHUNK_BLOCKS - first));
        }
        if (random.chance(0.5)) {
            contents.freeze(volume);
        } else {
            Contents.Reader snapshot = contents.snapshot(volume);
            if (random.chance(0.3)) {
                own.add(contents.cloneOf(snapshot, "disasters" + own.size()));
            }
        }
        contents.readers().stream()
                .filter(reader ->
                        own.contains(reader.volume())
                                && reader.layer() != Contents.CURRENT
                                && random.chance(0.3))
                .forEach(contents::delete);
        cluster.world().runFor(COLD_NANOS);
    }

    private void pause() {
        cluster.world().runFor(random.skewed(SimWorld.MILLI, 2 * SimWorld.SECOND));
    }

    /** Faults after which every node is up, and the settings look as if nothing had happened. */
    private void mislead(NodeId old, Map<SimDisk, SimDisk.Image> images) {
        NodeId node = random.pick(cluster.nodes());
        switch (random.nextInt(5)) {
            case 0, 1 -> {
                if (hasOtherReplicas(old)) {
                    if (random.chance(0.3)) {
                        cluster.stopGracefully(old);
                    }
                    cluster.putBack(old, images);
                    cluster.restart(old);
                }
            }
            case 2 ->
                    setDomain(
                            node,
                            Objects.requireNonNull(
                                            cluster.newest()
                                                    .nodes()
                                                    .get(random.pick(cluster.nodes())))
                                    .failureDomain());
            case 3 -> {
                cluster.stopGracefully(node);
                cluster.restart(node);
            }
            default -> replaceDisk(node);
        }
        pause();
        if (random.chance(0.5)) {
            end.await();
        }
        truth.stopAndRead(contents);
        cluster.nodes().forEach(each -> setDomain(each, ""));
        end.await();
    }

    private void setDomain(NodeId node, String domain) {
        Outcome outcome =
                cluster.submit(
                        new ClusterCommand.SetNode(node, OptionalInt.empty(), Optional.of(domain)));
        cluster.world().trace("%s gets the failure domain '%s': %s", node, domain, outcome);
    }

    /** The loss of every replica of a group takes a recovery, which has tests of its own. */
    private boolean hasOtherReplicas(NodeId node) {
        return cluster.newest().placementGroups().values().stream()
                .allMatch(group ->
                        cluster.liveReplicas(group).stream()
                                .anyMatch(disk -> !disk.node().equals(node)));
    }

    private void replaceDisk(NodeId node) {
        if (hasOtherReplicas(node) && cluster.replaceDisk(node)) {
            cluster.restart(node);
        }
    }

    /** Corruption and lost disks at once, while the operator changes something. */
    private void destroy() {
        for (int count = 1 + random.nextInt(3); count > 0; count--) {
            corrupt(random.pick(List.copyOf(cluster.newest().placementGroups().values())));
        }
        for (int count = random.nextInt(4); count > 0; count--) {
            replaceDisk(random.pick(cluster.nodes()));
        }
        NodeId drained = random.pick(cluster.nodes());
        operate(drained);
        pause();
        if (random.chance(0.5)) {
            use();
        }
        end.await();
        truth.checkFailuresNamed(contents);
        cluster.planner().undrain(drained);
        cluster.planner().scrub();
        end.await();
        truth.stopAndRead(contents);
        end.await();
    }

    private void operate(NodeId drained) {
        Pool pool =
                Objects.requireNonNull(
                        cluster.newest().pools().get(contents.record(own.getFirst()).pool()));
        VolumeId volume = random.pick(own);
        switch (random.nextInt(5)) {
            case 0 -> cluster.planner().drain(drained);
            case 1 -> cluster.planner().split();
            case 2 ->
                    cluster.submit(
                            new ClusterCommand.SetCoding(
                                    pool.id(),
                                    ErasureCode.parse(
                                            random.pick(List.of("none", "2+1", "2+2", "4+2"))),
                                    1));
            case 3 ->
                    cluster.submit(
                            new JobCommand.StartJob(
                                    new JobKind.Flatten(
                                            volume, contents.record(volume).layers().since()),
                                    new JobStamp(drained, 0, true)));
            default -> cluster.planner().preferAnotherPrimary();
        }
    }

    /** Corrupts a stripe, in one row or in several, or a map or a block on some of its replicas. */
    private void corrupt(PgConfig group) {
        List<SimDisk> replicas = cluster.liveReplicas(group);
        List<ChunkId> chunks =
                replicas.isEmpty() ? List.of() : replicas.getFirst().chunks(group.id());
        if (chunks.isEmpty()) {
            return;
        }
        Map<ChunkId, StripeMap> maps = cluster.mapsOn(replicas.getFirst(), group.id());
        ChunkId chunk =
                random.pick(
                        maps.isEmpty() || random.chance(0.3) ? chunks : List.copyOf(maps.keySet()));
        List<Stripe> stripes = maps.getOrDefault(chunk, StripeMap.EMPTY).stripes();
        if (stripes.isEmpty() || random.chance(0.3)) {
            int block = chunk.isStripeMap() ? 0 : random.nextInt(CHUNK_BLOCKS);
            replicas.stream()
                    .filter(_ -> random.chance(0.8))
                    .forEach(disk -> disk.corrupt(chunk, block));
            return;
        }
        Stripe stripe = random.pick(stripes);
        int row = random.nextInt(stripe.fragmentBlocks());
        for (Fragment fragment : stripe.fragments()) {
            int block = random.chance(0.6) ? row : random.nextInt(stripe.fragmentBlocks());
            cluster.workingDisk(fragment.device())
                    .filter(_ -> random.chance(0.6))
                    .ifPresent(disk -> disk.corrupt(chunk.in(fragment.number()), block));
        }
    }

    /** Once the lost blocks of this phase's volume are written again, health no longer names it. */
    private void clearLosses() {
        List<Contents.Failure> failures = truth.checkFailuresNamed(contents);
        VolumeId volume = own.getFirst();
        if (own.size() > 1) {
            return; // A clone keeps its source's snapshot.
        }
        contents.readers().stream()
                .filter(reader ->
                        reader.volume().equals(volume) && reader.layer() != Contents.CURRENT)
                .forEach(contents::delete);
        failures.stream()
                .filter(failure ->
                        failure.reader().equals(new Contents.Reader(volume, Contents.CURRENT)))
                .forEach(failure -> contents.write(volume, failure.block(), 1));
        contents.freeze(volume);
        cluster.world().runFor(COLD_NANOS);
        List<Contents.Failure> left = contents.read(reader -> reader.volume().equals(volume));
        if (!left.isEmpty()
                || !cluster.await(
                        () ->
                                new HealthProbe(cluster)
                                        .conditions().stream()
                                                .noneMatch(condition ->
                                                        condition
                                                                .subject()
                                                                .equals("volume/disasters")),
                        60 * SimWorld.SECOND)) {
            throw new Violation(
                    "end",
                    "writes have not cleared the loss: "
                            + left
                            + "; health: "
                            + new HealthProbe(cluster));
        }
        end.await();
    }
}
