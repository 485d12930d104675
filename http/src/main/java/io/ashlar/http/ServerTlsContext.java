package io.ashlar.http;

import io.ashlar.security.ClusterTrust;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A context whose server sockets speak only TLS 1.3 and ask for a client certificate. Helidon 4.5
 * ignores these settings on blocking sockets, and its NIO sockets look up each client's name in DNS
 * before the handshake, which would make nodes look down whenever DNS is slow.
 */
final class ServerTlsContext extends SSLContext {
    ServerTlsContext(SSLContext plain) {
        super(new Spi(plain), plain.getProvider(), plain.getProtocol());
    }

    private static final class Spi extends SSLContextSpi {
        private final SSLContext plain;

        Spi(SSLContext plain) {
            this.plain = plain;
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return new AcceptedSockets(plain.getSocketFactory());
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
            throw new UnsupportedOperationException("the context is initialized");
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return plain.getServerSocketFactory();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return plain.createSSLEngine();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return plain.createSSLEngine(host, port);
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return plain.getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return plain.getClientSessionContext();
        }
    }

    /** Only wraps connections that a server has accepted. */
    private static final class AcceptedSockets extends SSLSocketFactory {
        private static final int READ_BYTES = 128 << 10;

        private final SSLSocketFactory plain;

        AcceptedSockets(SSLSocketFactory plain) {
            this.plain = plain;
        }

        @Override
        public Socket createSocket(
                Socket accepted, @Nullable InputStream consumed, boolean autoClose)
                throws IOException {
            // Helidon 4.5 passes false and then closes only the TLS socket, which leaks the other.
            SSLSocket socket =
                    (SSLSocket)
                            plain.createSocket(
                                    accepted,
                                    consumed == null ? buffered(accepted) : consumed,
                                    true);
            socket.setEnabledProtocols(new String[] {ClusterTrust.PROTOCOL});
            socket.setWantClientAuth(true);
            return socket;
        }

        /**
         * The TLS socket reads this stream first. It would make two system calls for each record.
         */
        private static InputStream buffered(Socket accepted) throws IOException {
            return new BufferedInputStream(accepted.getInputStream(), READ_BYTES) {
                @Override
                public void close() {
                    // Called at its end, when a response may still be due.
                }
            };
        }

        @Override
        public String[] getDefaultCipherSuites() {
            return plain.getDefaultCipherSuites();
        }

        @Override
        public String[] getSupportedCipherSuites() {
            return plain.getSupportedCipherSuites();
        }

        @Override
        public Socket createSocket(Socket socket, String host, int port, boolean autoClose) {
            throw forServersOnly();
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw forServersOnly();
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) {
            throw forServersOnly();
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            throw forServersOnly();
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
            throw forServersOnly();
        }

        private static UnsupportedOperationException forServersOnly() {
            return new UnsupportedOperationException("this context makes no client sockets");
        }
    }
}
