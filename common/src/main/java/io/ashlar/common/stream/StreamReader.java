package io.ashlar.common.stream;

import io.ashlar.common.crypt.Secret;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads and verifies a stream. The records are valid only once {@link StreamRecord.End} has been
 * read; until then the imported data must not be exposed. Not thread-safe.
 */
public final class StreamReader {
    private final InputStream in;
    private final StreamHeader header;
    private final StreamTotals totals;
    private final byte[] first;
    private final byte[] firstBody;
    private @Nullable RecordSeal seal;

    /**
     * @param first head of the first record, and its body
     */
    private StreamReader(
            InputStream in,
            StreamHeader header,
            StreamTotals totals,
            byte[] first,
            byte[] firstBody) {
        this.in = in;
        this.header = header;
        this.totals = totals;
        this.first = first;
        this.firstBody = firstBody;
    }

    /** Whether the bytes are the start of a stream; 4 are enough. */
    public static boolean isStream(byte[] start) {
        return start.length >= 4 && ByteBuffer.wrap(start).getInt() == RecordHead.MAGIC;
    }

    /**
     * Reads the header.
     *
     * @throws WireFormatException if it is missing or corrupt
     * @throws EOFException if it ends too early
     */
    public static StreamReader open(InputStream in) throws IOException {
        byte[] bytes = readHead(in);
        RecordHead head = RecordHead.decode(bytes);
        byte[] body = readBody(in, head);
        if (head.kind() != RecordHead.HEADER) {
            throw new WireFormatException("it does not begin with a header");
        }
        StreamHeader header = StreamHeader.read(Unpooled.wrappedBuffer(body));
        StreamTotals totals = new StreamTotals(header.volumeBytes());
        totals.add(bytes, body, 0, body.length);
        return new StreamReader(in, header, totals, bytes, body);
    }

    /**
     * Sets the key of an encrypted stream, which is needed to read past the header.
     *
     * @param key the plaintext of the header's sealed key
     */
    public void unseal(Secret key) {
        seal = new RecordSeal(key, first, firstBody);
    }

    @Nullable RecordSeal seal() {
        return seal;
    }

    public StreamHeader header() {
        return header;
    }

    /** Total length of the complete records read so far. */
    public long streamBytes() {
        return totals.streamBytes();
    }

    StreamTotals totals() {
        return totals;
    }

    /**
     * The next record; not to be called after the end, nor before {@link #unseal} if the stream is
     * sealed.
     *
     * @throws WireFormatException if the stream is corrupt @throws EOFException if it is truncated;
     *     the records read so far are valid for {@link StreamWriter#resume}
     */
    public StreamRecord next() throws IOException {
        if (seal == null && header.key().isPresent()) {
            throw new IllegalStateException("the stream is sealed");
        }
        byte[] bytes = readHead(in);
        RecordHead head = RecordHead.decode(bytes);
        byte[] sealed = readBody(in, head);
        byte[] body =
                seal == null || head.kind() == RecordHead.ZEROS
                        ? sealed
                        : seal.open(head.place(), sealed);
        StreamRecord record =
                switch (head.kind()) {
                    case RecordHead.DATA -> {
                        if (head.length() != body.length) {
                            throw new WireFormatException(
                                    "the data's length differs from the stated length");
                        }
                        totals.addPart(RecordHead.DATA, head.offset(), head.length());
                        yield new StreamRecord.Data(head.offset(), Payload.of(body));
                    }
                    case RecordHead.ZEROS -> {
                        if (body.length != 0) {
                            throw new WireFormatException("zeros with data");
                        }
                        totals.addPart(RecordHead.ZEROS, head.offset(), head.length());
                        yield new StreamRecord.Zeros(head.offset(), head.length());
                    }
                    case RecordHead.END -> {
                        if (!Arrays.equals(body, totals.end())) {
                            throw new WireFormatException("data is missing or was modified");
                        }
                        yield new StreamRecord.End();
                    }
                    default ->
                            throw new WireFormatException(
                                    "a record of kind "
                                            + head.kind()
                                            + ", which this 'ashlar' does not know");
                };
        if (!(record instanceof StreamRecord.End)) {
            totals.add(bytes, sealed, 0, sealed.length);
        }
        return record;
    }

    private static byte[] readHead(InputStream in) throws IOException {
        return read(in, RecordHead.BYTES);
    }

    private static byte[] readBody(InputStream in, RecordHead head) throws IOException {
        byte[] body = read(in, head.bodyBytes());
        if (Crc32c.of(body, 0, body.length) != head.bodyChecksum()) {
            throw new WireFormatException("data is damaged, at " + head.offset());
        }
        return body;
    }

    private static byte[] read(InputStream in, int bytes) throws IOException {
        byte[] read = new byte[bytes];
        if (in.readNBytes(read, 0, bytes) < bytes) {
            throw new EOFException("it ends too early");
        }
        return read;
    }
}
