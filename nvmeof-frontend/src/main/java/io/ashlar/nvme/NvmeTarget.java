package io.ashlar.nvme;

import io.ashlar.nvme.controller.ControllerLimits;
import io.ashlar.nvme.controller.Controllers;
import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.nvme.transport.NvmeServer;
import io.ashlar.volume.MemoryBudget;
import io.ashlar.volume.VolumeService;
import io.ashlar.volume.transport.Places;
import io.ashlar.volume.transport.TransportLoops;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A node's NVMe/TCP target, serving the volumes of a {@link VolumeService}. Safe for use by any
 * thread.
 */
public final class NvmeTarget implements AutoCloseable {
    private static final int QUEUE_ENTRIES_MAX = 128;
    private static final int QUEUES_MAX = 64;
    private static final int CAPSULE_BYTES_MAX = 8 * 1024;
    private static final int TRANSFER_BYTES_MAX = 256 * 1024;
    private static final int CONNECT_SECONDS = 10;
    private static final int HALF_OPEN_MAX = 256;
    private static final String REVISION = "0.1";

    private final NvmeServer queues;
    private final NvmeServer discovery;
    private final Controllers controllers;

    private NvmeTarget(NvmeServer queues, NvmeServer discovery, Controllers controllers) {
        this.queues = queues;
        this.discovery = discovery;
        this.controllers = controllers;
    }

    /**
     * Binds all ports and serves; hosts are refused as long as the volumes are not ready.
     *
     * @param budget of all front ends of the node
     * @throws IllegalStateException if an address cannot be bound; the message names it and says
     *     what to do
     */
    public static NvmeTarget start(
            NvmeTargetConfig config,
            VolumeService volumes,
            MemoryBudget budget,
            TransportLoops loops) {
        Controllers controllers = new Controllers(volumes.localNode());
        TargetContext target =
                new TargetContext(
                        config.subsystem(),
                        REVISION,
                        volumes,
                        new ControllerLimits(
                                QUEUE_ENTRIES_MAX,
                                QUEUES_MAX,
                                CAPSULE_BYTES_MAX,
                                TRANSFER_BYTES_MAX,
                                config.inFlightBytesMax(),
                                CONNECT_SECONDS),
                        controllers,
                        budget);
        Places places =
                new Places(config.connectionsMax(), Math.max(1, config.connectionsMax() * 3 / 4));
        Places halfOpen = new Places(HALF_OPEN_MAX, HALF_OPEN_MAX / 2);
        NvmeServer queues =
                NvmeServer.start(loops, config.portals(), target, false, places, halfOpen);
        try {
            return new NvmeTarget(
                    queues,
                    NvmeServer.start(loops, config.discovery(), target, true, places, halfOpen),
                    controllers);
        } catch (IllegalStateException e) {
            queues.close();
            throw e;
        }
    }

    /** Where queues are served; a port is the real one if 0 was configured. */
    public List<InetSocketAddress> portals() {
        return queues.addresses();
    }

    /** The same for discovery. */
    public List<InetSocketAddress> discoveryAddresses() {
        return discovery.addresses();
    }

    /** Controllers that hosts have now, those for discovery included. */
    public int controllerCount() {
        return controllers.size();
    }

    /** Stops listening and ends all controllers. The loops go on. */
    @Override
    public void close() {
        discovery.close();
        queues.close();
    }
}
