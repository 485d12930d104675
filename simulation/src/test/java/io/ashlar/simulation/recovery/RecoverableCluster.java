package io.ashlar.simulation.recovery;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.simulation.NodeProgram;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Simulated nodes that can be lost, partitioned, recovered and rejoined. Several generations may
 * run at the same time. Groups, volumes, the state machine and all decisions of a recovery are the
 * production code.
 */
final class RecoverableCluster {
    private static final long TIMEOUT_NANOS = 120 * SECOND;
    private static final UUID CLUSTER = new UUID(1, 1);

    /**
     * @param disks of each server
     */
    record Shape(int servers, int disks, boolean hasWitness, FormatVersion format) {}

    /** A node has crashed before a durable step. */
    static final class Crash extends RuntimeException {}

    final SimWorld world;
    final NodeProgram program;
    final RecoveryMutant mutant;
    final List<RecoverableNode> nodes = new ArrayList<>();
    final ForeignDeviceCheck foreignCheck = new ForeignDeviceCheck();

    /** What has happened, for the report of a failure. */
    final List<String> steps = new ArrayList<>();

    private final TreeMap<Long, Generation> generations = new TreeMap<>();
    private Set<RecoverableNode> cutOff = Set.of();
    private long incarnations;
    private long devices;
    private int stepsUntilCrash = -1;

    RecoverableCluster(SimWorld world, Shape shape, NodeProgram program, RecoveryMutant mutant) {
        this.world = world;
        this.program = program;
        this.mutant = mutant;
        for (int number = 1; number <= shape.servers; number++) {
            nodes.add(new RecoverableNode(this, number, shape.disks));
        }
        if (shape.hasWitness) {
            nodes.add(new RecoverableNode(this, shape.servers + 1, 0));
        }
        begin(ControlState.initial());
        newest().log().applySurely(new ClusterCommand.InitializeCluster(CLUSTER));
        nodes.subList(0, shape.servers).forEach(node -> node.found(newest()));
        newest().log().applySurely(new ClusterCommand.FinalizeUpgrade(shape.format.number()));
        nodes.subList(shape.servers, nodes.size()).forEach(node -> node.found(newest()));
    }

    void createPool(String name, int groups, int replicas, int inSyncMin) {
        var placements = Planner.place(groups, replicas, state().servers());
        newest().log()
                .applySurely(new ClusterCommand.CreatePool(name, replicas, inSyncMin, placements));
    }

    void note(String format, Object... arguments) {
        steps.add(format.formatted(arguments));
        world.trace("--- %s", steps.getLast());
    }

    /** The wall clock. */
    long millis() {
        return 1_800_000_000_000L + world.nowNanos() / MILLI;
    }

    long newIncarnation() {
        return ++incarnations;
    }

    DeviceId newDevice() {
        return new DeviceId(new UUID(2, ++devices));
    }

    RecoverableNode node(NodeId id) {
        return nodes.get(id.value() - 1);
    }

    List<StampedDisk> disks() {
        return nodes.stream().flatMap(node -> node.disks.stream()).toList();
    }

    // Generations and partitions.

    void begin(ControlState first) {
        Generation generation = Generation.begin(world, first);
        generations.put(generation.id(), generation);
        partition(generation);
    }

    Generation generation(long id) {
        return generations.get(id);
    }

    Generation newest() {
        return generations.lastEntry().getValue();
    }

    /** The generations that have a leader. */
    List<Generation> led() {
        return generations.values().stream().filter(each -> each.leader().isPresent()).toList();
    }

    /** The latest generation in which this node reaches another. */
    Optional<Generation> newestSeenBy(RecoverableNode node) {
        return generations.values().stream()
                .filter(generation ->
                        nodes.stream()
                                .anyMatch(peer ->
                                        peer != node
                                                && peer.runsIn(generation)
                                                && reaches(node, peer)))
                .max(Comparator.comparingLong(Generation::id));
    }

    boolean reaches(RecoverableNode from, RecoverableNode to) {
        return to.isPowered && cutOff.contains(from) == cutOff.contains(to);
    }

    boolean reachesLeader(RecoverableNode node, Generation generation) {
        return generation.leader().filter(leader -> reaches(node, node(leader))).isPresent();
    }

    /** The nodes of a generation that reach its leader. */
    List<RecoverableNode> serving(Generation generation) {
        return nodes.stream()
                .filter(node -> node.runsIn(generation) && reachesLeader(node, generation))
                .toList();
    }

    /** Separates these nodes from the others, and ends any former partition. */
    void cutOff(Collection<RecoverableNode> side) {
        cutOff = Set.copyOf(side);
        generations.values().forEach(this::partition);
    }

    private void partition(Generation generation) {
        for (RecoverableNode from : nodes) {
            for (RecoverableNode to : nodes) {
                if (cutOff.contains(from) == cutOff.contains(to)) {
                    generation.network().heal(from.id, to.id);
                } else {
                    generation.network().cut(from.id, to.id);
                }
            }
        }
    }

    // Crashes and starts.

    /**
     * Runs an action in which a node crashes after so many durable steps; never, if negative.
     *
     * @return whether it ended without a crash
     */
    boolean runCrashingAfter(int durableSteps, Runnable action) {
        stepsUntilCrash = durableSteps;
        try {
            action.run();
            return true;
        } catch (Crash _) {
            return false;
        } finally {
            stepsUntilCrash = -1;
        }
    }

    void beforeStep(RecoverableNode node, String step) {
        if (stepsUntilCrash >= 0 && stepsUntilCrash-- == 0) {
            note("%s crashes before %s", node, step);
            node.reboot();
            throw new Crash();
        }
    }

    /**
     * Starts these nodes, as far as they can start, and lets those of a former generation rejoin.
     */
    void start(List<RecoverableNode> started) {
        for (int round = 0; round < 4; round++) {
            for (RecoverableNode node : started) {
                node.checkGeneration();
                if (!node.isUp()) {
                    node.start();
                }
            }
            generations.values().forEach(Generation::leader); // begins an election
            world.runFor(started.stream().allMatch(RecoverableNode::isUp) ? MILLI : 2 * SECOND);
        }
    }

    void startAll() {
        start(nodes.stream().filter(node -> node.isPowered).toList());
    }

    /** Replaces each foreign device by an empty one, once the nodes have had time to register. */
    void wipeForeignDevices() {
        world.runFor(3 * SECOND);
        for (RecoverableNode node : nodes) {
            for (StampedDisk disk : node.foreign()) {
                note("wipe %s", disk);
                node.replace(disk);
            }
        }
        startAll();
    }

    void killAll() {
        world.runFor(SECOND);
        nodes.forEach(RecoverableNode::kill);
    }

    // Requests to the newest generation.

    ControlState state() {
        return newest().state();
    }

    private RecoverableNode running() {
        return nodes.stream().filter(node -> node.runsIn(newest())).findFirst().orElseThrow();
    }

    ProcessId anyProcess() {
        return running().process();
    }

    /** Applies a command that the cluster issues by itself. */
    Outcome apply(Command command) {
        return newest().log().applyNow(command);
    }

    /** Applies a command as the API does, with an entry in the audit log. */
    Outcome administer(Command command) {
        String action = command.getClass().getSimpleName();
        var request = new AdminRequest("", 0, 0, running().id, millis(), "", "", action, "");
        Outcome outcome = apply(new AccessCommand.Administer(request, command));
        world.runFor(200 * MILLI);
        return outcome;
    }

    void await(String what, BooleanSupplier condition) {
        assertThat(world.runUntil(condition, TIMEOUT_NANOS)).as(what).isTrue();
    }

    /** Waits until exactly the running nodes are the members of every group. */
    void awaitMembers() {
        List<ProcessId> up =
                nodes.stream().filter(RecoverableNode::isUp).map(RecoverableNode::process).toList();
        await(
                "the groups have caught up",
                () ->
                        state().placementGroups().values().stream()
                                .allMatch(group ->
                                        group.members().size() == up.size()
                                                && up.stream().allMatch(group::isMember)));
    }

    /** Sends a request to its group; a new one each time that the group refuses it. */
    PgReply.Done request(Supplier<PgRequest> request) {
        for (int attempt = 0; attempt < 100; attempt++) {
            AtomicReference<PgReply> reply = new AtomicReference<>();
            running().submit(request.get(), reply::set);
            await("an answer to " + request.get(), () -> reply.get() != null);
            if (reply.get() instanceof PgReply.Done done) {
                return done;
            }
            assertThat(reply.get()).isInstanceOfAny(PgReply.Busy.class, PgReply.Fenced.class);
            world.runFor(200 * MILLI);
        }
        throw new AssertionError("always refused: " + request.get());
    }
}
