package io.ashlar.metadata.backups;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.volumes.VolumeLookup;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Volumes that are backed up together, as one series of a repository.
 *
 * @param volumes the volumes that are listed by name; see {@link #members}
 * @param revision the log index of the last change
 */
public record BackupPolicy(
        String name,
        SortedSet<VolumeId> volumes,
        Settings settings,
        BackupStatus status,
        long revision) {
    /**
     * The label, with the policy's name, of the snapshots that the cluster takes and deletes for
     * it.
     */
    public static final String SNAPSHOT_LABEL = "ashlar-backup";

    private static final long MINUTE = 60;
    private static final long DAY = 24 * 60 * MINUTE;
    private static final long YEAR = 366 * DAY;
    private static final long RATE_MIN = 64 << 10;

    /**
     * @param everySeconds the period; 0 for backups on request only
     * @param atSeconds the offset into each period, as in {@code SnapshotSchedule}
     * @param bytesPerSecond limits uploads and verification; 0 for no limit
     * @param verifySeconds the time between verifications; 0 for none
     */
    @RecordBuilder
    public record Settings(
            String repository,
            long everySeconds,
            long atSeconds,
            Keep keep,
            long bytesPerSecond,
            long verifySeconds,
            BackupSelection selection)
            implements BackupPolicySettingsBuilder.With {
        /** Creates settings without a selection. */
        public Settings(
                String repository,
                long everySeconds,
                long atSeconds,
                Keep keep,
                long bytesPerSecond,
                long verifySeconds) {
            this(
                    repository,
                    everySeconds,
                    atSeconds,
                    keep,
                    bytesPerSecond,
                    verifySeconds,
                    BackupSelection.NONE);
        }

        /** The latest scheduled time up to now; 0 without a schedule. */
        public long due(long nowMillis) {
            long every = everySeconds * 1000;
            long at = atSeconds * 1000;
            return every == 0 ? 0 : Math.floorDiv(nowMillis - at, every) * every + at;
        }

        /** How often a backup is expected: without a schedule, once a day. */
        public long usualSeconds() {
            return everySeconds == 0 ? DAY : everySeconds;
        }

        /** Whether two times fall in the same period. */
        public boolean isInOnePeriod(long millis, long otherMillis) {
            long at = atSeconds * 1000;
            long period = usualSeconds() * 1000;
            return Math.floorDiv(millis - at, period) == Math.floorDiv(otherMillis - at, period);
        }

        /** Why the settings are invalid; null if they are valid. */
        public @Nullable String problem() {
            if (!isPeriod(everySeconds) || !isPeriod(verifySeconds)) {
                return "the period is invalid; choose whole minutes, up to 366 days";
            }
            if (!isPeriod(atSeconds) || atSeconds >= Math.max(1, everySeconds)) {
                return "the offset is not within the period; choose whole minutes below the period";
            }
            if (bytesPerSecond != 0 && bytesPerSecond < RATE_MIN) {
                return "the rate limit is too low; choose at least 64 KiB per second, or 0 for none";
            }
            long[] counts = {keep.last, keep.daily, keep.weekly, keep.monthly};
            if (keep.last < 1
                    || Arrays.stream(counts).anyMatch(count -> count < 0)
                    || Arrays.stream(counts).sum() > Limits.BACKUPS_KEPT_MAX) {
                return "the retention is invalid; keep the last backup at least, and up to "
                        + Limits.BACKUPS_KEPT_MAX
                        + " in all";
            }
            return selection.problem();
        }

        private static boolean isPeriod(long seconds) {
            return seconds >= 0 && seconds <= YEAR && seconds % MINUTE == 0;
        }
    }

    /** How many of the latest backups are retained, and for how many days, weeks and months one. */
    public record Keep(int last, int daily, int weekly, int monthly) {}

    public BackupPolicy with(BackupStatus other, long index) {
        return new BackupPolicy(name, volumes, settings, other, index);
    }

    BackupPolicy without(VolumeId volume) {
        TreeSet<VolumeId> left = new TreeSet<>(volumes);
        left.remove(volume);
        return new BackupPolicy(
                name, Collections.unmodifiableSortedSet(left), settings, status, revision);
    }

    /** Keeps the revision, so that a worker's next change of the status is not refused. */
    public BackupPolicy with(SortedSet<VolumeId> named, BackupSelection selection) {
        return new BackupPolicy(
                name,
                Collections.unmodifiableSortedSet(named),
                settings.withSelection(selection),
                status,
                revision);
    }

    /**
     * The volumes that it names or selects, except those in the trash. The named ones are first.
     */
    public List<VolumeRecord> members(VolumeLookup state) {
        Stream<VolumeRecord> selected =
                settings.selection.hasCriteria()
                        ? state.volumes().values().stream()
                                .filter(volume ->
                                        !volumes.contains(volume.id())
                                                && settings.selection.selects(volume))
                        : Stream.empty();
        return Stream.concat(named(state).filter(volume -> !volume.isTrashed()), selected).toList();
    }

    private Stream<VolumeRecord> named(VolumeLookup state) {
        return volumes.stream().map(state.volumes()::get).filter(Objects::nonNull);
    }

    /** The volumes of a backup that begins now. */
    public List<VolumeId> availableVolumes(VolumeLookup state) {
        return members(state).stream()
                .limit(Limits.VOLUMES_PER_BACKUP_MAX)
                .map(VolumeRecord::id)
                .filter(id -> !state.isIncomplete(id))
                .toList();
    }

    /** Why a policy does not back up a volume that its operator expects it to. */
    public enum Loss {
        /** The named volume is in the trash, or purged. */
        DELETED,
        /** Another volume has taken the name, and is not in the policy. */
        REPLACED,
        /** The policy selects more volumes than a backup can have. */
        OVER_LIMIT
    }

    /** By the volumes' names. */
    public SortedMap<String, Loss> lostVolumes(VolumeLookup state) {
        SortedMap<String, Loss> lost = new TreeMap<>();
        settings.selection.deletedNames().forEach(each -> lost.put(each, Loss.DELETED));
        named(state)
                .filter(VolumeRecord::isTrashed)
                .forEach(volume -> lost.put(volume.name(), Loss.DELETED));
        if (!lost.isEmpty() || !settings.selection.formerNames().isEmpty()) {
            for (VolumeRecord volume : state.volumes().values()) {
                if (!volume.isTrashed()
                        && (lost.containsKey(volume.name())
                                || settings.selection.formerNames().contains(volume.name()))) {
                    lost.put(volume.name(), Loss.REPLACED);
                }
            }
        }
        int count = 0;
        for (VolumeRecord member : members(state)) {
            if (++count <= Limits.VOLUMES_PER_BACKUP_MAX) {
                lost.remove(member.name());
            } else {
                lost.put(member.name(), Loss.OVER_LIMIT);
            }
        }
        return lost;
    }

    /** Whether the running backup reads this snapshot, or the next one will compare with it. */
    public boolean needs(VolumeRecord volume, long layer) {
        return (volumes.contains(volume.id()) || settings.selection.selects(volume))
                && Stream.concat(status.running().stream(), status.last().stream())
                        .anyMatch(run -> run.layers().getOrDefault(volume.id(), 0L) == layer);
    }
}
