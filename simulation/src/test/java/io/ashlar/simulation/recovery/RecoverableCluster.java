package io.ashlar.simulation.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.service.StoredReplicas;
import io.ashlar.simulation.NodeProgram;
import io.ashlar.simulation.OfflineReplicas;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.VolumeProgram;
import io.ashlar.simulation.world.ControlFlaw;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimMetadata;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimTransport;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.rules.FenceRules;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Three simulated nodes that can be surveyed, recovered and rejoined. Each generation has its own
 * Raft log and network. Groups, volumes, surveys and the state machine are the production code.
 */
final class RecoverableCluster {
    private static final long MILLI = SimWorld.MILLI;
    private static final long TIMEOUT_NANOS = 120 * SimWorld.SECOND;
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final NodeProgram PROGRAM =
            new VolumeProgram(
                    new ReplicationProgram(PgRules.ALL, ReplicationSettings.DEFAULT),
                    FenceRules.ALL,
                    SessionRules.ALL);

    final SimWorld world;
    final List<Node> nodes = new ArrayList<>();
    private SimNetwork network;
    private SimControlLog log;
    private long incarnations;

    final class Node {
        final NodeId id;
        private final SimDisk disk;

        /** What its Raft log and the backups on its data disk hold. */
        Optional<StateExport> raftLog = Optional.empty();

        Optional<StateExport> backup = Optional.empty();
        private SimProcess process;
        private SimMetadata metadata;
        private NodeProgram.Running program;

        Node(int number) {
            id = new NodeId(number);
            var fast = new SimDisk.Settings(1, MILLI, 1, MILLI, 0, MILLI, SimDisk.Flaw.NONE);
            disk = new SimDisk(world, fast, id, new DeviceId(new UUID(2, number)), (_, _) -> {});
        }

        boolean isUp() {
            return program != null;
        }

        private NodeRecord record(long incarnation) {
            String address = id + ":1";
            return new NodeRecord(
                    id,
                    incarnation,
                    new UUID(3, id.value()),
                    id.toString(),
                    new NodeRecord.Addresses(address, address, address, address, address),
                    new LinkedHashMap<>(Map.of(disk.id(), 1L << 40)),
                    NodeRecord.AdminState.ACTIVE,
                    NodeRecord.Settings.NONE);
        }

        private SimProcess newProcess() {
            return new SimProcess(
                    world, new ProcessId(id, ++incarnations), new UUID(3, id.value()), 0);
        }

        /** Starts in the current generation. */
        void start() {
            process = newProcess();
            log.applySurely(
                    new ClusterCommand.Announce(
                            new ClusterCommand.RegisterNode(record(process.id().incarnation())),
                            Build.CURRENT));
            log.beginNextViewAt(id, log.newestPosition());
            metadata = log.client(process);
            SimTransport transport = network.transport(process);
            program =
                    PROGRAM.start(
                            process,
                            transport,
                            metadata,
                            List.of(disk.open(process)),
                            reason -> {
                                throw new AssertionError(id + " halts: " + reason);
                            });
            transport.start(nodes.stream().map(node -> node.id).toList());
            program.begin();
        }

        void kill() {
            if (isUp()) {
                raftLog = Optional.of(new StateExport(metadata.state(), millis(), 1));
                backup = raftLog;
                program = null;
                process.kill();
                network.processDied(process);
            }
        }

        private StoredReplicas replicas() {
            return OfflineReplicas.of(disk, newProcess());
        }

        Survey survey() {
            return new Survey(record(0), "", replicas().survey(_ -> true));
        }

        /** Makes it the only voter of a new generation; it is not started yet. */
        void recover(ControlState state) {
            raftLog = Optional.of(new StateExport(state, millis(), 0));
            replicas().adopt(state);
            beginGeneration(state);
        }
    }

    RecoverableCluster(long seed) {
        world = new SimWorld(seed, false);
        IntStream.rangeClosed(1, 3).mapToObj(Node::new).forEach(nodes::add);
        beginGeneration(ControlState.initial());
        log.applySurely(new ClusterCommand.InitializeCluster(CLUSTER));
        nodes.forEach(Node::start);
        log.applySurely(new ClusterCommand.FinalizeUpgrade(FormatVersion.PREVIOUS.number()));
        createPool("first", 4);
        createPool("second", 2);
    }

    private void beginGeneration(ControlState first) {
        network = new SimNetwork(world, new SimNetwork.Settings(1, MILLI, 0, MILLI, 7, true));
        var settings = new SimControlLog.Settings(1, MILLI, 0, MILLI, 0, MILLI, ControlFlaw.NONE);
        log = new SimControlLog(world, network, settings, first);
    }

    private void createPool(String name, int groups) {
        var all = new TreeSet<>(nodes.stream().map(node -> node.id).toList());
        List<Placement> placements =
                IntStream.range(0, groups)
                        .mapToObj(index -> new Placement(nodes.get(index % 3).id, all))
                        .toList();
        log.applySurely(new ClusterCommand.CreatePool(name, 3, 2, placements));
    }

    ControlState state() {
        return log.newest();
    }

    /** The wall clock. */
    long millis() {
        return 1_800_000_000_000L + world.nowNanos() / MILLI;
    }

    private Node running() {
        return nodes.stream().filter(Node::isUp).findFirst().orElseThrow();
    }

    ProcessId anyProcess() {
        return running().process.id();
    }

    /** Applies a command that the cluster issues by itself. */
    Outcome apply(Command command) {
        return log.applyNow(command);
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
                nodes.stream().filter(Node::isUp).map(node -> node.process.id()).toList();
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
            Node node = running();
            node.program.groups().submit(request.get(), node.process.shard("host"), reply::set);
            await("an answer to " + request.get(), () -> reply.get() != null);
            if (reply.get() instanceof PgReply.Done done) {
                return done;
            }
            assertThat(reply.get()).isInstanceOfAny(PgReply.Busy.class, PgReply.Fenced.class);
            world.runFor(200 * MILLI);
        }
        throw new AssertionError("always refused: " + request.get());
    }

    void killAll() {
        world.runFor(SimWorld.SECOND);
        nodes.forEach(Node::kill);
    }
}
