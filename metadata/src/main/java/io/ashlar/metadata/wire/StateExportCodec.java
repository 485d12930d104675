package io.ashlar.metadata.wire;

import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.legacy.formats.Format5;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.SessionImage;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.state.Survey;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The files of a recovery, each in a {@link Frame}.
 *
 * <pre>
 * export   millis, 8; term, 8; a snapshot without sessions, as in SnapshotCodec
 * survey   cluster, 16; node record; key, text; log and export, each 1 byte and a state export if that is 1;
 *          isExportOutdated, 1; replicas, 4; then for each:
 *            group, 8; device, 16; epoch, 8; sequence, 8; committed, 8; isLearning, 1; layers, 4;
 *            then for each: volume, 8; layer, 8; lastChunk, 8
 *          since version 2, which only a node with split groups writes: each replica's groupCount, 4
 * </pre>
 */
public final class StateExportCodec {
    public static final int FILE_BYTES_MAX = Frame.BYTES_MAX;

    private static final int BODY_BYTES_MAX = FILE_BYTES_MAX - Frame.HEADER_BYTES;
    private static final Frame BACKUP =
            new Frame(Frame.magic("ASHB"), "state export", 1, 1, BODY_BYTES_MAX);
    private static final Frame SURVEY =
            new Frame(Frame.magic("ASHV"), "survey of a node", 1, 2, BODY_BYTES_MAX);
    private static final int REPLICA_BYTES_MIN = 49;
    private static final int LAYER_BYTES = 24;

    private StateExportCodec() {}

    /** A snapshot in which no client has a session. */
    public static void writeState(ByteBuf out, ControlState state) {
        SnapshotCodec.write(
                out,
                new SnapshotCodec.Snapshot(
                        state, new SessionImage(0, Collections.emptySortedMap())));
    }

    public static void write(ByteBuf out, StateExport export) {
        BACKUP.write(
                out,
                body ->
                        writeState(
                                body.writeLong(export.millis()).writeLong(export.term()),
                                export.state()));
    }

    /**
     * @throws WireFormatException for corruption, and for a version that this build does not know
     */
    public static StateExport readExport(ByteBuf in) {
        return BACKUP.read(
                in,
                body -> {
                    long millis = Wire.readLong(body);
                    long term = Wire.readLong(body);
                    return new StateExport(SnapshotCodec.read(body).state(), millis, term);
                });
    }

    public static void write(ByteBuf out, Survey survey) {
        boolean hasSplits = survey.replicas().stream().anyMatch(each -> each.groupCount() > 0);
        SURVEY.write(
                out,
                hasSplits ? 2 : 1,
                body -> {
                    Wire.writeUuid(body, survey.cluster());
                    Format5.writeNode(body, survey.node());
                    Wire.writeString(body, survey.key());
                    for (Optional<StateExport> export : List.of(survey.log(), survey.export())) {
                        body.writeBoolean(export.isPresent());
                        export.ifPresent(present -> write(body, present));
                    }
                    body.writeBoolean(survey.isExportOutdated()).writeInt(survey.replicas().size());
                    survey.replicas().forEach(replica -> write(body, replica));
                    if (hasSplits) {
                        survey.replicas().forEach(replica -> body.writeInt(replica.groupCount()));
                    }
                });
    }

    private static void write(ByteBuf out, Survey.Replica replica) {
        out.writeInt(replica.group().pool()).writeInt(replica.group().index());
        Wire.writeUuid(out, replica.device().value());
        out.writeLong(replica.epoch()).writeLong(replica.sequence()).writeLong(replica.committed());
        out.writeBoolean(replica.isLearning()).writeInt(replica.layers().size());
        for (Survey.Layer layer : replica.layers()) {
            out.writeLong(layer.volume().value())
                    .writeLong(layer.layer())
                    .writeLong(layer.lastChunk());
        }
    }

    /**
     * @throws WireFormatException for corruption, and for a version that this build does not know
     */
    public static Survey readSurvey(ByteBuf in) {
        return SURVEY.read(
                in,
                (body, version) ->
                        new Survey(
                                Wire.readUuid(body),
                                Format5.readNode(body),
                                Wire.readString(body, BODY_BYTES_MAX),
                                readOptional(body),
                                readOptional(body),
                                Wire.readBoolean(body),
                                readReplicas(body, version)));
    }

    private static Optional<StateExport> readOptional(ByteBuf in) {
        return Wire.readBoolean(in) ? Optional.of(readExport(in)) : Optional.empty();
    }

    private static List<Survey.Replica> readReplicas(ByteBuf in, int version) {
        List<Survey.Replica> replicas = new ArrayList<>();
        for (int i = Wire.readCount(in, Integer.MAX_VALUE, REPLICA_BYTES_MIN); i > 0; i--) {
            replicas.add(
                    new Survey.Replica(
                            new PgId(Wire.readInt(in), Wire.readInt(in)),
                            new DeviceId(Wire.readUuid(in)),
                            Wire.readLong(in),
                            Wire.readLong(in),
                            Wire.readLong(in),
                            Wire.readBoolean(in),
                            readLayers(in)));
        }
        if (version > 1) {
            replicas.replaceAll(replica -> replica.as(replica.group(), readGroupCount(in)));
        }
        return replicas;
    }

    private static int readGroupCount(ByteBuf in) {
        int count = Wire.readInt(in);
        if (count < 0 || count > Limits.GROUPS_PER_POOL_MAX || Integer.bitCount(count) > 1) {
            throw new WireFormatException("a replica of a pool with " + count + " groups");
        }
        return count;
    }

    private static List<Survey.Layer> readLayers(ByteBuf in) {
        List<Survey.Layer> layers = new ArrayList<>();
        for (int i = Wire.readCount(in, Integer.MAX_VALUE, LAYER_BYTES); i > 0; i--) {
            layers.add(
                    new Survey.Layer(
                            new VolumeId(Wire.readLong(in)), Wire.readLong(in), Wire.readLong(in)));
        }
        return layers;
    }
}
