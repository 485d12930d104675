package io.ashlar.backup;

import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A store with a marker that matches the key. Thread-safe. */
public final class Repository implements AutoCloseable {
    private static final String SERIES = "series";
    private static final int FORMAT = 1;
    private static final Pattern MARKER =
            Pattern.compile("Ashlar backup repository\nformat (\\d{1,9})\n(.*)", Pattern.DOTALL);

    private final ObjectStore store;
    private final RepositoryKey key;

    private Repository(ObjectStore store, RepositoryKey key) {
        this.store = store;
        this.key = key;
    }

    /** Opens an existing repository. Takes ownership of the store. */
    public static Repository open(ObjectStore store, RepositoryKey key) {
        return open(store, key, false);
    }

    /** Like {@link #open}, but creates the repository if the store has none. */
    public static Repository openOrCreate(ObjectStore store, RepositoryKey key) {
        return open(store, key, true);
    }

    private static Repository open(ObjectStore store, RepositoryKey key, boolean mayCreate) {
        Repository repository = new Repository(store, key);
        try {
            if (mayCreate && repository.marker().isEmpty()) {
                repository.create();
            }
            repository.checkMarker();
            return repository;
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private void create() {
        if (!store.list(SERIES).isEmpty()) {
            throw StorageException.invalid(
                    "the location has backups, but no object " + ObjectStore.MARKER,
                    "write it as docs/backup-format.md describes, or use an empty location");
        }
        String marker = "Ashlar backup repository\nformat " + FORMAT + "\n" + keyLine();
        store.put(ObjectStore.MARKER, marker.getBytes(StandardCharsets.US_ASCII));
    }

    private String keyLine() {
        return "key " + key.fingerprint() + "\n";
    }

    private Optional<String> marker() {
        try {
            return Optional.of(
                    new String(store.get(ObjectStore.MARKER), StandardCharsets.US_ASCII));
        } catch (StorageException e) {
            if (e.kind() == StorageException.Kind.MISSING) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Throws unless the store is reachable, and is this repository. */
    public void checkMarker() {
        Matcher marker = MARKER.matcher(marker().orElse(""));
        if (!marker.matches()) {
            throw StorageException.unavailable(
                    "the location has no valid object " + ObjectStore.MARKER,
                    "check the URL, and that a directory's file system is mounted");
        }
        if (Integer.parseInt(marker.group(1)) != FORMAT) {
            throw StorageException.invalid(
                    "the repository has format " + marker.group(1), "upgrade Ashlar");
        }
        if (!marker.group(2).isEmpty() && !marker.group(2).equals(keyLine())) {
            throw StorageException.invalid(
                    "the repository exists, and has another key",
                    "give the key file that it was created with");
        }
    }

    /** Writes and deletes an object. */
    public void checkWritable(UUID unique) {
        store.put("probe-" + unique, new byte[1]);
        store.delete("probe-" + unique);
    }

    public Series series(UUID id) {
        return new Series(this, store, key, id, SERIES + "/" + id);
    }

    private List<Series> allSeries() {
        List<Series> all = new ArrayList<>();
        for (ObjectStore.Entry entry : store.list(SERIES)) {
            if (entry.name().matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
                all.add(series(UUID.fromString(entry.name())));
            }
        }
        return all;
    }

    /** The retained backups of all series, oldest first. */
    public List<Backup> backups() {
        return allSeries().stream()
                .flatMap(series -> series.backups().stream())
                .sorted(Comparator.comparingLong(Backup::millis).thenComparingLong(Backup::run))
                .toList();
    }

    /**
     * Finds a retained backup.
     *
     * @param name its id, or a policy for that policy's newest backup
     */
    public Backup find(String name) {
        List<Backup> all = backups();
        Optional<Backup> byId = all.stream().filter(backup -> backup.id().equals(name)).findFirst();
        if (byId.isPresent()) {
            return byId.get();
        }
        List<Backup> ofPolicy =
                all.stream().filter(backup -> backup.policy().equals(name)).toList();
        if (ofPolicy.isEmpty()) {
            throw new StorageException(
                    StorageException.Kind.MISSING,
                    "the repository has no backup or policy '" + name + "'; list the backups");
        }
        if (ofPolicy.stream().map(Backup::series).distinct().count() > 1) {
            // The newest may be another cluster's, or that of volumes which were just recreated.
            throw StorageException.invalid(
                    "several series of backups have the policy name '" + name + "'",
                    "list the backups, and give the id of one");
        }
        return Collections.max(ofPolicy, Comparator.comparingLong(Backup::run));
    }

    @Override
    public void close() {
        store.close();
    }
}
