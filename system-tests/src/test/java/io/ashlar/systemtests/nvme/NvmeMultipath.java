package io.ashlar.systemtests.nvme;

import io.ashlar.systemtests.multipath.FailedAttempts;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * A multipath NVMe host with one command in flight. After a timeout it abandons the path's
 * controller, as Linux does, and retries the command on the next path. For one thread.
 */
public final class NvmeMultipath implements AutoCloseable {
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private interface Command<T> {
        T run(NvmeController controller) throws IOException;
    }

    private final List<InetSocketAddress> ports;
    private final String subsystem;
    private final String host;
    private final MultipathOptions timeouts;
    private final boolean requestsEvents;
    private final NvmeController[] controllers;
    private int path;

    /**
     * Connects each path when it is first used.
     *
     * @param requestsEvents whether nodes can ping the host, or must refuse a write instead
     */
    public NvmeMultipath(
            List<InetSocketAddress> ports,
            String subsystem,
            String host,
            MultipathOptions timeouts,
            boolean requestsEvents) {
        this.ports = List.copyOf(ports);
        this.subsystem = subsystem;
        this.host = host;
        this.timeouts = timeouts;
        this.requestsEvents = requestsEvents;
        this.controllers = new NvmeController[ports.size()];
    }

    /** The next command starts on this path, counted from 0 and modulo their number. */
    public void select(int index) {
        path = index % controllers.length;
    }

    public byte[] read(int namespace, long block, int bytes)
            throws IOException, InterruptedException {
        return execute(controller -> controller.read(namespace, block, bytes));
    }

    /** Writes up to 8 KiB. After an exception the outcome is unknown. */
    public void write(int namespace, long block, byte[] data)
            throws IOException, InterruptedException {
        execute(controller -> {
            controller.write(namespace, block, data);
            return data;
        });
    }

    /**
     * @throws NvmeError for a status that a host would pass on to the application
     * @throws IOException if no path served it within {@link MultipathOptions#giveUp}
     */
    private <T> T execute(Command<T> command) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeouts.giveUp().toNanos();
        FailedAttempts attempts = FailedAttempts.begin();
        while (true) {
            boolean isConnected = false;
            IOException failure;
            try {
                NvmeController controller = controller();
                isConnected = true;
                return command.run(controller);
            } catch (IOException e) {
                failure = e;
            }
            attempts.add(path, (isConnected ? "" : "connect: ") + failure.getMessage());
            if (!isConnected || !(failure instanceof NvmeError error)) {
                abandon(path);
            } else if (!error.isRetryable()) {
                throw error;
            }
            select(path + 1);
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(
                        "not served in %s, last: %s".formatted(timeouts.giveUp(), failure));
            }
            Thread.sleep(RETRY_DELAY);
        }
    }

    private NvmeController controller() throws IOException {
        if (controllers[path] == null) {
            controllers[path] =
                    new NvmeController(
                            ports.get(path),
                            subsystem,
                            host,
                            timeouts.command(),
                            timeouts.keepAlive());
            controllers[path].startAdminTraffic(requestsEvents);
        }
        return controllers[path];
    }

    private void abandon(int index) throws IOException {
        NvmeController controller = controllers[index];
        controllers[index] = null;
        if (controller != null) {
            controller.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (int index = 0; index < controllers.length; index++) {
            abandon(index);
        }
    }
}
