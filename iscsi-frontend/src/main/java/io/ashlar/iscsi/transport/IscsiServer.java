package io.ashlar.iscsi.transport;

import io.ashlar.iscsi.session.ConnectionMachine.Event;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.volume.transport.ConnectionSlots;
import io.ashlar.volume.transport.FrontEndServer;
import io.ashlar.volume.transport.TransportLoops;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The listening sockets and open connections of an iSCSI target. Thread-safe. */
public final class IscsiServer {
    private static final int BACKLOG = 256;

    /** How long initiators have to log out when the node stops; short, as it delays the stop. */
    private static final int LOGOUT_SECONDS = 2;

    private final FrontEndServer server;

    private IscsiServer(FrontEndServer server) {
        this.server = server;
    }

    /**
     * Binds all addresses, which share the limits.
     *
     * @param connectionsMax open connections; one source may use three quarters of them
     * @param halfOpenMax connections in login; further ones are closed
     * @param halfOpenPerSourceMax connections in login from one address
     * @throws IllegalStateException if an address cannot be bound; the message has the remedy
     */
    public static IscsiServer start(
            TransportLoops loops,
            List<InetSocketAddress> addresses,
            TargetContext target,
            int connectionsMax,
            int halfOpenMax,
            int halfOpenPerSourceMax) {
        FrontEndServer.Protocol protocol =
                new FrontEndServer.Protocol(
                        "iSCSI",
                        BACKLOG,
                        new ConnectionSlots(connectionsMax, Math.max(1, connectionsMax * 3 / 4)),
                        new ConnectionSlots(halfOpenMax, halfOpenPerSourceMax),
                        (_, onPastLogin) -> new Arrival(target, onPastLogin));
        return new IscsiServer(FrontEndServer.start(loops, addresses, protocol));
    }

    /** The bound addresses, with their ports. */
    public List<InetSocketAddress> addresses() {
        return server.addresses();
    }

    /**
     * Stops listening, requests a logout from all initiators, and waits up to {@link
     * #LOGOUT_SECONDS} for them; then closes the remaining connections.
     */
    public void close() {
        close(LOGOUT_SECONDS);
    }

    void close(int logoutSeconds) {
        server.drain(
                new Event.LogoutWanted(logoutSeconds), TimeUnit.SECONDS.toMillis(logoutSeconds));
        server.close();
    }
}
