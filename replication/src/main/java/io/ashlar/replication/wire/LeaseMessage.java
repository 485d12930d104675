package io.ashlar.replication.wire;

import io.ashlar.codegen.Encoded;
import io.ashlar.codegen.Encoded.Max;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.model.Limits;
import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;
import java.util.List;

/** A lease message between two processes, on the liveness lane. */
public sealed interface LeaseMessage extends PeerMessage {
    int FIRST_TYPE = 0x0201;
    int LAST_TYPE = 0x020D;

    /**
     * A heartbeat, which requests a reply.
     *
     * @param sentNanos the sender's clock, in nanoseconds
     * @param isolated whether the sender is isolated, and so must not count as live
     * @param leaving whether the sender is shutting down, and must get no new roles
     * @param wantsOut whether it has handed over its primary roles and should be removed from its
     *     groups, which would otherwise stall when it exits
     * @param unreachable the nodes from which the sender receives nothing
     */
    @Encoded(type = 0x0201, values = Codec.class)
    record Heartbeat(
            long sentNanos,
            boolean isolated,
            boolean leaving,
            boolean wantsOut,
            @Max(Limits.NODES_MAX) List<NodeId> unreachable)
            implements LeaseMessage, HeartbeatCodec {

        public Heartbeat {
            unreachable = List.copyOf(unreachable);
        }
    }

    /**
     * The heartbeat of a process that is ready for the fast timers. A plain one says that its
     * sender is not, and assumes the standard lease.
     *
     * @param isShort whether the sender will assume only the fast timers' lease
     */
    @Encoded(type = 0x0208, values = Codec.class)
    record ReadyHeartbeat(boolean isShort, Heartbeat heartbeat)
            implements LeaseMessage, ReadyHeartbeatCodec {}

    /**
     * The reply to a heartbeat.
     *
     * @param incarnation the heartbeat's sender. Its successor may receive the reply, and has a
     *     different clock after a reboot
     * @param sentNanos echoed from the heartbeat
     * @param configIndex the log index of the newest group configuration that the sender knows, or
     *     {@link #NO_LEASE} if the reply grants no lease
     * @param freePercent the free space of the sender's fullest device; 0 if and only if a device
     *     is not writable
     */
    record HeartbeatReply(long incarnation, long sentNanos, long configIndex, int freePercent)
            implements LeaseMessage {
        static final int TYPE = 0x0202;

        /** Higher than any view: the answer extends no lease. */
        public static final long NO_LEASE = Long.MAX_VALUE;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeLong(incarnation).writeLong(sentNanos);
            out.writeLong(configIndex).writeByte(freePercent);
        }
    }

    /**
     * A tie-breaker's report to both sides.
     *
     * @param winners the nodes of the winning side that answer the sender, and are not isolated
     */
    @Encoded(type = 0x0203, values = Codec.class)
    record Working(@Max(Limits.NODES_MAX) List<NodeId> winners)
            implements LeaseMessage, WorkingCodec {

        public Working {
            winners = List.copyOf(winners);
        }
    }

    /**
     * Precedes each reply that reports a device that is not writable.
     *
     * @param devices those that are not
     */
    @Encoded(type = 0x0204, values = Codec.class)
    record FullDevices(@Max(Limits.DEVICES_PER_NODE_MAX) List<DeviceId> devices)
            implements LeaseMessage, FullDevicesCodec {

        public FullDevices {
            devices = List.copyOf(devices);
        }
    }

    /**
     * Precedes each reply of a process that has devices without headroom.
     *
     * @param devices those that have none
     */
    @Encoded(type = 0x0205, values = Codec.class)
    record LowDevices(@Max(Limits.DEVICES_PER_NODE_MAX) List<DeviceId> devices)
            implements LeaseMessage, LowDevicesCodec {

        public LowDevices {
            devices = List.copyOf(devices);
        }
    }

    /** The end of the sender's {@link Timeline}: its last segment, and the index of its view. */
    @Encoded(type = 0x0206, values = Codec.class)
    record Position(Timeline.Segment segment, long index) implements LeaseMessage, PositionCodec {}

    /**
     * The nodes whose heartbeats reach the sender while their data lane is silent. Sent when they
     * change, and with each heartbeat while there are any.
     */
    @Encoded(type = 0x0207, values = Codec.class)
    record SilentData(@Max(Limits.NODES_MAX) List<NodeId> nodes)
            implements LeaseMessage, SilentDataCodec {

        public SilentData {
            nodes = List.copyOf(nodes);
        }
    }

    /** A message without a body. */
    enum Signal implements LeaseMessage {
        /** The sender does not hear a Raft leader. */
        LEADER_WANTED(0x0209),
        /** The answer of a leader that has a majority. */
        LEADER_WORKS(0x020A),
        /** The sender holds no lease from any earlier heartbeat, and its read leases have ended. */
        LEASES_RELEASED(0x020B),
        /** The sender hears the Raft leader, and cannot connect to it. */
        LEADER_UNREACHABLE(0x020C),
        /** The sender's event loop is late with its probes to the receiver. */
        PROBES_LATE(0x020D);

        private final int type;

        Signal(int type) {
            this.type = type;
        }

        @Override
        public int type() {
            return type;
        }

        @Override
        public void encode(ByteBuf out) {}

        private static Signal of(int type) {
            for (Signal signal : values()) {
                if (signal.type == type) {
                    return signal;
                }
            }
            throw new WireFormatException("no lease message of type " + type);
        }
    }

    static LeaseMessage decode(int type, ByteBuf in) {
        return switch (type) {
            case Heartbeat.TYPE -> HeartbeatCodec.decode(in);
            case Position.TYPE -> PositionCodec.decode(in);
            case SilentData.TYPE -> SilentDataCodec.decode(in);
            case ReadyHeartbeat.TYPE -> ReadyHeartbeatCodec.decode(in);
            case Working.TYPE -> WorkingCodec.decode(in);
            case FullDevices.TYPE -> FullDevicesCodec.decode(in);
            case LowDevices.TYPE -> LowDevicesCodec.decode(in);
            case HeartbeatReply.TYPE ->
                    new HeartbeatReply(
                            Wire.readLong(in),
                            Wire.readLong(in),
                            Wire.readLong(in),
                            Math.min(100, Wire.readByte(in)));
            default -> Signal.of(type);
        };
    }
}
