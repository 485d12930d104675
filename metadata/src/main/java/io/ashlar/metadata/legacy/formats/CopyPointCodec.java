package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.CopyPointRecord;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Snapshots behind tokens, within a snapshot of the control state. Only volumes that have any are
 * named.
 *
 * <pre>
 * volumes, 4; then for each:
 *   volume, 8; copy points, 4; then for each:
 *     contents, as a snapshot in {@link LayersCodec}; whether its key is sealed, 1; key, sealed or
 *     secret; over, 1
 * </pre>
 */
final class CopyPointCodec {
    private static final int POINT_BYTES_MIN = LayersCodec.SNAPSHOT_BYTES_MIN + 3;

    private CopyPointCodec() {}

    static void write(ByteBuf out, ControlState state) {
        List<VolumeRecord> having =
                state.volumes().values().stream()
                        .filter(volume -> !volume.layers().copyPoints().isEmpty())
                        .toList();
        out.writeInt(having.size());
        for (VolumeRecord volume : having) {
            var points = volume.layers().copyPoints().values();
            out.writeLong(volume.id().value()).writeInt(points.size());
            for (CopyPointRecord point : points) {
                LayersCodec.writeSnapshot(out, point.contents());
                writeKey(out, point.key());
                out.writeBoolean(point.isOver());
            }
        }
    }

    static void writeKey(ByteBuf out, CopyPointKey key) {
        switch (key) {
            case CopyPointKey.Clear(var secret) ->
                    Fields.writeSecret(out.writeBoolean(false), secret);
            case CopyPointKey.Closed(var sealed) ->
                    SealedCodec.write(out.writeBoolean(true), sealed);
        }
    }

    static CopyPointKey readKey(ByteBuf in) {
        return Wire.readBoolean(in)
                ? new CopyPointKey.Closed(SealedCodec.read(in))
                : new CopyPointKey.Clear(Fields.readSecret(in));
    }

    /** Adds the copy points to {@code volumes}. */
    static void read(ByteBuf in, Map<VolumeId, VolumeRecord> volumes) {
        Fields.amendVolumes(in, volumes, "copy points", _ -> false, volume -> read(in, volume));
    }

    private static VolumeRecord read(ByteBuf in, VolumeRecord volume) {
        TreeMap<Long, CopyPointRecord> points = new TreeMap<>();
        for (int i = Fields.readStateCount(in, POINT_BYTES_MIN); i > 0; i--) {
            SnapshotRecord contents = LayersCodec.readSnapshot(in);
            CopyPointRecord point =
                    new CopyPointRecord(contents, readKey(in), Wire.readBoolean(in));
            if (contents.layer() >= volume.layer()
                    || volume.layers().snapshots().containsKey(contents.layer())
                    || points.put(contents.layer(), point) != null) {
                throw new WireFormatException(
                        volume.id() + " has a copy point of " + contents.layer());
            }
        }
        return volume.withLayers(volume.layers().with(points));
    }
}
