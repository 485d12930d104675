package io.ashlar.backup;

/**
 * Immutable contents outside the cluster. Calls block, and throw {@link StorageException}.
 * Thread-safe.
 */
public interface Image extends AutoCloseable {
    long bytes();

    /** Reads a range within {@link #bytes}. */
    byte[] read(long offset, int length);

    /** A position at or after {@code offset} up to which there are only zeros; at most the size. */
    long skipZeros(long offset);

    @Override
    void close();
}
