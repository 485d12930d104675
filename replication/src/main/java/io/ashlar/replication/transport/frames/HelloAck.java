package io.ashlar.replication.transport.frames;

import io.ashlar.common.ProcessId;
import io.ashlar.common.data.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * Confirms that the stream is established, and that nothing more will be delivered from an earlier
 * one. 12 bytes.
 *
 * @param accepting the accepting process
 * @param versionMax the newest wire version that it decodes
 */
public record HelloAck(ProcessId accepting, int versionMax) {
    public static final int TYPE = 2;

    public ByteBuf frame(ByteBufAllocator allocator) {
        ByteBuf frame = allocator.directBuffer(64).writerIndex(PeerFrame.HEADER_BYTES);
        frame.writeShort(accepting.node().value()).writeLong(accepting.incarnation());
        frame.writeShort(versionMax);
        PeerFrame.seal(frame, TYPE);
        return frame;
    }

    public static HelloAck decode(ByteBuf body) {
        return new HelloAck(Hello.readProcess(body), Wire.readShort(body));
    }
}
