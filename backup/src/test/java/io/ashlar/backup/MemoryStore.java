package io.ashlar.backup;

import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A store in memory that can fail at any call. It refuses to change an object. */
final class MemoryStore implements ObjectStore {
    final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    final AtomicInteger calls = new AtomicInteger();

    /** From this call on, every one fails. */
    volatile int crashAt = Integer.MAX_VALUE;

    /** Whether the call at {@link #crashAt} takes effect before it fails. */
    volatile boolean crashesAfterEffect;

    volatile boolean listsNothing;

    /** Null without Object Lock. */
    volatile Instant lockDate;

    /** Until when extensions have locked each object. */
    final Map<String, Instant> locks = new HashMap<>();

    int extensions;
    String lockScope = "";

    MemoryStore copy() {
        MemoryStore copy = new MemoryStore();
        copy.objects.putAll(objects);
        return copy;
    }

    /** Without claims and marks. */
    List<String> names(String directory) {
        return objects.keySet().stream()
                .filter(name -> name.contains("/" + directory + "/") && !name.contains("."))
                .toList();
    }

    void flipBit(String name, int offset) {
        byte[] damaged = objects.get(name).clone();
        damaged[offset] ^= 1;
        objects.put(name, damaged);
    }

    private <T> T call(Supplier<T> effect) {
        int call = calls.getAndIncrement();
        if (call < crashAt) {
            return effect.get();
        }
        if (call == crashAt && crashesAfterEffect) {
            effect.get();
        }
        throw StorageException.unavailable("crashed", "restart");
    }

    @Override
    public boolean put(String name, byte[] data, int length) {
        byte[] copy = Arrays.copyOf(data, length);
        byte[] former = call(() -> objects.putIfAbsent(name, copy));
        if (former != null && name.contains("/packs/")) {
            throw new AssertionError(name + " was written twice");
        }
        return former == null;
    }

    @Override
    public byte[] get(String name) {
        byte[] object = call(() -> objects.get(name));
        if (object == null) {
            throw StorageException.missing(name);
        }
        return object;
    }

    @Override
    public byte[] get(String name, long offset, int length) {
        byte[] object = get(name);
        if (offset + length > object.length) {
            throw StorageException.damaged(name, "it is truncated");
        }
        return Arrays.copyOfRange(object, (int) offset, (int) offset + length);
    }

    @Override
    public OptionalLong size(String name) {
        byte[] object = call(() -> objects.get(name));
        return object == null ? OptionalLong.empty() : OptionalLong.of(object.length);
    }

    @Override
    public List<Entry> list(String directory) {
        return call(() ->
                objects.entrySet().stream()
                        .filter(object ->
                                !listsNothing && object.getKey().startsWith(directory + "/"))
                        .map(object -> {
                            String[] rest =
                                    object.getKey().substring(directory.length() + 1).split("/", 2);
                            return new Entry(
                                    rest[0], rest.length == 1 ? object.getValue().length : 0);
                        })
                        .distinct()
                        .toList());
    }

    @Override
    public boolean delete(String name) {
        call(() -> objects.remove(name));
        return true;
    }

    @Override
    public Optional<Instant> lockDate() {
        return Optional.ofNullable(lockDate);
    }

    @Override
    public String lockScope() {
        return lockScope;
    }

    @Override
    public void extendLocks(Collection<String> names, Instant until, Runnable onProgress) {
        for (String name : names) {
            if (call(() -> objects.containsKey(name))) {
                locks.put(name, until);
                extensions++;
                onProgress.run();
            }
        }
    }

    @Override
    public void close() {}
}
