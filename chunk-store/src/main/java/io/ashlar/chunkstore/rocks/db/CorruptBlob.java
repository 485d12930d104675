package io.ashlar.chunkstore.rocks.db;

/**
 * Recognizes a corrupt record in a blob file, which affects only its block. RocksDB has one status
 * code for all corruption, so this goes by the text.
 */
public final class CorruptBlob {
    private CorruptBlob() {}

    public static boolean isReportedIn(String message) {
        return message.contains("Blob CRC mismatch")
                || message.contains("mismatch when reading blob")
                || message.contains("Error while decoding blob record");
    }
}
