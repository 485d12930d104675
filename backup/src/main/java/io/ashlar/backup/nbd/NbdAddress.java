package io.ashlar.backup.nbd;

import io.ashlar.backup.store.StorageException;
import io.ashlar.common.PrintableText;
import java.net.URI;
import java.net.URISyntaxException;

/** An NBD export, written as {@code nbd://HOST[:PORT][/EXPORT]}. */
public record NbdAddress(String host, int port, String export) {
    private static final int DEFAULT_PORT = 10809;
    private static final int URL_MAX = 512;

    static final String SERVER_COMMAND =
            "'qemu-nbd --read-only --persistent --shared 0 --export-name NAME'";

    /**
     * @throws StorageException if it is not such a URL
     */
    public static NbdAddress parse(String url) {
        try {
            URI uri = new URI(url);
            if ("nbd".equals(uri.getScheme())
                    && uri.getHost() != null
                    && uri.getPort() <= 0xffff
                    && uri.getUserInfo() == null
                    && uri.getQuery() == null
                    && url.length() <= URL_MAX) {
                return new NbdAddress(
                        uri.getHost(),
                        uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort(),
                        uri.getPath().replaceFirst("^/", ""));
            }
        } catch (URISyntaxException _) {
            // Reported below.
        }
        throw StorageException.invalid(
                "the source is not nbd://HOST[:PORT]/NAME",
                "serve the image with " + SERVER_COMMAND + ", and give its URL");
    }

    @Override
    public String toString() {
        return "nbd://"
                + host
                + ":"
                + port
                + (export.isEmpty() ? "" : "/" + PrintableText.escape(export));
    }
}
