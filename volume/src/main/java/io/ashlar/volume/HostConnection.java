package io.ashlar.volume;

import io.ashlar.common.VolumeId;
import java.util.function.Consumer;

/**
 * One transport connection of an association. It bounds the age of the bytes that arrive on it
 * (docs/dev/protocol.md, "Tickets"). All methods and callbacks run on the shard that opened it.
 */
public interface HostConnection {
    /**
     * Reports a socket read. Must be called for every read, before the commands in those bytes are
     * stamped.
     *
     * @param bytes the number of bytes read, possibly 0
     * @param queueEmpty whether the read emptied the receive queue, by returning less than
     *     requested
     */
    void received(int bytes, boolean queueEmpty);

    /**
     * The stamp for a command whose first byte has just been decoded. Opaque; to be handed to
     * {@link #submit}.
     */
    long stamp();

    /** Returns the current time, for {@link #awaited}. */
    long nanos();

    /** Records how long a write waited for its data, once all of it has arrived. */
    void awaited(VolumeId volume, long sinceNanos);

    /**
     * Submits a command.
     *
     * @param stamp the value of {@link #stamp} when the command's header was decoded
     * @param done called once, never from inside this call
     * @return the command's number in this association, for {@link HostConnections#abort}
     */
    long submit(IoRequest request, long stamp, Consumer<IoResult> done);

    /**
     * Reports that the host has received a command's response; for iSCSI, its ExpStatSN is past the
     * status. This matters for a successful {@link IoRequest.CompareAndWrite}: until then, a retry
     * on another association gets the original result (ADR 9).
     *
     * @param command the value returned by {@link #submit}
     */
    void delivered(long command);

    /**
     * Reports that the connection has closed, and aborts its commands. Admitted ones may still take
     * effect until the abort completes.
     */
    void closed();

    /**
     * Like {@link #closed()}, for an association that continues on other connections.
     *
     * @param done called once no command of the connection can take effect
     */
    void closed(Runnable done);
}
