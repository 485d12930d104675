package io.ashlar.backup.format;

import io.ashlar.backup.store.StorageException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.UUID;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encrypts the records of one object with AES-256-GCM. The nonce is the record's position, so a
 * position must be written only once. Not thread-safe.
 */
public final class ObjectCipher {
    private static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;

    /**
     * The JVM uses AES instructions only after thousands of calls. With one call for each slice,
     * the first hundreds of MiB would be encrypted in plain Java.
     */
    private static final int UPDATE_BYTES = 2048;

    /** A record is this much longer than its content. */
    public static final int OVERHEAD_BYTES = Integer.BYTES + TAG_BYTES;

    private final ObjectId id;
    private final SecretKey key;
    private final Cipher cipher;

    public ObjectCipher(RepositoryKey repositoryKey, UUID series, ObjectId id) {
        this.id = id;
        this.key = repositoryKey.derive("object " + series + " " + id);
        try {
            this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes a record into the object's bytes, and returns its length. */
    public int seal(Content content, byte[] object, int position) {
        byte[] plain = content.encoded();
        int length = plain.length + OVERHEAD_BYTES;
        ByteBuffer.wrap(object).putInt(position, length);
        try {
            cipher.init(Cipher.ENCRYPT_MODE, key, nonce(position));
            int at = 0;
            int out = position + Integer.BYTES;
            for (; plain.length - at > UPDATE_BYTES; at += UPDATE_BYTES) {
                out += cipher.update(plain, at, UPDATE_BYTES, object, out);
            }
            cipher.doFinal(plain, at, plain.length - at, object, out);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        return length;
    }

    /**
     * Authenticates and decrypts a record.
     *
     * @param at where the record begins in {@code bytes}
     * @param position where it begins in the object
     * @throws StorageException if it is damaged
     */
    public Content open(byte[] bytes, int at, int position) {
        int length = bytes.length - at < OVERHEAD_BYTES ? 0 : ByteBuffer.wrap(bytes).getInt(at);
        if (length < OVERHEAD_BYTES || length > bytes.length - at) {
            throw StorageException.damaged(
                    "object " + id, "the record at byte " + position + " has a wrong length");
        }
        try {
            cipher.init(Cipher.DECRYPT_MODE, key, nonce(position));
            return new Content(cipher.doFinal(bytes, at + Integer.BYTES, length - Integer.BYTES));
        } catch (AEADBadTagException _) {
            throw StorageException.damaged(
                    "object " + id, "the record at byte " + position + " fails authentication");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static GCMParameterSpec nonce(int position) {
        byte[] nonce =
                ByteBuffer.allocate(NONCE_BYTES)
                        .putInt(NONCE_BYTES - Integer.BYTES, position)
                        .array();
        return new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce);
    }
}
