package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectCipher;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.StorageException;
import java.util.HashSet;
import java.util.Set;

/** Authenticates whole packs. Not thread-safe. */
public final class Verifier {
    private final Series series;
    private final Set<ObjectId> marked;
    private final Set<ObjectId> found = new HashSet<>();

    public Verifier(Series series) {
        this.series = series;
        this.marked = series.damagedPacks();
    }

    /** Downloads a pack, and returns whether it is intact. A damaged one is marked for healing. */
    public boolean verify(ObjectId pack, int bytes) {
        boolean isIntact = authenticates(pack, bytes);
        if (!isIntact) {
            series.markDamaged(pack);
            found.add(pack);
        } else if (marked.contains(pack)) {
            series.unmark(pack);
        }
        return isIntact;
    }

    private boolean authenticates(ObjectId pack, int bytes) {
        try {
            byte[] object = series.store().get(series.name(Series.PACKS, pack));
            ObjectCipher cipher = series.cipher(pack);
            int at = 0;
            while (at < object.length) {
                at += cipher.open(object, at, at).encoded().length + ObjectCipher.OVERHEAD_BYTES;
            }
            return at == bytes;
        } catch (StorageException e) {
            e.rethrowUnlessAboutObject();
            return false;
        }
    }

    /** Verifies the marked packs of a series, which may be back from an archive or a copy. */
    public static void recheck(Series series) {
        Verifier verifier = new Verifier(series);
        Committed newest = series.history().newest().orElse(null);
        if (newest != null) {
            for (var pack : Inventory.of(series, newest.manifest()).packs().entrySet()) {
                if (verifier.marked.contains(pack.getKey())) {
                    verifier.verify(pack.getKey(), pack.getValue());
                }
            }
        }
    }

    /** Reads the manifests again, and checks that no pack has been lost meanwhile. */
    public Inventory finish(Manifest newest) {
        return Inventory.of(series, newest).checked(found);
    }
}
