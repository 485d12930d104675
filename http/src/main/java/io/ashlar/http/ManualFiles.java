package io.ashlar.http;

import io.ashlar.common.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The manual, from the archive that {@code bin/manual} builds. It is public, so it needs no token.
 * A request's path is only ever the name of an entry, never that of a file. The archive stays open,
 * so a node serves the manual of its own version also after a newer package was installed.
 */
final class ManualFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ManualFiles.class);
    private static final String ROOT = "/manual/";
    private static final String ARCHIVE = "manual.zip";
    private static final String HTML = "text/html; charset=utf-8";

    private static final Map<String, String> CONTENT_TYPES =
            Map.of(
                    "html", HTML,
                    "js", "text/javascript; charset=utf-8",
                    "css", "text/css; charset=utf-8",
                    "txt", "text/plain; charset=utf-8",
                    "svg", "image/svg+xml",
                    "png", "image/png");

    /**
     * The pages share the console's origin, and may not call the API. mdBook aligns table columns
     * with style attributes, and shows its navigation in a frame if scripts are off.
     */
    private static final String PAGE_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self';"
                    + " style-src-attr 'unsafe-inline'; img-src 'self' data:; frame-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'self'";

    /** An SVG file that is opened by itself is a document. */
    private static final String IMAGE_POLICY =
            "default-src 'none'; style-src 'unsafe-inline'; sandbox";

    private static final String NOT_BUILT =
            "This build has no manual. Run <code>bin/manual</code> in the source tree, and reload"
                    + " this page. The same text is in the directory <code>docs</code>.";
    private static final String UNREADABLE =
            "The manual's archive is damaged. Install the package again and restart the node, or run"
                    + " <code>bin/manual</code> in a source tree. The package has the same text in"
                    + " <code>/usr/share/doc/ashlar</code>.";
    private static final String NOT_FOUND =
            "The <a href=\"" + ROOT + "\">manual</a> has no such page.";

    private final Path file;
    private final Map<String, Boolean> intactByName = new ConcurrentHashMap<>();
    private @Nullable ZipFile archive;

    ManualFiles(Path file) {
        this.file = file;
        this.archive = open(file, Level.WARN);
    }

    /** In a package and in the source tree, the archive is beside the directory of the JARs. */
    static Path installedArchive() {
        URL self = ManualFiles.class.getResource("ManualFiles.class");
        try {
            return self != null && self.openConnection() instanceof JarURLConnection jar
                    ? Path.of(jar.getJarFileURL().toURI()).resolve("../../" + ARCHIVE).normalize()
                    : Path.of(ARCHIVE);
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException("the class path has no valid URL: " + self, e);
        }
    }

    private static @Nullable ZipFile open(Path file, Level failure) {
        try {
            return Files.exists(file) ? new ZipFile(file.toFile()) : null;
        } catch (IOException e) {
            LOG.atLevel(failure).log("the manual in {} cannot be read: {}", file, Reason.of(e));
            return null;
        }
    }

    static boolean covers(String path) {
        return (path + "/").startsWith(ROOT);
    }

    /**
     * The response to a GET of a path that it {@link #covers}.
     *
     * @param ifNoneMatch the request's header; empty if it has none
     */
    StreamedResponse get(String path, String ifNoneMatch) {
        if (!path.startsWith(ROOT)) { // the links of the first page are relative
            return StreamedResponse.of(302, Map.of("Location", ROOT), new byte[0]);
        }
        ZipFile opened = archive();
        if (opened == null) {
            return notice(Files.exists(file) ? UNREADABLE : NOT_BUILT);
        }
        String name = path.substring(ROOT.length()) + (path.endsWith("/") ? "index.html" : "");
        ZipEntry entry = opened.getEntry(name);
        if (entry == null || entry.isDirectory()) {
            return notice(NOT_FOUND);
        }
        String tag = "\"" + entry.getSize() + "-" + Long.toHexString(entry.getCrc()) + "\"";
        Map<String, String> headers = headers(name.substring(name.lastIndexOf('.') + 1));
        headers.put("ETag", tag);
        if (ifNoneMatch.contains(tag)) {
            return StreamedResponse.of(304, headers, new byte[0]);
        }
        return intactByName.computeIfAbsent(name, _ -> isIntact(opened, entry))
                ? new StreamedResponse(
                        200, headers, entry.getSize(), () -> opened.getInputStream(entry))
                : notice(UNREADABLE);
    }

    /** {@link ZipFile} does not verify checksums. */
    private boolean isIntact(ZipFile opened, ZipEntry entry) {
        try (var content = new CheckedInputStream(opened.getInputStream(entry), new CRC32())) {
            content.transferTo(OutputStream.nullOutputStream());
            if (content.getChecksum().getValue() != entry.getCrc()) {
                throw new ZipException("wrong checksum");
            }
            return true;
        } catch (IOException e) {
            LOG.warn("{} in {} cannot be read: {}", entry.getName(), file, Reason.of(e));
            return false;
        }
    }

    /** In the source tree, the manual may be built after the node's start. */
    private synchronized @Nullable ZipFile archive() {
        if (archive == null) {
            archive = open(file, Level.DEBUG); // any client can cause this
        }
        return archive;
    }

    private static StreamedResponse notice(String html) {
        String page =
                """
                <!doctype html>
                <html lang="en">
                <meta name="viewport" content="width=device-width, initial-scale=1">
                <link rel="icon" href="/console/icon.svg">
                <title>Ashlar</title>
                <p>%s</p>
                """
                        .formatted(html);
        return StreamedResponse.of(404, headers("html"), page.getBytes(StandardCharsets.UTF_8));
    }

    private static Map<String, String> headers(String extension) {
        Map<String, String> headers = new HashMap<>();
        headers.put(
                "Content-Type", CONTENT_TYPES.getOrDefault(extension, "application/octet-stream"));
        headers.put(
                "Content-Security-Policy", extension.equals("svg") ? IMAGE_POLICY : PAGE_POLICY);
        headers.put("Cache-Control", "no-cache");
        headers.put("Referrer-Policy", "same-origin");
        return headers;
    }

    @Override
    public synchronized void close() {
        try {
            if (archive != null) {
                archive.close();
            }
        } catch (IOException e) {
            LOG.warn("the manual in {} cannot be closed", file, e);
        }
    }
}
