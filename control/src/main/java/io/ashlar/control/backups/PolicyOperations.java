package io.ashlar.control.backups;

import io.ashlar.api.Schemas;
import io.ashlar.backup.Backup;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Timestamps;
import io.ashlar.control.core.VolumeListChange;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupSelection;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import io.ashlar.metadata.backups.BackupTask;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Requests about backup policies. */
public record PolicyOperations(ControlAccess control) {
    private static final BackupPolicy.Settings DEFAULTS =
            new BackupPolicy.Settings(
                    "",
                    Duration.ofDays(1).toSeconds(),
                    0,
                    new BackupPolicy.Keep(3, 7, 4, 6),
                    0,
                    Duration.ofDays(30).toSeconds());

    public List<Schemas.BackupPolicy> list() {
        ControlState state = control.current();
        return state.backups().policies().values().stream()
                .map(policy -> view(state, policy))
                .toList();
    }

    public Schemas.BackupPolicy show(String name) {
        ControlState state = control.current();
        return view(state, PolicyStatuses.named(state, name));
    }

    public Schemas.BackupPolicy set(String name, Schemas.SetBackupPolicy request) {
        ControlState state = control.current();
        BackupPolicy former = state.backups().policies().get(name);
        var volumes =
                VolumeListChange.of(
                        state,
                        request.volumes(),
                        request.addVolumes(),
                        request.removeVolumes(),
                        former == null ? Set.of() : former.lostVolumes(state).keySet());
        boolean hasVolumes =
                volumes.namesVolumes() || request.labels() != null || request.project() != null;
        if (former == null && (request.repository() == null || !hasVolumes)) {
            throw ControlException.invalid(
                    "a new policy needs a repository and volumes",
                    "give both; labels or a project can select the volumes");
        }
        BackupPolicy.Settings settings =
                changed(former == null ? DEFAULTS : former.settings(), request);
        checkNotSelected(state, volumes.removed(), settings.selection());
        UUID series = control.env().newId();
        long now = control.env().millis();
        if (volumes.replaces()) {
            control.submit(
                    new BackupCommand.SetBackupPolicy(
                            name, volumes.added(), settings, series, now));
        } else if (state.versions().isFormat6()) {
            control.submit(
                    new BackupCommand.AmendBackupPolicy(
                            name, volumes.added(), volumes.removed(), settings, series, now));
        } else {
            // The list is merged here, so a concurrent change may be undone.
            SortedSet<VolumeId> merged =
                    volumes.appliedTo(state, former == null ? Set.of() : former.volumes());
            var selection = settings.selection().withoutNames(volumes.named(state));
            control.submit(
                    new BackupCommand.SetBackupPolicy(
                            name, merged, settings.withSelection(selection), series, now));
        }
        if (Boolean.TRUE.equals(request.forgetLost())) {
            PolicyStatuses.update(
                    control, name, next -> PolicyStatuses.changeLost(next, Set::clear));
        }
        return show(name);
    }

    private static void checkNotSelected(
            ControlState state, Set<String> removed, BackupSelection selection) {
        for (String name : removed) {
            if (state.volumeNamed(name).filter(selection::selects).isPresent()) {
                throw ControlException.invalid(
                        "the policy selects volume " + name + " by its labels or project",
                        "change the volume's labels, or the policy's --label and --project");
            }
        }
    }

    private static BackupPolicy.Settings changed(
            BackupPolicy.Settings old, Schemas.SetBackupPolicy request) {
        long every = Objects.requireNonNullElse(request.everySeconds(), old.everySeconds());
        return new BackupPolicy.Settings(
                Objects.requireNonNullElse(request.repository(), old.repository()),
                every,
                Objects.requireNonNullElse(
                        request.atSeconds(), every > 0 ? old.atSeconds() % every : 0),
                new BackupPolicy.Keep(
                        Objects.requireNonNullElse(request.keepLast(), old.keep().last()),
                        Objects.requireNonNullElse(request.keepDaily(), old.keep().daily()),
                        Objects.requireNonNullElse(request.keepWeekly(), old.keep().weekly()),
                        Objects.requireNonNullElse(request.keepMonthly(), old.keep().monthly())),
                Objects.requireNonNullElse(request.bytesPerSecond(), old.bytesPerSecond()),
                Objects.requireNonNullElse(request.verifySeconds(), old.verifySeconds()),
                changed(old.selection(), request));
    }

    /** Naming the volumes again makes the policy forget those that it has lost. */
    private static BackupSelection changed(BackupSelection old, Schemas.SetBackupPolicy request) {
        var selection =
                BackupSelection.of(
                        request.labels() == null
                                ? old.labels()
                                : request.labels().stream()
                                        .map(label -> Objects.requireNonNullElse(label, ""))
                                        .toList(),
                        Objects.requireNonNullElse(request.project(), old.project()));
        return request.volumes() == null
                ? selection.withNames(old.deletedNames(), old.formerNames())
                : selection;
    }

    public void delete(String name) {
        control.current(); // a stale view would not show what the deletion ends
        control.submit(new BackupCommand.DeleteBackupPolicy(name));
    }

    public Schemas.BackupPolicy run(String name) {
        ControlState state = control.current();
        if (PolicyStatuses.named(state, name).availableVolumes(state).isEmpty()) {
            throw ControlException.conflict(
                    "in_use",
                    "all volumes of policy "
                            + name
                            + " are deleted, or still being imported or restored",
                    "wait for them, or add others with 'ashlar backup policy set "
                            + name
                            + " --add VOLUME'");
        }
        return request(name, next -> next.isRequested(true));
    }

    public Schemas.BackupPolicy verify(String name) {
        if (PolicyStatuses.named(control.current(), name).status().last().isEmpty()) {
            throw ControlException.notFound(
                    "policy " + name + " has no backup yet",
                    "run 'ashlar backup run " + name + "'");
        }
        return request(name, next -> next.verification(next.verification().opened()));
    }

    /** Also retries a failed task at once. */
    private Schemas.BackupPolicy request(String name, Consumer<BackupStatusBuilder> change) {
        PolicyStatuses.update(
                control,
                name,
                change.andThen(PolicyStatuses::retryAtOnce).andThen(next -> next.error("")));
        return show(name);
    }

    private Schemas.BackupPolicy view(ControlState state, BackupPolicy policy) {
        BackupPolicy.Settings settings = policy.settings();
        BackupPolicy.Keep keep = settings.keep();
        BackupStatus status = policy.status();
        BackupSelection selection = settings.selection();
        BackupStatus.Ledger ledger = status.ledger();
        long verified = status.verification().doneMillis();
        long period = settings.everySeconds() * 1000;
        return new Schemas.BackupPolicy(
                policy.name(),
                settings.repository(),
                policy.volumes().stream().map(id -> state.volume(id).name()).toList(),
                settings.everySeconds(),
                settings.atSeconds(),
                keep.last(),
                keep.daily(),
                keep.weekly(),
                keep.monthly(),
                settings.bytesPerSecond(),
                settings.verifySeconds(),
                status.series().toString(),
                status.isRequested(),
                status.verification().isOpen(),
                status.task().map(PolicyOperations::view).orElse(null),
                status.last().map(run -> view(status, run)).orElse(null),
                period == 0 ? null : Timestamps.of(settings.due(control.env().millis()) + period),
                verified == 0 ? null : Timestamps.of(verified),
                status.error().isEmpty() ? null : status.error(),
                Stream.concat(
                                ledger.lostBackups().stream(),
                                status.damagedRuns().stream()
                                        .map(run -> Backup.id(status.series(), run)))
                        .toList(),
                status.repositoryBytes(),
                orNull(selection.labels().stream()),
                selection.project().isEmpty() ? null : selection.project(),
                orNull(
                        policy.members(state).stream()
                                .limit(Limits.VOLUMES_PER_BACKUP_MAX)
                                .filter(volume -> !policy.volumes().contains(volume.id()))
                                .map(VolumeRecord::name)),
                orNull(policy.lostVolumes(state).keySet().stream()),
                ledger.unreadable().isEmpty() ? null : ledger.unreadable(),
                ledger.isDeletionDenied() ? true : null);
    }

    private static Schemas.BackupTask view(BackupTask task) {
        int node = task.worker().node().value();
        return new Schemas.BackupTask(
                task.kind().name(), node, task.doneBytes(), task.totalBytes(), task.isFailed());
    }

    private static Schemas.LastBackup view(BackupStatus status, BackupRun run) {
        String id = Backup.id(status.series(), run.number());
        return new Schemas.LastBackup(
                id, Timestamps.of(run.millis()), run.readBytes(), run.storedBytes());
    }

    private static @Nullable List<String> orNull(Stream<String> texts) {
        List<String> all = texts.toList();
        return all.isEmpty() ? null : all;
    }
}
