package io.ashlar.metadata.locks.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupSelection;
import io.ashlar.metadata.locks.LockSettings;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Recognizes the changes that the cluster lock delays. */
public final class Weakening {
    private Weakening() {}

    /** What a change weakens, as a noun phrase. */
    static Optional<String> of(StateChange change) {
        return ofSettings(change)
                .or(() -> fasterRotation(change))
                .or(() -> lowerQuota(change))
                .or(() -> LockingSchedules.crowding(change));
    }

    /** More frequent backups push older ones out of the retention sooner. */
    private static Optional<String> fasterRotation(StateChange change) {
        return first(
                "backup policy",
                change.before().backups().policies(),
                change.after().backups().policies(),
                (was, is) -> is.settings().usualSeconds() < was.settings().usualSeconds());
    }

    /** Of the cluster lock, or of a schedule, policy, repository or channel. */
    public static Optional<String> ofSettings(StateChange change) {
        ControlState before = change.before();
        ControlState after = change.after();
        LockSettings former = before.locks().settings();
        LockSettings now = after.locks().settings();
        // A lower maximum shortens the schedules' locks, and a higher one lets space be locked for
        // years.
        if (now.delaySeconds() < former.delaySeconds()
                || now.trashSecondsMin() < former.trashSecondsMin()
                || now.lockSecondsMax() != former.lockSecondsMax()) {
            return Optional.of("a change of the cluster lock");
        }
        return Stream.of(
                        first(
                                "schedule",
                                before.schedules(),
                                after.schedules(),
                                (was, is) -> isWeaker(was, is, after)),
                        first(
                                "backup policy",
                                before.backups().policies(),
                                after.backups().policies(),
                                (was, is) -> isWeaker(was, is, after)),
                        first(
                                "repository",
                                before.backups().repositories(),
                                after.backups().repositories(),
                                Weakening::isWeaker),
                        first(
                                "notification channel",
                                before.administration().channels(),
                                after.administration().channels(),
                                (was, is) -> was.changedMillis() != is.changedMillis()),
                        deselection(change))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Of a project whose locking schedules it could stop, or whose locks it would shorten. */
    private static Optional<String> lowerQuota(StateChange change) {
        ControlState after = change.after();
        for (String name :
                SortedMaps.changedKeys(change.before().projects().all(), after.projects().all())) {
            if (change.before().projects().all().get(name) instanceof Projects.Project former
                    && after.projects().all().get(name) instanceof Projects.Project now
                    && isLower(now.quotas(), former.quotas())
                    && after.schedules().values().stream()
                            .anyMatch(schedule ->
                                    schedule.lockSeconds() > 0
                                            && Projects.isIn(schedule.name(), name))) {
                return Optional.of("a lower quota for the locking schedules of project " + name);
            }
        }
        return Optional.empty();
    }

    private static <V> Optional<String> first(
            String kind,
            SortedMap<String, V> before,
            SortedMap<String, V> after,
            BiPredicate<V, V> isWeaker) {
        for (String name : SortedMaps.changedKeys(before, after)) {
            V former = before.get(name);
            V now = after.get(name);
            if (former != null && (now == null || isWeaker.test(former, now))) {
                return Optional.of(
                        (now == null ? "the deletion of " : "a change that weakens ")
                                + kind
                                + " "
                                + name);
            }
        }
        return Optional.empty();
    }

    private static boolean isWeaker(
            SnapshotSchedule former, SnapshotSchedule now, ControlState after) {
        return now.everySeconds() > former.everySeconds()
                || now.keep() < former.keep()
                || now.lockSeconds() < former.lockSeconds()
                || now.keep() * now.everySeconds() < former.keep() * former.everySeconds()
                || now.atSeconds() != former.atSeconds() // each change could skip a run
                || !now.selection().includes(former.selection())
                || dropsVolume(former.volumes(), now.volumes(), after);
    }

    private static boolean isWeaker(BackupPolicy former, BackupPolicy now, ControlState after) {
        BackupPolicy.Settings was = former.settings();
        BackupPolicy.Settings is = now.settings();
        return !is.repository().equals(was.repository())
                || (was.everySeconds() != 0
                        && (is.everySeconds() != was.everySeconds()
                                || is.atSeconds() != was.atSeconds()))
                || isLower(is.bytesPerSecond(), was.bytesPerSecond())
                || keepsLess(is.keep(), was.keep())
                || (was.selection().hasCriteria()
                        && !(is.selection().labels().equals(was.selection().labels())
                                && is.selection().project().equals(was.selection().project())))
                || dropsVolume(former.volumes(), now.volumes(), after);
    }

    /** Compares limits, where 0 means unlimited. */
    private static boolean isLower(long limit, long than) {
        return limit != 0 && (than == 0 || limit < than);
    }

    private static boolean isLower(ProjectAmounts quotas, ProjectAmounts than) {
        return quotas.snapshots() < than.snapshots()
                || quotas.snapshotBytes() < than.snapshotBytes()
                || quotas.lockSeconds() < than.lockSeconds();
    }

    private static boolean keepsLess(BackupPolicy.Keep keep, BackupPolicy.Keep than) {
        return keep.last() < than.last()
                || keep.daily() < than.daily()
                || keep.weekly() < than.weekly()
                || keep.monthly() < than.monthly();
    }

    private static boolean isWeaker(BackupRepository former, BackupRepository now) {
        return !now.url().equals(former.url())
                || !now.endpoint().equals(former.endpoint())
                || now.options().objectLockSeconds() < former.options().objectLockSeconds()
                || now.options().asOfMillis() != former.options().asOfMillis();
    }

    /** The deletion of a volume has its own rules. */
    private static boolean dropsVolume(
            Set<VolumeId> former, Set<VolumeId> now, ControlState after) {
        return former.stream()
                .filter(id -> !now.contains(id))
                .map(after.volumes()::get)
                .anyMatch(volume -> volume != null && !volume.isTrashed());
    }

    /** A volume whose new labels or project take it out of a policy. */
    private static Optional<String> deselection(StateChange change) {
        for (VolumeRecord volume : change.presentVolumes()) {
            VolumeRecord former = change.before().volumes().get(volume.id());
            for (BackupPolicy policy : change.before().backups().policies().values()) {
                BackupSelection selection = policy.settings().selection();
                if (former != null
                        && !volume.isTrashed()
                        && selection.hasCriteria()
                        && selection.selects(former)
                        && !selection.selects(volume)) {
                    return Optional.of("a change that ends the backups of volume " + former.name());
                }
            }
        }
        return Optional.empty();
    }
}
