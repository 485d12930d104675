package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import io.ashlar.common.ByteSize;
import io.ashlar.common.TimeSpan;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats labels, snapshots, schedules and the trash. */
public final class VolumeText {
    /** The most hosts and groups that a prompt names. */
    private static final int NAMED_MAX = 8;

    private VolumeText() {}

    /** {@code key=value} with blanks between; a dash if there are none. */
    public static String labels(@Nullable Map<String, String> labels) {
        return labels == null
                ? "-"
                : names(
                        labels.entrySet().stream()
                                .map(label -> label.getKey() + "=" + label.getValue())
                                .toList());
    }

    /** The clause "; it is mapped to ..."; empty if the volume is not mapped. */
    public static String seenBy(Schemas.Volume volume) {
        TreeSet<String> who = new TreeSet<>();
        if (volume.anyHostLun() != null) {
            who.add("every host");
        }
        for (Schemas.Mapping mapping : volume.mappings()) {
            who.add(
                    mapping.group() == null
                            ? "host " + mapping.host()
                            : "host group " + mapping.group());
        }
        if (who.isEmpty()) {
            return "";
        }
        String named = who.stream().limit(NAMED_MAX).collect(Collectors.joining(", "));
        int more = who.size() - NAMED_MAX;
        return "; it is mapped to " + named + (more > 0 ? " and " + more + " more" : "");
    }

    public static String snapshots(List<Schemas.Snapshot> snapshots) {
        return Table.of(snapshots)
                .column("SNAPSHOT", snapshot -> snapshot.volume() + "@" + snapshot.name())
                .size("SIZE", Schemas.Snapshot::bytes)
                .size("OWN", Schemas.Snapshot::ownBytes)
                .column("TAKEN", Schemas.Snapshot::created)
                .column("PROTECTED", VolumeText::protection)
                .column("CLONES", snapshot -> names(snapshot.clones()))
                .render();
    }

    public static String schedules(List<Schemas.Schedule> schedules) {
        return Table.of(schedules)
                .column("SCHEDULE", Schemas.Schedule::name)
                .column("VOLUMES", VolumeText::members)
                .column("EVERY", schedule -> TimeSpan.format(schedule.everySeconds()))
                .column("AT", schedule -> "+" + TimeSpan.format(schedule.atSeconds()))
                .column("KEEPS", VolumeText::retention)
                .column("NEXT", Schemas.Schedule::next)
                .render();
    }

    private static String members(Schemas.Schedule schedule) {
        List<String> selected = schedule.selectedVolumes();
        if (selected == null) {
            return names(schedule.volumes());
        }
        List<String> criteria =
                new ArrayList<>(Objects.requireNonNullElse(schedule.labels(), List.of()));
        if (schedule.project() != null) {
            criteria.add("project " + schedule.project());
        }
        return (String.join(" ", schedule.volumes())
                        + " (%s by %s)".formatted(selected.size(), String.join(", ", criteria)))
                .strip();
    }

    private static String retention(Schemas.Schedule schedule) {
        Long lock = schedule.lockSeconds();
        return schedule.keep() + (lock == null ? "" : ", locked " + TimeSpan.format(lock));
    }

    private static String names(List<String> names) {
        return names.isEmpty() ? "-" : String.join(" ", names);
    }

    public static String deleted(
            List<Schemas.DeletedVolume> volumes, Map<Long, Schemas.VolumeUsage> usage) {
        return Table.of(volumes)
                .column("VOLUME", volume -> "id:" + volume.identity())
                .column("FORMER NAME", Schemas.DeletedVolume::name)
                .size("USED", volume -> total(usage.get(volume.id())))
                .column("POOL", Schemas.DeletedVolume::pool)
                .column("DELETED", Schemas.DeletedVolume::deleted)
                .column("SNAPSHOTS", volume -> volume.snapshots().size())
                .column("CLONES", volume -> names(volume.clones()))
                .render();
    }

    public static String trash(
            List<Schemas.TrashedVolume> volumes, Map<Long, Schemas.VolumeUsage> usage) {
        return Table.of(volumes)
                .column("ID", Schemas.TrashedVolume::id)
                .column("VOLUME", Schemas.TrashedVolume::name)
                .size("SIZE", Schemas.TrashedVolume::bytes)
                .size("USED", volume -> total(usage.get(volume.id())))
                .column("POOL", Schemas.TrashedVolume::pool)
                .column("LABELS", volume -> labels(volume.labels()))
                .column("DELETED", Schemas.TrashedVolume::deleted)
                .column("KEPT UNTIL", Schemas.TrashedVolume::until)
                .render();
    }

    static <T> Table<T> addUsage(Table<T> table, Table.Cell<T, Schemas.VolumeUsage> usage) {
        return table.size(
                        "DATA",
                        item ->
                                usage.of(item) instanceof Schemas.VolumeUsage known
                                        ? known.dataBytes()
                                        : null)
                .size(
                        "SNAPSHOTS",
                        item ->
                                usage.of(item) instanceof Schemas.VolumeUsage known
                                        ? known.snapshotBytes()
                                        : null);
    }

    private static @Nullable Long total(Schemas.@Nullable VolumeUsage usage) {
        return usage == null ? null : usage.dataBytes() + usage.snapshotBytes();
    }

    public static String qos(Schemas.@Nullable Qos limits) {
        if (limits == null) {
            return "none";
        }
        List<String> parts = new ArrayList<>();
        if (limits.iops() != null) {
            parts.add(limits.iops() + " commands/s");
        }
        if (limits.bytesPerSecond() != null) {
            parts.add(ByteSize.format(limits.bytesPerSecond()) + "/s");
        }
        if (limits.burstSeconds() != null) {
            parts.add("bursts of " + limits.burstSeconds() + " s");
        }
        return String.join(", ", parts);
    }

    private static String protection(Schemas.Snapshot snapshot) {
        if (snapshot.lockedUntil() != null) {
            return "locked until " + snapshot.lockedUntil();
        }
        return snapshot.isProtected() ? "yes" : "no";
    }

    public static String priority(Schemas.Priority priority) {
        return "weight "
                + priority.weight()
                + (priority.reservedIops() == null
                        ? ""
                        : ", " + priority.reservedIops() + " IOPS reserved");
    }

    public static String latencyTarget(@Nullable Long micros) {
        return micros == null
                ? "no latency target"
                : "a latency target of "
                        + BigDecimal.valueOf(micros, 3).stripTrailingZeros().toPlainString()
                        + " ms";
    }
}
