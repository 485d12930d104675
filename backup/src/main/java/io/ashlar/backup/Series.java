package io.ashlar.backup;

import io.ashlar.backup.format.Content;
import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.format.Location;
import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ManifestCodec;
import io.ashlar.backup.format.ObjectCipher;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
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

    // ---- manifests

    void putPending(ObjectId object, Manifest manifest) {
        store.put(name(PENDING, object), ManifestCodec.seal(key, id, object, manifest));
    }

    Manifest pending(ObjectId object) {
        return ManifestCodec.open(key, id, object.run(), store.get(name(PENDING, object)));
    }

    /**
     * Makes a committed manifest visible, and returns it. Repeating this is harmless, and repairs
     * either copy from the other.
     */
    public Manifest publish(ObjectId committed) {
        repository.checkMarker();
        String pendingName = name(PENDING, committed);
        String publishedName = manifestName(committed.run());
        byte[] pending = intactManifest(pendingName, committed.run());
        byte[] published = intactManifest(publishedName, committed.run());
        byte[] intact = pending != null ? pending : published;
        if (intact == null) {
            throw StorageException.damaged(
                    "backup " + Backup.id(id, committed.run()),
                    "both copies of its manifest are lost");
        }
        if (pending == null || published == null) {
            store.put(pending == null ? pendingName : publishedName, intact);
        }
        return ManifestCodec.open(key, id, committed.run(), intact);
    }

    private byte @Nullable [] intactManifest(String name, long run) {
        try {
            byte[] object = store.get(name);
            ManifestCodec.open(key, id, run, object);
            return object;
        } catch (StorageException e) {
            e.rethrowUnlessDataLoss();
            return null;
        }
    }

    String manifestName(long run) {
        return name(MANIFESTS, String.format(Locale.ROOT, "%010d", run));
    }

    /** A published manifest. */
    public Manifest manifest(long run) {
        return ManifestCodec.open(key, id, run, store.get(manifestName(run)));
    }

    /** The retained backups, according to the newest intact manifest. */
    public List<Backup> backups() {
        List<Long> runs =
                list(MANIFESTS).stream()
                        .map(ObjectStore.Entry::name)
                        .filter(name -> name.matches("\\d{10}"))
                        .map(Long::valueOf)
                        .sorted(Comparator.reverseOrder())
                        .toList();
        for (long run : runs) {
            try {
                Manifest newest = manifest(run);
                return newest.catalog().stream()
                        .filter(Manifest.CatalogEntry::isRetained)
                        .map(entry ->
                                new Backup(
                                        id,
                                        entry.run(),
                                        newest.policy(),
                                        entry.millis(),
                                        entry.volumes()))
                        .toList();
            } catch (StorageException e) {
                e.rethrowUnlessDataLoss();
            }
        }
        return List.of();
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
        store.put(name(DAMAGED, pack), "damaged\n".getBytes(StandardCharsets.US_ASCII));
    }

    Set<ObjectId> damagedPacks() {
        Set<ObjectId> packs = new HashSet<>();
        list(DAMAGED).forEach(entry -> ObjectId.parse(entry.name()).ifPresent(packs::add));
        return packs;
    }

    /** Returns and marks those of the packs that are missing, or have another size. */
    Set<ObjectId> checkSizes(Map<ObjectId, Integer> expected) {
        Map<String, Long> listed = new HashMap<>();
        list(PACKS).forEach(entry -> listed.put(entry.name(), entry.bytes()));
        Set<ObjectId> wrong = new HashSet<>();
        expected.forEach((pack, bytes) -> {
            if (listed.getOrDefault(pack.toString(), -1L) != (long) bytes
                    && store.size(name(PACKS, pack)).orElse(-1) != bytes) {
                markDamaged(pack);
                wrong.add(pack);
            }
        });
        return wrong;
    }
}
