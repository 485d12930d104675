package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.ReservationCodec;
import io.ashlar.common.reservation.WriteProtection;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.Map;

/**
 * The write protection of volumes as bytes, part of {@code ControlStateCodec}.
 *
 * <pre>
 * volumes that ever were protected, 4; then for each:
 *   id, 8; write protection, as in ReservationCodec
 * </pre>
 */
final class ProtectionCodec {

    private ProtectionCodec() {}

    static void write(ByteBuf out, Collection<VolumeRecord> volumes) {
        Fields.writeVolumes(
                out,
                volumes,
                ProtectionCodec::isKnown,
                volume ->
                        ReservationCodec.writeProtection(out, volume.reservations().protection()));
    }

    static void read(ByteBuf in, Map<VolumeId, VolumeRecord> volumes) {
        Fields.amendVolumes(
                in,
                volumes,
                "write protection",
                ProtectionCodec::isKnown,
                volume ->
                        volume.withReservations(
                                volume.reservations().with(ReservationCodec.readProtection(in))));
    }

    private static boolean isKnown(VolumeRecord volume) {
        return !volume.reservations().protection().equals(WriteProtection.NONE);
    }
}
