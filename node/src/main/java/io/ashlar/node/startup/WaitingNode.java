package io.ashlar.node.startup;

import io.ashlar.backup.store.StoreLocation;
import io.ashlar.common.HostPort;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.control.LocalNode;
import io.ashlar.control.Operations;
import io.ashlar.control.backups.Repositories;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.control.core.ImportWriter;
import io.ashlar.http.ApiServer;
import io.ashlar.http.client.HttpPeerClient;
import io.ashlar.http.client.HttpPeers;
import io.ashlar.http.routes.AdminApi;
import io.ashlar.http.support.Diagnostics;
import io.ashlar.metadata.healing.VoterLoop;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.devices.DeviceSet;
import io.ashlar.node.identity.BootId;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.node.recovery.ControlPlaneStart;
import io.ashlar.node.recovery.StoppedNode;
import io.ashlar.node.services.KeyRing;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.volume.HostFencing;
import io.ashlar.volume.VolumeMoves;
import io.ashlar.volume.VolumeSnapshots;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires up a node whose cluster has a format version that is too old to serve (ADR 30): Raft, the
 * API and the renewal of its certificate. Only a rejoin or a recovery opens its devices.
 *
 * @param onFinalized called once the cluster has a format version in which this node serves
 */
record WaitingNode(NodeConfiguration configuration, Components components, Runnable onFinalized) {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingNode.class);

    /**
     * Whether this node belongs to a founded cluster, and has not seen a format version in which it
     * serves. {@link NodeAssembly} finds the other nodes that must wait.
     */
    static boolean hasOldData(NodeConfiguration configuration) {
        return NodeDirectory.storedFormat(configuration.metadataDirectory())
                        < FormatVersion.PREVIOUS.number()
                && StoppedNode.mayHaveOldState(configuration);
    }

    void start() {
        DescriptorBudget descriptors = DescriptorBudget.ofThisProcess(configuration);
        Preflight.check(configuration);
        NodeDirectory directory = components.opened("directory", configuration.openDirectory());
        Environment env = components.env;
        var self =
                new ProcessId(
                        configuration.node(),
                        directory.nextIncarnation(env.millis(), env.random()));
        LOG.info(
                "{} serves no hosts until cluster {} has format version {}",
                self,
                configuration.cluster(),
                FormatVersion.PREVIOUS.number());
        Optional<NodeSecurity> security = NodeSecurity.open(configuration, components.clock);
        ControlPlane plane;
        try (var devices = new LazyDevices(directory, descriptors)) {
            var lazy =
                    new ControlPlaneStart.Devices(
                            DeviceSet.identify(configuration, directory),
                            () -> devices.open().working(),
                            () -> devices.open().absent());
            plane = ControlPlane.start(components, configuration, self, security, lazy);
        }
        components.run(plane.generationCheck(_ -> false));
        var control = new ControlAccess(plane.metadata(), env);
        startApi(
                self,
                plane,
                control,
                security.map(part -> part.api(plane.metadata())),
                descriptors.apiConnections());
        var record = configuration.record(self.incarnation(), BootId.read(), new LinkedHashMap<>());
        Runnable done =
                () -> {
                    NodeAssembly.noteFormat(directory, control.newest());
                    onFinalized.run();
                };
        components.run(new AutomaticFinalize(control, record, done).task());
    }

    private void startApi(
            ProcessId self,
            ControlPlane plane,
            ControlAccess control,
            Optional<ApiSecurity> security,
            int connectionsMax) {
        BootTimeClock clock = components.clock;
        KeyRing keys = KeyRing.open(configuration.keyFile());
        var peers =
                components.opened("peer interface", new HttpPeers(security.map(ApiSecurity::tls)));
        var status = new WaitingStatus(configuration, control);
        var local =
                new LocalNode(
                        self,
                        clock,
                        new NodeRaft(plane.server(), node -> takeOut(plane, peers, node)),
                        status,
                        status,
                        keys::read,
                        status.refusing(VolumeMoves.class),
                        status.refusing(VolumeSnapshots.class),
                        status.refusing(HostFencing.class),
                        status.refusing(ImportWriter.class),
                        status.refusing(BlockGroups.class),
                        new ReplicationCounters(),
                        _ -> List.of(),
                        _ -> {
                            throw status.refusal();
                        },
                        () -> "");
        var operations =
                new Operations(
                        control,
                        local,
                        peers,
                        (name, link, token) -> new HttpPeerClient(name, link, token, clock),
                        new Repositories(keys::keys, StoreLocation::open, control.env().clock()),
                        security);
        components.opened("mirror peers", operations.mirroring.mirrorServices.peers());
        var diagnostics =
                new Diagnostics(
                        configuration.file(),
                        configuration.log().file(),
                        control.env().wallClock());
        AdminApi api = new AdminApi(operations, peers, diagnostics::addTo);
        HostPort address = configuration.addresses().api();
        components.listening(
                "interface", () -> ApiServer.start(api, clock, address, connectionsMax));
    }

    /** There are no heartbeats, so a node counts as reachable if its API answers. */
    private static CompletableFuture<Void> takeOut(
            ControlPlane plane, HttpPeers peers, NodeId node) {
        Set<NodeId> answering = peers.ask(plane.metadata().state().nodes().values()).keySet();
        return VoterLoop.remove(
                plane.server(), node, process -> answering.contains(process.node()));
    }

    private final class LazyDevices implements AutoCloseable {
        private final NodeDirectory directory;
        private final DescriptorBudget descriptors;
        private @Nullable DeviceSet devices;

        LazyDevices(NodeDirectory directory, DescriptorBudget descriptors) {
            this.directory = directory;
            this.descriptors = descriptors;
        }

        DeviceSet open() {
            if (devices == null) {
                devices =
                        DeviceSet.open(
                                configuration,
                                directory,
                                descriptors.indexFiles(),
                                components.clock,
                                components.env.random());
            }
            return devices;
        }

        @Override
        public void close() {
            if (devices != null) {
                devices.close();
            }
        }
    }
}
