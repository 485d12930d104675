package io.ashlar.node.warmup;

import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.load.Initiator;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.MetadataServer;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.datapath.DataPath;
import io.ashlar.security.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Three nodes inside this process, with one volume. They listen on loopback, and have their own
 * cluster id, CA, control state and disks, so they share no data with the real node. Not
 * thread-safe.
 */
final class ScratchCluster implements AutoCloseable {
    static final long VOLUME_BYTES = 64L << 20;

    /** The node that owns the volume. */
    static final int OWNER = 1;

    private static final int NODES = 3;
    private static final int IN_SYNC_MIN = 2;
    private static final int GROUPS = 16;
    private static final int CHUNK_BYTES = 4 << 20;
    private static final int LUN = 0;
    private static final String NAME = "scratch";
    private static final Duration POLL = Duration.ofMillis(20);
    private static final int POLLS_MAX = 500;

    private final NodeConfiguration real;
    private final Path directory;
    private final DataPath.Shared shared;
    private final UUID id = UUID.randomUUID();
    private final MetadataServer controlPlane = MetadataServer.startLocal(new NodeId(OWNER));
    private final SortedMap<Integer, ScratchNode> nodes = new TreeMap<>();
    private final CompletableFuture<String> failure = new CompletableFuture<>();
    private FormatVersion format = FormatVersion.NEWEST;
    private long volume;

    /**
     * @param real the configuration that the scratch nodes imitate
     */
    ScratchCluster(NodeConfiguration real, Path directory, DataPath.Shared shared) {
        this.real = real;
        this.directory = directory;
        this.shared = shared;
    }

    /** Starts the nodes, and creates the volume. */
    void start(FormatVersion active) throws IOException, InterruptedException {
        format = active;
        submit(new ClusterCommand.InitializeCluster(id));
        CertificateAuthority authority =
                CertificateAuthority.create(id, InstantSource.system().instant());
        for (int node = 1; node <= NODES; node++) {
            ScratchNode.prepare(configuration(node), authority);
            startNode(node);
            submit(new ClusterCommand.ClaimControllerRange(new NodeId(node)));
        }
        submit(new ClusterCommand.FinalizeUpgrade(active.number()));
        submit(
                new ClusterCommand.CreatePool(
                        NAME,
                        NODES,
                        IN_SYNC_MIN,
                        Planner.place(GROUPS, NODES, state().nodes().values())));
        submit(
                new VolumeCommand.CreateVolume(
                        NAME,
                        NAME,
                        VOLUME_BYTES,
                        CHUNK_BYTES,
                        Sizes.SECTOR_BYTES,
                        0,
                        node(OWNER).process(),
                        LUN));
        volume = state().volumes().firstKey().value();
    }

    private NodeConfiguration configuration(int node) {
        return ScratchNode.configuration(
                real, id, new NodeId(node), directory.resolve("node" + node));
    }

    private void startNode(int number) throws IOException, InterruptedException {
        ScratchNode node =
                new ScratchNode(configuration(number), controlPlane.client(), failure::complete);
        nodes.put(number, node);
        submit(
                new ClusterCommand.Announce(
                        new ClusterCommand.RegisterNode(node.start(shared, format)),
                        Build.CURRENT));
        await(node::isReady);
    }

    /** Restarts a node, which catches up during the next load. */
    void restartLastNode() throws IOException, InterruptedException {
        node(NODES).close();
        startNode(NODES);
    }

    Initiator connectIscsi(int node) throws IOException {
        return node(node).connectIscsi(LUN);
    }

    Initiator connectNvme(int node) throws IOException {
        return node(node).connectNvme(Math.toIntExact(volume));
    }

    ControlState state() {
        return controlPlane.client().state();
    }

    /**
     * @throws IOException if a node has failed
     */
    void check() throws IOException {
        if (failure.isDone()) {
            throw new IOException("a scratch node has failed: " + failure.join());
        }
    }

    private ScratchNode node(int number) {
        return Objects.requireNonNull(nodes.get(number));
    }

    private void submit(Command command) throws IOException {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        controlPlane.client().submit(command, Runnable::run, outcome::complete);
        if (!(outcome.join() instanceof Outcome.Applied)) {
            throw new IOException("the scratch cluster cannot be set up: " + outcome.join());
        }
    }

    private void await(BooleanSupplier condition) throws IOException, InterruptedException {
        for (int polls = 0; !condition.getAsBoolean(); polls++) {
            check();
            if (polls == POLLS_MAX) {
                throw new IOException("a scratch node did not become ready");
            }
            Thread.sleep(POLL);
        }
    }

    @Override
    public void close() {
        nodes.values().forEach(ScratchNode::close);
        controlPlane.close();
    }
}
