package io.ashlar.backup.store;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Objects by name, with {@code /} between a name's parts. Calls block, and throw {@link
 * StorageException}. Thread-safe.
 */
public interface ObjectStore extends AutoCloseable {
    /** The object that identifies a repository. */
    String MARKER = "ashlar-repository";

    /**
     * An object or, with a size of 0, a directory.
     *
     * @param name relative to the listed directory
     * @param isArchived whether it is in a storage class that cannot be read directly
     */
    record Entry(String name, long bytes, boolean isArchived) {
        public Entry(String name, long bytes) {
            this(name, bytes, false);
        }
    }

    /**
     * Stores the first {@code length} bytes durably. The object appears whole or not at all.
     *
     * @return false if the name exists, perhaps from a repetition of this call; it is not replaced
     */
    boolean put(String name, byte[] data, int length);

    default boolean put(String name, byte[] data) {
        return put(name, data, data.length);
    }

    byte[] get(String name);

    /** Returns exactly this range; an object that is too short is damaged. */
    byte[] get(String name, long offset, int length);

    /** Empty if the object does not exist. */
    OptionalLong size(String name);

    /** The direct children of a directory. A listing may be incomplete, so it proves no absence. */
    List<Entry> list(String directory);

    /**
     * Succeeds if the object does not exist.
     *
     * @return false if the store keeps the object's data as a hidden version
     */
    boolean delete(String name);

    /** Removes a directory that holds only empty directories, if the store has directories. */
    default void deleteDirectory(String directory) {}

    /**
     * Throws unless the store enforces and extends the object locks that it was opened with, if
     * any.
     */
    default void checkLocks() {}

    /** Until when objects must be locked now, to last for the store's period; empty without one. */
    default Optional<Instant> lockDate() {
        return Optional.empty();
    }

    /** Differs between a store and a copy of it, whose objects do not have its locks. */
    default String lockScope() {
        return "";
    }

    /**
     * Extends the locks of those of the objects that exist or have existed. Its requests grow with
     * the range that the names cover in each directory.
     *
     * @param onProgress an exception of it ends the call
     */
    default void extendLocks(Collection<String> names, Instant until, Runnable onProgress) {}

    @Override
    void close();
}
