package io.ashlar.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.HostPort;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.http.routes.ApiFixture;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManualFilesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final HttpClient client = HttpClient.newHttpClient();
    @TempDir private Path directory;
    private ApiServer server;

    private void start() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        server =
                ApiServer.start(
                        new ApiFixture().api,
                        new BootTimeClock(),
                        new HostPort("127.0.0.1", port),
                        16,
                        TIMEOUT,
                        directory.resolve("manual.zip"));
    }

    @AfterEach
    void stop() {
        server.close();
        client.close();
    }

    /** By a rename, as a package manager does. */
    private void install(Map<String, String> files) throws IOException {
        Path partial = directory.resolve("partial");
        try (var zip = new ZipOutputStream(Files.newOutputStream(partial))) {
            for (var file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        Files.move(partial, directory.resolve("manual.zip"), StandardCopyOption.ATOMIC_MOVE);
    }

    private HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                .timeout(TIMEOUT);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElseThrow();
    }

    /** Protects the console's origin, and the links from alerts on other sites. */
    @Test
    void servesPagesWithAStrictPolicy() throws Exception {
        install(Map.of("index.html", "home", "disks.html", "disks", "path.svg", "<svg/>"));
        start();

        var page = send(to("/manual/disks.html").header("Sec-Fetch-Site", "cross-site"));
        assertThat(page.body()).isEqualTo("disks");
        assertThat(header(page, "Content-Type")).startsWith("text/html");
        assertThat(header(page, "X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(header(page, "Content-Security-Policy"))
                .contains("default-src 'none';", "script-src 'self';")
                .doesNotContain("connect-src", "*", "http");
        assertThat(header(send(to("/manual/path.svg")), "Content-Security-Policy"))
                .contains("sandbox");
        assertThat(send(to("/manual/")).body()).isEqualTo("home");
        assertThat(header(send(to("/manual")), "Location")).isEqualTo("/manual/");
    }

    /** Protects the search, whose index has megabytes. */
    @Test
    void sendsALargeFileWholeAndOnlyOnce() throws Exception {
        String index = "0123456789".repeat(500_001);
        install(Map.of("searchindex.js", index, "index.html", "home"));
        start();

        var file = send(to("/manual/searchindex.js"));
        assertThat(file.body().equals(index)).as("the body is the file").isTrue();
        var head = send(to("/manual/searchindex.js").HEAD());
        assertThat(header(head, "Content-Length")).isEqualTo("5000010");
        String tag = header(file, "ETag");
        assertThat(send(to("/manual/searchindex.js").header("If-None-Match", tag)).statusCode())
                .isEqualTo(304);
        assertThat(send(to("/manual/").header("If-None-Match", tag)).body()).isEqualTo("home");
    }

    /** Protects the node's other files: the manual is served without a token. */
    @Test
    void servesNothingButTheEntriesOfTheArchive() throws Exception {
        install(Map.of("index.html", "home", "adr/", ""));
        Path key = Files.writeString(directory.resolve("key.txt"), "private");
        start();

        for (String name :
                List.of(
                        "key.txt",
                        "../key.txt",
                        "..%2Fkey.txt",
                        "%2e%2e/key.txt",
                        key.toString(),
                        "../manual.zip",
                        "adr",
                        "%3Cb%3Eprivate")) {
            var response = send(to("/manual/" + name));
            assertThat(response.statusCode()).as(name).isEqualTo(404);
            assertThat(response.body()).as(name).doesNotContain("private");
        }
    }

    /** Protects an operator between the installation of a package and the node's restart. */
    @Test
    void keepsTheManualOfItsOwnVersion() throws Exception {
        install(Map.of("index.html", "old"));
        start();

        install(Map.of("index.html", "new"));

        assertThat(send(to("/manual/")).body()).isEqualTo("old");
    }

    /** Protects a newcomer who has no mdBook, and a node whose archive is damaged. */
    @Test
    void saysHowToBuildAManualThatItCannotRead() throws Exception {
        start();
        assertThat(send(to("/manual/")).body()).contains("bin/manual");
        Files.writeString(directory.resolve("manual.zip"), "damaged");
        assertThat(send(to("/manual/disks.html")).body()).contains("bin/manual", "is damaged");

        install(Map.of("index.html", "home"));

        assertThat(send(to("/manual/")).body()).isEqualTo("home");
    }

    /** Protects an operator from a page with altered commands: ZipFile verifies no checksum. */
    @Test
    void servesNoDamagedPage() throws Exception {
        install(Map.of("disks.html", "ashlar device list"));
        Path archive = directory.resolve("manual.zip");
        byte[] bytes = Files.readAllBytes(archive);
        int localHeaderBytes = 30 + "disks.html".length();
        bytes[localHeaderBytes + 4] ^= 1;
        Files.write(archive, bytes);
        start();

        assertThat(send(to("/manual/disks.html")).body()).contains("is damaged");
    }
}
