package io.ashlar.cli.client;

import io.ashlar.common.Reason;
import io.ashlar.security.ClusterTrust;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/** Recognizes a request that failed because client and node disagree about TLS. */
final class ConnectionFailure {
    private static final int PROBE_MILLIS = 2000;

    /** Carries the result of {@link #mismatch}; other nodes may still answer. */
    static final class Mismatch extends IOException {
        Mismatch(String problem) {
            super(problem);
        }
    }

    private ConnectionFailure() {}

    /** The problem with its remedy; empty for any other failure. The node has changed nothing. */
    static Optional<String> mismatch(URI node, IOException failure) {
        if (failure instanceof ConnectException || failure instanceof HttpTimeoutException) {
            return Optional.empty();
        }
        if (node.getScheme().equals("http")) {
            return speaksTls(node)
                    ? Optional.of(
                            node.getAuthority()
                                    + " belongs to a secure cluster, and needs HTTPS and a token;"
                                    + " run 'ashlar login', or add --local as root on a node")
                    : Optional.empty();
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException refusal) {
                return Optional.of(
                        refusal.getCause() == null
                                ? node + " is not trusted: " + refusal.getMessage()
                                : node
                                        + " has an unknown CA; run 'ashlar login', or set ASHLAR_CA");
            }
        }
        return failure instanceof SSLException && Reason.of(failure).contains("plaintext")
                ? Optional.of(
                        node.getAuthority()
                                + " does not use TLS; for an open cluster, write its address with"
                                + " http://")
                : Optional.empty();
    }

    /** Whether the port answers a TLS handshake with a certificate. Nothing else is sent. */
    private static boolean speaksTls(URI node) {
        AtomicBoolean hasCertificate = new AtomicBoolean();
        var nobody = ClusterTrust.pinned("").reporting(_ -> hasCertificate.set(true));
        try (Socket socket = nobody.context().getSocketFactory().createSocket()) {
            int port = node.getPort() < 0 ? 80 : node.getPort();
            socket.connect(new InetSocketAddress(node.getHost(), port), PROBE_MILLIS);
            socket.setSoTimeout(PROBE_MILLIS);
            ((SSLSocket) socket).startHandshake();
        } catch (IOException _) {
            // It always fails, since no CA is trusted.
        }
        return hasCertificate.get();
    }
}
