package io.ashlar.chunkstore;

/**
 * Recognizes ENOSPC and EDQUOT. RocksDB drops the status code when it wraps an error and Java's I/O
 * exceptions have none, so this goes by the text.
 */
public final class NoSpace {
    private NoSpace() {}

    public static boolean isReportedIn(String message) {
        return message.contains("No space left on device")
                || message.contains("Disk quota exceeded")
                // RocksDB did not start a compaction because its output would not fit.
                || message.contains("Compaction too large");
    }

    public static boolean isCauseOf(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (isReportedIn(String.valueOf(cause.getMessage()))) {
                return true;
            }
        }
        return false;
    }

    /** See {@link io.ashlar.chunkstore.service.RocksChunkDevice#mayOpenAgainAfter}. */
    public static boolean isIndexFailure(String reason) {
        // Older versions reported the second text for every failed flush, whatever its cause.
        return reason.contains("org.rocksdb.RocksDBException")
                && (isReportedIn(reason)
                        || reason.contains("a background error, as the file LOG says"));
    }
}
