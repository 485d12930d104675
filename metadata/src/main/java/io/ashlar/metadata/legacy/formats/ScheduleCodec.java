package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.netty.buffer.ByteBuf;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * Schedules within a snapshot, and within a command.
 *
 * <pre>
 * schedules, 4; then for each: name; volumes, 4, and their ids, 8 each;
 *     every, 8; at, 8; keep, 4; done, 8
 * </pre>
 */
final class ScheduleCodec {
    private static final int BYTES_MIN = 34;

    private ScheduleCodec() {}

    static void write(ByteBuf out, SortedMap<String, SnapshotSchedule> schedules) {
        Fields.writeAll(out, schedules.values(), schedule -> write(out, schedule));
    }

    static SortedMap<String, SnapshotSchedule> readAll(ByteBuf in) {
        return Collections.unmodifiableSortedMap(
                Fields.readKeyed(in, BYTES_MIN, ScheduleCodec::read, SnapshotSchedule::name));
    }

    static void write(ByteBuf out, SnapshotSchedule schedule) {
        Fields.writeText(out, schedule.name());
        Fields.writeAll(out, schedule.volumes(), volume -> out.writeLong(volume.value()));
        out.writeLong(schedule.everySeconds())
                .writeLong(schedule.atSeconds())
                .writeInt(schedule.keep())
                .writeLong(schedule.doneMillis());
    }

    static SnapshotSchedule read(ByteBuf in) {
        String name = Fields.readText(in);
        TreeSet<VolumeId> volumes = new TreeSet<>();
        for (int i = Wire.readCount(in, Limits.VOLUMES_MAX, 8); i > 0; i--) {
            volumes.add(Fields.readVolume(in));
        }
        return new SnapshotSchedule(
                name,
                Collections.unmodifiableSortedSet(volumes),
                Wire.readLong(in),
                Wire.readLong(in),
                Wire.readInt(in),
                Wire.readLong(in));
    }
}
