package io.ashlar.http.routes.protection;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.http.routes.SecureApiFixture;
import io.ashlar.http.routes.protection.FakeProvider.Answer;
import io.ashlar.metadata.access.AccessCommand;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who a sign-in names, and the ways in which common providers differ from each other. */
class SsoApiTest extends SecureApiFixture {
    private static final String SETTINGS = "/v1/sso/settings";
    private static final String SECRET = "a-client-secret";
    private static final String USER_INFO = "/oidc/userinfo";
    private static final String GRAPH = "/v1.0/me/transitiveMemberOf";

    private FakeProvider provider;

    @BeforeEach
    void startProvider() throws Exception {
        provider = new FakeProvider();
        json(set(Map.of()));
    }

    @AfterEach
    void stopProvider() {
        provider.close();
    }

    private HttpResponse<String> set(Map<String, Object> others) throws Exception {
        Map<String, Object> settings =
                new HashMap<>(
                        Map.of(
                                "issuer",
                                provider.issuer,
                                "clientId",
                                FakeProvider.CLIENT,
                                "grants",
                                List.of(Map.of("group", "storage", "role", "admin"))));
        settings.putAll(others);
        return send(ROOT, "PUT", SETTINGS, settings);
    }

    private HttpResponse<String> signIn() throws Exception {
        String device =
                json(send("", "POST", "/v1/sso/devices", null)).path("deviceSecret").asString();
        return send("", "POST", "/v1/sso/tokens", Map.of("deviceSecret", device));
    }

    private String session() throws Exception {
        return json(signIn()).path("secret").asString();
    }

    private String auditedUser(String session, String tokenName) throws Exception {
        json(send(session, "POST", "/v1/tokens", Map.of("name", tokenName, "role", "viewer")));
        return json(send(ROOT, "GET", "/v1/audit", null))
                .valueStream()
                .filter(entry -> entry.path("detail").asString().contains(tokenName))
                .map(entry -> entry.path("user").asString())
                .findFirst()
                .orElseThrow();
    }

    private boolean isValid(String session) throws Exception {
        return send(session, "GET", "/v1/identity", null).statusCode() == 200;
    }

    @Test
    void aUserNameThatIsAnothersAddressIsAnotherPerson() throws Exception {
        provider.claims.putAll(Map.of("email", "alice@example.com", "email_verified", true));
        String alice = session();
        provider.claims.putAll(
                Map.of(
                        "sub",
                        "2",
                        "email_verified",
                        false,
                        "preferred_username",
                        "alice@example.com"));
        String other = session();

        assertThat(auditedUser(alice, "first")).matches("alice@example.com#[0-9a-f]{16}");
        assertThat(auditedUser(other, "second")).matches("~alice@example.com#[0-9a-f]{16}");
        assertThat(send(ROOT, "GET", "/v1/audit", null).body())
                .contains("subject 2 of " + provider.issuer);
        provider.claims.put("preferred_username", auditedUser(alice, "third"));
        for (int i = 0; i < 8; i++) {
            session();
        }
        assertThat(isValid(alice)).isTrue();
        assertThat(isValid(other)).as("a new name gives no further sessions").isFalse();
    }

    @Test
    void noOtherTokenCanClaimToBeAPerson() throws Exception {
        String person = auditedUser(session(), "first");
        var wanted = Map.of("name", "second", "role", "viewer");
        for (String token : List.of(token("sso.alice-1a2b3c", "admin", null), ROOT)) {
            json(send(token, "POST", "/v1/tokens", wanted, "Ashlar-User", person));
            assertThat(fixture.metadata.state().administration().audit().getLast().user())
                    .isEqualTo(person.replace('#', '?'));
            json(send(ROOT, "DELETE", "/v1/tokens/second", null));
        }
    }

    @Test
    void aTokenThatASessionHasCreatedNeverBecomesASession() throws Exception {
        String script =
                json(send(
                                session(),
                                "POST",
                                "/v1/tokens",
                                Map.of("name", "sso.ci", "role", "admin")))
                        .path("secret")
                        .asString();
        for (int i = 0; i < 9; i++) {
            session();
        }
        assertThat(isValid(script)).isTrue();
        assertThat(auditedUser(script, "first")).doesNotContain("#");
    }

    @Test
    void theSameSubjectOfAnotherIssuerIsAnotherPerson() throws Exception {
        String first = auditedUser(session(), "first");
        FakeProvider former = provider;
        provider = new FakeProvider();
        former.close();
        json(set(Map.of()));

        assertThat(auditedUser(session(), "second")).isNotEqualTo(first);
    }

    @Test
    void aTokenForAnotherClientOrForLaterIsRefused() throws Exception {
        long now = Instant.now().getEpochSecond();
        provider.claims.putAll(Map.of("azp", FakeProvider.CLIENT, "nbf", now + 30));
        session();

        provider.claims.put("azp", "other");
        assertRefused(signIn(), 401, "azp");
        provider.claims.putAll(Map.of("azp", FakeProvider.CLIENT, "nbf", now + 600));
        assertRefused(signIn(), 401, "nbf");
    }

    @Test
    void anAddressGivesARoleOnlyIfItIsVerified() throws Exception {
        json(set(Map.of("groupsClaim", "email")));
        provider.claims.put("email", "storage");
        assertRefused(signIn(), 403, "not verified");

        provider.claims.put("email_verified", true);
        session();
    }

    @Test
    void aProviderMayDemandPkceInTheDeviceFlow() throws Exception {
        provider.routes.put(
                "/device",
                fields ->
                        "S256".equals(fields.get("code_challenge_method"))
                                ? provider.device("verification_uri")
                                : Answer.error(
                                        400,
                                        "invalid_request",
                                        "Missing parameter: code_challenge_method"));

        session();

        Map<String, String> redeemed = provider.requests.get("/token");
        byte[] hash =
                MessageDigest.getInstance("SHA-256")
                        .digest(redeemed.get("code_verifier").getBytes(US_ASCII));
        assertThat(provider.requests.get("/device"))
                .containsEntry("code_challenge", FakeProvider.encode(hash));
        assertThat(redeemed).containsEntry("device_code", "a.device.code");
    }

    @Test
    void groupsMayBeOnlyInTheUserInfoOfTheSameSubject() throws Exception {
        provider.claims.remove("groups");
        provider.routes.put(
                USER_INFO,
                _ ->
                        Answer.of(
                                Map.of(
                                        "sub",
                                        "1",
                                        "groups",
                                        List.of("storage"),
                                        "email",
                                        "bob@example.com",
                                        "email_verified",
                                        true)));

        assertThat(auditedUser(session(), "first")).startsWith("bob@example.com#");
        assertThat(provider.requests.get(USER_INFO))
                .containsEntry("Authorization", "Bearer " + FakeProvider.ACCESS_TOKEN);

        provider.claims.put("sub", "2");
        assertRefused(signIn(), 401, "a different subject");
    }

    private void pointToGraph() {
        provider.claims.remove("groups");
        provider.claims.put("_claim_names", Map.of("groups", "src1"));
        provider.claims.put(
                "_claim_sources",
                Map.of(
                        "src1",
                        Map.of("endpoint", provider.issuer + "/old/users/1/getMemberObjects")));
    }

    /** With only User.Read, Microsoft Graph gives the type and the id of each object. */
    private static Answer page(String type, String id, String next) {
        Map<String, Object> page = new HashMap<>();
        page.put("value", List.of(Map.of("@odata.type", "#microsoft.graph." + type, "id", id)));
        if (!next.isEmpty()) {
            page.put("@odata.nextLink", next);
        }
        return Answer.of(page);
    }

    @Test
    void groupsComeFromAllPagesOfMicrosoftGraph() throws Exception {
        pointToGraph();
        provider.routes.put(
                GRAPH,
                fields ->
                        fields.get("Query").equals("$skiptoken=2")
                                ? page("group", "storage", "")
                                : page(
                                        "group",
                                        "guests",
                                        provider.issuer + GRAPH + "?$skiptoken=2"));
        session();

        provider.routes.put(GRAPH, _ -> page("administrativeUnit", "storage", ""));
        assertRefused(signIn(), 403, "no groups");
    }

    @Test
    void theAccessTokenFollowsNoLinkToAnotherServer() throws Exception {
        pointToGraph();
        try (var other = new FakeProvider()) {
            provider.routes.put(GRAPH, _ -> page("group", "storage", other.issuer + GRAPH));
            assertRefused(signIn(), 401, "another server");
            assertThat(other.requests).isEmpty();
        }
    }

    @Test
    void anEndlessListOfGroupsIsRefused() throws Exception {
        pointToGraph();
        provider.routes.put(GRAPH, _ -> page("group", "storage", provider.issuer + GRAPH));
        assertRefused(signIn(), 401, "too long");
    }

    @Test
    void anErrorOfOktaIsARefusalWithItsSummaryAndCauses() throws Exception {
        json(set(Map.of("clientSecret", SECRET)));
        provider.routes.put(
                "/device",
                _ ->
                        new Answer(
                                400,
                                Map.of(
                                        "errorCode",
                                        "invalid_client",
                                        "errorSummary",
                                        "Unknown\u001b[2J client",
                                        "errorCauses",
                                        List.of(Map.of("errorSummary", SECRET + " is old")))));
        assertRefused(
                send("", "POST", "/v1/sso/devices", null),
                401,
                "invalid_client: Unknown?[2J client: *** is old");
    }

    @Test
    void errorsInOtherFormsKeepTheirText() throws Exception {
        provider.claims.remove("groups");
        String text = "the token " + FakeProvider.ACCESS_TOKEN + " is stale";
        String challenge = "Bearer error=\"invalid_token\", error_description=\"" + text + "\"";
        for (Answer answer :
                List.of(
                        new Answer(403, "", Map.of("WWW-Authenticate", challenge)),
                        new Answer(403, text, Map.of("Content-Type", "text/plain")),
                        new Answer(403, Map.of("message", text)),
                        new Answer(403, Map.of("title", "Forbidden", "detail", text)))) {
            provider.routes.put(USER_INFO, _ -> answer);
            assertRefused(signIn(), 401, "the token *** is stale");
        }
    }

    @Test
    void aResponseThatIsNoErrorIsNotQuoted() throws Exception {
        provider.routes.put(
                "/token",
                _ -> new Answer(200, "access_token=t0ken", Map.of("Content-Type", "text/plain")));
        assertThat(signIn().body()).contains("HTTP status 200").doesNotContain("t0ken");
    }

    @Test
    void aPointerToALongListOfGroupsIsResolvedAtTheProvidersOwnServer() throws Exception {
        pointToGraph();
        provider.routes.put(GRAPH, _ -> page("group", "storage", ""));

        session();
        assertThat(provider.requests.get(GRAPH))
                .containsEntry("Authorization", "Bearer " + FakeProvider.ACCESS_TOKEN);

        provider.routes.put(
                GRAPH,
                _ ->
                        new Answer(
                                403,
                                Map.of(
                                        "error",
                                        Map.of(
                                                "code",
                                                "Authorization_RequestDenied",
                                                "message",
                                                "Insufficient privileges"))));
        HttpResponse<String> refused = signIn();
        assertRefused(refused, 401, "Insufficient privileges");
        assertThat(refused.body()).contains("User.Read");
    }

    @Test
    void theAddressOfTheDeviceFlowMayBeCalledUrl() throws Exception {
        provider.routes.put("/device", _ -> provider.device("verification_url"));

        assertThat(json(send("", "POST", "/v1/sso/devices", null)).path("url").asString())
                .isEqualTo(provider.issuer + "/confirm");
    }

    @Test
    void aClientSecretGoesOnlyToTheProvider() throws Exception {
        String saved = set(Map.of("clientSecret", SECRET)).body();
        session();
        assertThat(provider.requests.get("/token")).containsEntry("client_secret", SECRET);
        assertThat(provider.requests.get("/device")).containsEntry("client_secret", SECRET);
        assertThat(saved + send(ROOT, "GET", "/v1/audit", null).body()).doesNotContain(SECRET);

        json(send(ROOT, "PUT", SETTINGS, json(send(ROOT, "GET", SETTINGS, null))));
        session();
        assertThat(provider.requests.get("/token")).containsEntry("client_secret", SECRET);
        assertRefused(
                set(Map.of("hasClientSecret", true, "issuer", provider.issuer + "/other")),
                400,
                "give the secret");

        json(set(Map.of()));
        session();
        assertThat(provider.requests.get("/token")).doesNotContainKey("client_secret");
    }

    /** A witness can submit any command, and has no cluster key. */
    @Test
    void aSealedSecretIsUselessWithAnotherIssuer() throws Exception {
        json(set(Map.of("clientSecret", SECRET)));
        Sealed sealed = fixture.metadata.state().access().clientSecret().orElseThrow();
        provider.close();
        provider = new FakeProvider();
        json(set(Map.of()));
        fixture.metadata.apply(
                new AccessCommand.SetSso(
                        fixture.metadata.state().access().sso().map(sso -> sso.with(sealed))));

        assertRefused(send("", "POST", "/v1/sso/devices", null), 409, "cannot be decrypted");
        assertThat(provider.requests).doesNotContainKey("/device");
    }

    @Test
    void anErrorOfTheProviderDoesNotRepeatTheSecret() throws Exception {
        String secret = "two  spaces/&" + "x".repeat(450);
        json(set(Map.of("clientSecret", secret)));
        for (int status : List.of(401, 500)) {
            for (String quoted : List.of(secret, URLEncoder.encode(secret, US_ASCII))) {
                provider.routes.put(
                        "/device",
                        _ -> Answer.error(status, "invalid_client", quoted + " is wrong"));
                assertThat(send("", "POST", "/v1/sso/devices", null).body())
                        .contains("*** is wrong")
                        .doesNotContain("spaces");
            }
        }
    }

    @Test
    void aRotationResealsTheClientSecret() throws Exception {
        ClusterKeys keys = ApiFixture.KEYS.keys();
        Sealed old =
                keys.only(List.of(keys.ids().getFirst()))
                        .seal(
                                fixture.metadata
                                        .state()
                                        .access()
                                        .sso()
                                        .orElseThrow()
                                        .secretPurpose(),
                                SECRET.getBytes(US_ASCII));
        fixture.metadata.apply(
                new AccessCommand.SetSso(
                        fixture.metadata.state().access().sso().map(sso -> sso.with(old))));
        assertThat(json(send(ROOT, "GET", "/v1/keys", null)).findValuesAsString("providers"))
                .containsExactly("1", "0");

        json(send(ROOT, "POST", "/v1/keys/rotate", null));

        assertThat(json(send(ROOT, "GET", "/v1/keys", null)).findValuesAsString("providers"))
                .containsExactly("0", "1");
        session();
        assertThat(provider.requests.get("/token")).containsEntry("client_secret", SECRET);
    }

    @Test
    void scopesCanBeSet() throws Exception {
        session();
        assertThat(provider.requests.get("/device")).containsEntry("scope", "openid profile email");

        json(set(Map.of("scopes", List.of("profile", "User.Read"))));
        session();
        assertThat(provider.requests.get("/device"))
                .containsEntry("scope", "openid profile User.Read");
        assertThat(
                        json(send(
                                        "",
                                        "POST",
                                        "/v1/sso/redirects",
                                        Map.of("redirectUri", "https://127.0.0.1/")))
                                .path("url")
                                .asString())
                .contains("User.Read");
        assertRefused(set(Map.of("scopes", List.of("two words"))), 400, "scope");
    }

    @Test
    void aFailureBeforeTheCodeIsUsedCanBeRetried() throws Exception {
        for (Answer answer :
                List.of(
                        new Answer(502, "<html>Bad Gateway</html>"),
                        new Answer(429, "wait"),
                        Answer.error(400, "temporarily_unavailable", "busy"))) {
            provider.routes.put("/token", _ -> answer);
            assertRefused(signIn(), 409, "sso_unavailable");
        }
        provider.routes.put(
                "/token", _ -> Answer.error(428, "authorization_pending", "Precondition Required"));
        assertRefused(signIn(), 409, "authorization_pending");

        provider.requests.clear();
        provider.routes.put("/keys", _ -> new Answer(503, "down"));
        assertRefused(signIn(), 409, "sso_unavailable");
        assertThat(provider.requests).doesNotContainKey("/token");
    }

    @Test
    void aRefusalHasTheProvidersDescription() throws Exception {
        provider.routes.put(
                "/token",
                _ ->
                        Answer.error(
                                400, "invalid_client", "AADSTS7000218: no secret.\r\nTrace ID: 7"));
        assertRefused(signIn(), 401, "invalid_client: AADSTS7000218: no secret. Trace ID: 7");

        provider.routes.put(
                "/device", _ -> Answer.error(400, "unauthorized_client", "The flow is disabled"));
        assertRefused(send("", "POST", "/v1/sso/devices", null), 401, "The flow is disabled");
    }

    @Test
    void aPersonWithoutARoleSeesWhatTheProviderHasSent() throws Exception {
        provider.claims.put("groups", List.of("/storage", "Web Team"));
        assertRefused(signIn(), 403, "/storage, Web Team");

        provider.claims.put("roles", provider.claims.remove("groups"));
        assertRefused(signIn(), 403, "no claim groups, only aud, exp, iat, iss, roles, sub");
    }
}
