package io.ashlar.cli.export;

import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.io.OutputStream;

/** Writes an export as raw data to a pipe, including zeros. */
final class RawPipe implements ExportSink {
    private static final byte[] ZEROS = new byte[1 << 20];

    private final OutputStream out;
    private final long bytes;
    private long position;

    /**
     * @param bytes the volume's size
     */
    RawPipe(OutputStream out, long bytes) {
        this.out = out;
        this.bytes = bytes;
    }

    @Override
    public void data(long offset, Payload data) throws IOException {
        fill(offset);
        out.write(data.array(), data.offset(), data.length());
        position += data.length();
    }

    @Override
    public void zeros(long offset, long length) {
        // The next write, or finish, fills the gap.
    }

    private void fill(long end) throws IOException {
        while (position < end) {
            int piece = (int) Math.min(ZEROS.length, end - position);
            out.write(ZEROS, 0, piece);
            position += piece;
        }
    }

    @Override
    public void finish() throws IOException {
        fill(bytes);
        out.flush();
    }

    @Override
    public void close() throws IOException {
        out.flush();
    }
}
