package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ManifestCodec;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.legacy.UnclaimedRuns;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The manifests of a series. The repository decides their order: to follow run P, run N must claim
 * every number from P + 1 to N, in ascending order, and a claim is never replaced. So of several
 * writers that know the same newest backup, only one continues the series. Thread-safe.
 */
public final class History {
    private static final byte[] EMPTY = new byte[0];

    /** How many unreadable manifests a listing tries, so that an archived series fails quickly. */
    private static final int HEAD_ATTEMPTS = 4;

    /**
     * @param newest the newest readable manifest
     * @param unreadable why each newer one is not readable
     */
    record Head(
            @Nullable Committed newest,
            NavigableMap<Long, StorageException> unreadable,
            RunListing runs) {}

    private final Series series;
    private final ObjectStore store;
    private final RepositoryKey key;

    History(Series series, RepositoryKey key) {
        this.series = series;
        this.store = series.store();
        this.key = key;
    }

    // ---- writing

    void putPending(ObjectId object, Manifest manifest) {
        store.put(
                series.name(Series.PENDING, object),
                ManifestCodec.seal(key, series.id(), object, manifest));
    }

    /**
     * Makes a manifest visible that the cluster has committed. Repeating this is harmless, and
     * repairs either copy from the other.
     *
     * @throws SeriesTakenException if it is not, and cannot become, the series' newest
     * @throws StorageException about an object, if both copies are lost
     */
    public Committed publish(ObjectId id) {
        series.repository().checkMarker();
        long run = id.run();
        checkIsNewest(RunListing.of(series), run);
        String pendingName = series.name(Series.PENDING, id);
        byte[] pending = intact(pendingName, run);
        byte[] published = intact(series.runName(run, ""), run);
        if (published != null && !ManifestCodec.idOf(published).equals(id)) {
            throw new SeriesTakenException(series.id(), run);
        }
        byte[] object = pending != null ? pending : published;
        if (object == null) {
            if (store.size(series.runName(run, RunListing.CLAIM)).orElse(-1) == 0
                    || claimOf(run).filter(other -> !other.equals(id)).isPresent()) {
                throw new SeriesTakenException(series.id(), run);
            }
            throw StorageException.damaged(
                    "backup " + Backup.id(series.id(), run),
                    "both copies of its manifest are lost");
        }
        Committed committed = open(run, object);
        if (published == null) {
            claim(id, committed.manifest().previousRun());
            if (committed.manifest().packs().containsKey(ObjectId.UNREADABLE)) {
                store.put(series.runName(run, RunListing.DAMAGED), EMPTY);
            }
            store(series.runName(run, ""), object, run);
        } else if (pending == null) {
            store(pendingName, object, run);
        }
        return committed;
    }

    private void checkIsNewest(RunListing runs, long run) {
        Long later = runs.committed().higher(run);
        if (later != null) {
            throw new SeriesTakenException(series.id(), later);
        }
    }

    private void claim(ObjectId id, long previous) {
        abandonBetween(previous, id.run());
        byte[] own = (id + "\n").getBytes(StandardCharsets.US_ASCII);
        // A claim is pruned only after the manifest that it follows, so that one must still exist.
        if (!putOrCompare(series.runName(id.run(), RunListing.CLAIM), own)
                || (previous > 0 && !isPublished(previous))) {
            throw new SeriesTakenException(series.id(), id.run());
        }
    }

    /**
     * Makes sure that no writer ever publishes a run between these two, so that their objects are
     * garbage.
     *
     * @throws SeriesTakenException if one has
     */
    void abandonBetween(long previous, long next) {
        if (previous + 1 >= next) {
            return;
        }
        Set<Long> abandoned = RunListing.of(series).abandoned();
        for (long run = previous + 1; run < next; run++) {
            if (!abandoned.contains(run)
                    && (isPublished(run)
                            || !putOrCompare(series.runName(run, RunListing.CLAIM), EMPTY))) {
                throw new SeriesTakenException(series.id(), run);
            }
        }
    }

    /** Fails before a run uploads anything, if it is known that it cannot be published. */
    void checkIsFree(long previous, long run) {
        checkIsNewest(RunListing.of(series), previous);
        if (store.size(series.runName(run, RunListing.CLAIM)).isPresent() || isPublished(run)) {
            throw new SeriesTakenException(series.id(), run);
        }
    }

    private boolean isPublished(long run) {
        return store.size(series.runName(run, "")).isPresent();
    }

    /**
     * Returns whether the object has these contents now. It checks first and reads back, since some
     * servers ignore the condition of a PUT.
     */
    private boolean putOrCompare(String name, byte[] contents) {
        if (store.size(name).isEmpty()) {
            store.put(name, contents);
        }
        try {
            return Arrays.equals(store.get(name), contents);
        } catch (StorageException e) {
            e.rethrowUnlessAboutObject();
            return false;
        }
    }

    /**
     * Removes a damaged object of that name first. If it cannot be removed, the other copy is kept
     * too.
     */
    private void store(String name, byte[] object, long run) {
        if (store.size(name).isPresent()) {
            byte[] present = intact(name, run);
            if (present != null) {
                if (!Arrays.equals(present, object)) {
                    throw new SeriesTakenException(series.id(), run);
                }
                return;
            }
            if (!series.tryToDelete(name)) {
                return;
            }
        }
        store.put(name, object);
    }

    // ---- reading

    private Committed open(long run, byte[] object) {
        Manifest manifest = ManifestCodec.open(key, series.id(), run, object);
        return new Committed(ManifestCodec.idOf(object), manifest);
    }

    private byte @Nullable [] intact(String name, long run) {
        try {
            byte[] object = store.get(name);
            open(run, object);
            return object;
        } catch (StorageException e) {
            e.rethrowUnlessAboutObject();
            return null;
        }
    }

    /** Empty if it is lost. */
    Optional<Manifest> pending(ObjectId id) {
        return Optional.ofNullable(intact(series.name(Series.PENDING, id), id.run()))
                .map(object -> open(id.run(), object).manifest());
    }

    /** A backup's manifest, from either copy. */
    public Manifest manifest(long run) {
        try {
            return committed(run).manifest();
        } catch (StorageException e) {
            e.rethrowUnlessAboutObject();
            return unclaimedCopy(pendingIds(), run).orElseThrow(() -> e);
        }
    }

    /** From the published copy or else from the pending one that its claim names. */
    Committed committed(long run) {
        try {
            return open(run, store.get(series.runName(run, "")));
        } catch (StorageException e) {
            e.rethrowUnlessAboutObject();
            return claimOf(run)
                    .flatMap(id -> pending(id).map(manifest -> new Committed(id, manifest)))
                    .orElseThrow(() -> e);
        }
    }

    private Optional<ObjectId> claimOf(long run) {
        try {
            byte[] claim = store.get(series.runName(run, RunListing.CLAIM));
            return ObjectId.parse(new String(claim, StandardCharsets.US_ASCII))
                    .filter(id -> id.run() == run);
        } catch (StorageException e) {
            e.rethrowUnlessAboutObject();
            return Optional.empty();
        }
    }

    NavigableSet<ObjectId> pendingIds() {
        NavigableSet<ObjectId> ids = new TreeSet<>();
        series.list(Series.PENDING)
                .forEach(entry ->
                        ObjectId.parse(entry.name())
                                .filter(id -> id.toString().equals(entry.name()))
                                .ifPresent(ids::add));
        return ids;
    }

    /** The second copy of the manifest of a run that has no claim. */
    Optional<Manifest> unclaimedCopy(NavigableSet<ObjectId> pending, long run) {
        return UnclaimedRuns.secondCopy(pending, run)
                .filter(_ -> store.size(series.runName(run, RunListing.CLAIM)).isEmpty())
                .flatMap(this::pending)
                .filter(manifest -> !manifest.isCheckpoint());
    }

    Head head() {
        RunListing runs = RunListing.of(series);
        NavigableMap<Long, StorageException> unreadable = new TreeMap<>();
        for (long run : runs.committed().reversed().stream().limit(HEAD_ATTEMPTS).toList()) {
            try {
                return new Head(committed(run), unreadable, runs);
            } catch (StorageException e) {
                e.rethrowUnlessAboutObject();
                if (!runs.deleted().contains(run)) {
                    unreadable.put(run, e);
                }
            }
        }
        return new Head(null, unreadable, runs);
    }

    /** Whether this run is newer than every readable one. */
    public boolean isUnreadableHead(long run) {
        return head().unreadable().containsKey(run);
    }

    /** The newest manifest that is readable. */
    public Optional<Committed> newest() {
        return Optional.ofNullable(head().newest());
    }
}
