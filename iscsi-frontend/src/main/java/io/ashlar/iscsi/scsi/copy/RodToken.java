package io.ashlar.iscsi.scsi.copy;

import io.ashlar.common.Naa;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Secret;
import io.ashlar.iscsi.scsi.block.Capacity;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.Designators;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.ByteRange;
import io.ashlar.volume.CopyPoint;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * ROD tokens, SPC-4 section 5.17.6.5: 512-byte handles for data. A token contains its own ranges,
 * so that no node has to store it. They are encrypted and authenticated with a key that only the
 * cluster has (ADR 15).
 *
 * <pre>
 *   0  ROD TYPE, 4; reserved, 2; ROD TOKEN LENGTH, 2
 *   8  COPY MANAGER ROD TOKEN IDENTIFIER, 8
 *  16  CREATOR LOGICAL UNIT DESCRIPTOR, 32
 *  48  NUMBER OF BYTES REPRESENTED, 16; reserved, 32
 *  96  device type specific data, 32: as bytes 8 to 15 of READ CAPACITY (16)
 * 128  TARGET DEVICE DESCRIPTOR, 128
 * 256  volume, 8; number of its copy point, 8; random, 32
 * 304  ranges, each: sector, 6; sectors, 4; encrypted
 * 480  HMAC-SHA-256 of all preceding bytes
 * </pre>
 */
final class RodToken {
    static final int BYTES = 512;

    /** Random bytes that each token needs. */
    static final int NONCE_BYTES = 32;

    /** Block device zero ROD token, SBC-4 section 4.28.4. */
    static final long ZEROS = 0xFFFF_0001L;

    /** The point-in-time copy types: default, persistent and any. All survive later writes. */
    static final long POINT_IN_TIME = 0x0080_0000L;

    static final long PERSISTENT = 0x0080_0002L;
    static final long ANY = 0x0080_FFFFL;

    /** ROD TOKEN LENGTH: the bytes after that field. */
    private static final int LENGTH = 0x01F8;

    private static final int CREATOR = 16;
    private static final int REPRESENTED = 56;
    private static final int DEVICE = 96;
    private static final int TARGET = 128;
    private static final int VOLUME = 256;
    private static final int NUMBER = 264;
    private static final int NONCE = 272;
    private static final int RANGES = 304;
    private static final int RANGE_BYTES = 10;
    private static final int SEAL = 480;
    private static final int SECTOR_BYTES = 512;

    /** Association of a designator: the target device. */
    private static final int TARGET_DEVICE = 0x20;

    private static final byte ENCRYPTION = 1;
    private static final byte SEALING = 2;

    interface Found {
        void accept(Rod rod) throws Refusal;
    }

    private RodToken() {}

    /**
     * Creates a token.
     *
     * @param type a type for which {@link #isPointInTime} holds
     * @param ranges whole blocks of the unit, at most {@link TokenRanges#RANGES_MAX}
     */
    static byte[] make(
            long type,
            UUID cluster,
            LogicalUnit unit,
            CopyPoint point,
            List<ByteRange> ranges,
            byte[] nonce) {
        byte[] token = new byte[BYTES];
        Cdb.put32(token, 0, type == ANY ? PERSISTENT : type);
        Cdb.put16(token, 6, LENGTH);
        System.arraycopy(nonce, 0, token, 8, 8);
        token[CREATOR] = (byte) CopyList.BY_DESIGNATOR;
        putName(token, CREATOR + 4, 0, unit.volume().identity());
        Cdb.put32(token, CREATOR + 28, unit.blockBytes());
        long bytes = ranges.stream().mapToLong(ByteRange::bytes).sum();
        Cdb.put64(token, REPRESENTED, bytes);
        System.arraycopy(Capacity.blockTraits(unit), 0, token, DEVICE, Capacity.TRAITS_BYTES);
        putName(token, TARGET, TARGET_DEVICE, cluster);
        Cdb.put64(token, VOLUME, point.volume().value());
        Cdb.put64(token, NUMBER, point.number());
        System.arraycopy(nonce, 0, token, NONCE, NONCE_BYTES);
        int at = RANGES;
        for (ByteRange range : ranges) {
            long sector = range.offset() / SECTOR_BYTES;
            Cdb.put16(token, at, (int) (sector >>> 32));
            Cdb.put32(token, at + 2, sector);
            Cdb.put32(token, at + 6, range.bytes() / SECTOR_BYTES);
            at += RANGE_BYTES;
        }
        encrypt(token, point.key());
        System.arraycopy(seal(token, point.key()), 0, token, SEAL, BYTES - SEAL);
        return token;
    }

    static boolean isPointInTime(long type) {
        return type == POINT_IN_TIME || type == PERSISTENT || type == ANY;
    }

    /** A designator by NAA, as in VPD page 83h. */
    private static void putName(byte[] token, int at, int association, UUID identity) {
        byte[] naa = Naa.of(identity);
        token[at] = Designators.BINARY;
        token[at + 1] = (byte) (association | Designators.TYPE_NAA);
        token[at + 3] = (byte) naa.length;
        System.arraycopy(naa, 0, token, at + 4, naa.length);
    }

    /** Resolves a token. An invalid one fails the task, per SPC-4 section 5.17.6.5.2.3. */
    static void find(byte[] token, UUID cluster, ScsiTask task, Found found) throws Refusal {
        long type = Cdb.u32(token, 0);
        if (Cdb.u16(token, 6) != LENGTH) {
            task.check(Sense.TOKEN_LENGTH);
        } else if (type == ZEROS) {
            found.accept(new Rod.Zeros());
        } else if (type != POINT_IN_TIME && type != PERSISTENT) {
            task.check(Sense.TOKEN_TYPE);
        } else if (!isOf(cluster, token)) {
            task.check(Sense.TOKEN_REMOTE);
        } else if (Cdb.i64(token, VOLUME) <= 0) {
            task.check(Sense.TOKEN_CORRUPT);
        } else {
            task.copyPoint(
                    new VolumeId(Cdb.i64(token, VOLUME)),
                    Cdb.i64(token, NUMBER),
                    point -> {
                        try {
                            found.accept(open(token, point));
                        } catch (Refusal refusal) {
                            task.check(refusal.sense());
                        }
                    });
        }
    }

    private static boolean isOf(UUID cluster, byte[] token) {
        byte[] name = new byte[BYTES];
        putName(name, TARGET, TARGET_DEVICE, cluster);
        return Arrays.equals(name, TARGET, VOLUME, token, TARGET, VOLUME);
    }

    private static Rod open(byte[] token, Optional<CopyPoint> named) throws Refusal {
        CopyPoint point = named.orElseThrow(() -> new Refusal(Sense.TOKEN_UNKNOWN));
        byte[] sealed = Arrays.copyOfRange(token, SEAL, BYTES);
        if (!MessageDigest.isEqual(sealed, seal(token, point.key()))) {
            throw new Refusal(Sense.TOKEN_CORRUPT);
        }
        if (point.isExpired()) {
            throw new Refusal(Sense.TOKEN_EXPIRED);
        }
        byte[] plain = token.clone();
        encrypt(plain, point.key());
        List<ByteRange> ranges = new ArrayList<>();
        for (int i = 0; i < TokenRanges.RANGES_MAX; i++) {
            int at = RANGES + i * RANGE_BYTES;
            long sectors = Cdb.u32(plain, at + 6);
            if (sectors > 0) {
                long sector = (long) Cdb.u16(plain, at) << 32 | Cdb.u32(plain, at + 2);
                ranges.add(new ByteRange(sector * SECTOR_BYTES, sectors * SECTOR_BYTES));
            }
        }
        return new Rod.Kept(point, ranges);
    }

    /** Encrypts or decrypts. The key is unique to the token, so the counter can start at 0. */
    private static void encrypt(byte[] token, Secret key) {
        try {
            Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
            cipher.init(
                    Cipher.ENCRYPT_MODE,
                    new SecretKeySpec(derived(token, key, ENCRYPTION), "AES"),
                    new IvParameterSpec(new byte[16]));
            cipher.doFinal(token, RANGES, SEAL - RANGES, token, RANGES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no AES", e);
        }
    }

    private static byte[] seal(byte[] token, Secret key) {
        return hmac(derived(token, key, SEALING), Arrays.copyOf(token, SEAL));
    }

    /** Derives a key for one purpose and one token. */
    private static byte[] derived(byte[] token, Secret key, byte purpose) {
        byte[] of = Arrays.copyOfRange(token, NONCE - 1, NONCE + NONCE_BYTES);
        of[0] = purpose;
        return hmac(key.reveal(), of);
    }

    private static byte[] hmac(byte[] key, byte[] of) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(of);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no HMAC-SHA-256", e);
        }
    }
}
