package io.ashlar.control.backups;

import io.ashlar.api.Schemas;
import io.ashlar.backup.Backup;
import io.ashlar.backup.Catalog;
import io.ashlar.backup.Repository;
import io.ashlar.backup.Series;
import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.nbd.NbdAddress;
import io.ashlar.backup.nbd.NbdSource;
import io.ashlar.backup.store.StorageException;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.control.cluster.JobStamps;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.volumes.CarryOver;
import io.ashlar.control.volumes.VolumeOperations;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupTask;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Requests that create a volume with an external base. */
public record RestoreOperations(
        ControlAccess control,
        VolumeOperations volumes,
        JobStamps stamps,
        Repositories repositories) {

    public List<Schemas.Fill> list() {
        ControlState state = control.current();
        return state.backups().bases().entrySet().stream()
                .filter(each -> !state.volume(each.getKey()).isTrashed())
                .map(each -> view(state, each.getKey(), each.getValue(), null, List.of()))
                .sorted(Comparator.comparing(Schemas.Fill::volume))
                .toList();
    }

    private static Schemas.Fill view(
            ControlState state,
            VolumeId id,
            ExternalBase base,
            @Nullable String warning,
            List<String> notes) {
        VolumeRecord volume = state.volume(id);
        Optional<JobRecord> job =
                state.jobs().all().values().stream()
                        .filter(each ->
                                each.kind() instanceof JobKind.Flatten flatten
                                        && flatten.volume().equals(id))
                        .reduce((_, later) -> later);
        String source =
                switch (base) {
                    case ExternalBase.OfNbd nbd -> nbd.source();
                    case ExternalBase.OfBackup backup ->
                            "backup "
                                    + Backup.id(backup.series(), backup.run())
                                    + " in "
                                    + backup.repository();
                };
        return new Schemas.Fill(
                volume.name(),
                volume.bytes(),
                source,
                job.map(JobRecord::id).orElse(null),
                job.map(each -> (int) (100 * each.done() / Math.max(1, each.total()))).orElse(0),
                warning,
                CarryOver.orNull(notes));
    }

    private record Found(
            Backup backup, List<Manifest.Settings> volumes, @Nullable String warning) {}

    /** Creates no volume if one of the names is taken. */
    public List<Schemas.Fill> restore(Schemas.RestoreBackup request) {
        String repository = ControlException.required(request.repository(), "repository");
        ControlState state = control.current();
        Found found = find(Repositories.named(state, repository), request);
        checkIsNewest(state, request, found.backup());
        if (request.name() != null && (found.volumes().size() > 1 || request.suffix() != null)) {
            throw ControlException.invalid(
                    "a new name is for a single volume",
                    "choose one volume, or give only a suffix");
        }
        List<Supplier<BackupCommand.CreateWithBase>> creations = new ArrayList<>();
        for (Manifest.Settings settings : found.volumes()) {
            var base =
                    new ExternalBase.OfBackup(
                            repository,
                            found.backup().series(),
                            found.backup().run(),
                            settings.name(),
                            settings.bytes());
            Schemas.CreateVolume volume = volume(request, settings);
            if (state.volumeNamed(String.valueOf(volume.name())).isPresent()) {
                throw ControlException.conflict(
                        "exists",
                        "volume " + volume.name() + " exists",
                        "restore under another name (--as, --suffix), or rename that volume");
            }
            creations.add(() -> command(volume, base));
        }
        return creations.stream()
                .map(Supplier::get)
                .map(command -> create(command, found.warning()))
                .toList();
    }

    /** A repository that has lost a policy's newest backup without a trace offers an older one. */
    private static void checkIsNewest(
            ControlState state, Schemas.RestoreBackup request, Backup found) {
        BackupPolicy policy = state.backups().policies().get(String.valueOf(request.backup()));
        if (policy == null || !policy.settings().repository().equals(request.repository())) {
            return;
        }
        BackupStatus status = policy.status();
        boolean isPublished =
                status.task()
                        .filter(task -> task.kind() == BackupTask.Kind.PRUNE && !task.isFailed())
                        .isEmpty();
        List<String> known = new ArrayList<>(status.ledger().lostBackups());
        if (isPublished) {
            status.last().ifPresent(last -> known.add(Backup.id(status.series(), last.number())));
        }
        for (String each : known) {
            Backup.Id id = Backup.Id.parse(each).orElse(null);
            if (id != null
                    && id.series().equals(Backup.id(found.series()))
                    && id.run() > found.run()) {
                throw ControlException.conflict(
                        "backup_damaged",
                        "the repository lacks backup " + each + " of policy " + policy.name(),
                        "to restore the newest that it has, give the id " + found.id());
            }
        }
    }

    private Found find(BackupRepository source, Schemas.RestoreBackup request) {
        String wanted = ControlException.required(request.backup(), "backup");
        boolean isDryRun = ChangeRequest.isCurrentDryRun();
        return repositories.with(source, repository -> find(repository, wanted, request, isDryRun));
    }

    private Found find(
            Repository repository, String wanted, Schemas.RestoreBackup request, boolean isDryRun) {
        Catalog.Found found = repository.catalog().find(wanted, Repositories.PATIENCE, !isDryRun);
        Backup backup = found.backup();
        Set<String> names =
                request.volumes() == null || request.volumes().isEmpty()
                        ? backup.volumes().keySet()
                        : request.volumes().stream()
                                .map(backup::volume)
                                .collect(Collectors.toSet());
        Series series = repository.series(backup.series());
        if (!isDryRun) {
            pin(series, backup, request);
        }
        String damage = "backup " + backup.id() + " is damaged, so part of it may be unreadable";
        return new Found(
                backup,
                series.history().manifest(backup.run()).volumes().stream()
                        .map(Manifest.Volume::settings)
                        .filter(each -> names.contains(each.name()))
                        .toList(),
                found.warning().orElse(backup.isDamaged() ? damage : null));
    }

    private void pin(Series series, Backup backup, Schemas.RestoreBackup request) {
        try {
            series.pins().add(backup.run(), control.env().millis());
        } catch (StorageException e) {
            String repository = String.valueOf(request.repository());
            if (!Boolean.TRUE.equals(request.unpinned())
                    && RestorePins.isNeeded(control.current(), repository, series.id())) {
                throw ControlException.conflict(
                        "backup_unpinned",
                        "backup %s cannot be pinned, so the cluster that has made it could prune it during the restore (%s)"
                                .formatted(backup.id(), e.getMessage().split("; ", 2)[0]),
                        "give this cluster write access to the repository; or, if no cluster prunes it until the"
                                + " volumes are filled, add --unpinned");
            }
        }
    }

    private static Schemas.CreateVolume volume(
            Schemas.RestoreBackup request, Manifest.Settings settings) {
        String name =
                Objects.requireNonNullElse(
                        request.name(),
                        settings.name() + Objects.requireNonNullElse(request.suffix(), ""));
        // Drivers identify volumes by their labels, so a copy under another name gets none.
        SortedMap<String, @Nullable String> labels =
                name.equals(settings.name()) ? new TreeMap<>(settings.labels()) : null;
        return Schemas.CreateVolume.builder()
                .name(name)
                .bytes(settings.bytes())
                .pool(request.pool())
                .logicalBlockBytes(settings.logicalBlockBytes())
                .encrypted(Objects.requireNonNullElse(request.encrypted(), settings.isEncrypted()))
                .labels(labels)
                .build();
    }

    public Schemas.Fill importLive(Schemas.LiveImport request) {
        String url = ControlException.required(request.source(), "source");
        NbdAddress address = NbdAddress.parse(url);
        NbdSource source = repositories.call(address.toString(), () -> NbdSource.probe(url));
        long bytes = source.bytes();
        return create(
                command(
                        Schemas.CreateVolume.builder()
                                .name(request.name())
                                .bytes(Math.ceilDiv(bytes, Sizes.BLOCK_BYTES) * Sizes.BLOCK_BYTES)
                                .pool(request.pool())
                                .logicalBlockBytes(request.logicalBlockBytes())
                                .encrypted(request.encrypted())
                                .build(),
                        new ExternalBase.OfNbd(source.url(), bytes)),
                null);
    }

    private BackupCommand.CreateWithBase command(Schemas.CreateVolume volume, ExternalBase base) {
        return new BackupCommand.CreateWithBase(volumes.creation(volume), base, stamps.now());
    }

    private Schemas.Fill create(BackupCommand.CreateWithBase command, @Nullable String warning) {
        VolumeId id = new VolumeId(control.submit(command).value());
        ControlState state = control.current();
        List<String> notes =
                command.base() instanceof ExternalBase.OfBackup backup
                        ? volumes.carryOver().ofRestored(backup.volume(), id)
                        : volumes.carryOver().ofCreated(id);
        return view(state, id, command.base(), warning, notes);
    }
}
