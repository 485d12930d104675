package io.ashlar.cli.image;

import java.io.IOException;
import java.io.InputStream;

/** A disk's contents, of which any part can be skipped without reading it. */
public abstract class SparseStream extends InputStream {
    /** Skips whole blocks that the source declares as zeros, and returns how many bytes. */
    public abstract long skipZeros() throws IOException;

    @Override
    public abstract long skip(long bytes) throws IOException;

    @Override
    public abstract int read(byte[] target, int offset, int length) throws IOException;

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }
}
