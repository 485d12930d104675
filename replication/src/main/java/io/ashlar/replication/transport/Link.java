package io.ashlar.replication.transport;

import io.netty.buffer.ByteBuf;
import java.net.SocketAddress;

/**
 * What carries frames between two processes: an ordered stream of bytes with flow control. A link
 * belongs to one event loop, which also calls its listener.
 */
sealed interface Link permits TcpLink, UcxLink {
    /** The user of a link. */
    interface Listener {
        /** Bytes can pass both ways. */
        void onConnected();

        /** The next bytes, cut anywhere. They are borrowed until this returns. */
        void onBytes(ByteBuf bytes);

        /** {@link Link#isWritable} may have become true. */
        void onWritable();

        /** The link carries nothing more, and is to be closed. */
        void onFailure(String reason);
    }

    /** Starts to connect; the listener gets the outcome. */
    void connect(SocketAddress peer);

    /** False while so much waits that the writer should stop. */
    boolean isWritable();

    /** Takes over one or more sealed frames, numbers them, and queues them for {@link #flush}. */
    void write(ByteBuf frames);

    void flush();

    /** Stops or resumes delivery. While it is stopped, the peer's link fills up. */
    void setReading(boolean isReading);

    /** Delivers a little although delivery is stopped. */
    void readOnce();

    /** Drops what is not sent yet. */
    void close();
}
