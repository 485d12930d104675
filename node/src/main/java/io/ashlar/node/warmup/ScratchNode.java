package io.ashlar.node.warmup;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.common.HostPort;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.common.load.Initiator;
import io.ashlar.common.load.IscsiInitiator;
import io.ashlar.common.load.NvmeInitiator;
import io.ashlar.common.time.WallClock;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.iscsi.IscsiTarget;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.configuration.NodeLayout;
import io.ashlar.node.configuration.Security;
import io.ashlar.node.configuration.SmartSettings;
import io.ashlar.node.datapath.DataPath;
import io.ashlar.node.devices.Admission;
import io.ashlar.node.devices.DeviceSet;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.nvme.NvmeTarget;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.transport.EventLoopShard;
import io.ashlar.replication.transport.Shards;
import io.ashlar.replication.transport.TcpTransport;
import io.ashlar.replication.transport.TransportTls;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One process of a {@link ScratchCluster}: a data path with one small device. Not thread-safe. */
final class ScratchNode implements AutoCloseable {
    private static final String INITIATOR = "2026-11.io.ashlar:warm-up";

    private static final Logger LOG = LoggerFactory.getLogger(ScratchNode.class);
    private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);
    private static final long DEVICE_BYTES = 340L << 20;
    private static final long INDEX_MEMORY_BYTES = 8L << 20;
    private static final int INDEX_FILES = 64;
    private static final int CONNECTIONS_MAX = 16;

    /** Enough to take the branches that cross loops. */
    private static final int LOOPS_MAX = 2;

    private record Running(ProcessId process, DataPath path, IscsiTarget iscsi, NvmeTarget nvme) {}

    private final NodeConfiguration configuration;
    private final MetadataClient metadata;
    private final Consumer<String> onFailure;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private @Nullable Running running;

    /**
     * @param onFailure called on any thread, in place of halting the process
     */
    ScratchNode(
            NodeConfiguration configuration, MetadataClient metadata, Consumer<String> onFailure) {
        this.configuration = configuration;
        this.metadata = metadata;
        this.onFailure = onFailure;
    }

    /** Derives a configuration from the real node's, with everything below {@code home}. */
    static NodeConfiguration configuration(
            NodeConfiguration real, UUID cluster, NodeId node, Path home) {
        List<HostPort> any = List.of(ANY_PORT);
        return new NodeConfiguration(
                real.file(),
                cluster,
                node,
                "host-" + node.value(),
                new NodeConfiguration.Addresses(
                        any,
                        ANY_PORT,
                        ANY_PORT,
                        ANY_PORT,
                        ANY_PORT,
                        Optional.of(new NodeConfiguration.Nvme(any, any, List.of()))),
                List.of(),
                false,
                home.resolve("metadata"),
                List.of(home.resolve("data")),
                Optional.empty(),
                real.pool(),
                real.log(),
                new NodeConfiguration.Limits(
                        DEVICE_BYTES,
                        DeviceConfig.RESERVE_BYTES_MIN,
                        INDEX_MEMORY_BYTES,
                        INDEX_MEMORY_BYTES,
                        real.limits().deviceNearlyFullPercent()),
                real.deviceQueue(),
                real.security() instanceof Security.Tls tls
                        ? new Security.Tls(
                                home.resolve("tls"),
                                NodeCredentials.LIFETIME_DEFAULT,
                                tls.encryptsData(),
                                List.of(),
                                tls.isJoinLocalOnly())
                        : real.security(),
                Optional.empty(),
                Math.min(real.eventLoops(), LOOPS_MAX),
                Duration.ZERO,
                OptionalInt.empty(),
                NodeLayout.NONE,
                SmartSettings.DEFAULT);
    }

    /** Creates the directories and credentials of a new node. */
    static void prepare(NodeConfiguration configuration, CertificateAuthority authority)
            throws IOException {
        Files.createDirectories(configuration.metadataDirectory());
        Files.createDirectories(configuration.dataDirectories().getFirst());
        if (configuration.security() instanceof Security.Tls tls) {
            new TlsDirectory(tls.directory()).write(authority, CertificateAuthority.newKeyPair());
        }
    }

    /** Starts the node, and returns the record to register it with. */
    NodeRecord start(DataPath.Shared shared, FormatVersion format) {
        NodeDirectory directory = open(configuration.openDirectory());
        directory.noteFormat(format.number());
        DeviceSet devices =
                open(
                        DeviceSet.open(
                                configuration,
                                directory,
                                Admission.NEW_CLUSTER,
                                INDEX_FILES,
                                shared.clock(),
                                shared.random()));
        var self =
                new ProcessId(
                        configuration.node(),
                        directory.nextIncarnation(WallClock.system().millis(), shared.random()));
        Consumer<Throwable> onBug = bug -> onFailure.accept(bug.toString());
        Shards loops = open(Shards.create(configuration.eventLoops(), "scratch", onBug));
        EventLoopShard liveness = open(Shards.create(1, "scratch-liveness", onBug)).get(0);
        var path =
                new DataPath(
                        new DataPath.Node(
                                configuration,
                                self,
                                configuration.cluster(),
                                metadata,
                                devices,
                                tls(),
                                Optional.empty()),
                        shared,
                        new DataPath.Threads(loops, liveness, onBug, onFailure));
        TcpTransport transport = open(path.transport());
        transport.start();
        opened.push(
                metadata.watch(liveness, state -> transport.peers(state.nodes().keySet()))::run);
        path.groups().start();
        opened.push(path.groups()::stop);
        path.volumes().start();
        opened.push(path.volumes()::stop);
        IscsiTarget iscsi = open(path.startIscsi(CONNECTIONS_MAX));
        NvmeTarget nvme =
                open(
                        path.startNvme(
                                configuration.addresses().nvme().orElseThrow(), CONNECTIONS_MAX));
        running = new Running(self, path, iscsi, nvme);
        String data = text(transport.address(Lane.DATA));
        // Nothing connects to the Raft and API addresses.
        var addresses =
                new NodeRecord.Addresses(
                        List.of(text(iscsi.address())),
                        data,
                        text(transport.address(Lane.LIVENESS)),
                        data,
                        data,
                        List.of(text(nvme.portals().getFirst())),
                        List.of());
        return new NodeRecord(
                self.node(),
                self.incarnation(),
                configuration.cluster(),
                configuration.failureDomain(),
                addresses,
                devices.capacities(),
                NodeRecord.AdminState.ACTIVE,
                NodeRecord.Settings.NONE);
    }

    private <T extends AutoCloseable> T open(T part) {
        opened.push(part);
        return part;
    }

    private Optional<TransportTls> tls() {
        if (!(configuration.security() instanceof Security.Tls tls)) {
            return Optional.empty();
        }
        var credentials =
                new NodeCredentials(configuration.credentials(tls), InstantSource.system());
        return Optional.of(
                new TransportTls(credentials.tls(_ -> Optional.empty()), tls.encryptsData()));
    }

    private static String text(InetSocketAddress address) {
        return new HostPort(ANY_PORT.host(), address.getPort()).toString();
    }

    private Running running() {
        return Objects.requireNonNull(running);
    }

    ProcessId process() {
        return running().process;
    }

    boolean isReady() {
        return running().path.volumes().service().isReady();
    }

    Initiator connectIscsi(int lun) throws IOException {
        return new IscsiInitiator(
                running().iscsi.address(),
                "iqn." + INITIATOR,
                running().path.targetName(),
                lun,
                Sizes.SECTOR_BYTES);
    }

    Initiator connectNvme(int namespace) throws IOException {
        return NvmeInitiator.connect(
                running().nvme.portals().getFirst(),
                "nqn." + INITIATOR,
                running().path.subsystemNqn(),
                namespace,
                Sizes.SECTOR_BYTES);
    }

    /** Stops the parts in reverse order. Idempotent. */
    @Override
    public void close() {
        for (AutoCloseable part = opened.poll(); part != null; part = opened.poll()) {
            try {
                part.close();
            } catch (Exception e) {
                LOG.debug("a component of a scratch node failed to stop", e);
            }
        }
    }
}
