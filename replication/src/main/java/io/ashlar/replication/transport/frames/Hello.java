package io.ashlar.replication.transport.frames;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.PeerTransport.Lane;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.UUID;

/**
 * The first frame of a connection, which requests a stream. 39 bytes; later versions may only
 * append to this layout. The frame's version is the oldest that the sender supports.
 *
 * @param cluster the sender's cluster
 * @param from the sender
 * @param to the intended recipient
 * @param lane 0 for liveness, 1 for data
 * @param stream higher than any stream number that this process requested before
 * @param versionMax the newest wire version that the sender supports
 */
public record Hello(
        UUID cluster, ProcessId from, NodeId to, Lane lane, long stream, int versionMax) {
    public static final int TYPE = 1;

    /** Uses this build's newest version. */
    public Hello(UUID cluster, ProcessId from, NodeId to, Lane lane, long stream) {
        this(cluster, from, to, lane, stream, PeerFrame.VERSION_MAX);
    }

    public ByteBuf frame(ByteBufAllocator allocator) {
        ByteBuf frame = allocator.directBuffer(128).writerIndex(PeerFrame.HEADER_BYTES);
        Wire.writeUuid(frame, cluster);
        frame.writeShort(from.node().value()).writeLong(from.incarnation());
        frame.writeShort(to.value());
        frame.writeByte(
                switch (lane) {
                    case LIVENESS -> 0;
                    case DATA -> 1;
                });
        frame.writeLong(stream).writeShort(versionMax);
        PeerFrame.seal(frame, TYPE);
        return frame;
    }

    public static Hello decode(ByteBuf body) {
        UUID cluster = Wire.readUuid(body);
        ProcessId from = readProcess(body);
        NodeId to = readNode(body);
        int laneCode = Wire.readByte(body);
        Lane lane =
                switch (laneCode) {
                    case 0 -> Lane.LIVENESS;
                    case 1 -> Lane.DATA;
                    default -> throw new WireFormatException("lane " + laneCode);
                };
        return new Hello(cluster, from, to, lane, Wire.readLong(body), Wire.readShort(body));
    }

    static ProcessId readProcess(ByteBuf body) {
        return new ProcessId(readNode(body), Wire.readLong(body));
    }

    private static NodeId readNode(ByteBuf body) {
        int value = Wire.readShort(body);
        if (value == 0) {
            throw new WireFormatException("node id 0");
        }
        return new NodeId(value);
    }
}
