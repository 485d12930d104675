package io.ashlar.backup;

import io.ashlar.backup.format.Content;
import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.format.Location;
import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectCipher;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The objects of one policy's backups. Series share nothing. Thread-safe. */
public final class Series {
    static final String PACKS = "packs";
    static final String PENDING = "pending";
    static final String MANIFESTS = "manifests";
    static final String DAMAGED = "damaged";
    static final String PINS = "pins";

    /** A damage mark that a verification may remove. Listings identify it by its size. */
    private static final byte[] UNREADABLE = "unreadable\n".getBytes(StandardCharsets.US_ASCII);

    /** The mark of a pack that authenticates, and differs from the snapshot. */
    private static final byte[] WRONG = "damaged\n".getBytes(StandardCharsets.US_ASCII);

    private final Repository repository;
    private final ObjectStore store;
    private final RepositoryKey key;
    private final UUID id;
    private final String root;

    Series(Repository repository, ObjectStore store, RepositoryKey key, UUID id, String root) {
        this.repository = repository;
        this.store = store;
        this.key = key;
        this.id = id;
        this.root = root;
    }

    public UUID id() {
        return id;
    }

    Repository repository() {
        return repository;
    }

    ObjectStore store() {
        return store;
    }

    String name(String directory, Object object) {
        return root + "/" + directory + "/" + object;
    }

    List<ObjectStore.Entry> list(String directory) {
        return store.list(root + "/" + directory);
    }

    ObjectCipher cipher(ObjectId object) {
        return new ObjectCipher(key, id, object);
    }

    public Pins pins() {
        return new Pins(this);
    }

    public History history() {
        return new History(this, key);
    }

    /** The name of a run's manifest or, with a suffix of {@link RunListing}, of a fact about it. */
    String runName(long run, String suffix) {
        return name(MANIFESTS, String.format(Locale.ROOT, "%010d%s", run, suffix));
    }

    /** Returns false if the credentials may not delete. */
    boolean tryToDelete(String name) {
        return Deletion.attempt(store, name) != Deletion.DENIED;
    }

    // ---- packs

    byte[] read(Location location, Content.Kind kind, long index) {
        byte[] record =
                store.get(name(PACKS, location.pack()), location.offset(), location.length());
        return cipher(location.pack()).open(record, 0, location.offset()).expand(kind, index);
    }

    IndexPage page(long index, Manifest.Page page) {
        return IndexPage.decode(read(page.location(), Content.Kind.PAGE, index));
    }

    /** Records that the next run must not reference this pack. */
    void markDamaged(ObjectId pack) {
        store.put(name(DAMAGED, pack), UNREADABLE);
    }

    /** Like {@link #markDamaged}, but no verification removes the mark. */
    void markWrong(ObjectId pack) {
        if (!store.put(name(DAMAGED, pack), WRONG) && tryToDelete(name(DAMAGED, pack))) {
            store.put(name(DAMAGED, pack), WRONG);
        }
    }

    /** For a pack that has been authenticated, such as one that is back from an archive. */
    void unmark(ObjectId pack) {
        if (store.size(name(DAMAGED, pack)).orElse(-1) == UNREADABLE.length) {
            tryToDelete(name(DAMAGED, pack));
        }
    }

    Set<ObjectId> damagedPacks() {
        Set<ObjectId> packs = new HashSet<>(Set.of(ObjectId.UNREADABLE));
        list(DAMAGED).forEach(entry -> ObjectId.parse(entry.name()).ifPresent(packs::add));
        return packs;
    }

    /** Marks the packs that are missing, archived or have another size. Returns all marked ones. */
    Set<ObjectId> checkPacks(Map<ObjectId, Integer> sizes) {
        Set<ObjectId> damaged = damagedPacks();
        Map<String, ObjectStore.Entry> listed = new HashMap<>();
        list(PACKS).forEach(entry -> listed.put(entry.name(), entry));
        sizes.forEach((pack, bytes) -> {
            if (!damaged.contains(pack) && !isPresent(pack, bytes, listed.get(pack.toString()))) {
                markDamaged(pack);
                damaged.add(pack);
            }
        });
        return damaged;
    }

    private boolean isPresent(ObjectId pack, int bytes, ObjectStore.@Nullable Entry listed) {
        if (listed == null || listed.bytes() != bytes) {
            return store.size(name(PACKS, pack)).orElse(-1) == bytes;
        }
        try {
            // An object that is restored from an archive keeps its storage class.
            return !listed.isArchived() || store.get(name(PACKS, pack), 0, 1).length == 1;
        } catch (StorageException e) {
            e.rethrowUnlessAboutObject();
            return false;
        }
    }
}
