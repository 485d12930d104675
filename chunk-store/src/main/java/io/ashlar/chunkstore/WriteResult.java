package io.ashlar.chunkstore;

/** The result of a batch. */
public sealed interface WriteResult {
    /** The whole batch is durable, or cached if that was requested. */
    record Durable() implements WriteResult {}

    /** Rejected for lack of space, before anything was written. The device stays usable. */
    record OutOfSpace() implements WriteResult {}

    /**
     * The device failed, and the batch may or may not be stored. The failure is permanent, since a
     * failed fsync is never retried.
     */
    record Failed(String reason) implements WriteResult {}

    WriteResult DURABLE = new Durable();
    WriteResult OUT_OF_SPACE = new OutOfSpace();
}
