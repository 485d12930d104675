package io.ashlar.nvme;

import io.ashlar.common.crypt.Nonces;
import io.ashlar.nvme.command.IdentifyController;
import io.ashlar.nvme.command.TransportType;
import io.ashlar.nvme.controller.ControllerLimits;
import io.ashlar.nvme.controller.Controllers;
import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.nvme.transport.NvmeServer;
import io.ashlar.nvme.transport.verbs.RdmaServer;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.VolumeService;
import io.ashlar.volume.memory.MemoryBudget;
import io.ashlar.volume.transport.ConnectionSlots;
import io.ashlar.volume.transport.FrontEndServer;
import io.ashlar.volume.transport.TransportLoops;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node's NVMe over Fabrics target, serving the volumes of a {@link VolumeService}. Safe for use
 * by any thread.
 */
public final class NvmeTarget implements AutoCloseable {
    private static final int QUEUE_ENTRIES_MAX = 128;

    /** Queues are accepted by the event loops in turn, so a controller uses up to this many. */
    private static final int QUEUES_MAX = 4;

    /** Controllers that must fit: 256 hosts on two fabrics. */
    private static final int CONTROLLERS = 512;

    private static final int CAPSULE_BYTES_MAX = 8 * 1024;

    /** Smaller than over TCP, because each entry pins a receive buffer for a whole capsule. */
    private static final int RDMA_QUEUE_ENTRIES_MAX = 64;

    private static final int RDMA_CAPSULE_BYTES_MAX = 4 * 1024;

    /** MAXH2CDATA covers the largest command: Linux 5.10 answers any R2T with a single PDU. */
    private static final int TRANSFER_BYTES_MAX = 4096 << IdentifyController.MDTS;

    private static final int CONNECT_SECONDS = 10;
    private static final String REVISION = "0.1";

    private final FrontEndServer queues;
    private final FrontEndServer discovery;
    private final @Nullable RdmaServer rdma;
    private final Controllers controllers;

    private NvmeTarget(
            FrontEndServer queues,
            FrontEndServer discovery,
            @Nullable RdmaServer rdma,
            Controllers controllers) {
        this.queues = queues;
        this.discovery = discovery;
        this.rdma = rdma;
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
        Controllers controllers = new Controllers();
        Function<TransportType, TargetContext> context =
                transport ->
                        new TargetContext(
                                transport,
                                config.subsystem(),
                                REVISION,
                                volumes,
                                limits(config, transport),
                                controllers,
                                budget,
                                Nonces.system());
        TargetContext target = context.apply(TransportType.TCP);
        ConnectionSlots places = places(config.connectionsMax());
        ConnectionSlots halfOpen = places(Math.max(1, config.connectionsMax() / 2));
        FrontEndServer queues =
                NvmeServer.start(loops, config.portals(), target, false, places, halfOpen);
        FrontEndServer discovery = null;
        try {
            discovery = NvmeServer.start(loops, config.discovery(), target, true, places, halfOpen);
            RdmaServer rdma =
                    config.rdmaPortals().isEmpty()
                            ? null
                            : RdmaServer.start(
                                    loops,
                                    config.rdmaPortals(),
                                    context.apply(TransportType.RDMA),
                                    places);
            return new NvmeTarget(queues, discovery, rdma, controllers);
        } catch (IllegalStateException e) {
            if (discovery != null) {
                discovery.close();
            }
            queues.close();
            throw e;
        }
    }

    /** Why this machine cannot serve NVMe over RDMA, with the remedy; empty if it can. */
    public static Optional<String> rdmaProblem() {
        return RdmaServer.problem();
    }

    private static ControllerLimits limits(NvmeTargetConfig config, TransportType transport) {
        boolean isRdma = transport == TransportType.RDMA;
        return new ControllerLimits(
                isRdma ? RDMA_QUEUE_ENTRIES_MAX : QUEUE_ENTRIES_MAX,
                // Each also has an admin queue, and perhaps one for discovery.
                Math.clamp(config.connectionsMax() / CONTROLLERS - 2, 1, QUEUES_MAX),
                isRdma ? RDMA_CAPSULE_BYTES_MAX : CAPSULE_BYTES_MAX,
                TRANSFER_BYTES_MAX,
                config.inFlightBytesMax(),
                CONNECT_SECONDS);
    }

    private static ConnectionSlots places(int max) {
        return new ConnectionSlots(max, Math.max(1, max * 3 / 4));
    }

    /** Where queues are served; a port is the real one if 0 was configured. */
    public List<InetSocketAddress> portals() {
        return queues.addresses();
    }

    /** Where discovery is served. */
    public List<InetSocketAddress> discoveryAddresses() {
        return discovery.addresses();
    }

    /** The number of open controllers, including discovery controllers. */
    public int controllerCount() {
        return controllers.size();
    }

    /** The open I/O controllers, in no order. */
    public List<AssociationId> associations() {
        return controllers.associations(EnumSet.allOf(TransportType.class));
    }

    /** Those of {@link #associations} that use RDMA. */
    public List<AssociationId> rdmaAssociations() {
        return controllers.associations(EnumSet.of(TransportType.RDMA));
    }

    /** Stops listening and ends all controllers. The event loops keep running. */
    @Override
    public void close() {
        if (rdma != null) {
            rdma.close();
        }
        discovery.close();
        queues.close();
    }
}
