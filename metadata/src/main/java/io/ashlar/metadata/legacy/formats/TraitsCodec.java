package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand.AgeTrash;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import io.ashlar.metadata.volumes.VolumeTraits.Trashed;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Labels and the trash, within commands and snapshots.
 *
 * <pre>
 * volumes that have any, 4; then for each:
 *   volume, 8; labels, 4, and each: key, value, texts; in the trash, 1; if so: millis, 8; LUN, 4;
 *   time left in milliseconds, 8; hosts that it was mapped to, 4, and each: name,
 *   text; LUN, 4; the same of host groups
 * </pre>
 */
final class TraitsCodec {
    private static final int TRAITS_BYTES_MIN = 13;
    private static final int LABEL_BYTES_MIN = 4;
    private static final int KEY_BYTES_MIN = 2;

    /** Above what commands allow, so that too many are rejected with a message. */
    private static final int LABELS_MAX = 16 * Limits.LABELS_PER_VOLUME_MAX;

    private static final int MAPPING_BYTES_MIN = 6;

    private static final long TRASH_MILLIS_MAX = Long.MAX_VALUE / 1_000_000;

    private TraitsCodec() {}

    static void writeTrash(ByteBuf out, Duration time) {
        out.writeLong(time.toMillis());
    }

    static Duration readTrash(ByteBuf in) {
        return Duration.ofMillis(readTrashMillis(in));
    }

    private static long readTrashMillis(ByteBuf in) {
        long millis = Wire.readLong(in);
        if (millis < 0 || millis > TRASH_MILLIS_MAX) {
            throw new WireFormatException("a trash of " + millis + " ms");
        }
        return millis;
    }

    /** Their count 4; of each: volume, expected millis, expected and new time left, 8 each. */
    static void writeAged(ByteBuf out, List<AgeTrash.Part> parts) {
        out.writeInt(parts.size());
        for (AgeTrash.Part part : parts) {
            out.writeLong(part.volume().value())
                    .writeLong(part.expectedMillis())
                    .writeLong(part.expectedLeftMillis())
                    .writeLong(part.leftMillis());
        }
    }

    static List<AgeTrash.Part> readAged(ByteBuf in) {
        return Wire.readList(
                in,
                AgeTrash.VOLUMES_MAX,
                () ->
                        new AgeTrash.Part(
                                Fields.readVolume(in),
                                Wire.readLong(in),
                                readTrashMillis(in),
                                readTrashMillis(in)));
    }

    static void writeLabels(ByteBuf out, SortedMap<String, String> labels) {
        out.writeInt(labels.size());
        labels.forEach((key, value) -> {
            Fields.writeText(out, key);
            Fields.writeText(out, value);
        });
    }

    static SortedMap<String, String> readLabels(ByteBuf in) {
        TreeMap<String, String> labels = new TreeMap<>();
        for (int i = Wire.readCount(in, LABELS_MAX, LABEL_BYTES_MIN); i > 0; i--) {
            String key = Fields.readText(in);
            if (labels.put(key, Fields.readText(in)) != null) {
                throw new WireFormatException("label " + key + " is there twice");
            }
        }
        return labels;
    }

    static void writeKeys(ByteBuf out, SortedSet<String> keys) {
        Fields.writeAll(out, keys, key -> Fields.writeText(out, key));
    }

    static SortedSet<String> readKeys(ByteBuf in) {
        TreeSet<String> keys = new TreeSet<>();
        for (int i = Wire.readCount(in, LABELS_MAX, KEY_BYTES_MIN); i > 0; i--) {
            Fields.addNew(keys, Fields.readText(in));
        }
        return keys;
    }

    /** Volumes whose durability is replicated: their count 4, and each 8. */
    static void writeReplicated(ByteBuf out, Collection<VolumeRecord> volumes) {
        Fields.writeVolumes(out, volumes, TraitsCodec::isReplicated, _ -> {});
    }

    static void readReplicated(ByteBuf in, Map<VolumeId, VolumeRecord> volumes) {
        Fields.amendVolumes(
                in,
                volumes,
                "durability",
                TraitsCodec::isReplicated,
                volume -> volume.withTraits(volume.traits().withDurability(Durability.REPLICATED)));
    }

    private static boolean isReplicated(VolumeRecord volume) {
        return volume.traits().durability() == Durability.REPLICATED;
    }

    private static boolean isPlain(VolumeTraits traits) {
        return traits.labels().isEmpty() && traits.trashed().isEmpty();
    }

    static void write(ByteBuf out, Collection<VolumeRecord> volumes) {
        List<VolumeRecord> some = volumes.stream().filter(v -> !isPlain(v.traits())).toList();
        out.writeInt(some.size());
        for (VolumeRecord volume : some) {
            out.writeLong(volume.id().value());
            writeLabels(out, volume.traits().labels());
            Optional<Trashed> trashed = volume.traits().trashed();
            out.writeBoolean(trashed.isPresent());
            trashed.ifPresent(t -> writeTrashed(out, t));
        }
    }

    private static void writeTrashed(ByteBuf out, Trashed trashed) {
        out.writeLong(trashed.millis())
                .writeInt(trashed.anyHostLun())
                .writeLong(trashed.leftMillis());
        writeMappings(out, trashed.hosts());
        writeMappings(out, trashed.groups());
    }

    private static void writeMappings(ByteBuf out, SortedMap<String, Integer> luns) {
        out.writeInt(luns.size());
        luns.forEach((name, lun) -> {
            Fields.writeText(out, name);
            out.writeInt(lun);
        });
    }

    private static SortedMap<String, Integer> readMappings(ByteBuf in) {
        return Fields.readMap(in, MAPPING_BYTES_MIN, Fields::readText, Wire::readInt);
    }

    /** Adds the traits to {@code volumes}. */
    static void read(ByteBuf in, Map<VolumeId, VolumeRecord> volumes) {
        for (int i = Fields.readStateCount(in, TRAITS_BYTES_MIN); i > 0; i--) {
            VolumeId id = Fields.readVolume(in);
            VolumeRecord volume = volumes.get(id);
            VolumeTraits traits =
                    new VolumeTraits(
                            readLabels(in),
                            Wire.readBoolean(in) ? Optional.of(readTrashed(in)) : Optional.empty(),
                            Durability.SYNC);
            if (volume == null
                    || !volume.traits().equals(VolumeTraits.NONE)
                    || traits.equals(VolumeTraits.NONE)) {
                throw new WireFormatException("traits of " + id + ", which is not there");
            }
            volumes.put(id, volume.withTraits(traits));
        }
    }

    private static Trashed readTrashed(ByteBuf in) {
        return new Trashed(
                Wire.readLong(in),
                Wire.readInt(in),
                readTrashMillis(in),
                readMappings(in),
                readMappings(in));
    }
}
