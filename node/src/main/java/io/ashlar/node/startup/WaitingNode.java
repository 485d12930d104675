package io.ashlar.node.startup;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.control.cluster.UpgradeWait;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.http.client.HttpPeers;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.healing.VoterLoop;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.identity.BootId;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.node.recovery.ControlPlaneStart;
import io.ashlar.node.recovery.ExportDirectory;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires up a node whose cluster has a format version that is too old to serve (ADR 30): Raft, the
 * API and the renewal of its certificate. It opens no device.
 */
record WaitingNode(
        NodeConfiguration configuration, Components components, NodeProcess.Modes modes) {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingNode.class);

    /**
     * Whether this node belongs to a founded cluster, and has not seen a format version in which it
     * serves. {@link NodeAssembly} finds the other nodes that must wait.
     */
    static boolean hasOldData(NodeConfiguration configuration) {
        return NodeDirectory.storedFormat(configuration.metadataDirectory())
                        < FormatVersion.PREVIOUS.number()
                && mayHaveOldState(configuration);
    }

    /** The Raft log of a founded cluster, or else a state export that is too old to serve. */
    private static boolean mayHaveOldState(NodeConfiguration node) {
        var repair =
                new ControlPlaneRepair(ControlPlane.configOf(node, Optional.empty()), List.of());
        if (repair.storedGeneration().isEmpty()) {
            return ExportDirectory.newestOf(node)
                    .filter(export -> export.state().versions().isTooOldToServe())
                    .isPresent();
        }
        try (NodeDirectory locked = node.openDirectory()) {
            locked.withdrawNewClaim();
            return repair.readLog().isPresent();
        } catch (IOException _) {
            return true; // the engine reports a damaged log when it starts
        }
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
        var start =
                new ControlPlaneStart(
                        configuration, directory, ControlPlane.configOf(configuration, security));
        start.prepare();
        ControlPlane plane = ControlPlane.start(components, start, self, security);
        components.run(plane.generationCheck(_ -> false));
        var control = new ControlAccess(plane.metadata(), env);
        Supplier<Condition> wait =
                () ->
                        UpgradeWait.condition(
                                control.unfiltered(), control.isInTouch(), configuration.node());
        new WaitingStatus(configuration, wait, start.known())
                .startApi(
                        components,
                        self,
                        control,
                        peers -> new NodeRaft(plane.server(), node -> takeOut(plane, peers, node)),
                        modes.recovery(plane.metadata()),
                        security.map(part -> part.api(plane.metadata())),
                        descriptors);
        var record = configuration.record(self.incarnation(), BootId.read(), new LinkedHashMap<>());
        Runnable done =
                () -> {
                    NodeAssembly.noteFormat(directory, control.newest());
                    modes.serveFinalized();
                };
        components.run(new AutomaticFinalize(control, record, done).task());
    }

    /** There are no heartbeats, so a node counts as reachable if its API answers. */
    private static CompletableFuture<Void> takeOut(
            ControlPlane plane, HttpPeers peers, NodeId node) {
        Set<NodeId> answering = peers.ask(plane.metadata().state().nodes().values()).keySet();
        return VoterLoop.remove(
                plane.server(), node, process -> answering.contains(process.node()));
    }
}
