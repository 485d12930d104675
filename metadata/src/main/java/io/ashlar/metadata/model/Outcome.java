package io.ashlar.metadata.model;

/** The outcome of a command. */
public sealed interface Outcome {
    /**
     * It is durable on a majority and applied here.
     *
     * @param index its log index
     * @param value the command's result, or 0
     */
    record Applied(long index, long value) implements Outcome {}

    /**
     * Its condition did not hold; nothing has changed.
     *
     * @param index its log index
     * @param reason for programs
     * @param message for users: the problem and the remedy
     */
    record Rejected(long index, Reason reason, String message) implements Outcome {}

    /** No leader responded in time; the command may have been, or may still be, applied. */
    record Unknown(String message) implements Outcome {}

    /** Why a command was rejected. The codes are on disk. */
    enum Reason {
        /** The object does not exist. */
        NOT_FOUND(1),
        /** The object already exists with other contents. */
        EXISTS(2),
        /** An epoch, incarnation or state is no longer what the command expected. */
        STALE(3),
        /** The command can never apply. */
        INVALID(4),
        /** Something still uses it. */
        IN_USE(5),
        /** The cluster or a node lacks a format version that it needs. */
        VERSION(6),
        /** A project would exceed a quota. */
        QUOTA(7),
        /** It is beyond what a project may do. */
        FORBIDDEN(8),
        /** A lock forbids it. */
        LOCKED(9),
        /** The cluster lock delays it. The message is only a noun phrase for the change. */
        DELAYED(10),
        /** It would expose other contents to a host's stale view. */
        STALE_VIEW(11);

        private final int code;

        Reason(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }
}
