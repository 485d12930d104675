package io.ashlar.benchmarks.ladder;

import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/** A node's copy of the volume. It is called on the node's event loop, and calls back there. */
interface Replica {
    /** Stores a block, and runs {@code done} when it is fsynced. The data is borrowed. */
    void write(int group, int block, ByteBuf data, int checksum, Runnable done);

    void read(int group, int block, Consumer<byte[]> done);
}
