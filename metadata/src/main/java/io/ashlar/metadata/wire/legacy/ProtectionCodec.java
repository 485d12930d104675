package io.ashlar.metadata.wire.legacy;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.reservation.ReservationCodec;
import io.ashlar.common.reservation.WriteProtection;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The write protection of volumes as bytes, part of {@code ControlStateCodec}.
 *
 * <pre>
 * volumes that ever were protected, 4; then for each:
 *   id, 8; write protection, as in ReservationCodec
 * </pre>
 */
public final class ProtectionCodec {
    private static final int BYTES_MIN = 26;

    private ProtectionCodec() {}

    public static void write(ByteBuf out, Collection<VolumeRecord> volumes) {
        List<VolumeRecord> some = volumes.stream().filter(ProtectionCodec::isKnown).toList();
        out.writeInt(some.size());
        for (VolumeRecord volume : some) {
            out.writeLong(volume.id().value());
            ReservationCodec.writeProtection(out, volume.reservations().protection());
        }
    }

    public static void read(ByteBuf in, Map<VolumeId, VolumeRecord> volumes) {
        for (int i = Fields.readStateCount(in, BYTES_MIN); i > 0; i--) {
            VolumeId id = Fields.readVolume(in);
            VolumeRecord volume = volumes.get(id);
            if (volume == null || isKnown(volume)) {
                throw new WireFormatException("write protection of " + id + ", which is not there");
            }
            volumes.put(
                    id,
                    volume.with(volume.reservations().with(ReservationCodec.readProtection(in))));
        }
    }

    private static boolean isKnown(VolumeRecord volume) {
        return !volume.reservations().protection().equals(WriteProtection.NONE);
    }
}
