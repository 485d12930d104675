package io.ashlar.common.stream;

import io.ashlar.common.Check;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Writes a stream. The caller flushes and closes the output. Not thread-safe. */
public final class StreamWriter {
    private static final byte[] NO_BODY = {};

    private final OutputStream out;
    private final StreamTotals totals;
    private final @Nullable RecordSeal seal;

    private StreamWriter(OutputStream out, StreamTotals totals, @Nullable RecordSeal seal) {
        this.out = out;
        this.totals = totals;
        this.seal = seal;
    }

    /** Begins an unencrypted stream. */
    public static StreamWriter begin(OutputStream out, StreamHeader header) throws IOException {
        Check.argument(header.key().isEmpty(), "a sealed stream without its key");
        return begin(out, header, null);
    }

    /**
     * Begins a sealed stream.
     *
     * @param key the one that the header has sealed
     */
    public static StreamWriter beginSealed(OutputStream out, StreamHeader header, Secret key)
            throws IOException {
        Check.argument(header.key().isPresent(), "the header has no sealed key");
        return begin(out, header, key);
    }

    private static StreamWriter begin(OutputStream out, StreamHeader header, @Nullable Secret key)
            throws IOException {
        ByteBuf buffer = Unpooled.buffer();
        header.write(buffer);
        byte[] body = new byte[buffer.readableBytes()];
        buffer.readBytes(body);
        int checksum = Crc32c.of(body, 0, body.length);
        byte[] head = new RecordHead(RecordHead.HEADER, 0, 0, body.length, checksum).encode();
        out.write(head);
        out.write(body);
        StreamTotals totals = new StreamTotals(header.volumeBytes());
        totals.add(head, body, 0, body.length);
        return new StreamWriter(out, totals, key == null ? null : new RecordSeal(key, head, body));
    }

    /**
     * Resumes a partly written stream.
     *
     * @param read has read it up to {@link StreamReader#streamBytes}, where {@code out} begins; an
     *     encrypted stream continues with the same key
     */
    public static StreamWriter resume(OutputStream out, StreamReader read) {
        return new StreamWriter(out, read.totals(), read.seal());
    }

    /** The volume offset at which to continue. */
    public long position() {
        return totals.position();
    }

    /** Writes a part of the volume; at most 1 MiB, whole blocks, after all that was written. */
    public void data(long offset, Payload data) throws IOException {
        totals.addPart(RecordHead.DATA, offset, data.length());
        write(RecordHead.DATA, offset, data.length(), data.array(), data.offset(), data.length());
    }

    /** Writes a range that reads as zeros. */
    public void zeros(long offset, long length) throws IOException {
        totals.addPart(RecordHead.ZEROS, offset, length);
        write(RecordHead.ZEROS, offset, length, NO_BODY, 0, 0);
    }

    /** Writes the end record, without which the stream is rejected. */
    public void end() throws IOException {
        byte[] body = totals.end();
        write(RecordHead.END, 0, 0, body, 0, body.length);
    }

    private void write(int kind, long offset, long length, byte[] data, int start, int count)
            throws IOException {
        byte[] body = data;
        int from = start;
        int bytes = count;
        if (seal != null && kind != RecordHead.ZEROS) {
            byte[] place = new RecordHead(kind, offset, length, 0, 0).place();
            body = seal.close(place, data, start, count);
            from = 0;
            bytes = body.length;
        }
        int checksum = Crc32c.of(body, from, bytes);
        byte[] head = new RecordHead(kind, offset, length, bytes, checksum).encode();
        out.write(head);
        out.write(body, from, bytes);
        totals.add(head, body, from, bytes);
    }
}
