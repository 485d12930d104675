package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import io.ashlar.cli.common.TimeSpan;
import io.ashlar.common.ByteSize;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats labels, snapshots, schedules and the trash. */
public final class VolumeText {
    /** The most hosts and groups that a prompt names. */
    private static final int NAMED_MAX = 8;

    private VolumeText() {}

    /** {@code key=value} with blanks between; a dash if there are none. */
    public static String labels(Schemas.Volume volume) {
        return volume.labels() == null ? "-" : labels(volume.labels());
    }

    public static String labels(Map<String, String> labels) {
        return labels.isEmpty()
                ? "-"
                : labels.entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .collect(Collectors.joining(" "));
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
        Table table = new Table("SNAPSHOT", "SIZE", "OWN", "TAKEN", "PROTECTED", "CLONES");
        for (Schemas.Snapshot snapshot : snapshots) {
            table.row(
                    snapshot.volume() + "@" + snapshot.name(),
                    ByteSize.format(snapshot.bytes()),
                    snapshot.ownBytes() == null ? "-" : ByteSize.format(snapshot.ownBytes()),
                    snapshot.created(),
                    protection(snapshot),
                    snapshot.clones().isEmpty() ? "-" : String.join(" ", snapshot.clones()));
        }
        return table.render();
    }

    public static String schedules(List<Schemas.Schedule> schedules) {
        Table table = new Table("SCHEDULE", "VOLUMES", "EVERY", "AT", "KEEPS", "NEXT");
        for (Schemas.Schedule schedule : schedules) {
            table.row(
                    schedule.name(),
                    schedule.volumes().isEmpty() ? "-" : String.join(" ", schedule.volumes()),
                    TimeSpan.format(schedule.everySeconds()),
                    "+" + TimeSpan.format(schedule.atSeconds()),
                    schedule.keep()
                            + (schedule.lockSeconds() == null
                                    ? ""
                                    : ", locked " + TimeSpan.format(schedule.lockSeconds())),
                    schedule.next());
        }
        return table.render();
    }

    public static String deleted(List<Schemas.DeletedVolume> volumes) {
        Table table = new Table("VOLUME", "FORMER NAME", "POOL", "DELETED", "SNAPSHOTS", "CLONES");
        for (Schemas.DeletedVolume volume : volumes) {
            table.row(
                    "id:" + volume.identity(),
                    volume.name(),
                    volume.pool(),
                    volume.deleted(),
                    volume.snapshots().size(),
                    volume.clones().isEmpty() ? "-" : String.join(" ", volume.clones()));
        }
        return table.render();
    }

    public static String trash(List<Schemas.TrashedVolume> volumes) {
        Table table = new Table("ID", "VOLUME", "SIZE", "POOL", "LABELS", "DELETED", "KEPT UNTIL");
        for (Schemas.TrashedVolume volume : volumes) {
            table.row(
                    volume.id(),
                    volume.name(),
                    ByteSize.format(volume.bytes()),
                    volume.pool(),
                    labels(volume.labels()),
                    volume.deleted(),
                    volume.until());
        }
        return table.render();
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
