package io.ashlar.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.common.crypt.Secret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The responses of S3's documentation that a healthy server does not give. */
class S3ErrorsTest {
    private static final String SECRET = "very-secret-access-key";

    private record Response(int status, String body) {
        static Response error(int status, String code) {
            return new Response(
                    status,
                    "<Error><Code>"
                            + code
                            + "</Code><Message>signed with "
                            + SECRET
                            + "</Message></Error>");
        }
    }

    private final Deque<Response> responses = new ConcurrentLinkedDeque<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<Headers> headers = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private ObjectStore store;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    requests.add(
                            exchange.getRequestURI()
                                    + " "
                                    + exchange.getRequestHeaders().getFirst("Content-MD5")
                                    + " "
                                    + new String(
                                            exchange.getRequestBody().readAllBytes(),
                                            StandardCharsets.UTF_8));
                    headers.add(exchange.getRequestHeaders());
                    Response response =
                            responses.size() > 1 ? responses.remove() : responses.element();
                    byte[] body =
                            exchange.getRequestMethod().equals("HEAD")
                                    ? new byte[0]
                                    : response.body().getBytes(StandardCharsets.UTF_8);
                    exchange.getResponseHeaders().add("x-amz-version-id", "v1");
                    exchange.sendResponseHeaders(
                            response.status(), body.length == 0 ? -1 : body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        server.start();
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        store =
                new StoreLocation(
                                "s3://bucket/rack",
                                endpoint,
                                "",
                                "id",
                                Secret.of(SECRET),
                                "",
                                StoreLocation.Options.NONE)
                        .open(_ -> {}, Map.of());
    }

    @AfterEach
    void stop() {
        store.close();
        server.stop(0);
    }

    @Test
    void throttlingAndServerErrorsAreRetriedWithTheWholeBody() {
        responses.addAll(
                List.of(
                        Response.error(503, "SlowDown"),
                        Response.error(500, "InternalError"),
                        new Response(200, "")));
        store.put("a", "abcdef".getBytes(StandardCharsets.US_ASCII), 3);

        assertThat(requests).hasSize(3).containsOnly("/bucket/rack/a kAFQmDzST7DWlj99KOF/cg== abc");
    }

    @Test
    void aListingContinuesPastAnEmptyPage() {
        responses.addAll(List.of(page("a", "t1"), page(null, "t2"), page("b", null)));

        assertThat(store.list("packs"))
                .containsExactly(new ObjectStore.Entry("a", 7), new ObjectStore.Entry("b", 7));
        assertThat(requests.getLast()).contains("continuation-token=t2");
    }

    private static Response page(String key, String token) {
        return new Response(
                200,
                "<ListBucketResult><IsTruncated>"
                        + (token != null)
                        + "</IsTruncated>"
                        + (key == null
                                ? ""
                                : "<Contents><Key>rack/packs/"
                                        + key
                                        + "</Key><Size>7</Size></Contents>")
                        + (token == null
                                ? ""
                                : "<NextContinuationToken>" + token + "</NextContinuationToken>")
                        + "</ListBucketResult>");
    }

    @ParameterizedTest
    @CsvSource({
        "404, NoSuchKey, MISSING, missing",
        "416, InvalidRange, DAMAGED, truncated",
        "404, NoSuchBucket, UNAVAILABLE, create the bucket",
        "403, AccessDenied, UNAVAILABLE, allow the access key",
        "403, SignatureDoesNotMatch, UNAVAILABLE, correct the credentials",
        "403, InvalidObjectState, UNREADABLE, archive",
        "507, XMinioStorageFull, UNAVAILABLE, free space"
    })
    void onlyAnAnswerAboutTheObjectCountsAsDataLoss(
            int status, String code, StorageException.Kind kind, String remedy) {
        responses.add(Response.error(status, code));

        assertThatThrownBy(() -> store.get("a", 0, 4))
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.kind()).isEqualTo(kind))
                .hasMessageContaining(remedy)
                .hasMessageNotContaining(SECRET)
                .hasNoCause();
    }

    @Test
    void aProxysNotFoundIsNoMissingObject() {
        responses.add(new Response(404, "<html>no such host</html>"));

        assertThatThrownBy(() -> store.size("a"))
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.isDataLoss()).isFalse());
    }

    @Test
    void anIgnoredRangeIsRefused() {
        responses.add(new Response(200, "the whole object"));

        assertThatThrownBy(() -> store.get("a", 4, 5)).hasMessageContaining("ignores the range");
    }

    @Test
    void anObjectIsNeverReplacedEvenByAServerWithoutConditionalWrites() {
        responses.addAll(
                List.of(
                        Response.error(412, "PreconditionFailed"),
                        Response.error(501, "NotImplemented"),
                        new Response(200, "")));
        assertThat(store.put("a", new byte[1])).isFalse();
        assertThat(headers.getFirst().getFirst("If-None-Match")).isEqualTo("*");
        assertThat(store.put("a", new byte[1])).isFalse();
        assertThat(requests.getLast()).as("no PUT follows").isEqualTo("/bucket/rack/a null ");
    }

    @Test
    void aDeniedDeletionIsToldFromOtherFailures() {
        responses.add(Response.error(403, "AccessDenied"));
        assertThatThrownBy(() -> store.delete("a"))
                .isInstanceOfSatisfying(
                        StorageException.class,
                        e -> assertThat(e.kind()).isEqualTo(StorageException.Kind.UNDELETABLE));
    }

    @Test
    void aListingShowsArchivedObjects() {
        responses.add(
                new Response(
                        200,
                        page("a", null)
                                .body()
                                .replace(
                                        "<Size>",
                                        "<StorageClass>DEEP_ARCHIVE</StorageClass><Size>")));
        assertThat(store.list("packs")).containsExactly(new ObjectStore.Entry("a", 7, true));
    }

    private void get(
            String endpoint,
            String keyId,
            StoreLocation.Options options,
            Map<String, String> environment) {
        responses.add(new Response(200, "data"));
        Secret secret = Secret.of(keyId.isEmpty() ? "" : SECRET);
        try (ObjectStore other =
                new StoreLocation("s3://bucket/rack", endpoint, "", keyId, secret, "", options)
                        .open(_ -> {}, environment)) {
            assertThat(other.get("a")).isNotEmpty();
        }
    }

    private String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    @Test
    void aSessionTokenIsSent() {
        get(
                "http://" + address(),
                "id",
                new StoreLocation.Options(Secret.of("token"), false, false),
                Map.of());
        assertThat(headers.getLast().getFirst("X-Amz-Security-Token")).isEqualTo("token");
    }

    @Test
    void theCredentialChainExchangesAWebIdentityForAKey(@TempDir Path directory)
            throws IOException {

        responses.add(
                new Response(
                        200,
                        """
                        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                        <AccessKeyId>chained</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
                        <Expiration>2999-01-01T00:00:00Z</Expiration>
                        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>\
                        """));
        Map<String, String> properties =
                Map.of(
                        "aws.disableEc2Metadata", "true",
                        "aws.endpointUrlSts", "http://" + address(),
                        "aws.region", "us-east-1",
                        "aws.roleArn", "arn:aws:iam::123456789012:role/backup",
                        "aws.webIdentityTokenFile",
                                Files.writeString(directory.resolve("token"), "jwt").toString());
        System.getProperties().putAll(properties);
        try {
            get(
                    "http://" + address(),
                    "",
                    new StoreLocation.Options(Secret.of(""), true, false),
                    Map.of());
        } finally {
            properties.keySet().forEach(System::clearProperty);
        }
        assertThat(headers.getLast().getFirst("Authorization"))
                .contains(
                        "Credential="
                                + System.getenv().getOrDefault("AWS_ACCESS_KEY_ID", "chained"));
    }

    @Test
    void aVirtualHostIsReachedThroughAProxyWithAPassword() {
        get(
                "http://localhost:1",
                "id",
                new StoreLocation.Options(Secret.of(""), false, true),
                Map.of("http_proxy", "http://me:p%40ss@" + address()));
        assertThat(requests.getLast()).startsWith("http://bucket.localhost:1/rack/a");
        assertThat(headers.getLast().getFirst("Proxy-Authorization"))
                .isEqualTo("Basic bWU6cEBzcw==");
    }

    @ParameterizedTest
    @CsvSource({
        "'a.test, 127.0.0.1', true",
        "127.0.0.0/8, true",
        "*, true",
        "27.0.0.1, false",
        "127.1.0.0/16, false",
        "'', false"
    })
    void noProxyNamesTheServersThatAreReachedDirectly(String noProxy, boolean isDirect) {
        get(
                "http://" + address(),
                "id",
                StoreLocation.Options.NONE,
                Map.of("HTTP_PROXY", address(), "NO_PROXY", noProxy));
        assertThat(requests.getLast()).startsWith(isDirect ? "/bucket" : "http://");
    }

    /** The answers to {@link ObjectStore#checkLocks}, up to the extension. */
    private ObjectStore lockingStore() {
        responses.addAll(
                List.of(
                        page(null, null),
                        new Response(200, ""),
                        Response.error(403, "AccessDenied"),
                        new Response(
                                200,
                                "<ListVersionsResult><Version><Key>rack/lock-probe</Key><VersionId>v1</VersionId></Version></ListVersionsResult>")));
        return new StoreLocation(
                        "s3://bucket/rack",
                        "http://" + address(),
                        "",
                        "id",
                        Secret.of(SECRET),
                        "",
                        new StoreLocation.Options(Secret.of(""), false, false, 3600, 0))
                .open(_ -> {}, Map.of());
    }

    private static Response retention(String until) {
        return new Response(
                200,
                "<Retention><Mode>COMPLIANCE</Mode><RetainUntilDate>"
                        + until
                        + "</RetainUntilDate></Retention>");
    }

    @Test
    void theCheckOfLocksTriesAnExtensionWithItsMd5() {
        try (ObjectStore locking = lockingStore()) {
            responses.addAll(List.of(new Response(200, ""), retention("2999-01-01T00:00:00Z")));
            locking.checkLocks();
        }

        assertThat(requests)
                .filteredOn(request -> request.contains("<Retention"))
                .singleElement()
                .satisfies(request -> {
                    String[] parts = request.split(" ", 3);
                    byte[] body = parts[2].getBytes(StandardCharsets.UTF_8);
                    assertThat(parts[1]).isEqualTo(S3Store.md5(body, body.length));
                });
    }

    /** Newest first, as S3 lists them. */
    private static Response versions(String name, String... ids) {
        return new Response(
                200,
                Stream.of(ids)
                        .map(id ->
                                "<Version><Key>rack/%s</Key><VersionId>%s</VersionId></Version>"
                                        .formatted(name, id))
                        .collect(
                                Collectors.joining(
                                        "", "<ListVersionsResult>", "</ListVersionsResult>")));
    }

    /** A name may have been used before the cluster wrote it, or overwritten afterwards. */
    @Test
    void theOldestAndTheNewestVersionAreExtended() {
        try (ObjectStore locking = lockingStore()) {
            responses.clear();
            responses.addAll(List.of(versions("a", "v3", "v2", "v1"), new Response(200, "")));
            locking.extendLocks(List.of("a"), Instant.EPOCH, () -> {});
        }
        assertThat(requests)
                .filteredOn(request -> request.contains("<Retention"))
                .map(request -> request.replaceAll("(?s).*versionId=(v\\d).*", "$1"))
                .containsExactlyInAnyOrder("v1", "v3");
    }

    @Test
    void aCopyOfTheMarkerHasAnotherLockScope() {
        try (ObjectStore locking = lockingStore()) {
            responses.clear();
            responses.addAll(
                    List.of(
                            versions(ObjectStore.MARKER, "v1"),
                            versions(ObjectStore.MARKER, "v2")));
            assertThat(locking.lockScope()).isNotEqualTo(locking.lockScope()).isNotEmpty();
        }
    }

    @Test
    void credentialsThatMayNotExtendLocksAreRefused() {
        try (ObjectStore locking = lockingStore()) {
            responses.addAll(
                    List.of(
                            Response.error(403, "AccessDenied"),
                            retention("2001-01-01T00:00:00Z")));

            assertThatThrownBy(locking::checkLocks)
                    .hasMessageContainingAll("extend the lock", "retentions");
        }
    }

    @Test
    void aServerThatIgnoresAnExtensionIsRefused() {
        try (ObjectStore locking = lockingStore()) {
            responses.addAll(List.of(new Response(200, ""), retention("2001-01-01T00:00:00Z")));

            assertThatThrownBy(locking::checkLocks).hasMessageContaining("does not extend");
        }
    }

    @Test
    void anUploadIsSignedWithItsMd5InPlaceOfItsSha256() {
        responses.add(new Response(200, ""));
        store.put("a", new byte[1]);
        assertThat(headers.getLast().getFirst("X-Amz-Content-Sha256"))
                .isEqualTo("UNSIGNED-PAYLOAD");
        assertThat(headers.getLast().getFirst("Authorization"))
                .containsPattern("SignedHeaders=[^,]*content-md5");
    }
}
