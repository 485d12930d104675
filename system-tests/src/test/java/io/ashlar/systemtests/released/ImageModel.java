package io.ashlar.systemtests.released;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/** What a volume or a snapshot must contain, derived only from the writes that were sent. */
final class ImageModel {
    private static final int SECTOR_BYTES = 512;
    private static final byte[] ZEROS = new byte[SECTOR_BYTES];

    private final long bytes;

    /** By their offset. The arrays never change, so copies share them. */
    private final Map<Long, byte[]> sectors = new HashMap<>();

    ImageModel(long bytes) {
        this.bytes = bytes;
    }

    ImageModel copy() {
        ImageModel copy = new ImageModel(bytes);
        copy.sectors.putAll(sectors);
        return copy;
    }

    /** The offset and the length are multiples of 512. */
    void write(long offset, byte[] data) {
        for (int at = 0; at < data.length; at += SECTOR_BYTES) {
            sectors.put(offset + at, Arrays.copyOfRange(data, at, at + SECTOR_BYTES));
        }
    }

    String sha256() {
        MessageDigest digest = newSha256();
        for (long offset = 0; offset < bytes; offset += SECTOR_BYTES) {
            digest.update(sectors.getOrDefault(offset, ZEROS));
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
