package io.ashlar.replication;

import io.ashlar.common.ProcessId;
import io.netty.buffer.ByteBuf;

/** The messages of one protocol: a range of type codes, their decoder and their receiver. */
public interface MessageFamily {
    /** First type of the range. */
    int firstType();

    /** Last type of the range. */
    int lastType();

    /**
     * Decodes a body. The buffer holds exactly the body.
     *
     * @throws io.ashlar.common.data.WireFormatException if it is malformed; the stream is then
     *     closed
     */
    PeerMessage decode(int type, ByteBuf body);

    /**
     * Dispatches a message to its shard; must not block. A peer's messages arrive on one thread, in
     * stream order. Messages from this process arrive on the sender's thread.
     */
    void receive(ProcessId from, PeerMessage message);

    /**
     * A stream to or from the peer was established. Earlier unanswered requests, or their replies,
     * may have been lost. Called on the thread that delivers the peer's messages.
     */
    void connected(ProcessId peer);

    /**
     * A stream to or from the peer broke, and messages may have been lost. Called once for each
     * {@link #connected}, on the same thread.
     */
    void disconnected(ProcessId peer);
}
