package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A snapshot to back up. Calls block, and failures are unchecked exceptions. Thread-safe. */
public interface SnapshotSource {
    /** The longest read. */
    int READ_BYTES_MAX = 1 << 20;

    /**
     * @param isZero whether the range is known to read as zeros
     */
    record Extent(long offset, long length, boolean isZero) {
        long end() {
            return offset + length;
        }
    }

    /**
     * @param list in ascending order
     * @param next where the listing continues; the snapshot's size at its end
     */
    record Extents(List<Extent> list, long next) {}

    Manifest.Settings settings();

    /** Whether {@link #extents} can compare with this earlier snapshot. */
    boolean hasBase(UUID snapshot);

    /**
     * Lists the ranges from an offset on that may differ from a base snapshot or, without one, from
     * zeros.
     */
    Extents extents(long offset, @Nullable UUID base);

    /**
     * @throws UnreadableException if the cluster has lost a part of the range
     */
    byte[] read(long offset, int length);

    /** No retry can read this data. */
    final class UnreadableException extends RuntimeException {
        public UnreadableException(String message) {
            super(message);
        }
    }
}
