package io.ashlar.replication.wire;

import io.ashlar.common.DeviceId;
import io.ashlar.common.FormatVersion;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.model.Limits;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.SlowComponent;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The messages by which nodes measure and compare latencies. */
public sealed interface LatencyMessage extends PeerMessage {
    int FIRST_TYPE = 0x0211;
    int LAST_TYPE = 0x0214;

    /** The format version that introduced these messages. */
    int FORMAT = 2;

    /** The limit of a report's lists. */
    int ELEMENTS_MAX = 16 * Limits.NODES_MAX;

    /** Requests a reply from one of the receiver's event loops. On the data lane. */
    record Probe(long sentNanos) implements LatencyMessage {
        static final int TYPE = 0x0211;

        @Override
        public Flow flow() {
            return Flow.PROBES;
        }

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public int wireVersion() {
            return FormatVersion.numbered(FORMAT).wire();
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeLong(sentNanos);
        }
    }

    /**
     * The reply to a probe. On the data lane.
     *
     * @param incarnation the probe's sender, whose clock {@code sentNanos} is from
     */
    record ProbeReply(long incarnation, long sentNanos) implements LatencyMessage {
        static final int TYPE = 0x0212;

        @Override
        public Flow flow() {
            return Flow.PROBES;
        }

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public int wireVersion() {
            return FormatVersion.numbered(FORMAT).wire();
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeLong(incarnation).writeLong(sentNanos);
        }
    }

    /**
     * A node's measurements of one peer.
     *
     * @param heartbeatNanos the round trip on the liveness lane
     * @param probeNanos the round trip on the data lane, which includes queueing behind data
     * @param bytesPerSecond the data sent to the peer
     */
    record PeerLatency(NodeId peer, long heartbeatNanos, long probeNanos, long bytesPerSecond) {}

    /** The write latency of one of a node's devices. */
    record DeviceLatency(DeviceId device, long nanos) {}

    /**
     * A node's measurements, sent to all nodes once a second. On the liveness lane.
     *
     * @param isFromLeader whether the sender is the Raft leader; {@code slow} is empty otherwise
     */
    record LatencyReport(
            List<PeerLatency> peers,
            List<DeviceLatency> devices,
            boolean isFromLeader,
            List<SlowComponent> slow)
            implements LatencyMessage {
        static final int TYPE = 0x0213;

        public LatencyReport {
            peers = List.copyOf(peers);
            devices = List.copyOf(devices);
            slow = List.copyOf(slow);
        }

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public int wireVersion() {
            return FormatVersion.numbered(FORMAT).wire();
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeInt(peers.size());
            for (PeerLatency each : peers) {
                out.writeShort(each.peer().value()).writeLong(each.heartbeatNanos());
                out.writeLong(each.probeNanos()).writeLong(each.bytesPerSecond());
            }
            out.writeInt(devices.size());
            for (DeviceLatency each : devices) {
                Wire.writeUuid(out, each.device().value());
                out.writeLong(each.nanos());
            }
            out.writeBoolean(isFromLeader).writeInt(slow.size());
            for (SlowComponent each : slow) {
                writeId(out, each.id());
                out.writeLong(each.nanos()).writeLong(each.usualNanos());
                out.writeLong(each.holdDownNanos());
            }
        }
    }

    /**
     * A node's devices that make no progress, sent to all nodes when that changes, and repeated
     * while there are any. On the liveness lane.
     *
     * @param stalled those that are, or have just been, without progress for half of their limit
     * @param hung those that are without progress for their limit
     * @param heldDown those that are hung, or have not worked for their hold-down time since
     */
    record HangReport(List<DeviceId> stalled, List<DeviceId> hung, List<DeviceId> heldDown)
            implements LatencyMessage {
        public static final HangReport EMPTY = new HangReport(List.of(), List.of(), List.of());
        public static final int FORMAT_VERSION = 4;
        static final int TYPE = 0x0214;

        public HangReport {
            stalled = List.copyOf(stalled);
            hung = List.copyOf(hung);
            heldDown = List.copyOf(heldDown);
        }

        public boolean isEmpty() {
            return equals(EMPTY);
        }

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public int wireVersion() {
            return FormatVersion.numbered(FORMAT_VERSION).wire();
        }

        @Override
        public void encode(ByteBuf out) {
            for (List<DeviceId> devices : List.of(stalled, hung, heldDown)) {
                out.writeInt(devices.size());
                devices.forEach(device -> Wire.writeUuid(out, device.value()));
            }
        }
    }

    private static void writeId(ByteBuf out, SlowComponent.Id id) {
        switch (id) {
            case SlowComponent.Node(NodeId node) -> out.writeByte(1).writeShort(node.value());
            case SlowComponent.Link(NodeId lower, NodeId higher) ->
                    out.writeByte(2).writeShort(lower.value()).writeShort(higher.value());
            case SlowComponent.Device(NodeId node, DeviceId device) ->
                    Wire.writeUuid(out.writeByte(3).writeShort(node.value()), device.value());
        }
    }

    private static SlowComponent.Id readId(ByteBuf in) {
        int kind = Wire.readByte(in);
        NodeId node = LeaseMessage.readNode(in);
        return switch (kind) {
            case 1 -> new SlowComponent.Node(node);
            case 2 -> {
                NodeId higher = LeaseMessage.readNode(in);
                if (higher.compareTo(node) <= 0) {
                    throw new WireFormatException("a link from " + node + " to " + higher);
                }
                yield new SlowComponent.Link(node, higher);
            }
            case 3 -> new SlowComponent.Device(node, new DeviceId(Wire.readUuid(in)));
            default -> throw new WireFormatException("no slow component of kind " + kind);
        };
    }

    private static <T> List<T> readList(ByteBuf in, Function<ByteBuf, T> element) {
        int count = Wire.readCount(in, ELEMENTS_MAX, Long.BYTES);
        List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(element.apply(in));
        }
        return list;
    }

    private static PeerLatency readPeer(ByteBuf in) {
        return new PeerLatency(
                LeaseMessage.readNode(in), Wire.readLong(in), Wire.readLong(in), Wire.readLong(in));
    }

    private static DeviceLatency readDevice(ByteBuf in) {
        return new DeviceLatency(new DeviceId(Wire.readUuid(in)), Wire.readLong(in));
    }

    private static List<DeviceId> readDeviceIds(ByteBuf in) {
        return readList(in, each -> new DeviceId(Wire.readUuid(each)));
    }

    private static SlowComponent readSlow(ByteBuf in) {
        return new SlowComponent(
                readId(in), Wire.readLong(in), Wire.readLong(in), Wire.readLong(in));
    }

    static LatencyMessage decode(int type, ByteBuf in) {
        return switch (type) {
            case Probe.TYPE -> new Probe(Wire.readLong(in));
            case ProbeReply.TYPE -> new ProbeReply(Wire.readLong(in), Wire.readLong(in));
            case LatencyReport.TYPE ->
                    new LatencyReport(
                            readList(in, LatencyMessage::readPeer),
                            readList(in, LatencyMessage::readDevice),
                            Wire.readBoolean(in),
                            readList(in, LatencyMessage::readSlow));
            case HangReport.TYPE ->
                    new HangReport(readDeviceIds(in), readDeviceIds(in), readDeviceIds(in));
            default -> throw new WireFormatException("no latency message of type " + type);
        };
    }
}
