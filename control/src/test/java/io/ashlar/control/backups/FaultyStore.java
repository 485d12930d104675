package io.ashlar.control.backups;

import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** A repository in memory that fails, loses, delays and archives objects as a test tells it to. */
final class FaultyStore {
    final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    final Set<String> archived = ConcurrentHashMap.newKeySet();

    /** Objects that exist, and that no listing shows yet. */
    final Set<String> unlisted = ConcurrentHashMap.newKeySet();

    /** Requests that have failed for their clients, and will take effect. */
    final List<Runnable> delayed = new ArrayList<>();

    /** Every request for a name with this prefix is denied. */
    String deniedPrefix = "-";

    long capacity = Long.MAX_VALUE;
    boolean deniesDeletion;
    boolean delaysListings;
    boolean deniesExtensions;

    /** What becomes of the request at which a client fails. */
    enum Effect {
        NONE,
        APPLIED,
        DELAYED
    }

    /** Ends a task as the end of its process would: nothing handles it. */
    static final class Crash extends Error {}

    long usedBytes() {
        return objects.values().stream().mapToLong(object -> object.length).sum();
    }

    List<String> names(String regex) {
        return objects.keySet().stream().filter(Pattern.compile(regex).asPredicate()).toList();
    }

    void corrupt(String name) {
        byte[] object = objects.get(name).clone();
        if (object.length > 0) {
            object[object.length / 2]++;
        }
        objects.put(name, object);
    }

    /** Applies the delayed requests, and completes the listings. */
    void catchUp() {
        delayed.forEach(Runnable::run);
        delayed.clear();
        unlisted.clear();
        delaysListings = false;
    }

    /** The connection of one cluster. */
    final class Client implements ObjectStore {
        final AtomicInteger requests = new AtomicInteger();
        final Set<String> read = ConcurrentHashMap.newKeySet();
        private int failAt = Integer.MAX_VALUE;
        private Effect effect = Effect.NONE;
        private boolean crashes;
        private int pauseAt = -1;
        private Runnable duringPause;

        /** All requests after that many fail; with a crash, the worker cannot report it. */
        void failAfter(int count, Effect ofFirst, boolean isCrash) {
            failAt = requests.get() + count;
            effect = ofFirst;
            crashes = isCrash;
        }

        void pauseAfter(int count, Runnable meanwhile) {
            pauseAt = requests.get() + count;
            duringPause = meanwhile;
        }

        void heal() {
            failAt = Integer.MAX_VALUE;
            pauseAt = -1;
        }

        private <T> T request(String name, boolean isChange, Supplier<T> action) {
            int number = requests.getAndIncrement();
            if (number == pauseAt) {
                duringPause.run();
            }
            if (name.startsWith(deniedPrefix)) {
                throw StorageException.unavailable("access is denied", "allow it");
            }
            if (number < failAt) {
                return action.get();
            }
            if (number == failAt && isChange && effect == Effect.APPLIED) {
                action.get();
            } else if (number == failAt && isChange && effect == Effect.DELAYED) {
                delayed.add(() -> {
                    try {
                        action.get();
                    } catch (StorageException _) {
                        // Nobody waits for the response.
                    }
                });
            }
            if (crashes) {
                throw new Crash();
            }
            throw StorageException.unavailable("it is unreachable", "wait");
        }

        @Override
        public boolean put(String name, byte[] data, int length) {
            byte[] copy = Arrays.copyOf(data, length);
            return request(
                    name,
                    true,
                    () -> {
                        if (capacity < Long.MAX_VALUE && usedBytes() + length >= capacity) {
                            throw StorageException.unavailable("it is full", "free some space");
                        }
                        boolean isNew = objects.putIfAbsent(name, copy) == null;
                        if (isNew && delaysListings) {
                            unlisted.add(name);
                        }
                        return isNew;
                    });
        }

        @Override
        public byte[] get(String name) {
            read.add(name);
            byte[] object = request(name, false, () -> objects.get(name));
            if (object == null) {
                throw StorageException.missing(name);
            }
            if (archived.contains(name)) {
                throw new StorageException(
                        StorageException.Kind.UNREADABLE, name + " is archived; restore it");
            }
            return object;
        }

        @Override
        public byte[] get(String name, long offset, int length) {
            return Arrays.copyOfRange(get(name), (int) offset, (int) offset + length);
        }

        @Override
        public OptionalLong size(String name) {
            byte[] object = request(name, false, () -> objects.get(name));
            return object == null ? OptionalLong.empty() : OptionalLong.of(object.length);
        }

        @Override
        public List<Entry> list(String directory) {
            return request(
                    directory,
                    false,
                    () ->
                            objects.subMap(directory + "/", directory + "0").entrySet().stream()
                                    .filter(object -> !unlisted.contains(object.getKey()))
                                    .map(object -> {
                                        String[] rest =
                                                object.getKey()
                                                        .substring(directory.length() + 1)
                                                        .split("/", 2);
                                        return rest.length > 1
                                                ? new Entry(rest[0], 0)
                                                : new Entry(
                                                        rest[0],
                                                        object.getValue().length,
                                                        archived.contains(object.getKey()));
                                    })
                                    .distinct()
                                    .toList());
        }

        @Override
        public boolean delete(String name) {
            if (deniesDeletion) {
                throw new StorageException(
                        StorageException.Kind.UNDELETABLE, "access is denied; allow it");
            }
            request(
                    name,
                    true,
                    () -> {
                        archived.remove(name);
                        return objects.remove(name);
                    });
            return true;
        }

        @Override
        public Optional<Instant> lockDate() {
            return deniesExtensions ? Optional.of(Instant.EPOCH) : Optional.empty();
        }

        @Override
        public void extendLocks(Collection<String> names, Instant until, Runnable onProgress) {
            throw StorageException.unavailable("access is denied", "allow it");
        }

        @Override
        public void close() {}
    }
}
