package io.ashlar.metadata.backups;

import java.util.UUID;

/**
 * Immutable contents outside the cluster, which supply the blocks that a volume's layers lack
 * (docs/dev/protocol.md, "External bases").
 */
public sealed interface ExternalBase {
    /** Its size; the volume may be larger. */
    long bytes();

    /** The repository or server. Bases with the same source share its bandwidth. */
    String source();

    /** One volume of a backup. */
    record OfBackup(String repository, UUID series, long run, String volume, long bytes)
            implements ExternalBase {
        @Override
        public String source() {
            return "repository " + repository;
        }
    }

    /**
     * A read-only NBD export.
     *
     * @param url its fragment identifies the image
     */
    record OfNbd(String url, long bytes) implements ExternalBase {
        @Override
        public String source() {
            return url.replaceFirst("#.*", "");
        }
    }
}
