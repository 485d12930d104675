package io.ashlar.replication.transport;

import io.netty.buffer.ByteBuf;
import java.net.SocketAddress;

/**
 * An ordered byte stream with flow control that carries frames between two processes. Owned by one
 * event loop, which also calls its listener.
 */
sealed interface Link permits TcpLink, UcxLink {
    /** Receives a link's events. */
    interface Listener {
        /** The link is ready in both directions. */
        void onConnected();

        /**
         * Delivers the next bytes, split at arbitrary points. They are valid only during the call.
         */
        void onBytes(ByteBuf bytes);

        /** {@link Link#isWritable} may have become true. */
        void onWritable();

        /** The link has failed and must be closed. */
        void onFailure(String reason);
    }

    /** Starts connecting. The listener receives the result. */
    void connect(SocketAddress peer);

    /** False while the send buffer is full. */
    boolean isWritable();

    /**
     * Takes ownership of one or more sealed frames, numbers them, and queues them for {@link
     * #flush}.
     */
    void write(ByteBuf frames);

    void flush();

    /** Pauses or resumes delivery. Pausing applies backpressure to the peer. */
    void setReading(boolean isReading);

    /** Performs one read while delivery is paused. */
    void readOnce();

    /** Closes the link, dropping unsent data. */
    void close();
}
