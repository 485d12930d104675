package io.ashlar.benchmarks.ladder;

import static io.ashlar.common.Sizes.BLOCK_BYTES;

import io.ashlar.common.Check;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;

/** A host that speaks the protocol of {@code floor-server.c}. */
final class FloorHost extends Connection {
    private final LadderNode node;
    private final Runnable acknowledge = () -> out().writeByte(0);
    private boolean isGreeted;

    FloorHost(Channel channel, LadderNode node) {
        super(channel);
        this.node = node;
    }

    @Override
    boolean receive(ByteBuf in) {
        if (in.readableBytes() < (isGreeted ? BLOCK_BYTES : Integer.BYTES)) {
            return false;
        }
        if (isGreeted) {
            // The protocol has no addresses, but each block begins with its inverted number.
            node.write((int) ~in.getLong(in.readerIndex()), in, acknowledge);
            in.skipBytes(BLOCK_BYTES);
        } else {
            Check.invariant(in.readInt() == BLOCK_BYTES, "only writes of one block");
            isGreeted = true;
        }
        return true;
    }
}
