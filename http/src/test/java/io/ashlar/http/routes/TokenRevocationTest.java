package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.security.CertificateAuthority;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Protects revocation: nothing that a token created keeps its holder in the cluster. */
class TokenRevocationTest extends SecureApiFixture {
    private void revoke(String caller, String name) throws Exception {
        assertThat(send(caller, "DELETE", "/v1/tokens/" + name, null).statusCode()).isEqualTo(204);
    }

    private List<String> tokens() throws Exception {
        return json(send(ROOT, "GET", "/v1/tokens", null))
                .valueStream()
                .map(each ->
                        each.path("name").asString() + " by " + each.path("createdBy").asString())
                .toList();
    }

    private JsonNode joinTokens() throws Exception {
        return json(send(ROOT, "GET", "/v1/join-tokens", null)).path("tokens");
    }

    @Test
    void aJoinTokenEndsWithItsCreator() throws Exception {
        String alice = token("alice", "admin", null);
        String direct = joinTokenBy(alice, null);
        String indirect = joinTokenBy(tokenBy(alice, "child", "admin", null), null);
        revoke(ROOT, "alice");
        token("alice", "admin", null); // the same name does not revive them
        for (String token : List.of(direct, indirect)) {
            assertRefused(join(token, 9, CertificateAuthority.newKeyPair()), 401, "revoked");
        }
        assertThat(fixture.metadata.state().access().nodeKeys()).isEmpty();
        assertThat(joinTokens()).isEmpty();
    }

    @Test
    void apiTokensEndWithTheirCreator() throws Exception {
        String alice = token("alice", "admin", null);
        token("bob", "admin", null);
        tokenBy(tokenBy(alice, "child", "admin", null), "grandchild", "viewer", null);
        revoke(ROOT, "child?keepCreated=true");
        tokenBy(alice, "second", "admin", null);
        assertThat(send(ROOT, "DELETE", "/v1/tokens/alice?dryRun=true", null).statusCode())
                .isEqualTo(204);
        assertThat(fixture.metadata.state().access().tokens()).hasSize(4);
        revoke(ROOT, "alice");
        assertThat(fixture.metadata.state().access().tokens()).containsOnlyKeys("bob");
    }

    @Test
    void tokensWithoutARecordedCreatorEndWithTheOneInTheAuditLog() throws Exception {
        String child = tokenBy(token("alice", "admin", null), "child", "admin", null);
        // As format version 1 stored it.
        ApiToken stored = fixture.metadata.state().access().tokens().get("child");
        fixture.metadata.apply(new AccessCommand.RevokeToken("child"));
        fixture.metadata.apply(new AccessCommand.CreateToken(stored.withCreator("")));
        tokenBy(child, "grandchild", "admin", null);
        assertThat(tokens())
                .containsExactly("alice by root@node1", "child by alice", "grandchild by child");
        revoke(ROOT, "alice");
        assertThat(tokens()).isEmpty();
    }

    @Test
    void aTokenCanReplaceItsCreator() throws Exception {
        String old = token("old", "admin", null);
        String next = tokenBy(old, "next", "admin", null);
        tokenBy(old, "sibling", "viewer", null);
        revoke(next, "old");
        assertThat(tokens()).containsExactly("next by root@node1");

        tokenBy(next, "old", "admin", null);
        revoke(ROOT, "old"); // another token of that name, which did not create "next"
        assertThat(tokens()).containsExactly("next by root@node1");
    }

    @Test
    void aRequestWhoseBodyArrivesAfterTheRevocationIsRefused() throws Exception {
        byte[] body = "{\"name\":\"late\",\"role\":\"admin\"}".getBytes(StandardCharsets.UTF_8);
        try (Socket upload =
                beginUpload(token("alice", "admin", null), "POST", "/v1/tokens", body.length)) {
            revoke(ROOT, "alice");
            upload.getOutputStream().write(body);
            assertThat(responseHead(upload)).startsWith("HTTP/1.1 401");
        }
    }

    /** Such a node cannot know whether the API token has been revoked. */
    @Test
    void withoutALeaderOnlyRootsJoinTokensWork() throws Exception {
        String alice = token("alice", "admin", null);
        String earlier = joinTokenBy(alice, null);
        fixture.metadata.inTouch = false;
        assertRefused(send(earlier, "GET", "/v1/join", null), 503, "--local");
        assertRefused(send(alice, "POST", "/v1/join-tokens", Map.of()), 503, "--local");
        json(send(joinToken(null), "GET", "/v1/join", null));
    }

    @Test
    void aJoinTokenExpiresNoLaterThanItsCreator() throws Exception {
        joinTokenBy(token("brief", "admin", 600L), 86_400L);
        assertThat(Instant.parse(joinTokens().get(0).path("expires").asString()))
                .isBefore(Instant.now().plusSeconds(601));
    }

    @Test
    void joinTokensAreListedRevokedAndAudited() throws Exception {
        String alice = token("alice", "admin", null);
        String secret = joinTokenBy(alice, null);
        JsonNode listed = joinTokens();
        assertThat(listed).hasSize(1);
        assertThat(listed.get(0).path("createdBy").asString()).isEqualTo("alice");
        String id = listed.get(0).path("id").asString();
        String revoke = "/v1/join-tokens/" + id + "/revoke";
        assertThat(send(ROOT, "POST", revoke, null).statusCode()).isEqualTo(204);

        assertRefused(join(secret, 9, CertificateAuthority.newKeyPair()), 401, "was revoked");
        assertThat(joinTokens()).isEmpty();
        assertRefused(send(ROOT, "POST", revoke, null), 404, "ashlar token list-join");
        assertThat(auditLog()).endsWith("alice POST /v1/join-tokens", "root@node1 POST " + revoke);
        assertThat(fixture.metadata.state().toString())
                .contains(id)
                .doesNotContain(secret.substring(secret.lastIndexOf('.')));
    }

    @Test
    void aNodeThatJoinedAndNeverStartedShowsInTheStatus() throws Exception {
        json(join(joinToken(null), 9, CertificateAuthority.newKeyPair()));
        assertThat(json(send(ROOT, "GET", "/v1/status", null)).path("warnings").toString())
                .contains("node 9 has joined", "ashlar node remove 9");
    }
}
