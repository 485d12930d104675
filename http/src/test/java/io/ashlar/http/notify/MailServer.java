package io.ashlar.http.notify;

import io.ashlar.common.NodeId;
import io.ashlar.security.CertificateAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.subethamail.smtp.AuthenticationHandler;
import org.subethamail.smtp.AuthenticationHandlerFactory;
import org.subethamail.smtp.MessageContext;
import org.subethamail.smtp.MessageHandler;
import org.subethamail.smtp.RejectException;
import org.subethamail.smtp.server.SMTPServer;
import org.subethamail.smtp.server.Session;

/** An SMTP server on loopback, with STARTTLS and logins by XOAUTH2. */
final class MailServer implements AutoCloseable {
    static final String TOKEN = "valid-token";
    private static final CertificateAuthority AUTHORITY =
            CertificateAuthority.create(new UUID(1, 1), Instant.now());
    private static final SSLContext TLS = tls();

    /** The recipient of each accepted mail. */
    final List<String> recipients = new CopyOnWriteArrayList<>();

    final List<String> logins = new CopyOnWriteArrayList<>();

    /** The reply codes with which recipients are refused. */
    final Map<String, Integer> refusals = new ConcurrentHashMap<>();

    volatile String lastMail = "";
    volatile Duration delay = Duration.ZERO;

    /** It keeps a mail, and then closes the connection without a reply. */
    volatile boolean hangsUp;

    private final SMTPServer server;

    MailServer() {
        server =
                SMTPServer.port(0)
                        .bindAddress(InetAddress.getLoopbackAddress())
                        .hostName("localhost")
                        .enableTLS()
                        .startTlsSocketFactory(TLS)
                        .authenticationHandlerFactory(new Logins())
                        .messageHandlerFactory(Transaction::new)
                        .build();
        server.start();
    }

    private static SSLContext tls() {
        try {
            return newTls();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static SSLContext newTls() throws GeneralSecurityException, IOException {
        KeyPair pair = CertificateAuthority.newKeyPair();
        var subject =
                new CertificateAuthority.Subject(
                        new UUID(1, 1), new NodeId(1), pair.getPublic(), List.of("127.0.0.1"));
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "server",
                pair.getPrivate(),
                new char[0],
                new Certificate[] {AUTHORITY.issue(subject, Instant.now(), Duration.ofDays(1))});
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        return tls;
    }

    String url() {
        return "smtp://127.0.0.1:" + server.getPortAllocated();
    }

    /** The field of a channel that trusts this server. */
    String trust() throws GeneralSecurityException {
        return "'caCertificates': '-----BEGIN CERTIFICATE-----\\n%s\\n-----END CERTIFICATE-----\\n'"
                .formatted(
                        Base64.getEncoder().encodeToString(AUTHORITY.certificate().getEncoded()));
    }

    @Override
    public void close() {
        server.stop();
    }

    private final class Transaction implements MessageHandler {
        private final MessageContext context;
        private final List<String> accepted = new ArrayList<>();

        Transaction(MessageContext context) {
            this.context = context;
        }

        @Override
        public void from(String sender) {}

        @Override
        public void recipient(String address) throws RejectException {
            Integer code = refusals.get(address);
            if (code != null) {
                throw new RejectException(code, "not this one");
            }
            accepted.add(address);
        }

        @Override
        public String data(InputStream data) throws IOException {
            lastMail = new String(data.readAllBytes(), StandardCharsets.UTF_8);
            recipients.addAll(accepted);
            if (hangsUp) {
                ((Session) context).quit();
            }
            try {
                Thread.sleep(delay);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return null;
        }

        @Override
        public void done() {}
    }

    private final class Logins implements AuthenticationHandlerFactory, AuthenticationHandler {
        @Override
        public List<String> getAuthenticationMechanisms() {
            return List.of("LOGIN", "XOAUTH2");
        }

        @Override
        public AuthenticationHandler create() {
            return this;
        }

        @Override
        public Optional<String> auth(String line, MessageContext context) throws RejectException {
            String prefix = "AUTH XOAUTH2 ";
            String login =
                    line.startsWith(prefix)
                            ? new String(
                                    Base64.getDecoder().decode(line.substring(prefix.length())),
                                    StandardCharsets.UTF_8)
                            : "";
            if (!login.contains("auth=Bearer " + TOKEN)) {
                throw new RejectException(535, "5.7.3 Authentication unsuccessful");
            }
            logins.add(login);
            return Optional.empty();
        }

        @Override
        public Object getIdentity() {
            return "user";
        }
    }
}
