package io.ashlar.cli.image;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Checks that a compressed stream is complete. The methods consume their buffers. */
final class CompressedData {
    private static final int ZSTD_MAGIC = 0xFD2F_B528;
    private static final int SINGLE_SEGMENT = 1 << 5;
    private static final int HAS_CHECKSUM = 1 << 2;
    private static final int[] DICTIONARY_ID_BYTES = {0, 1, 2, 4};
    private static final int[] CONTENT_SIZE_BYTES = {0, 2, 4, 8};
    private static final int BLOCK_HEADER_BYTES = 3;
    private static final int RLE_BLOCK = 1;

    private CompressedData() {}

    /** Whether the data starts with a deflate stream (RFC 1951) of exactly this many bytes. */
    static boolean isWholeDeflate(ByteBuffer data, int plainBytes) {
        try (Inflater inflater = new Inflater(true)) {
            inflater.setInput(data);
            return inflater.inflate(new byte[plainBytes + 1]) == plainBytes && inflater.finished();
        } catch (DataFormatException e) {
            return false;
        }
    }

    /** Whether the data has all blocks of a Zstandard frame (RFC 8878, section 3.1.1). */
    static boolean isWholeZstd(ByteBuffer data) {
        data.order(ByteOrder.LITTLE_ENDIAN);
        if (data.remaining() <= Integer.BYTES || data.getInt() != ZSTD_MAGIC) {
            return false;
        }
        int flags = Byte.toUnsignedInt(data.get());
        int sizeBytes = CONTENT_SIZE_BYTES[flags >>> 6];
        // A single segment always has a content size; other frames have a window descriptor.
        int at =
                data.position()
                        + DICTIONARY_ID_BYTES[flags & 3]
                        + ((flags & SINGLE_SEGMENT) != 0 ? Math.max(1, sizeBytes) : 1 + sizeBytes);
        while (at + BLOCK_HEADER_BYTES <= data.limit()) {
            // From the lowest bit: whether it is the last block, the type, and the size.
            int header =
                    Short.toUnsignedInt(data.getShort(at))
                            | (Byte.toUnsignedInt(data.get(at + 2)) << Short.SIZE);
            at += BLOCK_HEADER_BYTES + (((header >>> 1) & 3) == RLE_BLOCK ? 1 : header >>> 3);
            if ((header & 1) != 0) {
                return at + ((flags & HAS_CHECKSUM) != 0 ? Integer.BYTES : 0) <= data.limit();
            }
        }
        return false;
    }
}
