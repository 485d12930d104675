package io.ashlar.volume;

/**
 * The connections of an association that one shard serves. All methods and callbacks run on that
 * shard.
 */
public interface HostConnections {
    /**
     * Opens a connection of the association.
     *
     * @param proof how to verify that the host has not abandoned the connection
     */
    HostConnection openConnection(ConnectionProof proof);

    /**
     * Aborts a command of one of these connections. {@code done} runs once the command can no
     * longer take effect on any path: it was never admitted, or it has completed. The command's own
     * callback runs first, with its result or with {@link IoError#ABORTED}.
     *
     * @param command the value returned by {@link HostConnection#submit}
     */
    void abort(long command, Runnable done);
}
