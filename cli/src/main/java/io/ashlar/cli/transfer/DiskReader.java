package io.ashlar.cli.transfer;

import java.io.Closeable;
import java.io.IOException;

/** Decodes a disk image in one pass. */
interface DiskReader extends Closeable {
    /** Receives data in ascending order, at multiples of 4 KiB. What it does not get is zeros. */
    interface Sink {
        /** Borrows the array until it returns. */
        void write(long offset, byte[] data, int length);
    }

    /** The size of the disk. */
    long bytes();

    /**
     * @throws IOException if the image is damaged, which may show only after the last write
     */
    void copyTo(Sink sink) throws IOException;

    /** After {@link #copyTo}: whether the data ended before the disk, and may be truncated. */
    default boolean hasEndedEarly() {
        return false;
    }
}
