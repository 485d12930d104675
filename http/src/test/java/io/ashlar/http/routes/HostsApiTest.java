package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts, groups of them, their secrets and what they see. */
class HostsApiTest extends ApiFixture {
    /** Protects secrets: they go in, and nothing that is asked for shows them again. */
    @Test
    void aHostsSecretsAreSetAndNeverShown() {
        send("POST", "/v1/hosts", "{\"name\": \"iqn.x:h\"}");
        String path = "/v1/hosts/iqn.x:h";
        assertThat(get(path, Schemas.Host.class).chap()).isEqualTo(Schemas.Chap.NONE);
        ApiResponse set = send("PUT", path + "/chap", "{\"secret\": \"tell-nobody-1\"}");
        assertThat(set.status()).isEqualTo(200);
        assertThat(get(path, Schemas.Host.class).chap()).isEqualTo(Schemas.Chap.ONE_WAY);
        ApiResponse both =
                send(
                        "PUT",
                        path + "/chap",
                        "{\"secret\": \"tell-nobody-1\", \"mutualSecret\": \"tell-nobody-2\"}");
        assertThat(get(path, Schemas.Host.class).chap()).isEqualTo(Schemas.Chap.MUTUAL);
        for (ApiResponse answer :
                List.of(set, both, send("GET", path, ""), send("GET", "/v1/hosts", ""))) {
            assertThat(new String(answer.body(), StandardCharsets.UTF_8))
                    .contains("iqn.x:h")
                    .doesNotContain("nobody");
        }
        assertThat(new Schemas.HostChap("tell-nobody-1", null).toString()).doesNotContain("nobody");
        assertThat(failure(send("PUT", path + "/chap", "{\"secret\": \"short\"}"), 400).message())
                .contains("12 to 128")
                .doesNotContain("short");
        failure(send("PUT", path + "/chap", "{}"), 400);
        failure(send("PUT", "/v1/hosts/nobody/chap", "{\"secret\": \"tell-nobody-1\"}"), 404);
        assertThat(send("DELETE", path + "/chap", "").status()).isEqualTo(200);
        assertThat(get(path, Schemas.Host.class).chap()).isEqualTo(Schemas.Chap.NONE);
    }

    /** Protects mappings: a host is the same by NVMe, under whichever name, letter for letter. */
    @Test
    void aHostHasNamesForNvme() {
        send("POST", "/v1/hosts", "{\"name\": \"iqn.x:h\"}");
        String path = "/v1/hosts/iqn.x:h";
        String nqn = "nqn.2014-08.org.example:uuid:AB";
        assertThat(send("PUT", path + "/nqns/" + nqn, "").status()).isEqualTo(200);
        assertThat(get(path, Schemas.Host.class).nqns()).containsExactly(nqn);
        failure(send("POST", "/v1/hosts", "{\"name\": \"" + nqn + "\"}"), 409);
        failure(send("PUT", path + "/nqns/iqn.x:other", ""), 400);
        assertThat(send("DELETE", path + "/nqns/" + nqn, "").status()).isEqualTo(200);
        assertThat(get(path, Schemas.Host.class).nqns()).isEmpty();
        assertThat(send("POST", "/v1/hosts", "{\"name\": \"" + nqn + "\"}").status())
                .isEqualTo(201);
        assertThat(get("/v1/hosts/" + nqn, Schemas.Host.class).name()).isEqualTo(nqn);
    }

    /** Protects hosts from each other: what proves the target to one must not let another in. */
    @Test
    void aHostsSecretIsNoTargetsAndTheOtherWayRound() {
        send("POST", "/v1/hosts", "{\"name\": \"iqn.x:a\"}");
        send("POST", "/v1/hosts", "{\"name\": \"iqn.x:b\"}");
        String both = "{\"secret\": \"tell-nobody-1\", \"mutualSecret\": \"tell-nobody-2\"}";
        assertThat(send("PUT", "/v1/hosts/iqn.x:a/chap", both).status()).isEqualTo(200);
        String asHost = "{\"secret\": \"tell-nobody-2\"}";
        assertThat(failure(send("PUT", "/v1/hosts/iqn.x:b/chap", asHost), 400).message())
                .doesNotContain("iqn.x:a");
        String asTarget = "{\"secret\": \"tell-nobody-3\", \"mutualSecret\": \"tell-nobody-1\"}";
        failure(send("PUT", "/v1/hosts/iqn.x:b/chap", asTarget), 400);
        assertThat(send("PUT", "/v1/hosts/iqn.x:a/chap", asHost).status()).isEqualTo(200);
        assertThat(send("PUT", "/v1/hosts/iqn.x:b/chap", asTarget).status()).isEqualTo(200);
    }

    /** Protects hosts that are entered in another case than the one by which they log in. */
    @Test
    void aHostsNameIsTheSameInAnyCase() {
        create("{\"name\": \"a\", \"bytes\": 4096}");
        send("POST", "/v1/hosts", "{\"name\": \"iqn.2026-01.com.Example:HOST1\"}");
        String name = "iqn.2026-01.com.example:host1";
        assertThat(metadata.state().hosts()).containsOnlyKeys(name);
        send("POST", "/v1/host-groups", "{\"name\": \"esx\"}");
        String other = "/v1/hosts/IQN.2026-01.com.example:Host1";
        assertThat(get(other, Schemas.Host.class).name()).isEqualTo(name);
        assertThat(send("PUT", other + "/volumes/a", "{}").status()).isEqualTo(200);
        assertThat(send("DELETE", other + "/volumes/a", "").status()).isEqualTo(204);
        String member = "/v1/host-groups/esx/hosts/" + name.toUpperCase(java.util.Locale.ROOT);
        assertThat(send("PUT", member, "").status()).isEqualTo(200);
        assertThat(send("DELETE", member, "").status()).isEqualTo(204);
        assertThat(send("DELETE", other, "").status()).isEqualTo(204);
    }

    /** Protects who removes an old key from the files: nothing may rest on it, on any node. */
    @Test
    void secretsAreSealedWithAKeyThatAllNodesHaveAndThenWithTheNewest() {
        send("POST", "/v1/hosts", "{\"name\": \"iqn.x:h\"}");
        String secret = "{\"secret\": \"tell-nobody-1\"}";
        otherKeys.put(2, List.of());
        assertThat(failure(send("PUT", "/v1/hosts/iqn.x:h/chap", secret), 409).message())
                .contains("node 2 lacks cluster key");
        // As a version before cluster keys left it.
        ChapSecrets old = new ChapSecrets(Secret.of("tell-nobody-1"), Optional.empty());
        metadata.apply(new HostCommand.SetChap("iqn.x:h", Optional.of(old)));
        String newest = KEYS.keys().ids().getLast().toString();
        assertThat(failure(send("POST", "/v1/keys/rotate", ""), 409).message())
                .isEqualTo("node 2 lacks cluster key " + newest);
        KeyId newer = new KeyId(1);
        otherKeys.put(2, Stream.concat(KEYS.keys().ids().stream(), Stream.of(newer)).toList());
        assertThat(failure(send("POST", "/v1/keys/rotate", ""), 409).message())
                .isEqualTo("node 1 lacks cluster key " + newer);
        otherKeys.clear();
        ClusterKeys first = KEYS.keys().only(List.of(KEYS.keys().ids().getFirst()));
        metadata.apply(
                new VolumeCommand.CreateVolume(
                                "old",
                                "default",
                                1 << 20,
                                1 << 20,
                                512,
                                0,
                                new ProcessId(new NodeId(1), 101),
                                -1)
                        .encrypted(VolumeKey.create(first)));
        assertThat(get("/v1/volumes/old", Schemas.Volume.class).encrypted()).isTrue();
        assertThat(create("{\"name\": \"plain\", \"size\": \"1GiB\"}").encrypted()).isNull();
        down.add(3);
        assertThat(failure(send("POST", "/v1/keys/rotate", ""), 503).message()).contains("node 3");
        down.clear();
        assertThat(get("/v1/status", Schemas.Status.class).warnings())
                .anyMatch(warning -> warning.contains("ashlar key rotate"));

        ApiResponse rotated = send("POST", "/v1/keys/rotate", "");
        assertThat(Json.MAPPER.readValue(rotated.body(), Schemas.KeysRotated.class))
                .isEqualTo(new Schemas.KeysRotated(newest, 1, 1));
        assertThat(metadata.state().hosts().get("iqn.x:h").clear()).isEmpty();
        assertThat(metadata.state().hosts().get("iqn.x:h").chap(KEYS.keys())).contains(old);
        assertThat(get("/v1/keys", Schemas.Key[].class)[1])
                .isEqualTo(new Schemas.Key(newest, List.of(1, 2, 3), 1, 1, 0, 0, 0, 0));
        assertThat(get("/v1/status", Schemas.Status.class).warnings()).isEmpty();
        otherKeys.put(2, List.of());
        assertThat(get("/v1/status", Schemas.Status.class).warnings())
                .singleElement()
                .asString()
                .startsWith("node 2: cluster key " + newest + " is missing");
    }

    /** Protects the way from a host to what it sees. */
    @Test
    void mapsVolumesToHosts() {
        create("{\"name\": \"a\", \"bytes\": 4096}");
        String host = "iqn.1993-08.org.debian:01:abc";
        assertThat(send("POST", "/v1/hosts", "{\"name\": \"" + host + "\"}").status())
                .isEqualTo(201);
        String path = "/v1/hosts/" + host + "/volumes/a";
        ApiResponse mapped = send("PUT", path, "{\"lun\": 5}");
        assertThat(Json.MAPPER.readValue(mapped.body(), Schemas.Mapping.class))
                .isEqualTo(new Schemas.Mapping(host, "a", 5, null, null, null));
        assertThat(get("/v1/volumes/a", Schemas.Volume.class).mappings()).hasSize(1);
        assertThat(get("/v1/hosts/" + host, Schemas.Host.class).mappings()).hasSize(1);
        failure(send("DELETE", "/v1/hosts/" + host, ""), 409);
        assertThat(send("DELETE", path, "").status()).isEqualTo(204);
        assertThat(send("DELETE", "/v1/hosts/" + host, "").status()).isEqualTo(204);
    }

    /** Protects the hosts of a cluster, which must see one volume under one LUN. */
    @Test
    void mapsVolumesToHostGroups() {
        create("{\"name\": \"a\", \"bytes\": 4096}");
        send("POST", "/v1/hosts", "{\"name\": \"iqn.x:h\"}");
        failure(send("POST", "/v1/host-groups", "{}"), 400);
        failure(send("GET", "/v1/host-groups/esx", ""), 404);
        assertThat(send("POST", "/v1/host-groups", "{\"name\": \"esx\"}").status()).isEqualTo(201);
        send("PUT", "/v1/host-groups/esx/hosts/iqn.x:h", "");
        ApiResponse mapped = send("PUT", "/v1/host-groups/esx/volumes/a", "{\"lun\": 5}");
        assertThat(Json.MAPPER.readValue(mapped.body(), Schemas.GroupMapping.class))
                .isEqualTo(new Schemas.GroupMapping("a", 5, null, null));
        assertThat(get("/v1/hosts/iqn.x:h", Schemas.Host.class).mappings())
                .containsExactly(new Schemas.Mapping("iqn.x:h", "a", 5, "esx", null, null));
        assertThat(get("/v1/host-groups/esx", Schemas.HostGroup.class).hosts())
                .containsExactly("iqn.x:h");
        failure(send("DELETE", "/v1/host-groups/esx", ""), 409);
        failure(send("DELETE", "/v1/hosts/iqn.x:h/volumes/a", ""), 409);
        assertThat(send("DELETE", "/v1/host-groups/esx/volumes/a", "").status()).isEqualTo(204);
        assertThat(send("DELETE", "/v1/host-groups/esx/hosts/iqn.x:h", "").status()).isEqualTo(204);
        assertThat(send("DELETE", "/v1/host-groups/esx", "").status()).isEqualTo(204);
        assertThat(get("/v1/host-groups", Schemas.HostGroup[].class)).isEmpty();
    }

    /** Protects from hosts that never come: no initiator has such a name. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "esx 1",
                "iqn.x:a,b",
                "iqn.x:a b",
                "InitiatorName=",
                "iqn.x:\\u202eb",
                "iqn.x:\\ud800"
            })
    void refusesWhatIsNoNameOfAnInitiator(String name) {
        String body = "{\"name\": \"" + name + "\"}";
        assertThat(failure(send("POST", "/v1/hosts", body), 400).remedy()).contains("iqn.");
    }

    /** Protects hosts that have any of the names that there are. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "iqn.1991-05.com.microsoft:my_host.example",
                "EUI.02004567A425678D",
                "naa.52004567BA64678D",
                "naa.62004567BA64678D0123456789ABCDEF",
                "eui.123",
                "naa.x",
                "nqn.x:a,b",
                "backup1"
            })
    void takesEveryFormOfName(String name) {
        assertThat(send("POST", "/v1/hosts", "{\"name\": \"" + name + "\"}").status())
                .isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "InitiatorName=iqn.x:H",
                " InitiatorName = iqn.x:h\\r\\n",
                "\\ufeff## DO NOT EDIT\\n# InitiatorName=iqn.x:old\\nInitiatorName=iqn.x:h\\nInitiatorAlias=a\\n"
            })
    void acceptsTheNameAsOpenIscsiStoresIt(String text) {
        assertThat(send("POST", "/v1/hosts", "{\"name\": \"" + text + "\"}").status())
                .isEqualTo(201);
        assertThat(metadata.state().hosts()).containsOnlyKeys("iqn.x:h");
        assertThat(get("/v1/hosts/InitiatorName=iqn.x:H", Schemas.Host.class).name())
                .isEqualTo("iqn.x:h");
    }

    @Test
    void deletesAHostThatAnEarlierReleaseStoredWithThePrefix() {
        metadata.apply(new HostCommand.CreateHost("initiatorname=iqn.x:h"));
        metadata.apply(new HostCommand.CreateHost("iqn.x:h"));
        assertThat(send("DELETE", "/v1/hosts/initiatorname=iqn.x:h", "").status()).isEqualTo(204);
        assertThat(metadata.state().hosts()).containsOnlyKeys("iqn.x:h");
    }

    @Test
    void namesNeedNotBeAscii() {
        String body = "{\"name\": \"iqn.1991-05.com.microsoft:BU\\u0308RO-PC\"}";
        assertThat(send("POST", "/v1/hosts", body).status()).isEqualTo(201);
        String path = "/v1/hosts/iqn.1991-05.com.microsoft:büro-pc";
        assertThat(send("PUT", path + "/nqns/nqn.x:Büro", "").status()).isEqualTo(200);
        assertThat(get(path, Schemas.Host.class).nqns()).containsExactly("nqn.x:Büro");
        failure(send("POST", "/v1/hosts", "{\"name\": \"" + "ü".repeat(112) + "\"}"), 400);
    }
}
