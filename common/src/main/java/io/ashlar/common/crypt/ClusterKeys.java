package io.ashlar.common.crypt;

import io.ashlar.common.data.Payload;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The cluster keys available on one node. They seal small secrets (those of hosts, and the keys of
 * volumes) with AES-256-GCM; nothing else is encrypted with them. Immutable; for any thread.
 */
public final class ClusterKeys {
    /** Bytes of a cluster key. */
    public static final int KEY_BYTES = 32;

    /** No key: nothing can be sealed or opened. */
    public static final ClusterKeys NONE = new ClusterKeys(List.of());

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final List<Secret> keys;
    private final List<KeyId> ids;

    private ClusterKeys(List<Secret> keys) {
        this.keys = List.copyOf(keys);
        this.ids = keys.stream().map(ClusterKeys::idOf).toList();
    }

    /**
     * @param keys {@value #KEY_BYTES} bytes each, the newest last
     */
    public static ClusterKeys of(List<Secret> keys) {
        for (Secret key : keys) {
            io.ashlar.common.Check.argument(
                    key.length() == KEY_BYTES, "a key of %s bytes", key.length());
        }
        return new ClusterKeys(keys);
    }

    /** Generates a random key. */
    public static Secret newKey() {
        return random(KEY_BYTES);
    }

    static Secret random(int bytes) {
        byte[] key = new byte[bytes];
        RANDOM.nextBytes(key);
        return Secret.of(key);
    }

    /** The id identifies the key without revealing it. */
    static KeyId idOf(Secret key) {
        return new KeyId(ByteBuffer.wrap(derived(key, "ashlar cluster key")).getLong());
    }

    /** Derives a 32-byte key that does not reveal the original. */
    static byte[] derived(Secret key, String purpose) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.reveal(), "HmacSHA256"));
            return mac.doFinal(purpose.getBytes(StandardCharsets.US_ASCII));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has HMAC with SHA-256", e);
        }
    }

    /** The ids of the available keys, newest last. */
    public List<KeyId> ids() {
        return ids;
    }

    /** The key that seals, if there is any. */
    public Optional<KeyId> newest() {
        return ids.isEmpty() ? Optional.empty() : Optional.of(ids.getLast());
    }

    /** A subset of the keys, in the same order. */
    public ClusterKeys only(Collection<KeyId> some) {
        return new ClusterKeys(keys.stream().filter(key -> some.contains(idOf(key))).toList());
    }

    /**
     * Encrypts a secret with the newest key.
     *
     * @param purpose authenticated data that names the secret and its owner; opening requires the
     *     same value
     * @throws IllegalStateException without a key
     */
    public Sealed seal(String purpose, byte[] secret) {
        KeyId id = newest().orElseThrow(() -> new IllegalStateException("there is no key"));
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            byte[] box = gcm(Cipher.ENCRYPT_MODE, keys.getLast(), purpose, nonce).doFinal(secret);
            byte[] all = Arrays.copyOf(nonce, NONCE_BYTES + box.length);
            System.arraycopy(box, 0, all, NONCE_BYTES, box.length);
            return new Sealed(id, Payload.of(all));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM cannot encrypt", e);
        }
    }

    /**
     * Decrypts a secret sealed for that purpose; empty if its key is missing or the ciphertext is
     * corrupt.
     */
    public Optional<byte[]> open(String purpose, Sealed sealed) {
        int at = ids.indexOf(sealed.key());
        byte[] all = sealed.box().toByteArray();
        if (at < 0 || all.length < NONCE_BYTES + TAG_BITS / Byte.SIZE) {
            return Optional.empty();
        }
        try {
            byte[] nonce = Arrays.copyOf(all, NONCE_BYTES);
            return Optional.of(
                    gcm(Cipher.DECRYPT_MODE, keys.get(at), purpose, nonce)
                            .doFinal(all, NONCE_BYTES, all.length - NONCE_BYTES));
        } catch (AEADBadTagException e) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM cannot decrypt", e);
        }
    }

    private static Cipher gcm(int mode, Secret key, String purpose, byte[] nonce)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(key.reveal(), "AES"),
                new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(purpose.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    /** The ids; never a key. */
    @Override
    public String toString() {
        return ids.toString();
    }
}
