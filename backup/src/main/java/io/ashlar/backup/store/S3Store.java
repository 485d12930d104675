package io.ashlar.backup.store;

import java.io.ByteArrayInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectLockMode;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Objects under a prefix of an S3 bucket. Each is small enough for a single PUT. */
final class S3Store implements ObjectStore {
    /** Socket timeouts do not cover a blocked write, so an upload must reach this rate. */
    private static final int UPLOAD_BYTES_PER_SECOND_MIN = 16 << 10;

    private static final int UPLOAD_SECONDS_MIN = 90;

    private static final Set<String> ARCHIVE_CLASSES = Set.of("GLACIER", "DEEP_ARCHIVE");
    private static final int CONFLICT_ATTEMPTS = 5;

    /** The digest's intrinsic has no safepoint, so a whole pack at once would stall the node. */
    private static final int DIGEST_BYTES = 64 << 10;

    private final S3Bucket bucket;
    private final @Nullable ObjectLocks locks;

    /** Cleared if the server answers that it has no conditional writes. */
    private volatile boolean isConditional = true;

    /**
     * @param lockSeconds 0 without Object Lock
     */
    S3Store(S3Bucket bucket, long lockSeconds) {
        this.bucket = bucket;
        locks = lockSeconds == 0 ? null : new ObjectLocks(bucket, lockSeconds);
    }

    @Override
    public boolean put(String name, byte[] data, int length) {
        String md5 = md5(data, length);
        return bucket.call("write", name, () -> putIfAbsent(name, data, length, md5));
    }

    private boolean putIfAbsent(String name, byte[] data, int length, String md5) {
        for (int attempt = 1; ; attempt++) {
            boolean hasCondition = isConditional;
            if (!hasCondition && size(name).isPresent()) {
                return false;
            }
            try {
                upload(name, data, length, md5, hasCondition);
                return true;
            } catch (S3Exception e) {
                // The SDK drops the body, and so the code, of a response that precedes the upload.
                if (e.statusCode() == 412) {
                    return false;
                } else if (hasCondition && e.statusCode() == 501) {
                    isConditional = false;
                } else if (e.statusCode() != 409 || attempt == CONFLICT_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private void upload(String name, byte[] data, int length, String md5, boolean hasCondition) {
        Duration timeout =
                Duration.ofSeconds(UPLOAD_SECONDS_MIN + length / UPLOAD_BYTES_PER_SECOND_MIN);
        Instant until = locks == null ? null : locks.untilOfNewObject();
        RequestBody body =
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(data, 0, length),
                        length,
                        "application/octet-stream");
        bucket.client()
                .putObject(
                        request ->
                                request.bucket(bucket.name())
                                        .key(bucket.prefix() + name)
                                        .contentMD5(md5)
                                        .objectLockMode(
                                                until == null ? null : ObjectLockMode.COMPLIANCE)
                                        .objectLockRetainUntilDate(until)
                                        .ifNoneMatch(hasCondition ? "*" : null)
                                        .overrideConfiguration(
                                                o -> o.apiCallAttemptTimeout(timeout)),
                        body);
    }

    static String md5(byte[] data, int length) {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            for (int at = 0; at < length; at += DIGEST_BYTES) {
                digest.update(data, at, Math.min(DIGEST_BYTES, length - at));
            }
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public byte[] get(String name) {
        return bucket.get(name, null);
    }

    @Override
    public byte[] get(String name, long offset, int length) {
        return bucket.get(name, null, offset, length);
    }

    /** A 404 to a HEAD request has no error code, so a GET confirms it. */
    @Override
    public OptionalLong size(String name) {
        var head = HeadObjectRequest.builder().bucket(bucket.name()).key(bucket.prefix() + name);
        try {
            Optional<Long> bytes =
                    bucket.find(
                            "read",
                            name,
                            () -> bucket.client().headObject(head.build()).contentLength());
            return OptionalLong.of(bytes.orElseGet(() -> (long) get(name).length));
        } catch (StorageException e) {
            if (e.kind() == StorageException.Kind.MISSING) {
                return OptionalLong.empty();
            }
            throw e;
        }
    }

    @Override
    public List<Entry> list(String directory) {
        return bucket.call("list", directory, () -> children(directory + "/"));
    }

    private List<Entry> children(String start) {
        int skipped = (bucket.prefix() + start).length();
        var request = bucket.listing(start).delimiter("/").build();
        List<Entry> entries = new ArrayList<>();
        for (ListObjectsV2Response page : bucket.client().listObjectsV2Paginator(request)) {
            for (var object : page.contents()) {
                boolean isArchived =
                        ARCHIVE_CLASSES.contains(String.valueOf(object.storageClassAsString()));
                entries.add(new Entry(object.key().substring(skipped), object.size(), isArchived));
            }
            for (var child : page.commonPrefixes()) {
                entries.add(new Entry(child.prefix().substring(skipped).replace("/", ""), 0));
            }
        }
        return entries;
    }

    /** Leaves versions alone: they may be what protects the backups from a mistake or an attack. */
    @Override
    public boolean delete(String name) {
        var request =
                DeleteObjectRequest.builder().bucket(bucket.name()).key(bucket.prefix() + name);
        try {
            var response =
                    bucket.call(
                            "delete", name, () -> bucket.client().deleteObject(request.build()));
            return !Boolean.TRUE.equals(response.deleteMarker());
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.MISSING) { // S3 itself answers 204
                throw e;
            }
            return true;
        }
    }

    @Override
    public void close() {
        bucket.client().close();
    }

    @Override
    public void checkLocks() {
        if (locks != null) {
            locks.checkEnforced();
        }
    }

    @Override
    public Optional<Instant> lockDate() {
        return Optional.ofNullable(locks).map(ObjectLocks::untilOfExtension);
    }

    @Override
    public String lockScope() {
        return locks == null ? "" : locks.scope();
    }

    @Override
    public void extendLocks(Collection<String> names, Instant until, Runnable onProgress) {
        if (locks != null) {
            locks.extend(names, until, onProgress);
        }
    }
}
