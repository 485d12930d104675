package io.ashlar.control.backups;

import io.ashlar.api.Schemas;
import io.ashlar.backup.Backup;
import io.ashlar.backup.Committed;
import io.ashlar.backup.Inventory;
import io.ashlar.backup.Pruner;
import io.ashlar.backup.Repository;
import io.ashlar.backup.Retention;
import io.ashlar.backup.Series;
import io.ashlar.backup.SeriesContents;
import io.ashlar.backup.SeriesTakenException;
import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.store.StorageException;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** One request of an operator to free space in a repository. Not thread-safe. */
public final class Cleanup {
    private static final int PROBLEMS_MAX = 20;

    private final ControlAccess control;
    private final Repository repository;
    private final long nowMillis;
    private final boolean isDryRun;
    private final List<String> deleted = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private long freedBytes;
    private long hiddenBytes;

    public Cleanup(ControlAccess control, Repository repository, long nowMillis, boolean isDryRun) {
        this.control = control;
        this.repository = repository;
        this.nowMillis = nowMillis;
        this.isDryRun = isDryRun;
    }

    static Retention retention(ControlState state, BackupPolicy policy) {
        BackupPolicy.Keep keep = policy.settings().keep();
        return new Retention(
                keep.last(),
                keep.daily(),
                keep.weekly(),
                keep.monthly(),
                Duration.ofSeconds(state.locks().settings().delaySeconds()));
    }

    /** The backups of a series from which this cluster is filling volumes. */
    static Set<Long> restoredRuns(ControlState state, UUID series) {
        Set<Long> runs = new HashSet<>();
        for (ExternalBase base : state.backups().bases().values()) {
            if (base instanceof ExternalBase.OfBackup backup && backup.series().equals(series)) {
                runs.add(backup.run());
            }
        }
        return runs;
    }

    static Optional<BackupPolicy> writer(ControlState state, UUID series) {
        return state.backups().policies().values().stream()
                .filter(policy -> policy.status().series().equals(series))
                .findFirst();
    }

    /**
     * Applies the retention of this cluster's policies now, and deletes the garbage of all series.
     * A series that fails does not stop the others.
     */
    public Schemas.BackupCleanup prune() {
        for (UUID id : repository.catalog().seriesIds("")) {
            try {
                prune(repository.series(id));
            } catch (StorageException | SeriesTakenException e) {
                repository.checkMarker();
                if (problems.size() < PROBLEMS_MAX) {
                    problems.add("series " + Backup.id(id) + ": " + e.getMessage());
                }
            }
        }
        return result();
    }

    private void prune(Series series) {
        ControlState state = control.current();
        Optional<Committed> newest = series.history().newest();
        Optional<String> newestId = newest.map(each -> each.id().toString());
        // A policy's retention is not applied unless it knows the series' newest backup.
        Optional<BackupPolicy> writer =
                writer(state, series.id())
                        .filter(own -> own.status().last().map(BackupRun::object).equals(newestId));
        if (newest.isPresent()) {
            Manifest manifest = newest.get().manifest();
            SeriesContents contents = SeriesContents.of(series);
            Set<Long> surplus =
                    writer.isPresent()
                            ? retention(state, writer.get()).surplus(manifest, contents, nowMillis)
                            : Retention.expired(manifest, nowMillis);
            Set<Long> dropped = series.pins().unpinned(surplus, nowMillis);
            dropped.removeAll(restoredRuns(state, series.id()));
            dropped.remove(manifest.run());
            drop(series, newest.get(), dropped);
            dropped.forEach(
                    run -> contents.backup(run).ifPresent(backup -> deleted.add(backup.id())));
        }
        if (writer.isPresent() && !isDryRun) {
            BackupStatus status = writer.get().status();
            Pruner pruner = new Pruner(series);
            pruner.abandonBetween(
                    newest.map(Committed::run).orElse(0L),
                    status.running().map(BackupRun::number).orElse(status.nextRun()));
            count(pruner);
        }
    }

    private void drop(Series series, Committed newest, Set<Long> runs) {
        if (isDryRun) {
            return;
        }
        Pruner pruner = new Pruner(series);
        Inventory inventory = pruner.prune(newest, runs);
        count(pruner);
        Consumer<BackupStatusBuilder> forget =
                next -> {
                    if (next.series().equals(series.id())) {
                        BackupStatus.Ledger ledger = next.ledger();
                        next.damagedRuns(minus(next.damagedRuns(), runs));
                        next.ledger(
                                ledger.withRuns(
                                        minus(ledger.retainedRuns(), runs),
                                        ledger.isDeletionDenied()));
                        next.repositoryBytes(inventory.bytes());
                    }
                };
        writer(control.current(), series.id())
                .ifPresent(policy -> PolicyStatuses.update(control, policy.name(), forget));
    }

    private void count(Pruner pruner) {
        freedBytes += pruner.freedBytes();
        hiddenBytes += pruner.hiddenBytes();
    }

    private static SortedSet<Long> minus(SortedSet<Long> all, Set<Long> removed) {
        SortedSet<Long> rest = new TreeSet<>(all);
        rest.removeAll(removed);
        return rest;
    }

    /**
     * @param isForced whether to ignore the pins of restores, except those that this cluster runs
     */
    public Schemas.BackupCleanup deleteBackup(String name, boolean isForced) {
        ControlState state = control.current();
        Backup.Id id = Backup.Id.parse(name).orElse(null);
        if (id == null) {
            throw ControlException.invalid(
                    Names.quoted(name) + " is not the id of a backup",
                    "give one that 'ashlar backup list' shows, or delete a whole series with --series");
        }
        Optional<Series> series = find(id.series());
        boolean isFound =
                series.isPresent() && deleteBackup(state, series.get(), id.run(), isForced);
        if (!forgetLost(name::equals) && !isFound) {
            throw ControlException.notFound(
                    "the repository has no backup " + name, "list the backups");
        }
        deleted.add(name);
        return result();
    }

    private boolean deleteBackup(ControlState state, Series series, long run, boolean isForced) {
        SeriesContents contents = SeriesContents.of(series);
        Committed newest = series.history().newest().orElse(null);
        if (newest == null || run > newest.run() || contents.backup(run).isEmpty()) {
            StorageException problem = contents.problem();
            if (problem != null && !problem.isDataLoss()) {
                throw problem;
            }
            return problem != null && deleteUnreadable(state, series, run);
        }
        String what = "backup " + Backup.id(series.id(), run);
        if (run == newest.run()) {
            if (contents.backups().size() == 1
                    && contents.problem() == null
                    && writer(state, series.id()).isEmpty()) {
                deleteSeries(state, series, isForced);
                return true;
            }
            throw inUse(
                    what + " is the newest of its series, and has its catalog",
                    "delete it after the next backup, or delete the whole series");
        }
        checkIsUnused(
                what,
                restoredRuns(state, series.id()).contains(run),
                !isForced && series.pins().unpinned(Set.of(run), nowMillis).isEmpty());
        drop(series, newest, Set.of(run));
        return true;
    }

    /** Makes the backup before a lost newest one the newest. */
    private boolean deleteUnreadable(ControlState state, Series series, long run) {
        if (writer(state, series.id()).isPresent() || !series.history().isUnreadableHead(run)) {
            return false;
        }
        if (!isDryRun) {
            new Pruner(series).recordDeletion(run);
        }
        return true;
    }

    /**
     * @param name its UUID, or the first eight digits
     */
    public Schemas.BackupCleanup deleteSeries(String name, boolean isForced) {
        if (!name.matches("[0-9a-f]{8}([0-9a-f-]{28})?")) {
            throw ControlException.invalid(
                    Names.quoted(name) + " is not the id of a series",
                    "give the part of a backup's id before the dash");
        }
        Optional<Series> series = find(name);
        if (series.isPresent()) {
            SeriesContents.of(series.get()).backups().forEach(backup -> deleted.add(backup.id()));
            deleteSeries(control.current(), series.get(), isForced);
        }
        if (!forgetLost(id -> id.startsWith(name.substring(0, 8))) && series.isEmpty()) {
            throw ControlException.notFound(
                    "the repository has no series " + name, "list the backups");
        }
        return result();
    }

    private void deleteSeries(ControlState state, Series series, boolean isForced) {
        String what = "series " + Backup.id(series.id());
        BackupPolicy writer = writer(state, series.id()).orElse(null);
        if (writer != null) {
            throw inUse("policy " + writer.name() + " writes " + what, "delete the policy first");
        }
        checkIsUnused(
                what,
                !restoredRuns(state, series.id()).isEmpty(),
                !isForced && series.pins().isAnyListed(nowMillis));
        if (!isDryRun) {
            Pruner pruner = new Pruner(series);
            pruner.deleteSeries();
            count(pruner);
        }
    }

    private Optional<Series> find(String prefix) {
        List<UUID> ids = repository.catalog().seriesIds(prefix);
        if (ids.size() > 1) {
            throw ControlException.invalid(
                    "several series begin with " + prefix + ": " + ids,
                    "give the whole id of a series");
        }
        return ids.stream().findFirst().map(repository::series);
    }

    private static void checkIsUnused(String what, boolean isRestoring, boolean isPinned) {
        if (isRestoring) {
            throw inUse(
                    "a volume is being restored from " + what,
                    "wait for its job, or delete the volume and purge it from the trash");
        }
        if (isPinned) {
            throw inUse(
                    "a restore from "
                            + what
                            + " began within a week, and may still run on another cluster",
                    "if it is complete, add --force");
        }
    }

    private static ControlException inUse(String problem, String remedy) {
        return ControlException.conflict("in_use", problem, remedy);
    }

    /** Returns whether a policy has missed such a backup. */
    private boolean forgetLost(Predicate<String> isMeant) {
        boolean isFound = false;
        for (BackupPolicy policy : control.current().backups().policies().values()) {
            if (policy.status().ledger().lostBackups().stream().anyMatch(isMeant)) {
                isFound = true;
                if (!isDryRun) {
                    PolicyStatuses.update(
                            control,
                            policy.name(),
                            next -> PolicyStatuses.changeLost(next, ids -> ids.removeIf(isMeant)));
                }
            }
        }
        return isFound;
    }

    private Schemas.BackupCleanup result() {
        return new Schemas.BackupCleanup(
                true,
                List.copyOf(deleted),
                freedBytes,
                hiddenBytes == 0 ? null : hiddenBytes,
                List.copyOf(problems));
    }
}
