package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.Recovery;
import io.netty.buffer.ByteBuf;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The last recovery, within a snapshot.
 *
 * <pre>
 * generation, 8; and unless that is 0:
 * stateMillis, 8; epoch, 8; unknownPoolsFrom, 4; unknownPoolsTo, 4; isOpen, 1
 * positions  count, 4; then for each: group, 8; epoch, 8; sequence, 8
 * held       count, 4; then for each: volume, 8; a bit for each reason, 4
 * the former recovery, likewise
 * </pre>
 */
final class RecoveryCodec {
    private static final int POSITION_BYTES_MIN = 20;
    private static final int HELD_BYTES = 12;

    private RecoveryCodec() {}

    static void write(ByteBuf out, Recovery recovery) {
        out.writeLong(recovery.generation());
        if (recovery.generation() == 0) {
            return;
        }
        out.writeLong(recovery.stateMillis()).writeLong(recovery.epoch());
        out.writeInt(recovery.unknownPoolsFrom()).writeInt(recovery.unknownPoolsTo());
        out.writeBoolean(recovery.isOpen()).writeInt(recovery.positions().size());
        recovery.positions()
                .forEach((group, position) -> {
                    Fields.writePg(out, group);
                    out.writeLong(position.epoch()).writeLong(position.sequence());
                });
        out.writeInt(recovery.held().size());
        recovery.held()
                .forEach((volume, holds) ->
                        out.writeLong(volume.value())
                                .writeInt(holds.stream().mapToInt(hold -> 1 << hold.bit()).sum()));
        write(out, recovery.former().orElse(Recovery.NONE));
    }

    static Recovery read(ByteBuf in) {
        return read(in, Recovery.HISTORY_MAX).orElse(Recovery.NONE);
    }

    private static Optional<Recovery> read(ByteBuf in, int countMax) {
        long generation = Wire.readLong(in);
        if (generation == 0) {
            return Optional.empty();
        }
        if (countMax == 0) {
            throw new WireFormatException("more than " + Recovery.HISTORY_MAX + " recoveries");
        }
        long stateMillis = Wire.readLong(in);
        long epoch = Wire.readLong(in);
        int poolsFrom = Wire.readInt(in);
        int poolsTo = Wire.readInt(in);
        boolean isOpen = Wire.readBoolean(in);
        TreeMap<PgId, Recovery.Position> positions =
                Fields.readMap(
                        in,
                        POSITION_BYTES_MIN,
                        Fields::readPg,
                        _ -> new Recovery.Position(Wire.readLong(in), Wire.readLong(in)));
        TreeMap<VolumeId, Set<Hold>> held =
                Fields.readMap(in, HELD_BYTES, Fields::readVolume, _ -> holds(Wire.readInt(in)));
        return Optional.of(
                new Recovery(
                        generation,
                        stateMillis,
                        epoch,
                        poolsFrom,
                        poolsTo,
                        positions,
                        isOpen,
                        held,
                        read(in, countMax - 1)));
    }

    private static Set<Hold> holds(int bits) {
        EnumSet<Hold> holds = EnumSet.allOf(Hold.class);
        holds.removeIf(hold -> (bits & (1 << hold.bit())) == 0);
        if (holds.size() != Integer.bitCount(bits)) {
            throw Fields.unknown("reason to hold a volume", bits);
        }
        return Collections.unmodifiableSet(holds);
    }

    static void writeVolumes(ByteBuf out, List<VolumeId> volumes) {
        Fields.writeAll(out, volumes, volume -> out.writeLong(volume.value()));
    }

    static List<VolumeId> readVolumes(ByteBuf in) {
        return Wire.readList(in, Limits.VOLUMES_MAX, () -> Fields.readVolume(in));
    }
}
