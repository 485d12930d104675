package io.ashlar.common.crypt;

import io.ashlar.common.Check;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/**
 * XTS-AES-256 (IEEE 1619-2018, section 5.3) for data units of whole AES blocks. The JDK lacks XTS,
 * so this builds it on the JDK's AES, passing many units per call so that the CPU pipelines its AES
 * instructions. Not thread-safe.
 */
public final class AesXts {
    /** Bytes of the key: one half for the data, one for the tweaks. */
    public static final int KEY_BYTES = 64;

    private static final int AES_BYTES = 16;

    /** Feedback of the multiplication by alpha in GF(2^128), section 5.2. */
    private static final long FEEDBACK = 0x87;

    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** Bytes encrypted per call; small enough for the CPU cache. */
    private static final int PIECE_BYTES = 32 << 10;

    private static final ThreadLocal<Scratch> SCRATCH = ThreadLocal.withInitial(Scratch::new);

    /** Per-thread scratch buffers, shared by all keys; they keep no state between calls. */
    private static final class Scratch {
        final byte[] mask = new byte[PIECE_BYTES];
        final byte[] masked = new byte[PIECE_BYTES];
    }

    private final Cipher encrypt;
    private final Cipher decrypt;
    private final Cipher tweaks;

    public AesXts(Secret key) {
        Check.argument(key.length() == KEY_BYTES, "a key of %s bytes", key.length());
        byte[] both = key.reveal();
        byte[] ofData = Arrays.copyOf(both, KEY_BYTES / 2);
        byte[] ofTweaks = Arrays.copyOfRange(both, KEY_BYTES / 2, KEY_BYTES);
        this.encrypt = aes(Cipher.ENCRYPT_MODE, ofData);
        this.decrypt = aes(Cipher.DECRYPT_MODE, ofData);
        this.tweaks = aes(Cipher.ENCRYPT_MODE, ofTweaks);
    }

    private static Cipher aes(int mode, byte[] key) {
        try {
            Cipher cipher = Cipher.getInstance("AES/ECB/NoPadding");
            cipher.init(mode, new SecretKeySpec(key, "AES"));
            return cipher;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has AES", e);
        }
    }

    /**
     * Encrypts consecutive data units from one array into another, or into itself.
     *
     * @param firstUnit number of the first one; the following ones count on
     * @param unitBytes a multiple of 16
     * @param bytes a multiple of that
     */
    public void encrypt(
            byte[] from, int at, byte[] to, int toAt, int bytes, long firstUnit, int unitBytes) {
        apply(encrypt, from, at, to, toAt, bytes, firstUnit, unitBytes);
    }

    /** The inverse of {@link #encrypt}. */
    public void decrypt(
            byte[] from, int at, byte[] to, int toAt, int bytes, long firstUnit, int unitBytes) {
        apply(decrypt, from, at, to, toAt, bytes, firstUnit, unitBytes);
    }

    private void apply(
            Cipher aes,
            byte[] from,
            int at,
            byte[] to,
            int toAt,
            int bytes,
            long firstUnit,
            int unitBytes) {
        Check.argument(
                unitBytes % AES_BYTES == 0 && unitBytes <= PIECE_BYTES && bytes % unitBytes == 0,
                "%s bytes in units of %s",
                bytes,
                unitBytes);
        Scratch scratch = SCRATCH.get();
        int piece = PIECE_BYTES / unitBytes * unitBytes;
        try {
            for (int done = 0; done < bytes; done += piece) {
                int now = Math.min(piece, bytes - done);
                makeMask(scratch.mask, now, firstUnit + done / unitBytes, unitBytes);
                xor(scratch.mask, from, at + done, scratch.masked, 0, now);
                // Into another array: the JDK copies once more if it is the same.
                int given = aes.update(scratch.masked, 0, now, to, toAt + done);
                Check.invariant(given == now, "AES gave %s bytes for %s", given, now);
                xor(scratch.mask, to, toAt + done, to, toAt + done, now);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES refuses whole blocks", e);
        }
    }

    /** The encrypted number of each unit, and its products with the powers of alpha. */
    private void makeMask(byte[] mask, int bytes, long firstUnit, int unitBytes)
            throws GeneralSecurityException {
        int units = bytes / unitBytes;
        byte[] numbers = new byte[units * AES_BYTES];
        for (int unit = 0; unit < units; unit++) {
            LONGS.set(numbers, unit * AES_BYTES, firstUnit + unit);
        }
        tweaks.doFinal(numbers, 0, numbers.length, numbers, 0);
        for (int unit = 0; unit < units; unit++) {
            long low = (long) LONGS.get(numbers, unit * AES_BYTES);
            long high = (long) LONGS.get(numbers, unit * AES_BYTES + Long.BYTES);
            int end = (unit + 1) * unitBytes;
            for (int at = unit * unitBytes; at < end; at += AES_BYTES) {
                LONGS.set(mask, at, low);
                LONGS.set(mask, at + Long.BYTES, high);
                long carry = high >> 63 & FEEDBACK;
                high = high << 1 | low >>> 63;
                low = low << 1 ^ carry;
            }
        }
    }

    private static void xor(byte[] mask, byte[] from, int at, byte[] to, int toAt, int bytes) {
        for (int i = 0; i < bytes; i += Long.BYTES) {
            LONGS.set(to, toAt + i, (long) LONGS.get(from, at + i) ^ (long) LONGS.get(mask, i));
        }
    }
}
