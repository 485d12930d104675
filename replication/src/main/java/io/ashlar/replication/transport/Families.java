package io.ashlar.replication.transport;

import io.ashlar.common.Check;
import io.ashlar.common.ProcessId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.MessageFamily;
import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches a lane's messages to their families. Thread-safe. An exception from a family is
 * reported as a bug.
 */
final class Families {
    private final MessageFamily[] families;
    private final Consumer<Throwable> onBug;

    Families(List<MessageFamily> families, Consumer<Throwable> onBug) {
        this.families = families.toArray(MessageFamily[]::new);
        this.onBug = onBug;
    }

    /**
     * Decodes and dispatches a peer's message.
     *
     * @throws WireFormatException if it is malformed; the connection must then be closed
     */
    void deliver(ProcessId from, int type, ByteBuf body) {
        MessageFamily family = family(type);
        if (family == null) {
            throw new WireFormatException("no message has type " + type);
        }
        PeerMessage message;
        try {
            message = family.decode(type, body);
        } catch (RuntimeException e) {
            // Any decoder failure is attributed to the peer's bytes.
            throw new WireFormatException(FrameDecoder.describe(e));
        }
        receive(family, from, message);
    }

    /** Dispatches a message that this process sends to itself. */
    void deliverToSelf(ProcessId self, PeerMessage message) {
        MessageFamily family = family(message.type());
        Check.invariant(family != null, "no family has type %s", message.type());
        if (family != null) {
            receive(family, self, message);
        }
    }

    private void receive(MessageFamily family, ProcessId from, PeerMessage message) {
        try {
            family.receive(from, message);
        } catch (Throwable bug) {
            onBug.accept(bug);
        }
    }

    private @Nullable MessageFamily family(int type) {
        for (MessageFamily family : families) {
            if (type >= family.firstType() && type <= family.lastType()) {
                return family;
            }
        }
        return null;
    }

    void notifyAllFamilies(Consumer<MessageFamily> news) {
        for (MessageFamily family : families) {
            try {
                news.accept(family);
            } catch (Throwable bug) {
                onBug.accept(bug);
            }
        }
    }
}
