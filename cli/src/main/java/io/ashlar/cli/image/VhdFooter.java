package io.ashlar.cli.image;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The footer of a VHD image (Virtual Hard Disk Image Format Specification, "Hard Disk Footer
 * Format"). A fixed VHD is the raw disk followed by it.
 *
 * @param type fixed, dynamic or differencing
 * @param bytes the disk's size; the geometry may give less or more, depending on the creator
 */
public record VhdFooter(int type, long bytes) {
    public static final int FIXED = 2;
    public static final int DIFFERENCING = 4;

    /** Virtual PC before 2004 wrote only 511 bytes. */
    public static final int BYTES = 512;

    private static final byte[] COOKIE = "conectix".getBytes(StandardCharsets.US_ASCII);
    private static final int CURRENT_SIZE = 48;
    private static final int DISK_TYPE = 60;
    private static final int CHECKSUM = 64;
    private static final int CHECKSUM_END = CHECKSUM + Integer.BYTES;

    /** Parses the footer at the end of a file; null if there is none. */
    public static @Nullable VhdFooter atEndOf(byte[] end) {
        for (int bytes : new int[] {BYTES, BYTES - 1}) {
            if (end.length >= bytes) {
                VhdFooter found = of(Arrays.copyOfRange(end, end.length - bytes, end.length));
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    /** Parses a footer at the start of these bytes; null if there is none. */
    public static @Nullable VhdFooter of(byte[] bytes) {
        if (bytes.length < BYTES - 1
                || !Arrays.equals(bytes, 0, COOKIE.length, COOKIE, 0, COOKIE.length)) {
            return null;
        }
        int sum = 0;
        for (int i = 0; i < Math.min(BYTES, bytes.length); i++) {
            sum += i >= CHECKSUM && i < CHECKSUM_END ? 0 : bytes[i] & 0xFF;
        }
        ByteBuffer fields = ByteBuffer.wrap(bytes);
        return fields.getInt(CHECKSUM) == ~sum
                ? new VhdFooter(fields.getInt(DISK_TYPE), fields.getLong(CURRENT_SIZE))
                : null;
    }
}
