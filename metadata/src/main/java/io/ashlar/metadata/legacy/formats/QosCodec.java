package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.volumes.QosSettings;
import io.netty.buffer.ByteBuf;
import java.util.Collections;
import java.util.TreeMap;

/**
 * Limits within a snapshot, and within a command.
 *
 * <pre>
 * pools, 4; then for each: id, 4; limits
 * volumes, 4; then for each: id, 8; limits
 * limits: commands per second, 8; bytes per second, 8; burst in seconds, 8
 * </pre>
 */
final class QosCodec {
    private static final int LIMITS_BYTES = 24;

    private QosCodec() {}

    static void write(ByteBuf out, QosSettings settings) {
        out.writeInt(settings.pools().size());
        settings.pools().forEach((pool, limits) -> writeLimits(out.writeInt(pool), limits));
        out.writeInt(settings.volumes().size());
        settings.volumes()
                .forEach((volume, limits) -> writeLimits(out.writeLong(volume.value()), limits));
    }

    static QosSettings read(ByteBuf in) {
        TreeMap<Integer, QosLimits> pools =
                Fields.readMap(in, 4 + LIMITS_BYTES, Wire::readInt, QosCodec::readLimits);
        TreeMap<VolumeId, QosLimits> volumes =
                Fields.readMap(in, 8 + LIMITS_BYTES, Fields::readVolume, QosCodec::readLimits);
        return new QosSettings(
                Collections.unmodifiableSortedMap(pools),
                Collections.unmodifiableSortedMap(volumes));
    }

    static void writeLimits(ByteBuf out, QosLimits limits) {
        out.writeLong(limits.iops())
                .writeLong(limits.bytesPerSecond())
                .writeLong(limits.burstSeconds());
    }

    static QosLimits readLimits(ByteBuf in) {
        return new QosLimits(Wire.readLong(in), Wire.readLong(in), Wire.readLong(in));
    }
}
