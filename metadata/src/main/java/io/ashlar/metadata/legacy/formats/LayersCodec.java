package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Layers and snapshots of volumes, within a snapshot of the control state and within commands. Only
 * volumes that have ever had a snapshot, or are clones, are named; the newest layer is stored with
 * the volume.
 *
 * <pre>
 * volumes, 4; then for each:
 *   volume, 8; since, 8; below, spans; snapshots, 4; then for each:
 *     name, text; layer, 8; since, 8; below, spans; bytes, 8; millis, 8; protected, 1
 * spans: 2; then for each: volume, 8; first, 8; last, 8; end, chunk 8 and block 4
 * </pre>
 */
final class LayersCodec {
    private static final int SPAN_BYTES = 36;
    static final int SNAPSHOT_BYTES_MIN = 37;

    private LayersCodec() {}

    static void write(ByteBuf out, ControlState state) {
        List<VolumeRecord> layered =
                state.volumes().values().stream()
                        .filter(volume -> !volume.layers().equals(VolumeLayers.FIRST))
                        .toList();
        out.writeInt(layered.size());
        for (VolumeRecord volume : layered) {
            VolumeLayers layers = volume.layers();
            out.writeLong(volume.id().value()).writeLong(layers.since());
            writeSpans(out, layers.below());
            Fields.writeAll(
                    out, layers.snapshots().values(), snapshot -> writeSnapshot(out, snapshot));
        }
    }

    static void writeSnapshot(ByteBuf out, SnapshotRecord snapshot) {
        Fields.writeText(out, snapshot.name());
        out.writeLong(snapshot.layer()).writeLong(snapshot.since());
        writeSpans(out, snapshot.below());
        out.writeLong(snapshot.bytes()).writeLong(snapshot.millis());
        out.writeBoolean(snapshot.isProtected());
    }

    private static void writeSpans(ByteBuf out, List<LayerSpan> spans) {
        out.writeShort(spans.size());
        for (LayerSpan span : spans) {
            out.writeLong(span.volume().value()).writeLong(span.first()).writeLong(span.last());
            out.writeLong(span.endChunk()).writeInt(span.endBlock());
        }
    }

    /** Adds the layers to {@code volumes}. */
    static void read(ByteBuf in, Map<VolumeId, VolumeRecord> volumes) {
        Fields.amendVolumes(in, volumes, "layers", _ -> false, volume -> read(in, volume));
    }

    private static VolumeRecord read(ByteBuf in, VolumeRecord volume) {
        long since = Wire.readLong(in);
        List<LayerSpan> below = readSpans(in);
        SortedMap<Long, SnapshotRecord> snapshots =
                Collections.unmodifiableSortedMap(
                        Fields.readKeyed(
                                in,
                                SNAPSHOT_BYTES_MIN,
                                LayersCodec::readSnapshot,
                                SnapshotRecord::layer));
        if (!snapshots.isEmpty() && snapshots.lastKey() >= volume.layer()) {
            throw new WireFormatException(
                    volume.id() + " has a snapshot of " + snapshots.lastKey());
        }
        if (since < 1 || since > volume.layer()) {
            throw new WireFormatException(volume.id() + " since layer " + since);
        }
        return volume.withLayers(new VolumeLayers(volume.layer(), since, below, snapshots));
    }

    static SnapshotRecord readSnapshot(ByteBuf in) {
        String name = Fields.readText(in);
        long layer = Wire.readLong(in);
        long since = Wire.readLong(in);
        if (since < 1 || since > layer) {
            throw new WireFormatException("snapshot of layers " + since + " to " + layer);
        }
        return new SnapshotRecord(
                name,
                layer,
                since,
                readSpans(in),
                Wire.readLong(in),
                Wire.readLong(in),
                Wire.readBoolean(in));
    }

    private static List<LayerSpan> readSpans(ByteBuf in) {
        int count = Wire.readShort(in);

        Wire.need(in, (long) count * SPAN_BYTES);
        List<LayerSpan> spans = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            VolumeId volume = Fields.readVolume(in);
            long first = Wire.readLong(in);
            long last = Wire.readLong(in);
            if (first < 1 || last < first) {
                throw new WireFormatException("layers " + first + " to " + last);
            }
            spans.add(readEnd(in, new LayerSpan(volume, first, last)));
        }
        return List.copyOf(spans);
    }

    private static LayerSpan readEnd(ByteBuf in, LayerSpan span) {
        long chunk = Wire.readLong(in);
        int block = Wire.readInt(in);
        if (chunk < 0 || block < 0) {
            throw new WireFormatException("layers that end at " + chunk + ", " + block);
        }
        return span.until(chunk, block);
    }

    static void writeParts(ByteBuf out, List<SnapshotCommand.TakeSnapshots.Part> parts) {
        out.writeInt(parts.size());
        for (SnapshotCommand.TakeSnapshots.Part part : parts) {
            out.writeLong(part.volume().value()).writeLong(part.expectedAccessEpoch());
        }
    }

    static List<SnapshotCommand.TakeSnapshots.Part> readParts(ByteBuf in) {
        return List.copyOf(
                Wire.readList(
                        in,
                        Limits.VOLUMES_MAX,
                        () ->
                                new SnapshotCommand.TakeSnapshots.Part(
                                        Fields.readVolume(in), Wire.readLong(in))));
    }
}
