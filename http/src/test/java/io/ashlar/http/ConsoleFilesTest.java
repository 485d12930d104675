package io.ashlar.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.http.contract.ApiResponse;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleFilesTest {
    /** Files in HTML, and imports in modules, also minified ones. */
    private static final Pattern REFERENCE =
            Pattern.compile("(?:href=|src=|from ?|import ?)\"([^\"]+\\.(?:js|css|svg))\"");

    /** Protects the console from a file that the node does not serve, or that lies elsewhere. */
    @Test
    void servesEverythingThatThePageLoads() {
        Set<URI> loaded = new TreeSet<>();
        load(URI.create("/"), loaded);
        assertThat(loaded)
                .allMatch(uri -> uri.getHost() == null)
                .map(URI::getPath)
                .contains(
                        "/console/pages/volume.js",
                        "/console/lib/uplot/dist/uPlot.esm.js",
                        "/console/lib/lit-html/directive.js");
    }

    private static void load(URI uri, Set<URI> loaded) {
        if (!loaded.add(uri)) {
            return;
        }
        ApiResponse file =
                ConsoleFiles.get(uri.getPath(), "")
                        .orElseThrow(() -> new AssertionError(uri + " is not served"));
        if (uri.getPath().endsWith(".js")) {
            assertThat(file.contentType()).startsWith("text/javascript");
        }
        REFERENCE
                .matcher(new String(file.body(), StandardCharsets.UTF_8))
                .results()
                .forEach(found -> load(uri.resolve(found.group(1)), loaded));
    }

    /** Protects the rest of the class path: these files are served without a token. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/console/",
                "/console/pages",
                "/console/missing.js",
                "/console/pages/../main.js",
                "/console//main.js",
                "/console/../node/api/openapi.yaml",
                "/console/lib/uplot/package.json",
                "/console/lib/missing/index.js",
                "/logback.xml",
                "/v1/status"
            })
    void servesNothingElse(String path) {
        assertThat(ConsoleFiles.get(path, "")).isEmpty();
    }
}
