package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.crypt.NvmeKeys;
import io.ashlar.common.crypt.SealedNvmeKeys;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The DH-HMAC-CHAP and TLS keys of hosts. */
class NvmeKeysApiTest extends ApiFixture {
    private static final String NQN = "nqn.2014-08.org.example:h";
    private static final String HOST = "/v1/hosts/" + NQN;
    private static final String FOR_ANY_HOST =
            "{\"name\": \"a\", \"bytes\": 4096, \"anyHost\": true}";
    private static final String CHAP = "{\"secret\": \"tell-nobody-1\"}";

    private final NvmeKey key = NvmeKey.generate(NvmeKey.Kind.DHCHAP, Nonces.system());
    private final NvmeKey controller = NvmeKey.generate(NvmeKey.Kind.DHCHAP, Nonces.system());
    private final NvmeKey tls = NvmeKey.generate(NvmeKey.Kind.TLS, Nonces.system());
    private final NvmeKeys all =
            new NvmeKeys(Optional.of(key), Optional.of(controller), Optional.of(tls));

    private static String body(NvmeKey secret) {
        return "{\"secret\": \"" + secret.reveal() + "\"}";
    }

    private static String body(NvmeKey secret, NvmeKey other) {
        return body(secret).replace("}", ", \"controllerSecret\": \"" + other.reveal() + "\"}");
    }

    private void done(String method, String path, String body) {
        assertThat(send(method, path, body).status()).isBetween(200, 201);
    }

    private void forced(String method, String path, String body) {
        var request =
                new ApiRequest(
                        method,
                        path,
                        Map.of("force", "true"),
                        body.getBytes(StandardCharsets.UTF_8));
        assertThat(api.handle(request).status()).isEqualTo(200);
    }

    private HostRecord record() {
        return metadata.state().hosts().get(NQN);
    }

    @Test
    void keysAreStoredEncryptedAndNeverShown() {
        failure(send("PUT", HOST + "/tls", body(tls)), 404);
        done("POST", "/v1/hosts", "{\"name\": \"" + NQN + "\"}");
        done("PUT", HOST + "/dhchap", body(key, controller));
        done("PUT", HOST + "/tls", body(tls));
        done("PUT", HOST + "/chap", CHAP);
        done("DELETE", HOST + "/chap", "");
        failure(send("PUT", HOST + "/dhchap", body(key, key)), 400);
        failure(send("PUT", HOST + "/dhchap", "{}"), 400);
        assertThat(failure(send("PUT", HOST + "/tls", body(key)), 400).remedy())
                .contains("gen-tls-key");
        assertThat(record().nvme().open(KEYS.keys(), NQN)).isEqualTo(all);
        assertThat(record().nvme().open(KEYS.keys(), "nqn.other")).isEqualTo(NvmeKeys.UNREADABLE);
        Schemas.Host shown = get(HOST, Schemas.Host.class);
        assertThat(shown.dhchap()).isEqualTo(Schemas.Chap.MUTUAL);
        assertThat(shown.tls()).isTrue();
        String audit = new String(send("GET", "/v1/audit", "").body(), StandardCharsets.UTF_8);
        assertThat(audit).contains("/dhchap", "/tls");
        assertThat(audit + metadata.state() + metadata.submitted)
                .doesNotContain(key.reveal(), controller.reveal(), tls.reveal());
        done("DELETE", HOST + "/dhchap", "");
        assertThat(record().nvme().open(KEYS.keys(), NQN))
                .isEqualTo(new NvmeKeys(Optional.empty(), Optional.empty(), Optional.of(tls)));
        done("DELETE", HOST + "/tls", "");
        assertThat(record()).isEqualTo(new HostRecord(NQN));
    }

    @Test
    void aChangeThatLocksAHostOutOfAProtocolNeedsForce() {
        String host = "/v1/hosts/iqn.x:h";
        done("POST", "/v1/hosts", "{\"name\": \"iqn.x:h\"}");
        done("PUT", host + "/nqns/" + NQN, "");
        done("PUT", host + "/chap", CHAP); // it has no disks to lose yet
        done("DELETE", host + "/chap", "");
        done("POST", "/v1/volumes", "{\"name\": \"a\", \"bytes\": 4096}");
        done("PUT", host + "/volumes/a", "{}");
        assertThat(failure(send("PUT", host + "/chap", CHAP), 409).message())
                .contains("NVMe disks");
        assertThat(failure(send("PUT", host + "/tls", body(tls)), 409).message())
                .contains("iSCSI disks");
        assertThat(metadata.state().hosts().get("iqn.x:h")).isEqualTo(new HostRecord("iqn.x:h"));
        forced("PUT", host + "/chap", CHAP);
        done("PUT", host + "/chap", CHAP);
        done("PUT", host + "/dhchap", body(key));
        assertThat(failure(send("DELETE", host + "/chap", ""), 409).code()).isEqualTo("locks_out");
        failure(send("DELETE", host + "/dhchap", ""), 409);
        forced("DELETE", host + "/dhchap", "");
        done("DELETE", host + "/chap", "");
    }

    @Test
    void chapNeedsForceIfTheHostUsesOnlyVolumesForAnyHost() {
        done("POST", "/v1/hosts", "{\"name\": \"" + NQN + "\"}");
        done("POST", "/v1/volumes", FOR_ANY_HOST);
        assertThat(failure(send("PUT", HOST + "/chap", CHAP), 409).code()).isEqualTo("locks_out");
        assertThat(record().hasSecrets()).isFalse();
        forced("PUT", HOST + "/chap", CHAP);
    }

    @Test
    void givingAnNqnToAHostWithOnlyChapNeedsForceIfItLosesVolumes() {
        String host = "/v1/hosts/iqn.x:h";
        String nqn = host + "/nqns/" + NQN;
        done("POST", "/v1/hosts", "{\"name\": \"iqn.x:h\"}");
        done("PUT", host + "/chap", CHAP);
        done("PUT", nqn, ""); // it has no disks to lose yet
        done("POST", "/v1/volumes", FOR_ANY_HOST);
        done("PUT", nqn, ""); // no change
        done("DELETE", nqn, "");
        assertThat(failure(send("PUT", nqn, ""), 409).code()).isEqualTo("locks_out");
        assertThat(metadata.state().nqns()).isEmpty();
        forced("PUT", nqn, "");
        done("PUT", host + "/dhchap", body(key));
        done("PUT", nqn + "2", "");
    }

    @Test
    void rotationEncryptsTheKeysWithTheNewestClusterKey() {
        done("POST", "/v1/hosts", "{\"name\": \"" + NQN + "\"}");
        ClusterKeys oldest = KEYS.keys().only(List.of(KEYS.keys().ids().getFirst()));
        metadata.apply(
                new HostCommand.SetNvmeKeys(
                        NQN, SealedNvmeKeys.NONE, SealedNvmeKeys.of(oldest, NQN, all)));
        assertThat(get("/v1/keys", Schemas.Key[].class)[0].hosts()).isEqualTo(1);
        done("POST", "/v1/keys/rotate", "");
        ClusterKeys newest = KEYS.keys().only(List.of(KEYS.keys().ids().getLast()));
        assertThat(record().nvme().open(newest, NQN)).isEqualTo(all);
        assertThat(record().nvme().open(oldest, NQN)).isEqualTo(NvmeKeys.UNREADABLE);
    }
}
