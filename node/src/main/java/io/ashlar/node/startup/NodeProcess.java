package io.ashlar.node.startup;

import io.ashlar.control.core.LocalRecovery;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.recovery.NotReady;
import io.ashlar.node.recovery.RecoverySteps;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. It is a {@link StandbyNode} while it must not take part in Raft, a {@link
 * WaitingNode} while the cluster's format version is too old to serve, and otherwise a {@link
 * NodeAssembly}. To change from one to another, it stops all components and starts again with a new
 * incarnation. Thread-safe.
 */
public final class NodeProcess implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

    private enum Mode {
        BY_DATA,
        WAITING,
        FINALIZED,
        STOPPED
    }

    /** Restarts the node, on a thread of its own, because that stops the component that asks. */
    final class Modes {
        private final Components from;

        private Modes(Components from) {
            this.from = from;
        }

        void restart() {
            to(Mode.BY_DATA);
        }

        void awaitFinalize() {
            to(Mode.WAITING);
        }

        void serveFinalized() {
            to(Mode.FINALIZED);
        }

        /** The steps of a recovery for a node that is not in standby. */
        LocalRecovery recovery(MetadataClient metadata) {
            return RecoverySteps.ofRunningNode(
                    configuration.cluster(), metadata, () -> to(Mode.STOPPED));
        }

        private void to(Mode mode) {
            Thread.ofPlatform().name("restart").start(() -> change(from, mode));
        }
    }

    private final NodeConfiguration configuration;
    private final Consumer<OperatorException> fatal;

    /** Null after a failed start, and once it is closed. */
    private @Nullable Components running;

    private NodeProcess(NodeConfiguration configuration, Consumer<OperatorException> fatal) {
        this.configuration = configuration;
        this.fatal = fatal;
    }

    /**
     * @param fatal called with the reason when the running node must exit; on any thread, possibly
     *     more than once
     * @throws OperatorException if it cannot start; started components are stopped first
     */
    public static NodeProcess start(
            NodeConfiguration configuration, Consumer<OperatorException> fatal) {
        NodeProcess node = new NodeProcess(configuration, fatal);
        node.start(Mode.BY_DATA);
        return node;
    }

    private synchronized void start(Mode mode) {
        try {
            if (mode == Mode.STOPPED) {
                startStandby(StandbyNode.STOPPED, false);
            } else if (mode == Mode.WAITING
                    || (mode == Mode.BY_DATA && WaitingNode.hasOldData(configuration))) {
                run((parts, modes) -> new WaitingNode(configuration, parts, modes).start());
            } else {
                run((parts, modes) ->
                        new NodeAssembly(configuration, parts, fatal, modes)
                                .start(mode == Mode.FINALIZED));
            }
        } catch (NotReady | EngineException.LostLog e) {
            startStandby(String.valueOf(e.getMessage()), e instanceof EngineException.LostLog);
        }
    }

    private void startStandby(String cause, boolean hasLostLog) {
        run((parts, modes) ->
                new StandbyNode(configuration, parts, modes).start(cause, hasLostLog));
    }

    private void run(BiConsumer<Components, Modes> wiring) {
        Components components = new Components();
        try {
            wiring.accept(components, new Modes(components));
            running = components;
        } catch (RuntimeException | Error e) {
            components.close();
            throw e;
        }
    }

    private synchronized void change(Components from, Mode mode) {
        if (!from.equals(running)) {
            return;
        }
        close();
        try {
            start(mode);
        } catch (OperatorException e) {
            fatal.accept(e);
        } catch (RuntimeException | Error e) {
            LOG.error("the node cannot start", e);
            fatal.accept(OperatorException.start("the node cannot start, because of a bug: " + e));
        }
    }

    @Override
    public synchronized void close() {
        if (running != null) {
            running.close();
            running = null;
        }
    }
}
