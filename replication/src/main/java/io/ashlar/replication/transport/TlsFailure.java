package io.ashlar.replication.transport;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertificateException;
import java.util.Locale;
import javax.net.ssl.SSLException;

/** Turns the errors of BoringSSL and the JDK into messages for operators. */
final class TlsFailure {
    private TlsFailure() {}

    static String describe(SSLException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException refusal) {
                return "TLS: " + refusal.getMessage();
            }
        }
        String text = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        if (failure instanceof NotSslRecordException || text.contains("wrong_version_number")) {
            return "the peer does not use TLS; if it is a node, run 'ashlar node enroll' on it";
        }
        if (text.contains("did_not_return_a_certificate") || text.contains("empty client cert")) {
            return "TLS: the peer has no certificate";
        }
        if (text.contains("alert")) {
            return "TLS: the peer refused the handshake; its log says why";
        }
        return "TLS: " + failure.getMessage();
    }
}
