package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.guest.AuthenticatingHost;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A cluster's tokens, certificates and host keys as they were at one time, and their later use. */
final class Credentials {
    private static final String LOGIN = "root/alice.json";
    private static final String CHAP = "secret-of-the-host";
    private static final String TARGET_CHAP = "secret-of-the-target";

    private final InstalledCluster cluster;
    private final AuthenticatingHost host;
    private final List<NodeApi> apis = new ArrayList<>();
    private final String viewer;
    private final String revoked;
    private final List<String> keyFiles;

    /** Creates them with the software that the cluster runs now. */
    Credentials(InstalledCluster cluster, AuthenticatingHost host)
            throws IOException, InterruptedException {
        this.cluster = cluster;
        this.host = host;
        logIn();
        viewer = createToken("prometheus", "viewer");
        revoked = createToken("bob", "admin");
        api(1).change("DELETE", "/v1/tokens/bob", "");
        keyFiles = keyFileDigests();
        createHostKeys();
    }

    private void logIn() throws IOException, InterruptedException {
        String token = cluster.ashlar("token create alice --role admin").path("secret").asString();
        String script =
                "cp /etc/ashlar/tls/ca.crt /root && echo %s | ASHLAR_LOGIN=/%s ashlar login %s --ca /root/ca.crt --token-file -";
        cluster.ssh(1, script.formatted(token, LOGIN, cluster.node(1).address()));
        Path login = cluster.node(1).root().resolve(LOGIN);
        for (int node = 2; node <= 3; node++) {
            Files.copy(login, cluster.node(node).root().resolve(LOGIN));
        }
        for (String address : cluster.addresses()) {
            apis.add(NodeApi.secure(URI.create("https://" + address + ":7480"), login));
        }
    }

    private String createToken(String name, String role) throws IOException, InterruptedException {
        return change(1, "POST", "/v1/tokens", Map.of("name", name, "role", role))
                .required("secret")
                .asString();
    }

    private void createHostKeys() throws IOException, InterruptedException {
        String iqn = AuthenticatingHost.IQN;
        String nqn = AuthenticatingHost.NQN;
        change(1, "POST", "/v1/volumes", Map.of("name", "keyed", "size", "16MiB"));
        change(1, "PUT", "/v1/volumes/keyed/qos", Map.of("iops", 40));
        for (String name : List.of(iqn, nqn)) {
            change(1, "POST", "/v1/hosts", Map.of("name", name));
            change(
                    1,
                    "PUT",
                    "/v1/hosts/" + name + "/volumes/keyed",
                    Map.of("lun", AuthenticatingHost.LUN));
        }
        change(
                1,
                "PUT",
                "/v1/hosts/" + iqn + "/chap",
                Map.of("secret", CHAP, "mutualSecret", TARGET_CHAP));
        JsonNode dhchap = cluster.ashlar("host dhchap " + nqn + " --generate --mutual");
        JsonNode tls = cluster.ashlar("host tls " + nqn + " --generate");
        host.configure(
                api(1).status().path("target").asString(),
                api(1).volume("keyed").path("id").asLong(),
                new AuthenticatingHost.Keys(
                        CHAP,
                        TARGET_CHAP,
                        dhchap.path("key").asString(),
                        dhchap.path("controllerKey").asString(),
                        tls.path("key").asString()));
    }

    /** Runs one node's {@code ashlar} against another's API, with the administrator's login. */
    String ashlar(int client, int server, String arguments)
            throws IOException, InterruptedException {
        return cluster.ssh(
                client,
                "ASHLAR_API=%s ASHLAR_LOGIN=/%s ashlar %s"
                        .formatted(cluster.node(server).address(), LOGIN, arguments));
    }

    /** With the token and the CA of the administrator's login. */
    NodeApi api(int node) {
        return apis.get(node - 1);
    }

    JsonNode change(int node, String method, String path, Map<String, ?> body)
            throws IOException, InterruptedException {
        return api(node).change(method, path, JsonMapper.shared().writeValueAsString(body));
    }

    void assertTokensAndCertificatesWork() throws IOException, InterruptedException {
        for (String node : cluster.addresses()) {
            assertThat(httpStatus(viewer, "GET", node, "/metrics")).isEqualTo(200);
            assertThat(httpStatus(viewer, "DELETE", node, "/v1/volumes/keyed")).isEqualTo(403);
            assertThat(httpStatus(revoked, "GET", node, "/v1/status")).isEqualTo(401);
        }
        assertThat(keyFileDigests()).isEqualTo(keyFiles);
    }

    private int httpStatus(String token, String method, String node, String path)
            throws IOException, InterruptedException {
        String curl =
                "curl -sS --cacert /root/ca.crt -o /dev/null -w '%%{http_code}' --oauth2-bearer %s -X %s https://%s:7480%s";
        return Integer.parseInt(cluster.ssh(1, curl.formatted(token, method, node, path)));
    }

    private List<String> keyFileDigests() throws IOException, InterruptedException {
        List<String> digests = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            digests.add(
                    cluster.ssh(
                            node,
                            "sha256sum /etc/ashlar/tls/* /etc/ashlar/cluster.keys /var/lib/ashlar/node.crt"));
        }
        return digests;
    }
}
