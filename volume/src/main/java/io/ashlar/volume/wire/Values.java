package io.ashlar.volume.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.volume.IoError;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.Reset;
import io.netty.buffer.ByteBuf;

/** Encodes the values that messages share. Out-of-range values are rejected as format errors. */
final class Values {
    private Values() {}

    /** Each message begins with the version that {@link VolumeMessages} checks. */
    static void writeHead(ByteBuf out) {
        out.writeByte(VolumeMessages.CURRENT);
    }

    static void writeVolume(ByteBuf out, VolumeId volume) {
        out.writeLong(volume.value());
    }

    static VolumeId readVolume(ByteBuf in) {
        long value = Wire.readLong(in);
        if (value <= 0) {
            throw new WireFormatException("volume id " + value);
        }
        return new VolumeId(value);
    }

    static void writeNode(ByteBuf out, NodeId node) {
        out.writeShort(node.value());
    }

    static NodeId readNode(ByteBuf in) {
        int node = Wire.readShort(in);
        if (node == 0) {
            throw new WireFormatException("node 0");
        }
        return new NodeId(node);
    }

    static void writeProcess(ByteBuf out, ProcessId process) {
        out.writeShort(process.node().value()).writeLong(process.incarnation());
    }

    static ProcessId readProcess(ByteBuf in) {
        return new ProcessId(readNode(in), Wire.readLong(in));
    }

    static void writeData(ByteBuf out, Payload data) {
        Wire.writePayload(out, data);
    }

    static Payload readData(ByteBuf in) {
        return Wire.readPayload(in, Sizes.PAYLOAD_BYTES_MAX);
    }

    static void writeChecksums(ByteBuf out, int[] checksums) {
        out.writeInt(checksums.length);
        for (int checksum : checksums) {
            out.writeInt(checksum);
        }
    }

    static int[] readChecksums(ByteBuf in) {
        int count = Wire.readCount(in, Sizes.PAYLOAD_BYTES_MAX / Sizes.BLOCK_BYTES + 1, 4);
        int[] checksums = new int[count];
        for (int i = 0; i < count; i++) {
            checksums[i] = in.readInt();
        }
        return checksums;
    }

    static void writeAction(ByteBuf out, Action action) {
        action.encode(out);
    }

    static Action readAction(ByteBuf in) {
        return Action.decode(in);
    }

    static void writeHandOver(ByteBuf out, HandOver handOver) {
        handOver.encode(out);
    }

    static HandOver readHandOver(ByteBuf in) {
        return HandOver.decode(in);
    }

    static void writeError(ByteBuf out, IoError error) {
        out.writeByte(code(error));
    }

    static IoError readError(ByteBuf in) {
        return Wire.readCode(in, IoError.values(), Values::code);
    }

    /** Independent of the enum's order. */
    private static int code(IoError error) {
        return switch (error) {
            case OUT_OF_RANGE -> 1;
            case NO_SUCH_VOLUME -> 2;
            case UNRECOVERED_READ -> 3;
            case WRITE_FAULT -> 4;
            case OUT_OF_SPACE -> 6;
            case READ_ONLY -> 7;
            case RESERVATION_CONFLICT -> 8;
            case FENCED -> 9;
            case UNREACHABLE -> 10;
            case OVERLOADED -> 12;
            case ABORTED -> 13;
            case INTERNAL -> 14;
            case INVALID_RELEASE -> 15;
            case INVALID_RESERVATION -> 16;
            case TOO_MANY_REGISTRATIONS -> 17;
            case TOO_MANY_COPY_POINTS -> 18;
            case COPY_POINT_EXPIRED -> 19;
            case NOT_RESERVED -> 20;
        };
    }

    static void writeScope(ByteBuf out, ToOwner.Scope scope) {
        out.writeByte(scope.code);
    }

    static ToOwner.Scope readScope(ByteBuf in) {
        return Wire.readCode(in, ToOwner.Scope.values(), scope -> scope.code);
    }

    static void writeCause(ByteBuf out, Transfer.Cause cause) {
        out.writeByte(cause.code);
    }

    static Transfer.Cause readCause(ByteBuf in) {
        return Wire.readCode(in, Transfer.Cause.values(), cause -> cause.code);
    }

    static void writeReset(ByteBuf out, Reset reset) {
        out.writeByte(code(reset));
    }

    static Reset readReset(ByteBuf in) {
        return Wire.readCode(in, Reset.values(), Values::code);
    }

    private static int code(Reset reset) {
        return switch (reset) {
            case LOGICAL_UNIT -> 1;
            case TARGET -> 2;
            case POWER_ON -> 3;
        };
    }

    static void writeResult(ByteBuf out, MoveResult result) {
        out.writeByte(result.code().number()).writeLong(result.accessEpoch());
        Wire.writeString(out, result.detail());
    }

    static MoveResult readResult(ByteBuf in) {
        return new MoveResult(
                Wire.readCode(in, MoveResult.Code.values(), MoveResult.Code::number),
                Wire.readLong(in),
                Wire.readString(in, ToIngress.MoveAnswer.DETAIL_BYTES_MAX));
    }

    /** All floating-point values in messages are queue depths. */
    static void writeDepth(ByteBuf out, double depth) {
        out.writeDouble(depth);
    }

    static double readDepth(ByteBuf in) {
        double depth = Double.longBitsToDouble(Wire.readLong(in));
        if (!Double.isFinite(depth) || depth < 0) {
            throw new WireFormatException("queue depth " + depth);
        }
        return depth;
    }

    static void writeDemand(ByteBuf out, PoolDemand.Demand demand) {
        out.writeLong(demand.perSecond()).writeInt(demand.volumes());
    }

    static PoolDemand.Demand readDemand(ByteBuf in) {
        var demand = new PoolDemand.Demand(Wire.readLong(in), Wire.readInt(in));
        if (demand.perSecond() < 0 || demand.volumes() < 0) {
            throw new WireFormatException("demand " + demand);
        }
        return demand;
    }
}
