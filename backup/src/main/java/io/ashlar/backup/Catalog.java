package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import io.ashlar.common.PrintableText;
import io.ashlar.common.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the series and backups of a repository. An unreadable series affects no other. An index
 * names the policy of each series, so a search reads only those that can match. Thread-safe.
 */
public final class Catalog {
    private static final String NAMES = "names";
    private static final String UUID_TEXT = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";
    private static final Pattern INDEX_ENTRY =
            Pattern.compile("(" + UUID_TEXT + ")-([0-9a-f]{32})");
    private static final int READS_MAX = 48;
    private static final int NAMED_MAX = 5;

    /**
     * @param warning that an unreadable series may have a newer backup
     */
    public record Found(Backup backup, Optional<String> warning) {}

    private final Repository repository;
    private final ObjectStore store;
    private final RepositoryKey key;
    private final Scheduler scheduler;

    Catalog(Repository repository, ObjectStore store, RepositoryKey key, Scheduler scheduler) {
        this.scheduler = scheduler;
        this.repository = repository;
        this.store = store;
        this.key = key;
    }

    /** The series whose id begins with this text. */
    public List<UUID> seriesIds(String prefix) {
        return store.list(Repository.SERIES).stream()
                .map(ObjectStore.Entry::name)
                .filter(name -> name.startsWith(prefix) && name.matches(UUID_TEXT))
                .sorted()
                .map(UUID::fromString)
                .toList();
    }

    /**
     * @param patience after which a series counts as unreadable
     */
    public List<SeriesContents> all(Duration patience) {
        return read(seriesIds(""), patience, _ -> {}).stream()
                .filter(series -> !isEmptyDirectory(series))
                .toList();
    }

    /** Some servers keep listing a directory after its last object is deleted. */
    private boolean isEmptyDirectory(SeriesContents series) {
        return series.policy() == null
                && series.problem() == null
                && repository.series(series.id()).list(Series.PACKS).isEmpty();
    }

    /**
     * The other series of the same policy and volumes, ordered by the text of their ids. A policy
     * of the same name on an unrelated cluster has other volumes.
     */
    public List<UUID> related(UUID series, Manifest newest, Duration patience) {
        List<UUID> candidates = new ArrayList<>(candidates(newest.policy(), index()));
        candidates.remove(series);
        Set<UUID> volumes = identities(newest);
        return read(candidates, patience, _ -> {}).stream()
                .filter(other -> newest.policy().equals(other.policy()))
                .map(SeriesContents::id)
                .filter(id -> hasAnyOf(volumes, repository.series(id)))
                .toList();
    }

    private static boolean hasAnyOf(Set<UUID> volumes, Series series) {
        return series.history().newest().stream()
                .anyMatch(newest -> !Collections.disjoint(volumes, identities(newest.manifest())));
    }

    private static Set<UUID> identities(Manifest manifest) {
        return manifest.volumes().stream()
                .map(volume -> volume.settings().identity())
                .collect(Collectors.toSet());
    }

    /** The series that the index names for this policy, and those that it lacks. */
    private List<UUID> candidates(String policy, Map<UUID, String> index) {
        String tag = key.tagOf(policy);
        return seriesIds("").stream()
                .filter(id -> index.getOrDefault(id, tag).equals(tag))
                .toList();
    }

    /** The retained backups of these series, oldest first. */
    public static List<Backup> backups(List<SeriesContents> series) {
        return series.stream()
                .flatMap(each -> each.backups().stream())
                .sorted(Comparator.comparingLong(Backup::millis).thenComparingLong(Backup::run))
                .toList();
    }

    /**
     * Finds a retained backup.
     *
     * @param name its id, or a policy for that policy's newest backup
     * @param mayIndex whether it adds the series that the index lacks
     */
    public Found find(String name, Duration patience, boolean mayIndex) {
        return Backup.Id.parse(name)
                .flatMap(this::byId)
                .map(backup -> new Found(backup, Optional.empty()))
                .orElseGet(() -> byPolicy(name, patience, mayIndex));
    }

    private Optional<Backup> byId(Backup.Id id) {
        for (UUID each : seriesIds(id.series())) {
            Series series = repository.series(each);
            SeriesContents contents = SeriesContents.of(series);
            if (contents.backup(id.run()).isPresent()) {
                return contents.backup(id.run());
            }
            if (contents.problem() != null) {
                // No catalog says whether it is retained, but its own manifest may be readable.
                Manifest manifest = series.history().manifest(id.run());
                Manifest.CatalogEntry entry = manifest.catalog().getLast();
                return Optional.of(
                        new Backup(
                                each,
                                id.run(),
                                manifest.policy(),
                                entry.millis(),
                                entry.volumes(),
                                false));
            }
        }
        return Optional.empty();
    }

    private Found byPolicy(String name, Duration patience, boolean mayIndex) {
        Map<UUID, String> index = index();

        List<SeriesContents> matching = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (SeriesContents series :
                read(candidates(name, index), patience, mayIndex ? indexer(index) : _ -> {})) {
            if (name.equals(series.policy()) || index.containsKey(series.id())) {
                if (!series.backups().isEmpty() || series.problem() != null) {
                    matching.add(series);
                }
            } else if (series.policy() == null && series.problem() != null) {
                unknown.add(Backup.id(series.id()));
            }
        }
        Optional<String> warning =
                unknown.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                "unreadable series may have backups of that policy: "
                                        + PrintableText.some(unknown, NAMED_MAX));
        if (matching.isEmpty()) {
            throw new StorageException(
                    StorageException.Kind.MISSING,
                    "the repository has no backup or policy '"
                            + name
                            + "'"
                            + warning.map(text -> ", but " + text).orElse("")
                            + "; list the backups");
        }
        return new Found(newest(name, matching), warning);
    }

    private static Backup newest(String name, List<SeriesContents> matching) {
        if (matching.size() > 1) {
            List<String> ends = matching.stream().map(Catalog::end).toList();
            // The newest may be another cluster's, or that of volumes which were just recreated.
            throw StorageException.invalid(
                    "several series of backups have the policy name '"
                            + name
                            + "', and end with "
                            + PrintableText.some(ends, NAMED_MAX),
                    "list the backups, and give the id of one");
        }
        SeriesContents series = matching.getFirst();
        StorageException problem = series.problem();
        if (problem != null) {
            throw new StorageException(
                    problem.kind(),
                    problem.getMessage()
                            + (series.backups().isEmpty()
                                    ? ""
                                    : ", or give the id of the one before, "
                                            + series.backups().getLast().id()));
        }
        return series.backups().getLast();
    }

    private static String end(SeriesContents series) {
        if (series.problem() != null) {
            return "an unreadable backup of " + Backup.id(series.id());
        }
        Backup last = series.backups().getLast();
        return last.id() + " of " + Instant.ofEpochSecond(last.millis() / 1000);
    }

    private List<SeriesContents> read(
            List<UUID> ids, Duration patience, Consumer<SeriesContents> onRead) {
        long endNanos = scheduler.nanos() + patience.toNanos();
        ExecutorService threads =
                Executors.newFixedThreadPool(READS_MAX, scheduler.platformThreads("backup-list"));
        try {
            List<Future<SeriesContents>> reads = new ArrayList<>();
            for (UUID id : ids) {
                reads.add(
                        threads.submit(() -> {
                            SeriesContents contents = SeriesContents.of(repository.series(id));
                            onRead.accept(contents);
                            return contents;
                        }));
            }
            List<SeriesContents> all = new ArrayList<>();
            for (Future<SeriesContents> read : reads) {
                try {
                    all.add(scheduler.get(read, endNanos - scheduler.nanos()));
                } catch (ExecutionException _) {
                    all.add(Futures.await(read));
                } catch (TimeoutException _) {
                    all.add(
                            SeriesContents.unreadable(
                                    ids.get(all.size()),
                                    StorageException.unavailable(
                                            "it was not read in time", "try again")));
                }
            }
            return all;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        } finally {
            threads.shutdownNow();
        }
    }

    // ---- the index

    private Map<UUID, String> index() {
        Map<UUID, String> tags = new HashMap<>();
        for (ObjectStore.Entry each : store.list(NAMES)) {
            Matcher entry = INDEX_ENTRY.matcher(each.name());
            if (entry.matches()) {
                tags.put(UUID.fromString(entry.group(1)), entry.group(2));
            }
        }
        return tags;
    }

    void register(UUID series, String policy) {
        String name = NAMES + "/" + series + "-" + key.tagOf(policy);
        if (store.size(name).isEmpty()) {
            store.put(name, new byte[0]);
        }
    }

    void unregister(UUID series) {
        String tag = index().get(series);
        if (tag != null) {
            store.delete(NAMES + "/" + series + "-" + tag);
        }
    }

    /** Adds the series that the index lacks, as many as it can in this time. */
    public void completeIndex(Duration patience) {
        Map<UUID, String> index = index();
        read(
                seriesIds("").stream().filter(id -> !index.containsKey(id)).toList(),
                patience,
                indexer(index));
    }

    /** Gives up at the first failure, since the credentials may be read-only. */
    private Consumer<SeriesContents> indexer(Map<UUID, String> index) {
        AtomicBoolean isRefused = new AtomicBoolean();
        return series -> {
            String policy = series.policy();
            try {
                if (policy != null && !index.containsKey(series.id()) && !isRefused.get()) {
                    register(series.id(), policy);
                }
            } catch (StorageException _) {
                isRefused.set(true);
            }
        };
    }
}
