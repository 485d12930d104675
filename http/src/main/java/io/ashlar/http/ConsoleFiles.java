package io.ashlar.http;

import io.ashlar.http.contract.ApiResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The static files of the web console, from the class path. They are the same on every cluster, so
 * they need no token. Libraries come from their WebJars, at paths without a version.
 */
final class ConsoleFiles {
    private static final String OWN = "/io/ashlar/console/";

    /** Dots are allowed only inside a file name, which prevents path traversal. */
    private static final String FILE = "((?:[a-z-]+/)*[\\w-]+(?:\\.[a-z]+)?\\.(?:js|css|svg))";

    private static final Pattern OWN_FILE = Pattern.compile("/console/" + FILE);
    private static final Pattern LIBRARY_FILE = Pattern.compile("/console/lib/([a-z-]+)/" + FILE);
    private static final int PATH_LENGTH_MAX = 100;

    private static final Map<String, String> CONTENT_TYPES =
            Map.of(
                    "html", "text/html; charset=utf-8",
                    "js", "text/javascript; charset=utf-8",
                    "css", "text/css; charset=utf-8",
                    "svg", "image/svg+xml");

    /** With Trusted Types, the browser lets only lit-html's static templates become markup. */
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'; require-trusted-types-for 'script';"
                    + " trusted-types lit-html";

    private ConsoleFiles() {}

    /**
     * The response to a GET; empty if the console has no such file.
     *
     * @param ifNoneMatch the request's header; empty if it has none
     */
    static Optional<ApiResponse> get(String path, String ifNoneMatch) {
        return resourceAt(path)
                .flatMap(name -> read(name).map(body -> response(name, body, ifNoneMatch)));
    }

    private static Optional<String> resourceAt(String path) {
        if (path.equals("/")) {
            return Optional.of(OWN + "index.html");
        }
        if (path.length() > PATH_LENGTH_MAX) {
            return Optional.empty();
        }
        Matcher library = LIBRARY_FILE.matcher(path);
        if (library.matches()) {
            return webJar(library.group(1)).map(directory -> directory + library.group(2));
        }
        Matcher own = OWN_FILE.matcher(path);
        return own.matches() ? Optional.of(OWN + own.group(1)) : Optional.empty();
    }

    private static Optional<String> webJar(String name) {
        return read("/META-INF/maven/org.webjars.npm/" + name + "/pom.properties")
                .map(pom -> "/META-INF/resources/webjars/" + name + "/" + version(pom) + "/");
    }

    private static String version(byte[] pomProperties) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(new String(pomProperties, StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties.getProperty("version", "");
    }

    private static Optional<byte[]> read(String resource) {
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(resource)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Browsers revalidate every file, so that they do not mix two versions after an upgrade. */
    private static ApiResponse response(String name, byte[] body, String ifNoneMatch) {
        CRC32C checksum = new CRC32C();
        checksum.update(body);
        String tag = "\"" + body.length + "-" + Long.toHexString(checksum.getValue()) + "\"";
        boolean isCached = ifNoneMatch.contains(tag);
        String extension = name.substring(name.lastIndexOf('.') + 1);
        return new ApiResponse(
                isCached ? 304 : 200,
                CONTENT_TYPES.getOrDefault(extension, "application/octet-stream"),
                isCached ? new byte[0] : body,
                Map.of(
                        "ETag",
                        tag,
                        "Cache-Control",
                        "no-cache",
                        "Content-Security-Policy",
                        CONTENT_SECURITY_POLICY,
                        "Referrer-Policy",
                        "same-origin"));
    }
}
