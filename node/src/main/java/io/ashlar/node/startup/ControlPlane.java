package io.ashlar.node.startup;

import io.ashlar.common.ProcessId;
import io.ashlar.common.Reason;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.MetadataServer;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.identity.BootId;
import io.ashlar.node.recovery.ControlPlaneStart;
import io.ashlar.node.recovery.MetadataFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;

/** A node's running Raft server. */
record ControlPlane(ControlPlaneStart start, MetadataServer server) {
    static MetadataConfig configOf(
            NodeConfiguration configuration, Optional<NodeSecurity> security) {
        return new MetadataConfig(
                configuration.node(),
                configuration.cluster(),
                new MetadataFiles(configuration.metadataDirectory()).raft(),
                configuration.addresses().raft().toString(),
                configuration.raftVoters(),
                configuration.bootstrap(),
                BootId.read(),
                MetadataConfig.Timing.DEFAULT,
                reason -> NodeAssembly.halt("the control plane has stopped: " + reason),
                security.map(NodeSecurity::credentials));
    }

    /**
     * @param start after {@link ControlPlaneStart#prepare}
     * @throws EngineException.LostLog if the Raft log is missing or damaged
     */
    static ControlPlane start(
            Components components,
            ControlPlaneStart start,
            ProcessId self,
            Optional<NodeSecurity> security) {
        MetadataServer server = components.opened("control plane", startServer(start));
        if (!start.isVoter()) {
            server.follow();
        }
        components.opened("rejoin", start.endRejoinWhenRegistered(server.client(), self)::run);
        security.ifPresent(part -> components.run(part.task(server.client())));
        return new ControlPlane(start, server);
    }

    private static MetadataServer startServer(ControlPlaneStart start) {
        Path directory = start.config().directory();
        try {
            Files.createDirectories(directory);
            return MetadataServer.start(start.config(), start.generation());
        } catch (EngineException.LostLog e) {
            throw e;
        } catch (EngineException e) {
            throw OperatorException.start(e);
        } catch (IOException e) {
            throw OperatorException.start(
                    directory + " cannot be created: " + Reason.of(e) + "; check its disk and mode",
                    e);
        }
    }

    MetadataClient metadata() {
        return server.client();
    }

    /** Halts the node if the cluster was recovered without it. */
    Task generationCheck(Predicate<ProcessId> isReachable) {
        return start.guard().task(metadata(), start.generation(), isReachable, NodeAssembly::halt);
    }
}
