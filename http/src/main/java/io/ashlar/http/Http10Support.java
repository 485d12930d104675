package io.ashlar.http;

import io.ashlar.http.contract.ClientInput;
import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataReader;
import io.helidon.common.buffers.DataWriter;
import io.helidon.common.concurrency.limits.Limit;
import io.helidon.common.socket.HelidonSocket;
import io.helidon.common.socket.PeerInfo;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.ListenerContext;
import io.helidon.webserver.ProxyProtocolData;
import io.helidon.webserver.Router;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.spi.ServerConnectionSelector;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Adds HTTP/1.0, which nginx uses for upstreams and many monitors use; Helidon supports only
 * HTTP/1.1. Such a request is rewritten to HTTP/1.1 with {@code Connection: close}, which is
 * equivalent (RFC 9112, appendix C.2.2). That connection is closed right after the response,
 * because some clients read until end of stream.
 */
final class Http10Support implements ServerConnectionSelector {
    private static final String OLD = " HTTP/1.0";
    private static final String NEW = " HTTP/1.1";

    /** Longer request heads pass unchanged; the server rejects them. */
    private static final int HEAD_BYTES_MAX = 16 << 10;

    private final ServerConnectionSelector http =
            Http1ConnectionSelector.builder().config(Http1Config.create()).build();

    @Override
    public int bytesToIdentifyConnection() {
        return http.bytesToIdentifyConnection();
    }

    @Override
    public Support supports(BufferData data) {
        return Support.SUPPORTED;
    }

    @Override
    public Set<String> supportedApplicationProtocols() {
        return http.supportedApplicationProtocols();
    }

    @Override
    public ServerConnection connection(ConnectionContext context) {
        ClientInput input = new ClientInput(context.dataReader());
        return new WithInput(http.connection(new Translated(context, input)), input);
    }

    /** A connection whose handlers can reach its {@link ClientInput}. */
    private record WithInput(ServerConnection connection, ClientInput input)
            implements ServerConnection {
        @Override
        public void handle(Limit limit) throws InterruptedException {
            ScopedValue.where(ClientInput.CURRENT, input)
                    .call(() -> {
                        connection.handle(limit);
                        return null;
                    });
        }

        @Override
        public Duration idleTime() {
            return connection.idleTime();
        }

        @Override
        public void close(boolean interrupt) {
            connection.close(interrupt);
        }
    }

    /**
     * The first bytes of a connection, after rewriting.
     *
     * @param bytes passed to the server first
     * @param left how many more bytes to read before signalling end of stream
     */
    record Beginning(byte[] bytes, long left) {}

    /** Null if more of the head is needed. */
    static @Nullable Beginning translate(byte[] head, String host) {
        String text = new String(head, StandardCharsets.ISO_8859_1);
        List<String> lines = new ArrayList<>();
        int at = 0;
        while (true) {
            int next = text.indexOf('\n', at);
            if (next < 0) {
                return head.length < HEAD_BYTES_MAX ? null : new Beginning(head, Long.MAX_VALUE);
            }
            String line = text.substring(at, next).stripTrailing();
            at = next + 1;
            if (line.isEmpty()) {
                break;
            }
            lines.add(line);
        }
        boolean isOld = !lines.isEmpty() && lines.getFirst().endsWith(OLD);
        boolean isLast = isOld || lines.stream().anyMatch(Http10Support::isClose);
        if (!isLast || lines.stream().anyMatch(line -> isNamed(line, "transfer-encoding"))) {
            return new Beginning(head, Long.MAX_VALUE);
        }
        long left = bodyBytes(lines) - (head.length - at);
        if (!isOld) {
            return new Beginning(head, left);
        }
        String first = lines.removeFirst();
        lines.removeIf(line -> isNamed(line, "connection") || isNamed(line, "keep-alive"));
        if (lines.stream().noneMatch(line -> isNamed(line, "host"))) {
            lines.add("Host: " + host);
        }
        lines.add("Connection: close");
        lines.addFirst(first.substring(0, first.length() - OLD.length()) + NEW);
        var out = new ByteArrayOutputStream();
        out.writeBytes(
                (String.join("\r\n", lines) + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1));
        out.write(head, at, head.length - at); // the part of the body that has arrived
        return new Beginning(out.toByteArray(), left);
    }

    private static boolean isClose(String line) {
        return isNamed(line, "connection") && line.toLowerCase(Locale.ROOT).contains("close");
    }

    /** The Content-Length; the server rejects a malformed one. */
    private static long bodyBytes(List<String> lines) {
        return lines.stream()
                .filter(line -> isNamed(line, "content-length"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .filter(text -> text.matches("[0-9]{1,18}"))
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(0);
    }

    private static boolean isNamed(String line, String header) {
        return line.toLowerCase(Locale.ROOT).startsWith(header + ":");
    }

    /** A connection whose first request may be HTTP/1.0. */
    private static final class Translated implements ConnectionContext {
        private final ConnectionContext plain;
        private final ClientInput input;
        private final DataReader reader;
        private boolean hasBegun;
        private long left = Long.MAX_VALUE;

        Translated(ConnectionContext plain, ClientInput input) {
            this.plain = plain;
            this.input = input;
            this.reader = DataReader.create(this::next);
        }

        /** Null at end of stream, and after a request with {@code Connection: close}. */
        private byte @Nullable [] next() {
            if (left <= 0) {
                return null;
            }
            byte[] bytes = input.read();
            while (!hasBegun) {
                Beginning beginning = translate(bytes, host());
                if (beginning != null) {
                    hasBegun = true;
                    left = beginning.left();
                    return beginning.bytes();
                }
                byte[] more = input.read();
                int before = bytes.length;
                bytes = Arrays.copyOf(bytes, before + more.length);
                System.arraycopy(more, 0, bytes, before, more.length);
            }
            left -= left == Long.MAX_VALUE ? 0 : bytes.length;
            return bytes;
        }

        private String host() {
            String address = plain.localPeer().host();
            return (address.indexOf(':') >= 0 ? "[" + address + "]" : address)
                    + ":"
                    + plain.localPeer().port();
        }

        @Override
        public DataReader dataReader() {
            return reader;
        }

        @Override
        public ListenerContext listenerContext() {
            return plain.listenerContext();
        }

        @Override
        public ExecutorService executor() {
            return plain.executor();
        }

        @Override
        public DataWriter dataWriter() {
            return plain.dataWriter();
        }

        @Override
        public Router router() {
            return plain.router();
        }

        @Override
        public Optional<ProxyProtocolData> proxyProtocolData() {
            return plain.proxyProtocolData();
        }

        @Override
        public HelidonSocket serverSocket() {
            return plain.serverSocket();
        }

        @Override
        public PeerInfo remotePeer() {
            return plain.remotePeer();
        }

        @Override
        public PeerInfo localPeer() {
            return plain.localPeer();
        }

        @Override
        public boolean isSecure() {
            return plain.isSecure();
        }

        @Override
        public String socketId() {
            return plain.socketId();
        }

        @Override
        public String childSocketId() {
            return plain.childSocketId();
        }
    }
}
