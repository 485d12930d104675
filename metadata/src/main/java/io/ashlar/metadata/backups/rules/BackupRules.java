package io.ashlar.metadata.backups.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupBook;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupSelection;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.projects.rules.ProjectRules;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.rules.LabelRules;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Commands about backup repositories and policies. */
public final class BackupRules {
    private BackupRules() {}

    public static Result apply(Step step, BackupCommand command) {
        return switch (command) {
            case BackupCommand.SetBackupRepository c -> setRepository(step, c);
            case BackupCommand.DeleteBackupRepository c -> deleteRepository(step, c);
            case BackupCommand.SetBackupPolicy c -> setPolicy(step, c);
            case BackupCommand.AmendBackupPolicy c -> amendPolicy(step, c);
            case BackupCommand.DeleteBackupPolicy c -> deletePolicy(step, c);
            case BackupCommand.SetBackupStatus c -> setStatus(step, c);
            case BackupCommand.BeginBackup c -> begin(step, c);
            case BackupCommand.CreateWithBase c -> FillRules.create(step, c);
        };
    }

    static Result setRepository(Step step, BackupCommand.SetBackupRepository command) {
        BackupRepository repository = command.repository();
        String name = repository.name();
        BackupBook book = step.state().backups();
        if (!Names.isName(name)) {
            throw Rejection.invalid("repository " + Names.quoted(name) + ": " + Names.NAME_RULE);
        }
        if (repository.caCertificates().length() > Limits.CA_CERTIFICATES_MAX) {
            throw Rejection.invalid(
                    "the CA certificates are too long; give only those of the server's CA");
        }
        Optional<BackupRepository> former = Optional.ofNullable(book.repositories().get(name));
        if (!former.map(BackupRepository::secrets).equals(command.expected())) {
            throw Rejection.stale("repository " + name + " was changed meanwhile; try again");
        }
        if (former.isEmpty() && book.repositories().size() >= Limits.BACKUP_REPOSITORIES_MAX) {
            throw Rejection.invalid(
                    "there are "
                            + Limits.BACKUP_REPOSITORIES_MAX
                            + " repositories already; remove one");
        }
        return step.applied(step.state().withBackups(book.withRepository(name, repository)));
    }

    static Result deleteRepository(Step step, BackupCommand.DeleteBackupRepository command) {
        String name = command.name();
        BackupBook book = step.state().backups();
        if (!book.repositories().containsKey(name)) {
            throw noRepository(name);
        }
        for (BackupPolicy policy : book.policies().values()) {
            if (policy.settings().repository().equals(name)) {
                throw Rejection.inUse(
                        "policy "
                                + policy.name()
                                + " uses repository "
                                + name
                                + "; delete the policy first");
            }
        }
        for (var base : book.bases().entrySet()) {
            if (base.getValue() instanceof ExternalBase.OfBackup backup
                    && backup.repository().equals(name)) {
                throw Rejection.inUse(
                        step.state().nameOf(base.getKey())
                                + " is being restored from repository "
                                + name
                                + "; wait for its job, or delete the volume and purge it from the trash");
            }
        }
        return step.applied(step.state().withBackups(book.withRepository(name, null)));
    }

    static Rejection noRepository(String name) {
        return Rejection.notFound(
                "there is no repository "
                        + Names.quoted(name)
                        + "; list them with 'ashlar backup repository list'");
    }

    static Result setPolicy(Step step, BackupCommand.SetBackupPolicy command) {
        String name = command.name();
        BackupBook book = step.state().backups();
        String problem = Names.isName(name) ? command.settings().problem() : Names.NAME_RULE;
        BackupSelection selection = command.settings().selection();
        if ((command.volumes().isEmpty()
                        && !selection.hasCriteria()
                        && selection.deletedNames().isEmpty())
                || command.volumes().size() > Limits.VOLUMES_PER_BACKUP_MAX) {
            problem =
                    command.volumes().size()
                            + " volumes; name 1 to "
                            + Limits.VOLUMES_PER_BACKUP_MAX;
        }
        Rejection.requireValid("policy " + Names.quoted(name) + ": ", problem);
        String repository = command.settings().repository();
        if (!book.repositories().containsKey(repository)) {
            throw noRepository(repository);
        }
        command.volumes().forEach(id -> step.volumeUnless(VolumeRecord::isDeleted, id));
        BackupPolicy former = book.policies().get(name);
        String project = selection.project();
        if (!project.isEmpty()
                && !step.state().projects().all().containsKey(project)
                && (former == null || !former.settings().selection().project().equals(project))) {
            throw ProjectRules.notFound(project);
        }
        if (former == null && book.policies().size() >= Limits.BACKUP_POLICIES_MAX) {
            throw Rejection.invalid(
                    "there are " + Limits.BACKUP_POLICIES_MAX + " policies already; delete one");
        }
        BackupStatus status =
                former != null && former.settings().repository().equals(repository)
                        ? former.status()
                        : BackupStatus.begin(command.series(), command.millis());
        var policy =
                new BackupPolicy(name, command.volumes(), command.settings(), status, step.index());
        return step.applied(step.state().withBackups(book.withPolicy(name, policy)));
    }

    /** The policy goes on reporting the lost volumes that the command does not name. */
    private static Result amendPolicy(Step step, BackupCommand.AmendBackupPolicy command) {
        SortedSet<String> named = new TreeSet<>(command.removed());
        command.added()
                .forEach(id -> named.add(step.volumeUnless(VolumeRecord::isDeleted, id).name()));
        SortedSet<VolumeId> volumes = new TreeSet<>(command.added());
        SortedSet<String> deletedNames = new TreeSet<>();
        SortedSet<String> formerNames = new TreeSet<>();
        BackupPolicy former = step.state().backups().policies().get(command.name());
        if (former != null) {
            former.volumes().stream()
                    .filter(id -> !named.contains(step.state().volume(id).name()))
                    .forEach(volumes::add);
            deletedNames.addAll(former.settings().selection().deletedNames());
            formerNames.addAll(former.settings().selection().formerNames());
        }
        deletedNames.removeAll(named);
        formerNames.removeAll(named);
        BackupPolicy.Settings settings = command.settings();
        return setPolicy(
                step,
                new BackupCommand.SetBackupPolicy(
                        command.name(),
                        Collections.unmodifiableSortedSet(volumes),
                        settings.withSelection(
                                settings.selection().withNames(deletedNames, formerNames)),
                        command.series(),
                        command.millis()));
    }

    static Result deletePolicy(Step step, BackupCommand.DeleteBackupPolicy command) {
        BackupBook book = step.state().backups();
        if (!book.policies().containsKey(command.name())) {
            throw noPolicy(command.name());
        }
        return step.applied(step.state().withBackups(book.withPolicy(command.name(), null)));
    }

    private static Rejection noPolicy(String name) {
        return Rejection.notFound(
                "there is no policy "
                        + Names.quoted(name)
                        + "; list them with 'ashlar backup status'");
    }

    static Result setStatus(Step step, BackupCommand.SetBackupStatus command) {
        BackupPolicy policy = step.state().backups().policies().get(command.policy());
        if (policy == null) {
            throw noPolicy(command.policy());
        }
        if (policy.revision() != command.expectedRevision()) {
            throw Rejection.stale("policy " + policy.name() + " was changed meanwhile; try again");
        }
        return step.applied(with(step.state(), policy.with(command.status(), step.index())));
    }

    static Result begin(Step step, BackupCommand.BeginBackup command) {
        Result set = setStatus(step, command.change());
        BackupStatus status = command.change().status();
        if (status.running().isEmpty()) {
            throw Rejection.invalid("a backup without a run; report this as a bug");
        }
        var labels = new TreeMap<>(Map.of(BackupPolicy.SNAPSHOT_LABEL, command.change().policy()));
        Result taken =
                LabelRules.create(
                        step.on(set.state()),
                        new SnapshotCommand.CreateLabeled(command.snapshots(), labels));
        TreeMap<VolumeId, Long> layers = new TreeMap<>();
        for (SnapshotCommand.TakeSnapshots.Part part : command.snapshots().volumes()) {
            layers.put(part.volume(), step.state().volume(part.volume()).layer());
        }
        BackupRun run = status.running().get();
        var frozen =
                new BackupRun(
                        run.number(),
                        run.millis(),
                        Collections.unmodifiableSortedMap(layers),
                        "",
                        0,
                        0);
        BackupPolicy policy =
                Objects.requireNonNull(
                        taken.state().backups().policies().get(command.change().policy()));
        return step.applied(
                with(
                        taken.state(),
                        policy.with(
                                status.with(next -> next.running(Optional.of(frozen))),
                                step.index())));
    }

    private static ControlState with(ControlState state, BackupPolicy policy) {
        return state.withBackups(state.backups().withPolicy(policy.name(), policy));
    }
}
