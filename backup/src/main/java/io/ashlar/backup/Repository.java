package io.ashlar.backup;

import io.ashlar.backup.format.Content;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import io.ashlar.common.time.Scheduler;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A store with a marker that matches the key. Thread-safe. */
public final class Repository implements AutoCloseable {
    static final String SERIES = "series";
    private static final int FORMAT = 1;
    private static final Pattern MARKER =
            Pattern.compile("Ashlar backup repository\nformat (\\d{1,9})\n(.*)", Pattern.DOTALL);

    private final ObjectStore store;
    private final RepositoryKey key;
    private final Scheduler scheduler;
    private boolean isNew;

    private Repository(ObjectStore store, RepositoryKey key, Scheduler scheduler) {
        this.scheduler = scheduler;
        this.store = store;
        this.key = key;
    }

    /** Opens an existing repository. Takes ownership of the store. */
    public static Repository open(ObjectStore store, RepositoryKey key) {
        return open(store, key, Scheduler.SYSTEM);
    }

    public static Repository open(ObjectStore store, RepositoryKey key, Scheduler scheduler) {
        return open(store, key, scheduler, false);
    }

    /** Like {@link #open}, but creates the repository if the store has none. */
    public static Repository openOrCreate(ObjectStore store, RepositoryKey key) {
        return open(store, key, Scheduler.SYSTEM, true);
    }

    private static Repository open(
            ObjectStore store, RepositoryKey key, Scheduler scheduler, boolean mayCreate) {
        Repository repository = new Repository(store, key, scheduler);
        try {
            Content.loadLibrary();
            if (mayCreate && !existsIn(store)) {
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
                    "write it as docs/dev/backup-format.md describes, or use an empty location");
        }
        String marker = "Ashlar backup repository\nformat " + FORMAT + "\n" + keyLine();
        isNew = store.put(ObjectStore.MARKER, marker.getBytes(StandardCharsets.US_ASCII));
    }

    /** Whether {@link #openOrCreate} has created it. */
    public boolean isNew() {
        return isNew;
    }

    /** Whether the store has a repository, with any key. */
    public static boolean existsIn(ObjectStore store) {
        return marker(store).isPresent();
    }

    private String keyLine() {
        return "key " + key.fingerprint() + "\n";
    }

    private static Optional<String> marker(ObjectStore store) {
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
        Matcher marker = MARKER.matcher(marker(store).orElse(""));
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

    /**
     * Writes an object beside the series, and deletes it again. The name is fixed, so that no more
     * than one stays for each node.
     */
    public Deletion checkWritable(int node) {
        String name = SERIES + "/probe-" + node;
        store.put(name, new byte[1]);
        return Deletion.attempt(store, name);
    }

    /**
     * Keeps the backups of all series locked for the store's period, if it has one.
     *
     * @param written the series that has a new backup
     * @param onProgress an exception of it ends the call; the next one continues from there
     */
    public void extendLocks(UUID written, Runnable onProgress) {
        store.lockDate()
                .ifPresent(until ->
                        new LockExtension(this, store, key, until, onProgress).run(written));
    }

    public Series series(UUID id) {
        return new Series(this, store, key, id, SERIES + "/" + id);
    }

    public Catalog catalog() {
        return new Catalog(this, store, key, scheduler);
    }

    /** Removes the traces of a series that has no objects left. */
    void remove(Series series) {
        store.deleteDirectory(SERIES + "/" + series.id());
        catalog().unregister(series.id());
        LockExtension.forget(store, series.id());
    }

    @Override
    public void close() {
        store.close();
    }
}
