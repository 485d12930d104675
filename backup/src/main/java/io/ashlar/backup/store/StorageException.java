package io.ashlar.backup.store;

/** A failure of a repository or an external image. The message reads "problem; remedy". */
public final class StorageException extends RuntimeException {
    /** How a caller should react. */
    public enum Kind {
        /** The store has answered that the object does not exist. */
        MISSING,
        /** The object is truncated, or fails authentication. */
        DAMAGED,
        /**
         * The store works, and cannot read this object now: it is archived, or has an I/O error.
         */
        UNREADABLE,
        /** The credentials may not delete the object. */
        UNDELETABLE,
        /** The store is unreachable, full or refuses access. This says nothing about its data. */
        UNAVAILABLE,
        /** The location, the key or the request is wrong. */
        INVALID
    }

    private final Kind kind;

    public StorageException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public static StorageException missing(String name) {
        return new StorageException(
                Kind.MISSING, name + " is missing from the repository; use another backup");
    }

    public static StorageException damaged(Object name, String how) {
        return new StorageException(
                Kind.DAMAGED, name + " is damaged: " + how + "; use another backup");
    }

    public static StorageException unavailable(String problem, String remedy) {
        return new StorageException(Kind.UNAVAILABLE, problem + "; " + remedy);
    }

    public static StorageException invalid(String problem, String remedy) {
        return new StorageException(Kind.INVALID, problem + "; " + remedy);
    }

    public Kind kind() {
        return kind;
    }

    /** Whether the data is gone, so that a retry cannot help. */
    public boolean isDataLoss() {
        return kind == Kind.MISSING || kind == Kind.DAMAGED;
    }

    /** Whether it concerns one object, so that others may still be readable. */
    public boolean isAboutObject() {
        return isDataLoss() || kind == Kind.UNREADABLE;
    }

    /** For callers that can work around one bad object, and nothing else. */
    public void rethrowUnlessAboutObject() {
        if (!isAboutObject()) {
            throw this;
        }
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
