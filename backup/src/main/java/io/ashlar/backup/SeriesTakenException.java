package io.ashlar.backup;

import java.util.UUID;

/**
 * The repository has a backup in a series that the caller does not know: its cluster was put back
 * in time, or a copy of it writes there. The caller must begin a new series.
 */
public final class SeriesTakenException extends RuntimeException {
    SeriesTakenException(UUID series, long run) {
        super("another writer has continued series " + Backup.id(series) + " at run " + run);
    }
}
