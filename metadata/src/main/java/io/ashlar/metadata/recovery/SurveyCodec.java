package io.ashlar.metadata.recovery;

import com.google.protobuf.ByteString;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.wire.StateExportCodec;
import io.ashlar.metadata.wire.schema.ProtoSchema;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Inventories and surveys as they are sent between nodes. Reading throws {@link
 * io.ashlar.common.data.WireFormatException}.
 */
public final class SurveyCodec {
    private static final int VERSION = 1;
    private static final int TEXT_BYTES_MAX = 1 << 16;

    private SurveyCodec() {}

    /** Disks usually have the same export, which is written once. */
    public static byte[] encode(Inventory inventory) {
        return encode(out -> {
            List<SavedState> states = inventory.states().distinct().toList();
            writeAll(
                    out,
                    states,
                    state -> {
                        StateExportCodec.write(out, state.export());
                        Wire.writeString(out, state.origin());
                        out.writeBoolean(state.mayBeOld());
                    });
            write(out, inventory.node());
            out.writeInt(inventory.log().map(states::indexOf).orElse(-1));
            write(out, inventory.timeline());
            writeAll(
                    out,
                    inventory.devices(),
                    device -> {
                        Wire.writeUuid(out, device.id().value());
                        out.writeByte(device.condition().name().charAt(0));
                        Wire.writeString(out, device.description());
                        writeAll(
                                out.writeLong(device.stamp().generation()),
                                device.stamp().planned(),
                                out::writeLong);
                        write(out, device.timeline());
                        out.writeInt(device.export().map(states::indexOf).orElse(-1));
                    });
        });
    }

    public static Inventory readInventory(byte[] bytes) {
        return read(
                bytes,
                in -> {
                    List<SavedState> states =
                            readAll(
                                    in,
                                    () ->
                                            new SavedState(
                                                    StateExportCodec.readExport(in),
                                                    Wire.readString(in, TEXT_BYTES_MAX),
                                                    Wire.readBoolean(in)));
                    Supplier<Optional<SavedState>> state =
                            () ->
                                    Optional.of(Wire.readInt(in))
                                            .filter(at -> at >= 0 && at < states.size())
                                            .map(states::get);
                    return new Inventory(
                            readNode(in),
                            state.get(),
                            readTimeline(in),
                            readAll(
                                    in,
                                    () ->
                                            new Inventory.Device(
                                                    new DeviceId(Wire.readUuid(in)),
                                                    Wire.readCode(
                                                            in,
                                                            Inventory.Condition.values(),
                                                            each -> each.name().charAt(0)),
                                                    Wire.readString(in, TEXT_BYTES_MAX),
                                                    new Stamp(
                                                            Wire.readLong(in),
                                                            readAll(in, () -> Wire.readLong(in))),
                                                    readTimeline(in),
                                                    state.get())));
                });
    }

    /** As the command that would register it. */
    private static void write(ByteBuf out, NodeRecord node) {
        ByteString bytes = ProtoSchema.write(new ClusterCommand.RegisterNode(node));
        out.writeInt(bytes.size()).writeBytes(bytes.toByteArray());
    }

    private static NodeRecord readNode(ByteBuf in) {
        ByteBuf bytes = in.readSlice(Wire.readCount(in, TEXT_BYTES_MAX, 1));
        return ProtoSchema.read(
                        ByteString.copyFrom(bytes.nioBuffer()), ClusterCommand.RegisterNode.class)
                .node();
    }

    private static void write(ByteBuf out, Timeline timeline) {
        writeAll(
                out,
                timeline.segments(),
                each -> out.writeLong(each.term()).writeLong(each.start()).writeLong(each.id()));
        out.writeLong(timeline.index());
    }

    private static Timeline readTimeline(ByteBuf in) {
        return new Timeline(
                readAll(
                        in,
                        () ->
                                new Timeline.Segment(
                                        Wire.readLong(in), Wire.readLong(in), Wire.readLong(in))),
                Wire.readLong(in));
    }

    public static byte[] encode(Survey survey) {
        return encode(out -> {
            write(out, survey.node());
            Wire.writeString(out, survey.key());
            writeAll(
                    out,
                    survey.replicas(),
                    replica -> {
                        out.writeInt(replica.group().pool()).writeInt(replica.group().index());
                        Wire.writeUuid(out, replica.device().value());
                        out.writeLong(replica.epoch())
                                .writeLong(replica.sequence())
                                .writeLong(replica.committed());
                        writeAll(
                                out.writeBoolean(replica.isLearning()),
                                replica.layers(),
                                layer ->
                                        out.writeLong(layer.volume().value())
                                                .writeLong(layer.layer())
                                                .writeLong(layer.lastChunk())
                                                .writeBoolean(layer.lacksFragments()));
                        out.writeInt(replica.groupCount());
                    });
        });
    }

    public static Survey readSurvey(byte[] bytes) {
        return read(
                bytes,
                in ->
                        new Survey(
                                readNode(in),
                                Wire.readString(in, TEXT_BYTES_MAX),
                                readAll(in, () -> readReplica(in))));
    }

    private static Survey.Replica readReplica(ByteBuf in) {
        return new Survey.Replica(
                new PgId(Wire.readInt(in), Wire.readInt(in)),
                new DeviceId(Wire.readUuid(in)),
                Wire.readLong(in),
                Wire.readLong(in),
                Wire.readLong(in),
                Wire.readBoolean(in),
                readAll(
                        in,
                        () ->
                                new Survey.Layer(
                                        new VolumeId(Wire.readLong(in)),
                                        Wire.readLong(in),
                                        Wire.readLong(in),
                                        Wire.readBoolean(in))),
                Wire.readInt(in));
    }

    private static byte[] encode(Consumer<ByteBuf> body) {
        ByteBuf out = Unpooled.buffer();
        body.accept(out.writeInt(VERSION));
        return ByteBufUtil.getBytes(out);
    }

    private static <T> T read(byte[] bytes, Function<ByteBuf, T> body) {
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        if (Wire.readInt(in) != VERSION) {
            throw new WireFormatException("it runs another release");
        }
        return body.apply(in);
    }

    private static <T> void writeAll(ByteBuf out, List<T> all, Consumer<T> write) {
        out.writeInt(all.size());
        all.forEach(write);
    }

    private static <T> List<T> readAll(ByteBuf in, Supplier<T> read) {
        return Wire.readList(in, Integer.MAX_VALUE, read);
    }
}
