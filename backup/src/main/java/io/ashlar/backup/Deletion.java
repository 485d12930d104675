package io.ashlar.backup;

import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;

/** What a store does when it is asked to delete an object. */
public enum Deletion {
    FREED,
    /** A versioned bucket keeps the data until a lifecycle rule removes it. */
    HIDDEN,
    /** The credentials may not delete. */
    DENIED;

    static Deletion attempt(ObjectStore store, String name) {
        try {
            return store.delete(name) ? FREED : HIDDEN;
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.UNDELETABLE) {
                throw e;
            }
            return DENIED;
        }
    }
}
