package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.HostPort;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.Caller;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.routes.SecureApiFixture;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.NodeIdentity;
import io.ashlar.security.Pem;
import io.ashlar.testsupport.Fixtures;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A server gives a witness certificates for its own key, and never the CA's key. */
class WitnessCredentialsTest extends SecureApiFixture {
    private static final int WITNESS = 4;
    private static final String ADDRESS = "127.0.0.44";

    private final KeyPair keys = CertificateAuthority.newKeyPair();

    @Test
    void aWitnessJoinsWithoutTheKeyOfTheCa() throws Exception {
        JsonNode joined = json(join(joinToken(null), WITNESS, Map.of("witness", true)));

        assertThat(joined.toString()).doesNotContain("PRIVATE KEY", "the keys");
        assertThat(TRUST.verify(certificateOf(joined)).node()).isEqualTo(new NodeId(WITNESS));
        assertThat(json(join(joinToken(null), 9, CertificateAuthority.newKeyPair())).toString())
                .contains("PRIVATE KEY");
    }

    @Test
    void aRegisteredWitnessCannotEnrollAsAServer() throws Exception {
        addWitness();

        assertThat(json(join(joinToken(null), WITNESS, Map.of("replace", true))).toString())
                .doesNotContain("PRIVATE KEY");
    }

    /** As while the CA is replaced: the server has restarted, and has not applied its log. */
    @Test
    void aServerWithoutALeaderGivesAWitnessNoCaKey() throws Exception {
        Map<String, Object> witness = Map.of("witness", true, "replace", true);
        fixture.metadata.replaceState(ControlState.initial());
        fixture.metadata.inTouch = false;
        assertThat(json(join(joinToken(null), WITNESS, witness)).toString())
                .doesNotContain("PRIVATE KEY");
    }

    /** {@code ashlar --api WITNESS} as root on a server sends the local token to the witness. */
    @Test
    void theLimitToRootRefusesTheLocalTokenFromAnotherMachine() throws Exception {
        assertThat(statusOfJoinTokenFrom("198.51.100.3")).isEqualTo(201);
        stop();
        isJoinLocalOnly = true;
        start();

        assertThat(statusOfJoinTokenFrom("198.51.100.3")).isEqualTo(403);
        assertThat(statusOfJoinTokenFrom("0:0:0:0:0:0:0:1")).isEqualTo(201);
    }

    /** A witness can create API tokens, like any member of the Raft group. */
    @Test
    void aServerCanLimitJoinTokensToItsRoot() throws Exception {
        String admin = token("admin", "admin", null);
        json(send(admin, "POST", "/v1/join-tokens", Map.of()));
        stop();
        isJoinLocalOnly = true;
        start();

        assertRefused(send(admin, "POST", "/v1/join-tokens", Map.of()), 403, "--local");
        json(join(joinToken(null), 9, keys));
    }

    @Test
    void aNodesCertificateCreatesNoJoinToken() throws Exception {
        addWitness();
        present(CA, WITNESS, keys, Instant.now());

        json(send("", "GET", "/v1/local", null));
        assertRefused(send("", "POST", "/v1/join-tokens", Map.of()), 403, "certificate");
        assertRefused(
                send(
                        "",
                        "POST",
                        "/v1/join-tokens",
                        Map.of(),
                        ApiRequest.TOKEN_HEADER,
                        "root@node1"),
                403,
                "certificate");
    }

    @Test
    void aWitnessTokenJoinsNoServer() throws Exception {
        String token =
                json(send(ROOT, "POST", "/v1/join-tokens", Map.of("witness", true)))
                        .path("secret")
                        .asString();

        assertRefused(join(token, WITNESS, Map.of()), 403, "only for a witness");
        assertRefused(
                join(token, 2, Map.of("witness", true, "replace", true)),
                403,
                "only for a witness");
        assertThat(json(send(token, "GET", "/v1/join", null)).hasNonNull("clusterKeysSha256"))
                .isFalse();
        assertThat(json(join(token, WITNESS, Map.of("witness", true))).toString())
                .doesNotContain("PRIVATE KEY");
    }

    @Test
    void anExpiredCertificateIsRenewedWithItsNamesAndTheRegisteredAddress() throws Exception {
        addWitness();
        X509Certificate renewed = certificateOf(json(renew(WITNESS, keys, expired(CA), 3600)));

        assertThat(TRUST.verify(renewed).node()).isEqualTo(new NodeId(WITNESS));
        assertThat(renewed.getPublicKey()).isEqualTo(keys.getPublic());
        assertThat(renewed.getSubjectAlternativeNames())
                .containsExactly(List.of(7, registeredAddress()), List.of(2, "w.example.org"));
        assertThat(renewed.getNotAfter()).isBefore(Instant.now().plus(Duration.ofHours(2)));
    }

    @Test
    void theNamesOfAJoinAreInTheCertificate() throws Exception {
        String token = joinToken(null);

        assertRefused(
                join(token, WITNESS, Map.of("witness", true, "names", List.of("*"))), 400, "names");
        JsonNode joined =
                json(join(token, WITNESS, Map.of("witness", true, "names", List.of("w.example"))));
        assertThat(certificateOf(joined).getSubjectAlternativeNames())
                .containsExactly(List.of(7, ADDRESS), List.of(2, "w.example"));
    }

    @Test
    void aLostCertificateIsReplacedForAtMostTheDefaultLifetime() throws Exception {
        addWitness();
        X509Certificate renewed = certificateOf(json(renew(WITNESS, keys, null, Long.MAX_VALUE)));

        assertThat(renewed.getNotAfter())
                .isBetween(
                        Instant.now().plus(Duration.ofDays(89)),
                        Instant.now().plus(Duration.ofDays(91)));
    }

    @Test
    void onlyTheKeyOfAPresentWitnessIsCertified() throws Exception {
        addWitness();
        KeyPair other = CertificateAuthority.newKeyPair();
        json(join(joinToken(null), 9, other));
        fixture.metadata.apply(new ClusterCommand.RegisterNode(Fixtures.node(9, 109)));

        assertRefused(renew(9, other, null, 3600), 403, "ashlar node enroll");
        assertRefused(renew(WITNESS, other, null, 3600), 403, "ashlar node enroll");
        assertRefused(renew(WITNESS, other, expired(CA), 3600), 400, "ashlar node enroll");
        var foreign = CertificateAuthority.create(CLUSTER, Instant.now());
        assertRefused(renew(WITNESS, keys, expired(foreign), 3600), 400, "ashlar node enroll");

        revokeKey();
        assertRefused(renew(WITNESS, keys, expired(CA), 3600), 403, "ashlar node enroll");
    }

    /** With one server down, the other has no leader until the witness is back. */
    @Test
    void aRenewalNeedsNeitherALeaderNorTheRecordOfTheKey() throws Exception {
        assertRefused(renew(WITNESS, keys, expired(CA), 3600), 403, "ashlar node enroll");
        fixture.metadata.inTouch = false;

        assertRefused(renew(WITNESS, keys, null, 3600), 403, "ashlar node enroll");
        assertThat(
                        TRUST.verify(certificateOf(json(renew(WITNESS, keys, expired(CA), 3600))))
                                .node())
                .isEqualTo(new NodeId(WITNESS));
    }

    @Test
    void aRevokedKeyIsRefusedWithoutALeaderToo() throws Exception {
        addWitness();
        revokeKey();
        fixture.metadata.inTouch = false;

        assertRefused(renew(WITNESS, keys, expired(CA), 3600), 403, "ashlar node enroll");
    }

    /** Calls the API directly, without a connection. */
    private int statusOfJoinTokenFrom(String address) {
        var root =
                new Caller(
                        address, "", Caller.rootOf(new NodeId(1)), new Caller.ByRole(Role.ADMIN));
        byte[] body = "{}".getBytes(StandardCharsets.UTF_8);
        return fixture.api(Optional.of(security))
                .handle(new ApiRequest("POST", "/v1/join-tokens", Map.of(), body, root, ""))
                .status();
    }

    private void addWitness() throws Exception {
        json(join(joinToken(null), WITNESS, Map.of("witness", true)));
        fixture.metadata.apply(Fixtures.witness(WITNESS));
    }

    private void revokeKey() {
        fixture.metadata.apply(
                new AccessCommand.SetNodeKey(
                        new NodeId(WITNESS),
                        NodeIdentity.fingerprint(keys.getPublic()),
                        "ab".repeat(32)));
    }

    private String registeredAddress() {
        return HostPort.parse(Fixtures.node(WITNESS, 1).addresses().api()).host();
    }

    private X509Certificate expired(CertificateAuthority signer) {
        var subject =
                new CertificateAuthority.Subject(
                        CLUSTER,
                        new NodeId(WITNESS),
                        keys.getPublic(),
                        List.of(ADDRESS, "w.example.org"));
        return signer.issue(
                subject, Instant.now().minus(Duration.ofDays(400)), Duration.ofDays(90));
    }

    private HttpResponse<String> join(String token, int node, Map<String, Object> more)
            throws Exception {
        Map<String, Object> body = new HashMap<>(more);
        body.putAll(
                Map.of("node", node, "address", ADDRESS, "publicKey", Pem.of(keys.getPublic())));
        return send(token, "POST", "/v1/join", body);
    }

    private HttpResponse<String> renew(int node, KeyPair pair, X509Certificate former, long seconds)
            throws Exception {
        Map<String, Object> body =
                new HashMap<>(
                        Map.of(
                                "node",
                                node,
                                "publicKey",
                                Pem.of(pair.getPublic()),
                                "lifetimeSeconds",
                                seconds));
        if (former != null) {
            body.put("certificate", Pem.of(former));
        }
        return send("", "POST", "/v1/witness-certificates", body);
    }

    private static X509Certificate certificateOf(JsonNode answer) {
        return Pem.certificate(answer.path("certificate").asString());
    }
}
