package io.ashlar.node.datapath;

import io.ashlar.common.HostPort;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.time.Clock;
import io.ashlar.iscsi.IscsiTarget;
import io.ashlar.iscsi.IscsiTargetConfig;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.devices.DeviceSet;
import io.ashlar.node.services.KeyRing;
import io.ashlar.node.services.SocketBuffers;
import io.ashlar.nvme.NvmeTarget;
import io.ashlar.nvme.NvmeTargetConfig;
import io.ashlar.replication.ExternalImages;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.VolumeCiphers;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.replication.transport.EventLoopShard;
import io.ashlar.replication.transport.PeerAddresses;
import io.ashlar.replication.transport.Shards;
import io.ashlar.replication.transport.TcpTransport;
import io.ashlar.replication.transport.TransportTls;
import io.ashlar.replication.transport.Ucx;
import io.ashlar.volume.memory.MemoryBudget;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.service.VolumeNode;
import io.ashlar.volume.transport.TransportLoops;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The data path of one process. A node and the nodes of its scratch cluster are all built here, so
 * that the JIT compiler sees the same classes at each call site. The caller starts and stops the
 * parts.
 */
public final class DataPath {
    /**
     * The data path's dependencies on the rest of a node.
     *
     * @param generation the cluster id on the transport
     */
    public record Node(
            NodeConfiguration configuration,
            ProcessId self,
            UUID generation,
            MetadataClient metadata,
            DeviceSet devices,
            Optional<TransportTls> tls,
            Optional<Ucx> ucx) {}

    /** The services that all data paths of a JVM share. */
    public record Shared(
            Clock clock,
            RandomSource random,
            KeyRing keys,
            ExternalImages images,
            SocketBuffers sockets) {}

    /**
     * The threads of a data path, and what happens if one fails.
     *
     * @param onBug receives an uncaught exception
     * @param fatal receives the reason why the process cannot continue
     */
    public record Threads(
            Shards loops,
            EventLoopShard liveness,
            Consumer<Throwable> onBug,
            Consumer<String> fatal) {}

    private final NodeConfiguration configuration;
    private final TransportLoops hostLoops;
    private final TcpTransport transport;
    private final ReplicationNode groups;
    private final VolumeNode volumes;
    private final MemoryBudget hostMemory = new MemoryBudget(MemoryShares.BUDGET_BYTES);

    public DataPath(Node node, Shared shared, Threads threads) {
        configuration = node.configuration;
        hostLoops = TransportLoops.of(threads.loops.loops(), threads.loops.listenerType());
        DeviceSet devices = node.devices;
        transport =
                new TcpTransport(
                        node.self,
                        node.generation,
                        threads.loops.all(),
                        threads.liveness,
                        configuration.addresses().data().socketAddress(),
                        configuration.addresses().liveness().socketAddress(),
                        addresses(node.metadata),
                        shared.random,
                        threads.onBug,
                        MemoryShares.BUDGET_BYTES,
                        () -> devices.pendingBytes() > MemoryShares.BUDGET_BYTES,
                        node.tls,
                        node.ucx);
        groups =
                new ReplicationNode(
                        shared.clock,
                        ReplicationSettings.DEFAULT,
                        ScrubSettings.DEFAULT,
                        PgRules.ALL,
                        transport,
                        node.metadata,
                        new VolumeCiphers(shared.keys::keys),
                        shared.images,
                        devices.working(),
                        List.copyOf(threads.loops.all()),
                        threads.liveness,
                        load -> Thread.ofVirtual().name("ashlar-load").start(load),
                        threads.fatal);
        volumes =
                new VolumeNode(
                        node.self,
                        shared.clock,
                        shared.random,
                        Nonces.system(),
                        List.copyOf(threads.loops.all()),
                        transport,
                        groups,
                        node.metadata,
                        shared.keys::keys,
                        groups,
                        groups::links,
                        groups::freePercent,
                        MemoryShares.volumes()
                                .withReceiveBufferBytes(shared.sockets::receiveBytesMax)
                                .withLowSpacePercent(
                                        100 - configuration.limits().deviceNearlyFullPercent()),
                        FenceRules.ALL);
    }

    private static PeerAddresses addresses(MetadataClient metadata) {
        return PeerAddresses.ofRecords(node ->
                Optional.ofNullable(metadata.state().nodes().get(node)).map(NodeRecord::addresses));
    }

    public TcpTransport transport() {
        return transport;
    }

    public ReplicationNode groups() {
        return groups;
    }

    public VolumeNode volumes() {
        return volumes;
    }

    /** The budget for hosts' in-flight data, which both targets share. */
    public MemoryBudget hostMemory() {
        return hostMemory;
    }

    public String targetName() {
        return targetName(configuration.cluster());
    }

    public static String targetName(UUID cluster) {
        return "iqn.2026-11.io.ashlar:" + cluster;
    }

    public String subsystemNqn() {
        return NvmeTargetConfig.subsystemNqn(configuration.cluster());
    }

    /**
     * @throws IllegalStateException if a portal cannot be bound, with the remedy
     */
    public IscsiTarget startIscsi(int connectionsMax) {
        return IscsiTarget.start(
                new IscsiTargetConfig(
                        sockets(configuration.addresses().iscsi()),
                        targetName(),
                        MemoryShares.iscsi(connectionsMax)),
                volumes.service(),
                hostMemory,
                hostLoops);
    }

    /**
     * @throws IllegalStateException if a portal cannot be bound, with the remedy
     */
    public NvmeTarget startNvme(NodeConfiguration.Nvme portals, int connectionsMax) {
        return NvmeTarget.start(
                new NvmeTargetConfig(
                        sockets(portals.queues()),
                        sockets(portals.discovery()),
                        sockets(portals.rdma()),
                        subsystemNqn(),
                        MemoryShares.connectionBytesMax(),
                        connectionsMax),
                volumes.service(),
                hostMemory,
                hostLoops);
    }

    private static List<InetSocketAddress> sockets(List<HostPort> portals) {
        return portals.stream().map(HostPort::socketAddress).toList();
    }
}
