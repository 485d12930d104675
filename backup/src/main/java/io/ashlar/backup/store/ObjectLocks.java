package io.ashlar.backup.store;

import io.ashlar.common.Scheduler;
import io.ashlar.common.crypt.Nonces;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.ObjectLockMode;
import software.amazon.awssdk.services.s3.model.ObjectLockRetentionMode;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * S3 Object Lock in compliance mode for a whole repository. Dates are rounded up to a quarter of
 * the period, so each object is extended four times in a period, however often backups run.
 * Thread-safe.
 */
final class ObjectLocks {
    private static final int STEPS = 4;
    private static final int THREADS = 8;
    private static final int SAMPLES = 8;
    private static final String PROBE = "lock-probe";

    /** The server's time, since a wrong local clock could lock objects for years. */
    private record Reading(Instant time, long nanos) {}

    private final S3Bucket bucket;
    private final long seconds;
    private final long stepSeconds;
    private volatile @Nullable Reading reading;

    ObjectLocks(S3Bucket bucket, long seconds) {
        this.bucket = bucket;
        this.seconds = seconds;
        stepSeconds = Math.max(1, seconds / STEPS);
    }

    /** Half a step later, in case an extension lists the repository during the upload. */
    Instant untilOfNewObject() {
        return until(stepSeconds / 2);
    }

    private Instant until(long extraSeconds) {
        return Instant.ofEpochSecond(
                Math.ceilDiv(now().getEpochSecond() + 1 + seconds + extraSeconds, stepSeconds)
                        * stepSeconds);
    }

    private Instant now() {
        Reading known = reading;
        if (known == null) {
            String date =
                    bucket.call(
                                    "list",
                                    "objects",
                                    () ->
                                            bucket.client()
                                                    .listObjectsV2(request ->
                                                            request.bucket(bucket.name())
                                                                    .prefix(bucket.prefix())
                                                                    .maxKeys(1)))
                            .sdkHttpResponse()
                            .firstMatchingHeader("Date")
                            .orElse("");
            try {
                known =
                        new Reading(
                                DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from),
                                Scheduler.SYSTEM.nanos());
            } catch (DateTimeParseException _) {
                throw StorageException.unavailable(
                        bucket.url() + " sends no valid Date header",
                        "use a server or proxy that does");
            }
            reading = known;
        }
        return known.time().plusNanos(Scheduler.SYSTEM.nanos() - known.nanos());
    }

    /**
     * Throws unless the server refuses to delete a locked version. Some servers accept locks, and
     * ignore them.
     */
    void checkEnforced() {
        Instant until = now().plusSeconds(60);
        String key = bucket.prefix() + PROBE;
        boolean isEnforced =
                bucket.call(
                        "lock",
                        PROBE,
                        () -> {
                            String version;
                            try {
                                version =
                                        bucket.client()
                                                .putObject(
                                                        request ->
                                                                request.bucket(bucket.name())
                                                                        .key(key)
                                                                        .contentMD5(
                                                                                S3Store.md5(
                                                                                        new byte[1],
                                                                                        1))
                                                                        .objectLockMode(
                                                                                ObjectLockMode
                                                                                        .COMPLIANCE)
                                                                        .objectLockRetainUntilDate(
                                                                                until),
                                                        RequestBody.fromBytes(new byte[1]))
                                                .versionId();
                            } catch (S3Exception e) {
                                if (e.statusCode() == 400 || e.statusCode() == 501) {
                                    return false;
                                }
                                throw e;
                            }
                            try {
                                bucket.client()
                                        .deleteObject(request ->
                                                request.bucket(bucket.name())
                                                        .key(key)
                                                        .versionId(version));
                                return false;
                            } catch (S3Exception e) {
                                if (e.statusCode() >= 500) {
                                    throw e;
                                }
                                return version != null;
                            }
                        });
        if (!isEnforced) {
            throw StorageException.invalid(
                    bucket.url() + " does not enforce Object Lock",
                    "use a bucket that was created with it, on a server that supports it");
        }
    }

    /**
     * Extends the retention of all current objects. The marker object is updated last, so its
     * retention date shows whether the previous pass completed.
     */
    void extend(Runnable onProgress) {
        Instant until = until(0);
        List<ObjectVersion> versions = originals();
        Map<Boolean, List<ObjectVersion>> isMarker =
                versions.stream()
                        .collect(
                                Collectors.partitioningBy(version ->
                                        version.key()
                                                .equals(bucket.prefix() + ObjectStore.MARKER)));
        List<ObjectVersion> markers = isMarker.getOrDefault(true, List.of());
        // An attacker could extend the marker alone, so a sample is checked too.
        Stream<ObjectVersion> sample =
                versions.isEmpty()
                        ? Stream.empty()
                        : Stream.generate(() -> versions.get(randomIndex(versions.size())))
                                .limit(SAMPLES);
        if (Stream.concat(markers.stream(), sample).allMatch(version -> isLocked(version, until))) {
            return;
        }
        isMarker.getOrDefault(false, List.of()).stream()
                .gather(Gatherers.mapConcurrent(THREADS, version -> extend(version, until)))
                .forEach(_ -> onProgress.run());
        markers.forEach(marker -> extend(marker, until));
    }

    /**
     * The oldest version of each object that exists. Objects are written once, so later ones are
     * not the cluster's.
     */
    private List<ObjectVersion> originals() {
        Map<String, ObjectVersion> oldest = new LinkedHashMap<>();
        bucket.listVersions(
                "",
                null,
                page ->
                        page.versions()
                                .forEach(version -> {
                                    if (Boolean.TRUE.equals(version.isLatest())
                                            || oldest.containsKey(version.key())) {
                                        oldest.put(
                                                version.key(),
                                                ObjectVersion.builder()
                                                        .key(version.key())
                                                        .versionId(version.versionId())
                                                        .build());
                                    }
                                }));
        oldest.remove(bucket.prefix() + PROBE);
        return List.copyOf(oldest.values());
    }

    private boolean extend(ObjectVersion version, Instant until) {
        return bucket.call(
                "extend the lock of",
                version.key(),
                () -> {
                    try {
                        bucket.client()
                                .putObjectRetention(request ->
                                        request.bucket(bucket.name())
                                                .key(version.key())
                                                .versionId(version.versionId())
                                                .retention(retention ->
                                                        retention
                                                                .mode(
                                                                        ObjectLockRetentionMode
                                                                                .COMPLIANCE)
                                                                .retainUntilDate(until)));
                    } catch (S3Exception e) {
                        // A server refuses to shorten a longer lock.
                        if (e.statusCode() != 404 && !isLocked(version, until)) {
                            throw e;
                        }
                    }
                    return true;
                });
    }

    private boolean isLocked(ObjectVersion version, Instant until) {
        return bucket.call(
                "read the lock of",
                version.key(),
                () -> {
                    try {
                        var retention =
                                bucket.client()
                                        .getObjectRetention(request ->
                                                request.bucket(bucket.name())
                                                        .key(version.key())
                                                        .versionId(version.versionId()))
                                        .retention();
                        return retention != null
                                && retention.mode() == ObjectLockRetentionMode.COMPLIANCE
                                && !retention.retainUntilDate().isBefore(until);
                    } catch (S3Exception e) {
                        if (e.statusCode() == 404) {
                            return false;
                        }
                        throw e;
                    }
                });
    }

    private static int randomIndex(int size) {
        return Math.floorMod(ByteBuffer.wrap(Nonces.system().next(Integer.BYTES)).getInt(), size);
    }
}
