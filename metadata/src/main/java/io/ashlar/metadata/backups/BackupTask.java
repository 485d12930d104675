package io.ashlar.metadata.backups;

import io.ashlar.common.ProcessId;

/**
 * A policy's current work, and the process that it is assigned to.
 *
 * @param id differs for each assignment, so that a former worker stops
 * @param failures how many attempts in a row have failed
 * @param isFailed whether the worker has given up, so that the task waits for another assignment
 */
public record BackupTask(
        long id,
        Kind kind,
        ProcessId worker,
        int failures,
        boolean isFailed,
        long doneBytes,
        long totalBytes) {

    /** The order is part of the format. */
    public enum Kind {
        /** Stores {@link BackupStatus#running}. */
        BACKUP,
        /** Publishes {@link BackupStatus#last}, and deletes what is no longer retained. */
        PRUNE,
        VERIFY
    }

    public BackupTask advanced(long done, long total) {
        return new BackupTask(id, kind, worker, failures, false, done, total);
    }

    public BackupTask failed() {
        return new BackupTask(id, kind, worker, failures + 1, true, doneBytes, totalBytes);
    }

    /** A copy that is retried without delay, if it has failed. */
    public BackupTask withoutFailures() {
        return new BackupTask(id, kind, worker, 0, isFailed, doneBytes, totalBytes);
    }

    /** The same assignment, with other work. */
    public BackupTask followedBy(Kind next) {
        return new BackupTask(id, next, worker, 0, false, 0, 0);
    }
}
