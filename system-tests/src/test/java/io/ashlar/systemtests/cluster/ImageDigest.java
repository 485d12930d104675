package io.ashlar.systemtests.cluster;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/** Hashes an image with the requests of {@code volume export}, without starting a JVM. */
public final class ImageDigest {
    private static final int READ_BYTES_MAX = 1 << 20;
    private static final byte[] ZEROS = new byte[READ_BYTES_MAX];

    private final NodeApi api;
    private final String path;
    private final MessageDigest digest;
    private long position;

    private ImageDigest(NodeApi api, String volume, String snapshot)
            throws NoSuchAlgorithmException {
        this.api = api;
        this.path = "/v1/volumes/" + volume + "/snapshots/" + snapshot;
        this.digest = MessageDigest.getInstance("SHA-256");
    }

    /** The SHA-256 of VOLUME@SNAPSHOT, or of a temporary snapshot of VOLUME. */
    public static String of(NodeApi api, String name)
            throws IOException, InterruptedException, NoSuchAlgorithmException {
        int at = name.indexOf('@');
        if (at >= 0) {
            return new ImageDigest(api, name.substring(0, at), name.substring(at + 1)).read();
        }
        String snapshot = "digest-" + UUID.randomUUID();
        api.change(
                "POST",
                "/v1/snapshots",
                "{\"volumes\": [\"%s\"], \"name\": \"%s\"}".formatted(name, snapshot));
        ImageDigest image = new ImageDigest(api, name, snapshot);
        String sha256 = image.read();
        api.change("DELETE", image.path, "");
        return sha256;
    }

    private String read() throws IOException, InterruptedException {
        long next = 0;
        while (next >= 0) {
            JsonNode page = api.get(path + "/extents?offset=" + next);
            for (JsonNode extent : page.path("extents")) {
                if (extent.path("kind").asString().equals("data")) {
                    long offset = extent.path("offset").asLong();
                    addZerosUpTo(offset);
                    addDataUpTo(offset + extent.path("length").asLong());
                }
            }
            next = page.hasNonNull("next") ? page.path("next").asLong() : -1;
        }
        addZerosUpTo(api.get(path).path("bytes").asLong());
        return HexFormat.of().formatHex(digest.digest());
    }

    private void addDataUpTo(long end) throws IOException, InterruptedException {
        while (position < end) {
            long length = Math.min(READ_BYTES_MAX, end - position);
            byte[] data = api.bytes(path + "/data?offset=" + position + "&length=" + length);
            if (data.length == 0) {
                addZerosUpTo(position + length);
            } else {
                digest.update(data);
                position += data.length;
            }
        }
    }

    private void addZerosUpTo(long end) {
        while (position < end) {
            int length = (int) Math.min(ZEROS.length, end - position);
            digest.update(ZEROS, 0, length);
            position += length;
        }
    }
}
