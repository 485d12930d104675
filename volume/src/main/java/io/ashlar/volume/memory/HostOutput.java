package io.ashlar.volume.memory;

/**
 * The state of a host connection's unsent responses. The defaults describe a connection that sends
 * everything at once. Confined to the connection's shard.
 */
public interface HostOutput {
    /** Whether the unsent output is below its high-water mark. */
    boolean isWritable();

    /** Whether all output is written to the socket. */
    default boolean isDrained() {
        return true;
    }

    /** Whether output has recently waited long for the host to read it. */
    default boolean isSlow() {
        return false;
    }

    /** Counts unsent output against this share from now on. Called at most once. */
    default void chargeTo(MemoryBudget.Share share) {}
}
