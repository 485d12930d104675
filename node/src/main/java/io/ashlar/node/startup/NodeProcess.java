package io.ashlar.node.startup;

import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. It is a {@link WaitingNode} while the cluster's format version is too old to
 * serve, and otherwise a {@link NodeAssembly}. To change from one to the other, it stops all
 * components and starts again with a new incarnation. Thread-safe.
 */
public final class NodeProcess implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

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
        node.start(WaitingNode.hasOldData(configuration), false);
        return node;
    }

    private synchronized void start(boolean waits, boolean hasWaited) {
        Components components = new Components();
        // On a thread of its own, because it stops the component that asks for it.
        Runnable restart =
                () -> Thread.ofPlatform().name("restart").start(() -> restart(components, !waits));
        try {
            if (waits) {
                new WaitingNode(configuration, components, restart).start();
            } else {
                new NodeAssembly(configuration, components, fatal, restart).start(hasWaited);
            }
            running = components;
        } catch (RuntimeException | Error e) {
            components.close();
            throw e;
        }
    }

    private synchronized void restart(Components from, boolean waits) {
        if (!from.equals(running)) {
            return;
        }
        close();
        try {
            start(waits, !waits);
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
