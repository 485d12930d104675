package io.ashlar.common.crypt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * A key of an NVMe host. Its text form is {@code PREFIX:hh:BASE64:}, where the Base64 part holds
 * the key and its CRC-32, little-endian.
 *
 * @param hash how the key is transformed before use: 0 for not at all, 1 to 3 for SHA-256, SHA-384
 *     and SHA-512
 */
public record NvmeKey(Kind kind, int hash, Secret bytes) {
    private static final Pattern TEXT =
            Pattern.compile("([A-Za-z]+-1):0([0-9]):([A-Za-z0-9+/]{48,92}={0,2}):");
    private static final int CRC_BYTES = 4;
    private static final int SHA_256 = 1;
    private static final int SHA_256_BYTES = 32;

    /** What a key is for. */
    public enum Kind {
        /** A secret of DH-HMAC-CHAP, NVMe base specification section 8.13.5.7. */
        DHCHAP("DHHC-1", "nvme gen-dhchap-key"),
        /** A configured PSK, NVMe/TCP transport specification section 3.6.1.5. */
        TLS("NVMeTLSkey-1", "nvme gen-tls-key");

        private final String prefix;
        private final String generator;

        Kind(String prefix, String generator) {
            this.prefix = prefix;
            this.generator = generator;
        }

        private boolean allows(int hash, int length) {
            return switch (this) {
                case DHCHAP -> hash <= 3 && (length == 32 || length == 48 || length == 64);
                case TLS ->
                        (length == 32 && hash <= 1) || (length == 48 && (hash == 0 || hash == 2));
            };
        }
    }

    /** A text that is no key. The message reads "problem; remedy" and has nothing of the text. */
    public static final class InvalidException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private InvalidException(Kind kind, String problem) {
            super(problem + "; give the whole line that '" + kind.generator + "' prints");
        }
    }

    /** A random key of 256 bits, transformed with SHA-256, which every host supports. */
    public static NvmeKey generate(Kind kind, Nonces nonces) {
        return new NvmeKey(kind, SHA_256, Secret.of(nonces.next(SHA_256_BYTES)));
    }

    /**
     * @throws InvalidException if the text is not a key of that kind
     */
    public static NvmeKey parse(Kind kind, String text) {
        Matcher parts = TEXT.matcher(text.strip());
        if (!parts.matches() || !parts.group(1).equals(kind.prefix)) {
            throw new InvalidException(
                    kind, "the key does not have the form " + kind.prefix + ":hh:BASE64:");
        }
        byte[] decoded;
        try {
            decoded = Base64.getDecoder().decode(parts.group(3));
        } catch (IllegalArgumentException _) {
            throw new InvalidException(kind, "the key is not valid Base64");
        }
        int hash = Integer.parseInt(parts.group(2));
        byte[] key = Arrays.copyOf(decoded, decoded.length - CRC_BYTES);
        if (!kind.allows(hash, key.length)) {
            throw new InvalidException(
                    kind,
                    "a key of " + key.length + " bytes with hash " + hash + " is not defined");
        }
        if (!Arrays.equals(withCrc(key), decoded)) {
            throw new InvalidException(kind, "the CRC of the key is wrong");
        }
        return new NvmeKey(kind, hash, Secret.of(key));
    }

    /** The text form, which is as secret as the key. */
    public String reveal() {
        String encoded = Base64.getEncoder().encodeToString(withCrc(bytes.reveal()));
        return kind.prefix + ":0" + hash + ":" + encoded + ":";
    }

    private static byte[] withCrc(byte[] key) {
        CRC32 crc = new CRC32();
        crc.update(key);
        return ByteBuffer.allocate(key.length + CRC_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(key)
                .putInt((int) crc.getValue())
                .array();
    }
}
