package io.ashlar.metadata.wire.legacy;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.netty.buffer.ByteBuf;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Schedules within a snapshot, and within a command.
 *
 * <pre>
 * schedules, 4; then for each: name; volumes, 4, and their ids, 8 each;
 *     every, 8; at, 8; keep, 4; done, 8
 * </pre>
 */
public final class ScheduleCodec {
    private static final int BYTES_MIN = 34;

    private ScheduleCodec() {}

    public static void write(ByteBuf out, SortedMap<String, SnapshotSchedule> schedules) {
        out.writeInt(schedules.size());
        schedules.values().forEach(schedule -> write(out, schedule));
    }

    public static SortedMap<String, SnapshotSchedule> readAll(ByteBuf in) {
        TreeMap<String, SnapshotSchedule> schedules = new TreeMap<>();
        for (int i = Fields.readStateCount(in, BYTES_MIN); i > 0; i--) {
            SnapshotSchedule schedule = read(in);
            if (schedules.put(schedule.name(), schedule) != null) {
                throw new WireFormatException("schedule " + schedule.name() + " is there twice");
            }
        }
        return Collections.unmodifiableSortedMap(schedules);
    }

    public static void write(ByteBuf out, SnapshotSchedule schedule) {
        Fields.writeText(out, schedule.name());
        out.writeInt(schedule.volumes().size());
        schedule.volumes().forEach(volume -> out.writeLong(volume.value()));
        out.writeLong(schedule.everySeconds())
                .writeLong(schedule.atSeconds())
                .writeInt(schedule.keep())
                .writeLong(schedule.doneMillis());
    }

    public static SnapshotSchedule read(ByteBuf in) {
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
