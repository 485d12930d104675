package io.ashlar.backup;

import io.ashlar.backup.format.ObjectCipher;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.StorageException;

/** Authenticates whole packs. */
public final class Verifier {
    private Verifier() {}

    /** Downloads a pack, and returns whether it is intact. A damaged one is marked for healing. */
    public static boolean verify(Series series, ObjectId pack, int bytes) {
        try {
            byte[] object = series.store().get(series.name(Series.PACKS, pack));
            ObjectCipher cipher = series.cipher(pack);
            int at = 0;
            while (at < object.length) {
                at += cipher.open(object, at, at).encoded().length + ObjectCipher.OVERHEAD_BYTES;
            }
            if (at == bytes) {
                return true;
            }
        } catch (StorageException e) {
            e.rethrowUnlessDataLoss();
        }
        series.markDamaged(pack);
        return false;
    }
}
