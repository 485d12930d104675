package io.ashlar.nvme.auth;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Hash functions, with the identifiers that keys, PSK identities and DH-HMAC-CHAP use. */
enum Hash {
    SHA_256(1, 32),
    SHA_384(2, 48),
    SHA_512(3, 64);

    private final int id;
    private final int bytes;

    Hash(int id, int bytes) {
        this.id = id;
        this.bytes = bytes;
    }

    /**
     * @param id 1 to 3
     */
    static Hash of(int id) {
        return values()[id - 1];
    }

    int id() {
        return id;
    }

    /** Length of a digest. */
    int bytes() {
        return bytes;
    }

    byte[] digest(byte[] data) {
        try {
            return MessageDigest.getInstance("SHA-" + bytes * Byte.SIZE).digest(data);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK lacks " + this, e);
        }
    }

    /** The HMAC of the concatenated parts. */
    byte[] hmac(byte[] key, byte[]... parts) {
        String algorithm = "HmacSHA" + bytes * Byte.SIZE;
        try {
            Mac mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(key, algorithm));
            for (byte[] part : parts) {
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK lacks " + algorithm, e);
        }
    }
}
