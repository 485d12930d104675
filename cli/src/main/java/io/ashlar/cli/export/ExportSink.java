package io.ashlar.cli.export;

import io.ashlar.common.data.Payload;
import java.io.Closeable;
import java.io.IOException;

/** The destination of an export. It receives each range of the volume once, in order. */
interface ExportSink extends Closeable {
    void data(long offset, Payload data) throws IOException;

    void zeros(long offset, long length) throws IOException;

    /** Called after the last range. */
    void finish() throws IOException;
}
