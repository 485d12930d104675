package io.ashlar.common.stream;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.WireFormatException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Running totals of a stream, which its end record confirms. A writer can resume from the totals of
 * a partly read stream.
 *
 * <pre>
 * data records 8; their bytes 8; zeros records 8; their bytes 8
 * SHA-256 of the whole stream before the record of the end, 32
 * </pre>
 */
final class StreamTotals {
    private final MessageDigest digest;
    private final long volumeBytes;
    private long streamBytes;
    private long dataRecords;
    private long dataBytes;
    private long zerosRecords;
    private long zerosBytes;
    private long position;

    StreamTotals(long volumeBytes) {
        this.volumeBytes = volumeBytes;
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK has it
        }
    }

    /** Adds a complete record. */
    void add(byte[] head, byte[] body, int bodyOffset, int bodyBytes) {
        digest.update(head);
        digest.update(body, bodyOffset, bodyBytes);
        streamBytes += head.length + bodyBytes;
    }

    /**
     * Checks that a part of the volume comes after all others, and counts it.
     *
     * @throws WireFormatException if it does not
     */
    void addPart(int kind, long offset, long length) {
        if (offset < position
                || length <= 0
                || offset > volumeBytes - length
                || offset % Sizes.BLOCK_BYTES != 0
                || length % Sizes.BLOCK_BYTES != 0) {
            throw new WireFormatException(
                    "a part of "
                            + length
                            + " bytes at "
                            + offset
                            + " does not follow the one that ends at "
                            + position
                            + " in "
                            + volumeBytes);
        }
        position = offset + length;
        if (kind == RecordHead.DATA) {
            dataRecords++;
            dataBytes += length;
        } else {
            zerosRecords++;
            zerosBytes += length;
        }
    }

    /** Where the last part ended, in the volume. */
    long position() {
        return position;
    }

    /** Bytes of the stream itself. */
    long streamBytes() {
        return streamBytes;
    }

    /** The body of the record of the end. Ends the digest. */
    byte[] end() {
        ByteBuf out = Unpooled.buffer(64);
        out.writeLong(dataRecords).writeLong(dataBytes);
        out.writeLong(zerosRecords).writeLong(zerosBytes);
        out.writeBytes(digest.digest());
        byte[] body = new byte[out.readableBytes()];
        out.readBytes(body);
        return body;
    }
}
