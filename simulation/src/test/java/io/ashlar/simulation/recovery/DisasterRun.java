package io.ashlar.simulation.recovery;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.Sizes;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.recovery.RecoveryProposal;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.recovery.RecoverableCluster.Shape;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Rounds of a disaster, of recoveries by a {@link RandomOperator}, and of the return of what was
 * missing. Hosts write to every generation that has a leader.
 */
final class DisasterRun {
    private static final int VOLUMES_MAX = 6;
    private static final int CHUNKS_MAX = 4;
    private static final int GROUPS_MAX = 8;

    /** Fewer cold blocks in a chunk stay replicated. */
    private static final int STRIPE_BLOCKS = 64;

    enum Layout {
        THREE_SERVERS(3, 2, false, 3, ""),
        TWO_SERVERS(2, 2, true, 2, ""),
        FIVE_SERVERS(5, 1, false, 2, ""),
        ENCODED(4, 2, false, 3, "2+1");

        private final int servers;
        private final int disks;
        private final boolean hasWitness;
        private final int replicas;
        private final String code;

        Layout(int servers, int disks, boolean hasWitness, int replicas, String code) {
            this.servers = servers;
            this.disks = disks;
            this.hasWitness = hasWitness;
            this.replicas = replicas;
            this.code = code;
        }
    }

    final RecoverableCluster cluster;

    private final Layout layout;
    private final SimRandom random;
    private final HostWrites writes;
    private final LossCheck lossCheck;
    private StateExport backup;
    private int names;

    DisasterRun(long seed, RecoveryMutant mutant) {
        layout = Layout.values()[(int) (seed % Layout.values().length)];
        cluster =
                new RecoverableCluster(
                        new SimWorld(seed, Boolean.getBoolean("sim.trace")),
                        new Shape(
                                layout.servers,
                                layout.disks,
                                layout.hasWitness,
                                FormatVersion.NEWEST),
                        new ReplicationProgram(
                                        PgRules.ALL, ReplicationSettings.DEFAULT, HealingRules.ALL)
                                .scrubbingOnRequest(),
                        mutant);
        random = cluster.world.random().split();
        writes = new HostWrites(cluster);
        lossCheck = new LossCheck(cluster, writes);
    }

    void run() {
        setUp();
        for (int rounds = 1 + random.nextInt(3); rounds > 0; rounds--) {
            if (random.chance(0.6)) {
                continueWithoutSome();
            }
            strike(0.35);
            recoverRepeatedly();
            serve();
            bringBack(0.7);
            serve();
            if (random.chance(0.3)) {
                cluster.wipeForeignDevices();
                serve();
            }
        }
        end();
    }

    private void setUp() {
        cluster.createPool("pool", 4, layout.replicas, 1);
        Duration away = random.pick(List.of(Duration.ofSeconds(3), Duration.ofMinutes(10)));
        Generation first = cluster.newest();
        first.log()
                .applySurely(
                        new JobCommand.ChangeSettings(
                                cluster.state().settings(),
                                new ClusterSettings(away, 2, true, 1L << 30, 1L << 30)));
        cluster.await("a leader", () -> first.leader().isPresent());
        for (int i = 0; i < 3; i++) {
            createVolume(first);
        }
        backup = new StateExport(cluster.state(), cluster.millis(), 1);
        ErasureCode.parse(layout.code)
                .ifPresent(code ->
                        first.log()
                                .applySurely(
                                        new ClusterCommand.SetCoding(1, Optional.of(code), 1)));
        work(2);
        for (int i = 0; isEncoded() && i < 4; i++) {
            writes.write(first, STRIPE_BLOCKS);
        }
        work(1);
        cluster.state().volumes().values().forEach(volume -> freeze(first, volume));
        work(3);
        if (random.chance(0.5)) {
            backup = new StateExport(cluster.state(), cluster.millis(), 1);
        }
    }

    private boolean isEncoded() {
        return !layout.code.isEmpty();
    }

    // The hosts and the administrator.

    private void work(int seconds) {
        for (int tick = 0; tick < 10 * seconds; tick++) {
            for (Generation generation : cluster.led()) {
                writes.write(generation, isEncoded() && random.chance(0.1) ? STRIPE_BLOCKS : 1);
                if (random.chance(0.04)) {
                    administer(generation);
                }
            }
            cluster.world.runFor(100 * MILLI);
        }
    }

    private void administer(Generation generation) {
        ControlState state = generation.state();
        Pool pool = state.pools().firstEntry().getValue();
        if (random.chance(0.05) && pool.pgCount() < GROUPS_MAX) {
            apply(generation, new ClusterCommand.SplitPool(pool.id(), 2 * pool.pgCount()));
        } else if (random.chance(0.2) && state.volumes().size() < VOLUMES_MAX) {
            createVolume(generation);
        } else {
            freeze(generation, random.pick(List.copyOf(state.volumes().values())));
        }
    }

    private void createVolume(Generation generation) {
        cluster.serving(generation).stream()
                .filter(node -> !node.isWitness)
                .findFirst()
                .ifPresent(owner ->
                        apply(
                                generation,
                                new VolumeCommand.CreateVolume(
                                        "v" + ++names,
                                        "pool",
                                        random.between(1, CHUNKS_MAX) * Sizes.CHUNK_BYTES_DEFAULT,
                                        Sizes.CHUNK_BYTES_DEFAULT,
                                        512,
                                        random.nextInt(4),
                                        owner.process(),
                                        -1)));
    }

    /** What was written becomes cold, and can be encoded. */
    private void freeze(Generation generation, VolumeRecord volume) {
        apply(generation, new VolumeCommand.OpenLayer(volume.id(), volume.accessEpoch()));
    }

    private void apply(Generation generation, Command command) {
        cluster.world.trace("%s: %s", command, generation.log().applyNow(command));
        cluster.world.runFor(10 * MILLI);
    }

    /** Starts the nodes, checks each generation that has a leader, and lets the hosts write. */
    private void serve() {
        cluster.startAll();
        cluster.world.runFor(2 * SECOND);
        for (Generation generation : cluster.led()) {
            lossCheck.check(generation);
            if (generation.state().recovery().isOpen() && random.chance(0.8)) {
                finishRecovery(generation, random.chance(0.7));
            }
        }
        work(1 + random.nextInt(4));
    }

    private void finishRecovery(Generation generation, boolean frees) {
        cluster.note("release the volumes of generation %s; finish: %s", generation.id(), frees);
        var held = List.copyOf(generation.state().recovery().held().keySet());
        apply(
                generation,
                generation.log().assumingDetached(new ClusterCommand.ReleaseVolumes(held)));
        if (frees) {
            apply(generation, new ClusterCommand.FinishRecovery());
        }
    }

    // Disasters.

    /** The nodes that are cut off or switched off become stale. */
    private void continueWithoutSome() {
        List<RecoverableNode> some =
                random.chance(0.5)
                        ? List.of(random.pick(cluster.nodes))
                        : cluster.nodes.stream().filter(_ -> random.chance(0.35)).toList();
        if (random.chance(0.5)) {
            cluster.note("cut off %s", some);
            cluster.cutOff(some);
        } else {
            some.forEach(this::switchOff);
        }
        work(5 + random.nextInt(8));
        if (random.chance(0.5)) {
            cluster.note("switch off the others, and switch on %s", some);
            cluster.nodes.forEach(RecoverableNode::reboot);
            cluster.nodes.forEach(
                    node -> node.isPowered = some.contains(node) || random.chance(0.3));
            cluster.cutOff(List.of());
        }
    }

    private void switchOff(RecoverableNode node) {
        cluster.note("switch off %s", node);
        node.reboot();
        node.isPowered = false;
    }

    /** Each node suffers a loss with this probability. */
    private void strike(double chance) {
        if (random.chance(chance / 2)) {
            cluster.note("lose all system disks");
            cluster.nodes.forEach(RecoverableNode::loseSystemDisk);
            if (random.chance(0.4)) {
                cluster.note("lose all state exports");
                cluster.disks().forEach(disk -> disk.export = Optional.empty());
            }
        }
        cluster.nodes.stream().filter(_ -> random.chance(chance)).toList().forEach(this::damage);
    }

    private void damage(RecoverableNode node) {
        int kind = random.nextInt(node.disks.isEmpty() ? 6 : 10);
        if (kind < 4) {
            switchOff(node);
        } else if (kind == 4) {
            cluster.note("%s loses its system disk", node);
            node.loseSystemDisk();
        } else if (kind == 5) {
            cluster.note("%s is destroyed", node);
            node.loseSystemDisk();
            List.copyOf(node.disks).forEach(node::replace);
            node.isPowered = false;
        } else {
            StampedDisk disk = random.pick(node.disks);
            cluster.note("%s is %s", disk, kind == 6 ? "destroyed" : "unmounted");
            node.reboot();
            disk.isMounted = false;
            if (kind == 6) {
                node.replace(disk);
            }
        }
    }

    /** Each missing node and disk returns with this probability, and so does the network. */
    private void bringBack(double chance) {
        if (random.chance(chance)) {
            cluster.note("the network is whole");
            cluster.cutOff(List.of());
        }
        for (RecoverableNode node : cluster.nodes) {
            if (!node.isPowered && random.chance(chance)) {
                cluster.note("switch on %s", node);
                node.isPowered = true;
            }
            for (StampedDisk disk : node.disks) {
                if (!disk.isMounted && random.chance(chance)) {
                    cluster.note("mount %s", disk);
                    node.kill();
                    disk.isMounted = true;
                }
            }
        }
    }

    // Recoveries.

    /** Between two attempts, nodes are lost or return, and may run. */
    private void recoverRepeatedly() {
        while (!recover(random.chance(0.35) ? random.nextInt(12) : -1)
                || !cluster.runCrashingAfter(
                        random.chance(0.3) ? random.nextInt(16) : -1, cluster::startAll)
                || random.chance(0.1)) {
            strike(0.1);
            bringBack(0.2);
            if (random.chance(0.4)) {
                serve();
            }
        }
    }

    /**
     * @param crashAfter the number of durable steps, or -1
     * @return false after a crash
     */
    private boolean recover(int crashAfter) {
        List<RecoverableNode> powered = cluster.nodes.stream().filter(n -> n.isPowered).toList();
        if (powered.isEmpty()) {
            return true;
        }
        cluster.world.runFor(10 * MILLI);
        var stopped = new StoppedNodes(cluster, random.pick(powered));
        var operator = new RandomOperator(cluster, stopped, backup);
        if (random.chance(0.6)) {
            operator.guessing(
                    cluster.state().volumes().values().stream().map(VolumeRecord::name).toList());
        }
        Optional<RecoveryProposal> proposal = operator.propose();
        if (proposal.isEmpty()) {
            return true;
        }
        List<StampedDisk> listed = stopped.disks(proposal.get().devices());
        List<String> named = proposal.get().volumesWithLoss();
        assertThat(operator.choices().acceptedLosses()).containsAll(named);
        lossCheck.onProposed(operator.choices(), stopped, listed);
        boolean hasBegun = cluster.runCrashingAfter(crashAfter, proposal.get()::apply);
        if (hasBegun) {
            lossCheck.onBegun(cluster.newest(), stopped.continued(), listed, named);
        }
        return hasBegun;
    }

    /** With all that survives, a last recovery must lead to full redundancy. */
    private void end() {
        bringBack(1);
        if (cluster.disks().isEmpty()) {
            return;
        }
        recover(-1);
        Generation last = cluster.newest();
        serve();
        cluster.wipeForeignDevices();
        cluster.await("a leader", () -> last.leader().isPresent());
        assertThat(cluster.serving(last)).isEqualTo(cluster.nodes);
        assertThat(lossCheck.isComplete(last)).as("all listed devices are in service").isTrue();
        finishRecovery(last, true);
        work(2);
        cluster.await(
                "full redundancy",
                () -> last.state().placementGroups().values().stream().allMatch(this::isRedundant));
        lossCheck.check(last);
        assertThat(writes.readAll(last, _ -> true))
                .as("with all nodes up, a lost block gives an error")
                .doesNotContainValue(HostWrites.Reading.NO_ANSWER);
    }

    private boolean isRedundant(PgConfig group) {
        return cluster.nodes.stream().filter(node -> group.isMember(node.process())).count()
                >= layout.replicas;
    }
}
