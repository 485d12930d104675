package io.ashlar.cli.export;

import io.ashlar.common.data.Payload;
import io.ashlar.common.stream.StreamWriter;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes an export as a stream for {@code ashlar volume import}.
 *
 * @param isWhole whether it is a full stream, in which omitted ranges are zeros
 */
record StreamSink(OutputStream out, StreamWriter writer, boolean isWhole) implements ExportSink {

    @Override
    public void data(long offset, Payload data) throws IOException {
        writer.data(offset, data);
    }

    @Override
    public void zeros(long offset, long length) throws IOException {
        if (!isWhole) {
            writer.zeros(offset, length);
        }
    }

    @Override
    public void finish() throws IOException {
        writer.end();
        out.flush();
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
