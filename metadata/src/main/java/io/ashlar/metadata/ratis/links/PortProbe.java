package io.ashlar.metadata.ratis.links;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;

/**
 * Tests one peer's port with a TCP handshake. Neither one lost packet nor a failed name lookup
 * makes the port count as blocked, since established connections survive both. Used by one thread.
 */
final class PortProbe {
    /** One for each attempt, because TCP would repeat a lost SYN only after a second. */
    private static final List<Integer> TIMEOUTS_MILLIS = List.of(100, 400);

    interface Resolver {
        InetAddress resolve(String host) throws UnknownHostException;
    }

    interface Handshake {
        void complete(InetSocketAddress address, int timeoutMillis) throws IOException;
    }

    private final Resolver resolver;
    private final Handshake handshake;
    private String lastHost = "";
    private InetAddress lastResolved = InetAddress.getLoopbackAddress();

    PortProbe() {
        this(InetAddress::getByName, PortProbe::connect);
    }

    PortProbe(Resolver resolver, Handshake handshake) {
        this.resolver = resolver;
        this.handshake = handshake;
    }

    boolean accepts(String address) {
        try {
            Address parsed = Address.parse(address);
            return accepts(new InetSocketAddress(resolve(parsed.host()), parsed.port()));
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    private boolean accepts(InetSocketAddress address) throws IOException {
        for (int timeoutMillis : TIMEOUTS_MILLIS) {
            try {
                handshake.complete(address, timeoutMillis);
                return true;
            } catch (SocketTimeoutException _) {
                // Try again.
            }
        }
        return false;
    }

    private InetAddress resolve(String host) throws UnknownHostException {
        try {
            lastResolved = resolver.resolve(host);
            lastHost = host;
        } catch (UnknownHostException e) {
            if (!host.equals(lastHost)) {
                throw e;
            }
        }
        return lastResolved;
    }

    static void connect(InetSocketAddress address, int timeoutMillis) throws IOException {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.setSoLinger(true, 0); // close with a reset, so that the peer never accepts it
            socket.connect(address, timeoutMillis);
        }
    }
}
