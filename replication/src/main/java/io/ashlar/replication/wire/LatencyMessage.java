package io.ashlar.replication.wire;

import io.ashlar.codegen.Encoded;
import io.ashlar.codegen.Encoded.Max;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.model.Limits;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.SlowComponent;
import io.netty.buffer.ByteBuf;
import java.util.List;

/** The messages by which nodes measure and compare latencies. */
public sealed interface LatencyMessage extends PeerMessage {
    int FIRST_TYPE = 0x0211;
    int LAST_TYPE = 0x0214;

    /** The limit of a report's lists. */
    int ELEMENTS_MAX = 16 * Limits.NODES_MAX;

    /** Requests a reply from one of the receiver's event loops. On the data lane. */
    @Encoded(type = 0x0211, values = Codec.class)
    record Probe(long sentNanos) implements LatencyMessage, ProbeCodec {

        @Override
        public Flow flow() {
            return Flow.PROBES;
        }
    }

    /**
     * The reply to a probe. On the data lane.
     *
     * @param incarnation the probe's sender, whose clock {@code sentNanos} is from
     */
    @Encoded(type = 0x0212, values = Codec.class)
    record ProbeReply(long incarnation, long sentNanos) implements LatencyMessage, ProbeReplyCodec {

        @Override
        public Flow flow() {
            return Flow.PROBES;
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
    @Encoded(type = 0x0213, values = Codec.class)
    record LatencyReport(
            @Max(ELEMENTS_MAX) List<PeerLatency> peers,
            @Max(ELEMENTS_MAX) List<DeviceLatency> devices,
            boolean isFromLeader,
            @Max(ELEMENTS_MAX) List<SlowComponent> slow)
            implements LatencyMessage, LatencyReportCodec {

        public LatencyReport {
            peers = List.copyOf(peers);
            devices = List.copyOf(devices);
            slow = List.copyOf(slow);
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
    @Encoded(type = 0x0214, values = Codec.class)
    record HangReport(
            @Max(ELEMENTS_MAX) List<DeviceId> stalled,
            @Max(ELEMENTS_MAX) List<DeviceId> hung,
            @Max(ELEMENTS_MAX) List<DeviceId> heldDown)
            implements LatencyMessage, HangReportCodec {
        public static final HangReport EMPTY = new HangReport(List.of(), List.of(), List.of());

        public HangReport {
            stalled = List.copyOf(stalled);
            hung = List.copyOf(hung);
            heldDown = List.copyOf(heldDown);
        }

        public boolean isEmpty() {
            return equals(EMPTY);
        }
    }

    static LatencyMessage decode(int type, ByteBuf in) {
        return switch (type) {
            case Probe.TYPE -> ProbeCodec.decode(in);
            case ProbeReply.TYPE -> ProbeReplyCodec.decode(in);
            case LatencyReport.TYPE -> LatencyReportCodec.decode(in);
            case HangReport.TYPE -> HangReportCodec.decode(in);
            default -> throw new WireFormatException("no latency message of type " + type);
        };
    }
}
