package io.ashlar.replication.transport;

import io.ashlar.common.NodeId;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.Membership;
import io.ashlar.security.NodeIdentity;
import io.ashlar.security.PeerTls;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mutual TLS 1.3 for both lanes, with BoringSSL where it loads and the JDK's otherwise.
 *
 * <p>If both ends of a data connection have turned encryption off, they agree on that by ALPN, and
 * leave TLS after the HelloAck. The accepting end then sends nothing until the first plain frame
 * arrives, so that no read holds both a TLS record and a plain frame.
 */
public final class TransportTls {
    private static final Logger LOG = LoggerFactory.getLogger(TransportTls.class);
    private static final String ENCRYPTED = "ashlar";
    private static final String AUTHENTICATED_ONLY = "ashlar-plain";

    /** How long a close waits for a peer that does not read. */
    private static final long CLOSE_MILLIS_MAX = 100;

    private record Contexts(SslContext accepting, SslContext connecting) {}

    private final Membership membership;
    private final Contexts liveness;
    private final Contexts data;

    /**
     * Loads the TLS library.
     *
     * @param encryptsData false offers peers a data lane that is authenticated but not encrypted
     */
    public TransportTls(PeerTls tls, boolean encryptsData) {
        if (!OpenSsl.isAvailable()) {
            LOG.warn(
                    "BoringSSL does not load, so TLS costs more CPU time: {}",
                    String.valueOf(OpenSsl.unavailabilityCause()));
        }
        this.membership = tls.membership();
        this.liveness = contexts(tls, List.of(ENCRYPTED));
        this.data = encryptsData ? liveness : contexts(tls, List.of(AUTHENTICATED_ONLY, ENCRYPTED));
    }

    private static Contexts contexts(PeerTls tls, List<String> protocols) {
        return new Contexts(
                build(
                        SslContextBuilder.forServer(tls.keys()).clientAuth(ClientAuth.REQUIRE),
                        tls,
                        protocols),
                build(SslContextBuilder.forClient().keyManager(tls.keys()), tls, protocols));
    }

    private static SslContext build(
            SslContextBuilder builder, PeerTls tls, List<String> protocols) {
        var alpn =
                new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        protocols);
        try {
            return builder.sslProvider(
                            OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK)
                    .protocols(ClusterTrust.PROTOCOL)
                    .trustManager(tls.trust())
                    .endpointIdentificationAlgorithm(null) // the node's id is checked instead
                    .applicationProtocolConfig(alpn)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    /** Puts TLS in front of a new channel's handlers. */
    Session secure(Channel channel, Lane lane, boolean isAccepting) {
        Contexts contexts = lane == Lane.DATA ? data : liveness;
        SslHandler handler =
                (isAccepting ? contexts.accepting : contexts.connecting)
                        .newHandler(channel.alloc());
        handler.setHandshakeTimeoutMillis(0); // FrameDecoder times the whole handshake
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_MILLIS_MAX);
        channel.pipeline().addFirst(handler);
        return new Session(channel, handler);
    }

    /** TLS on one connection. Belongs to the connection's event loop. */
    final class Session {
        private final Channel channel;
        private final SslHandler handler;
        private Optional<NodeIdentity> peer = Optional.empty();
        private boolean isEncrypting = true;

        private Session(Channel channel, SslHandler handler) {
            this.channel = channel;
            this.handler = handler;
        }

        /**
         * Returns why the peer may not act as {@code node}, or empty. Call it after a frame has
         * arrived.
         */
        Optional<String> authorize(NodeId node) {
            peer = NodeIdentity.ofPeer(handler.engine().getSession());
            if (peer.isEmpty()) {
                return Optional.of("it has no node certificate");
            }
            NodeId certified = peer.get().node();
            if (!certified.equals(node)) {
                return Optional.of(
                        "node %s has the certificate of node %s; run 'ashlar node enroll' on it"
                                .formatted(node.value(), certified.value()));
            }
            return revocation();
        }

        /** Returns why a previously authorized peer has been revoked, or empty. */
        Optional<String> revocation() {
            return peer.flatMap(membership::refusal);
        }

        /** Leaves TLS if both ends have agreed to. Returns whether it did. */
        boolean stopEncryptingIfAgreed() {
            if (AUTHENTICATED_ONLY.equals(handler.applicationProtocol())) {
                isEncrypting = false;
                channel.pipeline().remove(handler);
            }
            return !isEncrypting;
        }

        boolean isEncrypting() {
            return isEncrypting;
        }
    }
}
