package io.ashlar.backup.store;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/**
 * A versioned repository, read-only, with the objects that had been written by a given time.
 * Objects are written once, so the oldest version of each is the cluster's; later versions and
 * deletions are ignored.
 */
final class S3History implements ObjectStore {
    private static final int CACHED_MAX = 4096;

    private final S3Bucket bucket;
    private final Instant time;
    private final Map<String, ObjectVersion> cached = new ConcurrentHashMap<>();

    S3History(S3Bucket bucket, Instant time) {
        this.bucket = bucket;
        this.time = time;
    }

    @Override
    public byte[] get(String name) {
        return bucket.get(name, existing(name).versionId());
    }

    @Override
    public byte[] get(String name, long offset, int length) {
        return bucket.get(name, existing(name).versionId(), offset, length);
    }

    @Override
    public OptionalLong size(String name) {
        return find(name)
                .map(version -> OptionalLong.of(version.size()))
                .orElse(OptionalLong.empty());
    }

    private ObjectVersion existing(String name) {
        return find(name).orElseThrow(() -> StorageException.missing(name));
    }

    private Optional<ObjectVersion> find(String name) {
        ObjectVersion version = cached.get(name);
        if (version == null) {
            version = oldest(name, _ -> {}).get(bucket.prefix() + name);
            if (cached.size() >= CACHED_MAX) {
                cached.clear();
            }
            if (version != null) {
                cached.put(name, version);
            }
        }
        return Optional.ofNullable(version);
    }

    @Override
    public List<Entry> list(String directory) {
        int start = (bucket.prefix() + directory + "/").length();
        Set<Entry> entries = new LinkedHashSet<>();
        oldest(
                        directory + "/",
                        child -> entries.add(new Entry(child.substring(start).replace("/", ""), 0)))
                .forEach((key, version) ->
                        entries.add(new Entry(key.substring(start), version.size())));
        return List.copyOf(entries);
    }

    private Map<String, ObjectVersion> oldest(String start, Consumer<String> directories) {
        Map<String, ObjectVersion> oldest = new LinkedHashMap<>();
        bucket.listVersions(
                start,
                "/",
                page -> {
                    page.versions().stream()
                            .filter(version -> !version.lastModified().isAfter(time))
                            .forEach(version -> oldest.put(version.key(), version));
                    page.commonPrefixes().forEach(child -> directories.accept(child.prefix()));
                });
        return oldest;
    }

    @Override
    public boolean put(String name, byte[] data, int length) {
        throw readOnly();
    }

    @Override
    public boolean delete(String name) {
        throw readOnly();
    }

    private StorageException readOnly() {
        return new StorageException(
                StorageException.Kind.UNDELETABLE,
                bucket.url()
                        + " is read as of "
                        + time
                        + ", and cannot be changed; use another repository for new backups");
    }

    @Override
    public void close() {
        bucket.client().close();
    }
}
