package io.ashlar.nvme.transport;

import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.volume.transport.ConnectionSlots;
import io.ashlar.volume.transport.FrontEndServer;
import io.ashlar.volume.transport.TransportLoops;
import java.net.InetSocketAddress;
import java.util.List;

/** Starts the listeners of an NVMe/TCP target. */
public final class NvmeServer {
    private static final int BACKLOG = 1024;

    private NvmeServer() {}

    /**
     * Binds all addresses.
     *
     * @param isForDiscovery whether these addresses serve discovery only
     * @param all limits all NVMe connections of the node
     * @param halfOpen limits those that have not completed Connect and authentication
     * @throws IllegalStateException if an address cannot be bound; the message has the remedy
     */
    public static FrontEndServer start(
            TransportLoops loops,
            List<InetSocketAddress> addresses,
            TargetContext target,
            boolean isForDiscovery,
            ConnectionSlots all,
            ConnectionSlots halfOpen) {
        FrontEndServer.Handlers handlers =
                (channel, onConnected) ->
                        new ConnectionHandler(target, channel, isForDiscovery, onConnected);
        return FrontEndServer.start(
                loops,
                addresses,
                new FrontEndServer.Protocol("NVMe", BACKLOG, all, halfOpen, handlers));
    }
}
