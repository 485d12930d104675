package io.ashlar.metadata.snapshots;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeLookup;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A schedule that snapshots its volumes atomically and deletes the oldest snapshots.
 *
 * @param name the prefix of its snapshots' names; a renamed snapshot is kept
 * @param volumes those that it names or selects; may be empty
 * @param everySeconds the period: whole minutes, up to a year
 * @param atSeconds the offset into each period, counted from midnight UTC, Thursday, 1 January 1970
 * @param keep how many of its snapshots each volume keeps
 * @param doneMillis the last scheduled time that was handled
 * @param lockSeconds how long each of its snapshots is locked; 0 for no lock
 * @param formerNames of its volumes that were deleted or renamed since it was last set
 */
@RecordBuilder
public record SnapshotSchedule(
        String name,
        SortedSet<VolumeId> volumes,
        long everySeconds,
        long atSeconds,
        int keep,
        long doneMillis,
        long lockSeconds,
        SortedSet<String> formerNames,
        ScheduleSelection selection)
        implements SnapshotScheduleBuilder.With {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("-yyyyMMdd-HHmm", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern TIME_PATTERN = Pattern.compile("-\\d{8}-\\d{4}");
    private static final long MINUTE = 60;
    private static final long YEAR = 366 * 24 * 60 * MINUTE;

    public SnapshotSchedule {
        formerNames = Collections.unmodifiableSortedSet(new TreeSet<>(formerNames));
    }

    /** As a command sets it. */
    public SnapshotSchedule(
            String name,
            SortedSet<VolumeId> volumes,
            long everySeconds,
            long atSeconds,
            int keep,
            long doneMillis,
            long lockSeconds) {
        this(
                name,
                volumes,
                everySeconds,
                atSeconds,
                keep,
                doneMillis,
                lockSeconds,
                Collections.emptySortedSet(),
                ScheduleSelection.NONE);
    }

    /** Without locks. */
    public SnapshotSchedule(
            String name,
            SortedSet<VolumeId> volumes,
            long everySeconds,
            long atSeconds,
            int keep,
            long doneMillis) {
        this(name, volumes, everySeconds, atSeconds, keep, doneMillis, 0);
    }

    /** The latest scheduled time up to now, in milliseconds since 1970. */
    public long due(long nowMillis) {
        long every = everySeconds * 1000;
        long at = atSeconds * 1000;
        return Math.floorDiv(nowMillis - at, every) * every + at;
    }

    /** The name of the snapshots for a scheduled time. */
    public String snapshotName(long dueMillis) {
        return Projects.localName(name) + TIME.format(Instant.ofEpochMilli(dueMillis));
    }

    /** Its snapshots of a volume, the oldest first, whatever time their names say. */
    public List<SnapshotRecord> taken(VolumeRecord volume) {
        String prefix = Projects.localName(name);
        return volume.layers().snapshots().values().stream()
                .filter(snapshot ->
                        snapshot.name().startsWith(prefix)
                                && TIME_PATTERN
                                        .matcher(snapshot.name().substring(prefix.length()))
                                        .matches())
                .toList();
    }

    /** The snapshots beyond the retention count, oldest first. */
    public List<SnapshotRecord> surplus(VolumeRecord volume) {
        List<SnapshotRecord> taken = taken(volume);
        return taken.subList(0, Math.max(0, taken.size() - keep));
    }

    /** The most snapshots that it has of a volume: it prunes after a run, and locks end late. */
    public long snapshotsNeeded() {
        long lockedSeconds = lockSeconds + 2 * MINUTE;
        return Math.max(keep, lockedSeconds / everySeconds) + 2;
    }

    /** The problem if the schedule is invalid; otherwise null. */
    public @Nullable String problem() {
        if (!Names.isName(snapshotName(0))) {
            return "its snapshots' names are its name plus a timestamp, and must follow this rule: "
                    + Names.NAME_RULE;
        }
        if (everySeconds < MINUTE || everySeconds > YEAR || everySeconds % MINUTE != 0) {
            return "a snapshot each "
                    + everySeconds
                    + " s is not possible; choose whole minutes, up to 366 days";
        }
        if (atSeconds < 0 || atSeconds >= everySeconds || atSeconds % MINUTE != 0) {
            return atSeconds
                    + " s is not a valid offset within the period; choose whole minutes below "
                    + everySeconds
                    + " s";
        }
        if (keep < 1 || keep >= Limits.SNAPSHOTS_PER_VOLUME_MAX) {
            return "it cannot keep "
                    + keep
                    + " snapshots; choose 1 to "
                    + (Limits.SNAPSHOTS_PER_VOLUME_MAX - 1);
        }
        if (lockSeconds < 0 || lockSeconds / everySeconds >= Limits.SNAPSHOTS_PER_VOLUME_MAX - 2) {
            return "its locked snapshots would exceed a volume's "
                    + Limits.SNAPSHOTS_PER_VOLUME_MAX
                    + "; choose a shorter lock, or a longer period";
        }
        return selection.selector().problem();
    }

    /** Its volumes, except those in the trash. */
    public List<VolumeRecord> members(VolumeLookup state) {
        return volumes.stream()
                .map(state.volumes()::get)
                .filter(volume -> volume != null && !volume.isTrashed())
                .toList();
    }

    /** The names that its volumes had before they were renamed, deleted or moved to the trash. */
    public SortedSet<String> vacatedNames(VolumeLookup state) {
        SortedSet<String> names = new TreeSet<>(formerNames);
        volumes.stream()
                .map(state.volumes()::get)
                .filter(volume -> volume != null && volume.isTrashed())
                .forEach(volume -> names.add(volume.name()));
        return names;
    }

    /**
     * Whether its criteria match a volume; never one in the trash, or the internal clone of a
     * mapped snapshot.
     */
    public boolean selects(VolumeRecord volume) {
        return selection.hasCriteria()
                && !volume.isTrashed()
                && volume.name().indexOf(MappingBook.VIEW_SEPARATOR) < 0
                && Projects.projectOf(volume.name()).equals(Projects.projectOf(name))
                && selection.selector().matches(volume.traits().labels());
    }

    public boolean names(VolumeId volume) {
        return volumes.contains(volume) && !selection.selected().contains(volume);
    }

    /**
     * Adds or drops these volumes by its criteria, unless it names them. One in the trash stays as
     * it is.
     */
    public SnapshotSchedule reselecting(Collection<VolumeRecord> candidates) {
        List<VolumeId> toggled =
                candidates.stream()
                        .filter(volume ->
                                !volume.isTrashed()
                                        && !names(volume.id())
                                        && selects(volume) != volumes.contains(volume.id()))
                        .map(VolumeRecord::id)
                        .toList();
        if (toggled.isEmpty()) {
            return this;
        }
        SortedSet<VolumeId> all = new TreeSet<>(volumes);
        SortedSet<VolumeId> selected = new TreeSet<>(selection.selected());
        for (VolumeId id : toggled) {
            if (all.remove(id)) {
                selected.remove(id);
            } else {
                all.add(id);
                selected.add(id);
            }
        }
        return withVolumes(Collections.unmodifiableSortedSet(all))
                .withSelection(selection.withSelected(selected));
    }

    /**
     * Marks those of its volumes as selected that the former schedule had selected, except these
     * named ones.
     */
    public SnapshotSchedule selectedAsIn(SnapshotSchedule former, Set<VolumeId> named) {
        SortedSet<VolumeId> selected = new TreeSet<>(former.selection.selected());
        selected.removeIf(id -> named.contains(id) || !volumes.contains(id));
        return withSelection(selection.withSelected(selected));
    }

    public SnapshotSchedule without(VolumeId volume) {
        TreeSet<VolumeId> left = new TreeSet<>(volumes);
        left.remove(volume);
        return withVolumes(Collections.unmodifiableSortedSet(left)).selectedAsIn(this, Set.of());
    }
}
