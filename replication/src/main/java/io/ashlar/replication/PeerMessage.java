package io.ashlar.replication;

import io.ashlar.common.version.FormatVersion;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * A message between two nodes. Immutable: the simulation delivers the object without encoding it.
 */
public interface PeerMessage {
    /** The type code on the wire; each {@link MessageFamily} owns a range. */
    int type();

    /**
     * The wire version that a receiver needs for this type. A type's layout never changes. Send a
     * newer message only if the active {@link FormatVersion} has its wire version; the transport
     * does not send it to a peer that cannot decode it.
     */
    default int wireVersion() {
        return FormatVersion.PREVIOUS.wire();
    }

    /** Its flow; null if it must stay in order with every message of the stream. */
    default @Nullable Flow flow() {
        return null;
    }

    /** Appends the body, at most {@link PeerTransport#BODY_BYTES_MAX} bytes. */
    void encode(ByteBuf out);

    /**
     * The number of bytes at the end of the body that carry their own checksums, which the receiver
     * verifies. The frame checksum skips them.
     */
    default int selfCheckedBytes() {
        return 0;
    }
}
