package io.ashlar.systemtests.administration;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.subethamail.smtp.auth.EasyAuthenticationHandlerFactory;
import org.subethamail.smtp.auth.LoginFailedException;
import org.subethamail.smtp.server.SMTPServer;

/** E-mail through an SMTP server that requires STARTTLS and a login. */
@Tag("interfaces")
@Tag("needs.qemu-utils")
@Tag("needs.qemu-block-extra")
final class NotificationIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int PORTS = Integer.getInteger("ashlar.portOffset", 0);
    private static final String PASSWORD = "correct-horse";

    @TempDir private Path files;
    private final List<String> mails = new CopyOnWriteArrayList<>();

    @Test
    void aKilledLeaderAndAFullPoolEachCauseOneMailAndOneWhenResolved() throws Exception {
        SMTPServer server = server();
        server.start();
        var cluster =
                new DevCluster(
                        Path.of(System.getProperty("ashlar.home")),
                        files.resolve("dev"),
                        PORTS + 300,
                        List.of("--devices", "1", "--device-size", "512MiB", "--heap", "512m"),
                        Map.of());
        try (cluster) {
            cluster.start();
            cluster.awaitHealthy();
            setChannel(cluster, "wrong");
            assertThat(cluster.ashlar(1, "notify", "test", "ops").errors())
                    .contains("not delivered");
            setChannel(cluster, PASSWORD);
            cluster.ashlar(1, "notify", "test", "ops").orThrow();
            expect("this is a test");
            assertThat(
                            cluster.ashlar(1, "notify", "list").output()
                                    + cluster.api(1).get("/v1/audit"))
                    .contains("ops@example.com")
                    .doesNotContain(PASSWORD);

            int leader = cluster.api(1).get("/v1/status").path("leader").asInt();
            cluster.killNode(leader);
            expect("WARNING NODE_DOWN");
            cluster.startNode(leader);
            expect("RESOLVED NODE_DOWN");

            String url = cluster.url(1, cluster.volume("big", "1GiB"));
            assertThat(
                            Program.run(
                                            TIMEOUT,
                                            "qemu-io",
                                            "-f",
                                            "raw",
                                            "-c",
                                            "write -P 7 0 1G",
                                            url)
                                    .exitCode())
                    .isNotZero();
            expect("FULL");
            cluster.ashlar(1, "volume", "delete", "big", "--now", "--yes").orThrow();
            expect("RESOLVED DEVICE_");
            cluster.ashlar(1, "notify", "delete", "ops").orThrow();
        } finally {
            server.stop();
        }
    }

    private void setChannel(DevCluster cluster, String password) throws Exception {
        cluster.ashlar(
                        1,
                        "notify",
                        "set",
                        "ops",
                        "smtp://127.0.0.1:" + (PORTS + 2587),
                        "--from=ashlar@example.com",
                        "--to=ops@example.com",
                        "--user=ashlar",
                        "--password-file=" + Files.writeString(files.resolve("password"), password),
                        "--ca-file=" + files.resolve("server.pem"))
                .orThrow();
    }

    /** The next mail must be this one. */
    private void expect(String text) throws InterruptedException {
        Waiting.until("a mail with " + text, TIMEOUT, () -> !mails.isEmpty());
        System.out.println(mails.getFirst());
        assertThat(mails).singleElement().asString().contains(text);
        mails.clear();
    }

    private SMTPServer server() throws Exception {
        Program.run(
                        TIMEOUT,
                        "sh",
                        "-ec",
                        "cd \"$0\"; openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=mail -addext subjectAltName=IP:127.0.0.1 -keyout server.key -out server.pem;"
                                + " openssl pkcs12 -export -in server.pem -inkey server.key -out server.p12 -passout pass:"
                                + PASSWORD,
                        files.toString())
                .orThrow();
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(
                KeyStore.getInstance(files.resolve("server.p12").toFile(), PASSWORD.toCharArray()),
                PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        return SMTPServer.port(PORTS + 2587)
                .bindAddress(InetAddress.getLoopbackAddress())
                .hostName("localhost")
                .requireTLS()
                .startTlsSocketFactory(tls)
                .requireAuth()
                .authenticationHandlerFactory(
                        new EasyAuthenticationHandlerFactory((user, password, _) -> {
                            if (!user.equals("ashlar") || !password.equals(PASSWORD)) {
                                throw new LoginFailedException();
                            }
                        }))
                .messageHandler(
                        (_, _, _, data) -> mails.add(new String(data, StandardCharsets.UTF_8)))
                .build();
    }
}
