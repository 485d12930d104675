package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.volumes.ImportBook;
import io.ashlar.metadata.volumes.ImportRecord;
import io.netty.buffer.ByteBuf;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Imports within a snapshot.
 *
 * <pre>
 * running, 4; then for each: volume, 8; stream, 16; base, 8; is checked, 1; position, 8
 * volumes with imported snapshots, 4; then for each: id, 8; snapshots, 4; then for each:
 *   layer, 8; id, 16
 * </pre>
 */
final class ImportCodec {
    private static final int RUNNING_BYTES = 41;
    private static final int VOLUME_BYTES_MIN = 12 + 24;
    private static final int ORIGIN_BYTES = 24;

    private ImportCodec() {}

    static void write(ByteBuf out, ImportBook imports) {
        out.writeInt(imports.running().size());
        imports.running()
                .forEach((volume, running) -> {
                    Wire.writeUuid(out.writeLong(volume.value()), running.stream());
                    out.writeLong(running.base()).writeBoolean(running.isChecked());
                    out.writeLong(running.position());
                });
        out.writeInt(imports.origins().size());
        imports.origins()
                .forEach((volume, origins) -> {
                    out.writeLong(volume.value()).writeInt(origins.size());
                    origins.forEach((layer, id) -> Wire.writeUuid(out.writeLong(layer), id));
                });
    }

    static ImportBook read(ByteBuf in) {
        TreeMap<VolumeId, ImportRecord> running =
                Fields.readMap(in, RUNNING_BYTES, Fields::readVolume, ImportCodec::readRunning);
        TreeMap<VolumeId, SortedMap<Long, UUID>> origins = new TreeMap<>();
        for (int i = Fields.readStateCount(in, VOLUME_BYTES_MIN); i > 0; i--) {
            VolumeId volume = Fields.readVolume(in);
            TreeMap<Long, UUID> of = new TreeMap<>();
            int count = Fields.readStateCount(in, ORIGIN_BYTES);
            for (int j = 0; j < count; j++) {
                of.put(Wire.readLong(in), Wire.readUuid(in));
            }
            if (of.size() != count
                    || count == 0
                    || origins.put(volume, Collections.unmodifiableSortedMap(of)) != null) {
                throw new WireFormatException("snapshots of " + volume + " are there twice");
            }
        }
        return new ImportBook(
                Collections.unmodifiableSortedMap(running),
                Collections.unmodifiableSortedMap(origins));
    }

    private static ImportRecord readRunning(ByteBuf in) {
        return new ImportRecord(
                Wire.readUuid(in), Wire.readLong(in), Wire.readBoolean(in), Wire.readLong(in));
    }
}
