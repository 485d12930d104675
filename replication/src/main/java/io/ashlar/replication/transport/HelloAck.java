package io.ashlar.replication.transport;

import io.ashlar.common.ProcessId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * The stream stands, and nothing of a former one will be delivered any more. 12 bytes.
 *
 * @param accepting the process that took it
 * @param versionMax the newest wire version that it decodes
 */
record HelloAck(ProcessId accepting, int versionMax) {
    static final int TYPE = 2;

    ByteBuf frame(ByteBufAllocator allocator) {
        ByteBuf frame = allocator.directBuffer(64).writerIndex(PeerFrame.HEADER_BYTES);
        frame.writeShort(accepting.node().value()).writeLong(accepting.incarnation());
        frame.writeShort(versionMax);
        PeerFrame.seal(frame, TYPE);
        return frame;
    }

    static HelloAck decode(int version, ByteBuf body) {
        return new HelloAck(Hello.readProcess(body), Hello.readVersionMax(version, body));
    }
}
