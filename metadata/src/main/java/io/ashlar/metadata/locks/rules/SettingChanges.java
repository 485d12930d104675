package io.ashlar.metadata.locks.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.locks.LockSettings;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Compares the settings of the objects whose weakening the cluster lock delays. Values that the
 * cluster records automatically, such as a schedule's last run, are not settings.
 */
final class SettingChanges {
    /** So that a long value cannot push the others out of a message. */
    private static final int VALUE_LENGTH_MAX = 60;

    private static final String NONE = "none";

    private final ControlState after;
    private final SortedMap<String, List<String>> found = new TreeMap<>();

    private SettingChanges(ControlState after) {
        this.after = after;
    }

    /** By object, its old and new values. One that was created or deleted has none. */
    static SortedMap<String, List<String>> of(StateChange change) {
        ControlState before = change.before();
        ControlState after = change.after();
        var changes = new SettingChanges(after);
        changes.add(
                "the cluster lock",
                new Fields<>(before.locks().settings(), after.locks().settings())
                        .time("delay", LockSettings::delaySeconds)
                        .time("time in the trash", LockSettings::trashSecondsMin)
                        .time("longest lock", LockSettings::lockSecondsMax));
        changes.compare("schedule", before.schedules(), after.schedules(), changes::ofSchedule);
        changes.compare(
                "policy",
                before.backups().policies(),
                after.backups().policies(),
                changes::ofPolicy);
        changes.compare(
                "repository",
                before.backups().repositories(),
                after.backups().repositories(),
                SettingChanges::ofRepository);
        changes.compare(
                "channel",
                before.administration().channels(),
                after.administration().channels(),
                fields ->
                        fields.value("destination", NotificationChannel::summary)
                                .value(
                                        "settings",
                                        channel ->
                                                "those of "
                                                        + Instant.ofEpochMilli(
                                                                channel.changedMillis())));
        changes.compare(
                "project",
                before.projects().all(),
                after.projects().all(),
                SettingChanges::ofProject);
        for (VolumeRecord volume : change.presentVolumes()) {
            VolumeRecord former = before.volumes().get(volume.id());
            if (former != null) {
                changes.add(volume.id().toString(), ofVolume(new Fields<>(former, volume)));
            }
        }
        return changes.found;
    }

    private <V> void compare(
            String kind,
            SortedMap<String, V> before,
            SortedMap<String, V> after,
            UnaryOperator<Fields<V>> fields) {
        for (String name : SortedMaps.changedKeys(before, after)) {
            V former = before.get(name);
            V now = after.get(name);
            if (former != null && now != null) {
                add(kind + " " + name, fields.apply(new Fields<>(former, now)));
            } else if (former != null || now != null) {
                found.put(kind + " " + name, List.of());
            }
        }
    }

    private void add(String object, Fields<?> fields) {
        if (!fields.texts.isEmpty()) {
            found.put(object, fields.texts);
        }
    }

    private Fields<SnapshotSchedule> ofSchedule(Fields<SnapshotSchedule> fields) {
        return fields.time("period", SnapshotSchedule::everySeconds)
                .time("offset", SnapshotSchedule::atSeconds)
                .value("keep", SnapshotSchedule::keep)
                .time("lock", SnapshotSchedule::lockSeconds)
                .value("selection by project", schedule -> schedule.selection().isByProject())
                .set("labels", schedule -> schedule.selection().labels())
                .set(
                        "volumes",
                        schedule ->
                                names(
                                        schedule.volumes().stream()
                                                .filter(schedule::names)
                                                .collect(Collectors.toCollection(TreeSet::new))));
    }

    private Fields<BackupPolicy> ofPolicy(Fields<BackupPolicy> fields) {
        return fields.value("repository", policy -> policy.settings().repository())
                .time("period", policy -> policy.settings().everySeconds())
                .time("offset", policy -> policy.settings().atSeconds())
                .value("keep", policy -> policy.settings().keep().last())
                .value("daily", policy -> policy.settings().keep().daily())
                .value("weekly", policy -> policy.settings().keep().weekly())
                .value("monthly", policy -> policy.settings().keep().monthly())
                .value("bytes per second", policy -> policy.settings().bytesPerSecond())
                .time("verification", policy -> policy.settings().verifySeconds())
                .value("project", policy -> policy.settings().selection().project())
                .set("volumes", policy -> names(policy.volumes()))
                .set("labels", policy -> policy.settings().selection().labels());
    }

    private static Fields<BackupRepository> ofRepository(Fields<BackupRepository> fields) {
        return fields.time("object lock", repository -> repository.options().objectLockSeconds())
                .value(
                        "as-of time",
                        repository ->
                                repository.options().asOfMillis() == 0
                                        ? NONE
                                        : Instant.ofEpochMilli(repository.options().asOfMillis()))
                .value("URL", BackupRepository::url)
                .value("endpoint", BackupRepository::endpoint);
    }

    private static Fields<Projects.Project> ofProject(Fields<Projects.Project> fields) {
        return fields.value(
                        "snapshots", project -> quota(project.quotas().snapshots(), Long::toString))
                .value(
                        "snapshot capacity",
                        project ->
                                quota(project.quotas().snapshotBytes(), bytes -> bytes + " bytes"))
                .value(
                        "longest lock",
                        project -> quota(project.quotas().lockSeconds(), SettingChanges::duration))
                .value(
                        "capacity",
                        project -> quota(project.quotas().bytes(), bytes -> bytes + " bytes"))
                .value("volumes", project -> quota(project.quotas().volumes(), Long::toString))
                .value("hosts", project -> quota(project.quotas().hosts(), Long::toString));
    }

    private static String quota(long value, LongFunction<String> format) {
        return value == ProjectAmounts.UNLIMITED ? "unlimited" : format.apply(value);
    }

    private static Fields<VolumeRecord> ofVolume(Fields<VolumeRecord> fields) {
        fields.value("name", VolumeRecord::name);
        return fields.former.traits().labels().equals(fields.now.traits().labels())
                ? fields
                : fields.set(
                        "labels",
                        volume ->
                                volume.traits().labels().entrySet().stream()
                                        .map(label -> label.getKey() + "=" + label.getValue())
                                        .toList());
    }

    /**
     * By their present names, so that a volume's renaming or deletion is no change of its schedule.
     */
    private List<String> names(Set<VolumeId> volumes) {
        return volumes.stream()
                .map(after.volumes()::get)
                .filter(volume -> volume != null && !volume.isTrashed())
                .map(VolumeRecord::name)
                .toList();
    }

    /** The differences between two versions of an object. */
    private static final class Fields<V> {
        final V former;
        final V now;
        final List<String> texts = new ArrayList<>();

        Fields(V former, V now) {
            this.former = former;
            this.now = now;
        }

        Fields<V> value(String name, Function<V, Object> field) {
            Object was = field.apply(former);
            Object is = field.apply(now);
            if (!was.equals(is)) {
                texts.add(
                        name
                                + " from "
                                + shortened(was.toString())
                                + " to "
                                + shortened(is.toString()));
            }
            return this;
        }

        Fields<V> time(String name, ToLongFunction<V> seconds) {
            return value(name, object -> duration(seconds.applyAsLong(object)));
        }

        Fields<V> set(String name, Function<V, Collection<String>> field) {
            Collection<String> was = field.apply(former);
            Collection<String> is = field.apply(now);
            addMissing(name + " without ", was, is);
            addMissing(name + " with ", is, was);
            return this;
        }

        private void addMissing(String start, Collection<String> items, Collection<String> others) {
            SortedSet<String> missing = new TreeSet<>(items);
            others.forEach(missing::remove);
            if (!missing.isEmpty()) {
                String all = String.join(" ", missing);
                texts.add(
                        start
                                + shortened(all)
                                + (all.length() > VALUE_LENGTH_MAX
                                        ? " (" + missing.size() + " in all)"
                                        : ""));
            }
        }
    }

    private static String shortened(String value) {
        if (value.isEmpty()) {
            return NONE;
        }
        return value.codePointCount(0, value.length()) <= VALUE_LENGTH_MAX
                ? value
                : value.substring(0, value.offsetByCodePoints(0, VALUE_LENGTH_MAX)) + "...";
    }

    private static String duration(long seconds) {
        if (seconds == 0) {
            return "0";
        }
        if (seconds % 3600 == 0) {
            return seconds % 86_400 == 0 ? seconds / 86_400 + "d" : seconds / 3600 + "h";
        }
        return seconds % 60 == 0 ? seconds / 60 + "min" : seconds + "s";
    }
}
