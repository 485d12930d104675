package io.ashlar.node.api.backups;

import io.ashlar.api.BackupSchemas;
import io.ashlar.backup.Backup;
import io.ashlar.backup.Catalog;
import io.ashlar.backup.SeriesContents;
import io.ashlar.backup.store.StorageException;
import io.ashlar.metadata.state.BackupPolicy;
import io.ashlar.metadata.state.BackupStatus;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.api.ApiRequest;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ChangeRequest;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.node.backup.Cleanup;
import io.ashlar.node.backup.Cleanups;
import io.ashlar.node.backup.Repositories;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Requests that list, delete and prune the backups in a repository. */
final class ContentHandlers {
    private final ControlAccess control;
    private final Repositories repositories;
    private final Cleanups cleanups;

    ContentHandlers(ControlAccess control, Repositories repositories) {
        this.control = control;
        this.repositories = repositories;
        this.cleanups = new Cleanups(control, repositories);
    }

    /**
     * @param one the path of a repository
     */
    void addRoutes(Routes routes, String one) {
        routes.get(
                one + "/backups",
                StorageErrors.handled((r, p) -> ApiResponse.ok(backups(p.get("repository")))));
        routes.get(
                one + "/series",
                StorageErrors.handled((r, p) -> ApiResponse.ok(series(p.get("repository")))));
        routes.add(
                "DELETE",
                one + "/backups/{backup}",
                StorageErrors.handled((r, p) -> {
                    boolean isForced = r.flag("force");
                    return clean(
                            p.get("repository"),
                            r,
                            cleanup -> cleanup.deleteBackup(p.get("backup"), isForced));
                }));
        routes.add(
                "DELETE",
                one + "/series/{series}",
                StorageErrors.handled((r, p) -> {
                    boolean isForced = r.flag("force");
                    return clean(
                            p.get("repository"),
                            r,
                            cleanup -> cleanup.deleteSeries(p.get("series"), isForced));
                }));
        routes.add(
                "POST",
                one + "/prune",
                StorageErrors.handled((r, p) -> clean(p.get("repository"), r, Cleanup::prune)));
    }

    private ApiResponse clean(
            String name, ApiRequest request, Function<Cleanup, BackupSchemas.BackupCleanup> work) {
        return ApiResponse.ok(
                cleanups.run(
                        Repositories.named(control.current(), name),
                        request.path(),
                        ChangeRequest.isCurrentDryRun(),
                        work));
    }

    private List<SeriesContents> read(ControlState state, String name) {
        return repositories.with(
                Repositories.named(state, name),
                repository -> repository.catalog().all(Repositories.PATIENCE));
    }

    private List<BackupSchemas.VolumeBackup> backups(String name) {
        ControlState state = control.current();
        List<SeriesContents> all = read(state, name);
        List<Backup> backups = Catalog.backups(all);
        if (backups.isEmpty()) {
            // An empty list would say that there are none.
            all.stream()
                    .map(SeriesContents::problem)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .ifPresent(problem -> {
                        throw problem;
                    });
        }
        Map<UUID, BackupStatus> own = statuses(state, name);
        return backups.stream().map(backup -> view(backup, own)).toList();
    }

    private List<BackupSchemas.BackupSeries> series(String name) {
        ControlState state = control.current();
        Map<UUID, BackupStatus> own = statuses(state, name);
        List<BackupSchemas.BackupSeries> views = new ArrayList<>();
        for (SeriesContents series : read(state, name)) {
            StorageException problem = series.problem();
            views.add(
                    new BackupSchemas.BackupSeries(
                            series.id().toString(),
                            series.policy(),
                            own.containsKey(series.id()),
                            series.backups().stream().map(backup -> view(backup, own)).toList(),
                            problem == null ? null : problem.getMessage()));
        }
        return views;
    }

    private static Map<UUID, BackupStatus> statuses(ControlState state, String repository) {
        return state.backups().policies().values().stream()
                .filter(policy -> policy.settings().repository().equals(repository))
                .map(BackupPolicy::status)
                .collect(
                        Collectors.toMap(
                                BackupStatus::series, status -> status, (first, _) -> first));
    }

    private static BackupSchemas.VolumeBackup view(Backup backup, Map<UUID, BackupStatus> own) {
        BackupStatus status = own.get(backup.series());
        boolean isDamaged =
                backup.isDamaged()
                        || (status != null && status.damagedRuns().contains(backup.run()));
        return new BackupSchemas.VolumeBackup(
                backup.id(),
                backup.policy(),
                PolicyHandlers.time(backup.millis()),
                backup.volumes(),
                (isDamaged || status != null) ? isDamaged : null);
    }
}
