package io.ashlar.common.stream;

import io.ashlar.common.Check;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.data.WireFormatException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the bodies of a sealed stream with AES-256-GCM, each bound to its stream and its
 * position:
 *
 * <pre>
 * nonce 12, at random; ciphertext; tag 16
 * </pre>
 *
 * Nonces are random because a resumed stream rewrites its last record, possibly with other
 * contents, so a counter could repeat. Not thread-safe.
 */
final class RecordSeal {
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    /** Bytes that encryption adds to a body. */
    static final int BYTES = NONCE_BYTES + TAG_BYTES;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final SecretKeySpec key;
    private final byte[] stream;
    private final Cipher cipher;

    /**
     * @param head of the stream's first record, and its body
     */
    RecordSeal(Secret key, byte[] head, byte[] body) {
        Check.argument(key.length() == ClusterKeys.KEY_BYTES, "a key of %s bytes", key.length());
        this.key = new SecretKeySpec(key.reveal(), "AES");
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(head);
            this.stream = digest.digest(body);
            this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (NoSuchAlgorithmException | javax.crypto.NoSuchPaddingException e) {
            throw new IllegalStateException(e); // every JDK has them
        }
    }

    /**
     * @param place the record's, see {@link RecordHead#place}
     */
    byte[] close(byte[] place, byte[] body, int from, int bytes) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        byte[] box = new byte[bytes + BYTES];
        System.arraycopy(nonce, 0, box, 0, NONCE_BYTES);
        try {
            begin(Cipher.ENCRYPT_MODE, nonce, place);
            cipher.doFinal(body, from, bytes, box, NONCE_BYTES);
            return box;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM cannot encrypt", e);
        }
    }

    /**
     * @throws WireFormatException if it was not written with this key, for this place
     */
    byte[] open(byte[] place, byte[] box) {
        if (box.length < BYTES) {
            throw new WireFormatException("a sealed record is too short");
        }
        try {
            begin(Cipher.DECRYPT_MODE, java.util.Arrays.copyOf(box, NONCE_BYTES), place);
            return cipher.doFinal(box, NONCE_BYTES, box.length - NONCE_BYTES);
        } catch (AEADBadTagException e) {
            throw new WireFormatException("a record fails authentication");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM cannot decrypt", e);
        }
    }

    private void begin(int mode, byte[] nonce, byte[] place) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * TAG_BYTES, nonce));
        cipher.updateAAD(stream);
        cipher.updateAAD(place);
    }
}
