package io.ashlar.backup.store;

import java.io.ByteArrayInputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Objects under a prefix of an S3 bucket. Each is small enough for a single PUT. */
final class S3Store implements ObjectStore {
    /** Socket timeouts do not cover a blocked write, so an upload must reach this rate. */
    private static final int UPLOAD_BYTES_PER_SECOND_MIN = 16 << 10;

    private static final int UPLOAD_SECONDS_MIN = 90;

    private static final Set<String> ARCHIVE_CLASSES = Set.of("GLACIER", "DEEP_ARCHIVE");
    private static final Set<String> UNDELETABLE_CODES =
            Set.of("AccessDenied", "MethodNotAllowed", "ObjectLocked");
    private static final int CONFLICT_ATTEMPTS = 5;

    /** The digest's intrinsic has no safepoint, so a whole pack at once would stall the node. */
    private static final int DIGEST_BYTES = 64 << 10;

    private final S3Client client;
    private final String bucket;
    private final String prefix;
    private final String url;

    /** Cleared if the server answers that it has no conditional writes. */
    private volatile boolean isConditional = true;

    S3Store(S3Client client, String bucket, String prefix, String url) {
        this.client = client;
        this.bucket = bucket;
        this.prefix = prefix;
        this.url = url;
    }

    @Override
    public boolean put(String name, byte[] data, int length) {
        String md5 = md5(data, length);
        return call(
                "write",
                name,
                () -> {
                    for (int attempt = 1; ; attempt++) {
                        boolean hasCondition = isConditional;
                        if (!hasCondition && size(name).isPresent()) {
                            return false;
                        }
                        try {
                            upload(name, data, length, md5, hasCondition);
                            return true;
                        } catch (S3Exception e) {
                            if (e.statusCode() == 412) {
                                return false;
                            } else if (hasCondition && code(e).equals("NotImplemented")) {
                                isConditional = false;
                            } else if (!code(e).equals("ConditionalRequestConflict")
                                    || attempt == CONFLICT_ATTEMPTS) {
                                throw e;
                            }
                        }
                    }
                });
    }

    private void upload(String name, byte[] data, int length, String md5, boolean hasCondition) {
        Duration timeout =
                Duration.ofSeconds(UPLOAD_SECONDS_MIN + length / UPLOAD_BYTES_PER_SECOND_MIN);
        RequestBody body =
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(data, 0, length),
                        length,
                        "application/octet-stream");
        client.putObject(
                request ->
                        request.bucket(bucket)
                                .key(prefix + name)
                                .contentMD5(md5)
                                .ifNoneMatch(hasCondition ? "*" : null)
                                .overrideConfiguration(o -> o.apiCallAttemptTimeout(timeout)),
                body);
    }

    private static String md5(byte[] data, int length) {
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
        return download(name, null);
    }

    @Override
    public byte[] get(String name, long offset, int length) {
        byte[] data = download(name, "bytes=" + offset + "-" + (offset + length - 1));
        if (data.length > length) {
            throw StorageException.unavailable(
                    url + " ignores the range of a GET request",
                    "use a server or proxy that supports it");
        }
        if (data.length < length) {
            throw StorageException.damaged(name, "it is truncated");
        }
        return data;
    }

    private byte[] download(String name, @Nullable String range) {
        return call(
                "read",
                name,
                () ->
                        client.getObjectAsBytes(request ->
                                        request.bucket(bucket).key(prefix + name).range(range))
                                .asByteArrayUnsafe());
    }

    /** A 404 to a HEAD request has no error code, so a GET confirms it. */
    @Override
    public OptionalLong size(String name) {
        try {
            return OptionalLong.of(
                    call(
                            "read",
                            name,
                            () -> {
                                try {
                                    Long bytes =
                                            client.headObject(request ->
                                                            request.bucket(bucket)
                                                                    .key(prefix + name))
                                                    .contentLength();
                                    if (bytes != null) {
                                        return bytes;
                                    }
                                } catch (S3Exception e) {
                                    if (e.statusCode() != 404) {
                                        throw e;
                                    }
                                }
                                return (long) get(name).length;
                            }));
        } catch (StorageException e) {
            if (e.kind() == StorageException.Kind.MISSING) {
                return OptionalLong.empty();
            }
            throw e;
        }
    }

    @Override
    public List<Entry> list(String directory) {
        String start = prefix + directory + "/";
        return call(
                "list",
                directory,
                () -> {
                    List<Entry> entries = new ArrayList<>();
                    for (ListObjectsV2Response page :
                            client.listObjectsV2Paginator(request ->
                                    request.bucket(bucket).prefix(start).delimiter("/"))) {
                        page.contents()
                                .forEach(object ->
                                        entries.add(
                                                new Entry(
                                                        object.key().substring(start.length()),
                                                        object.size(),
                                                        ARCHIVE_CLASSES.contains(
                                                                String.valueOf(
                                                                        object
                                                                                .storageClassAsString())))));
                        page.commonPrefixes()
                                .forEach(child ->
                                        entries.add(
                                                new Entry(
                                                        child.prefix()
                                                                .substring(start.length())
                                                                .replace("/", ""),
                                                        0)));
                    }
                    return entries;
                });
    }

    @Override
    public void delete(String name) {
        try {
            call(
                    "delete",
                    name,
                    () ->
                            client.deleteObject(
                                    request -> request.bucket(bucket).key(prefix + name)));
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.MISSING) { // S3 itself answers 204
                throw e;
            }
        }
    }

    /** Error bodies can quote the signed request, so only their codes are reported. */
    private <T> T call(String verb, String name, Supplier<T> request) {
        String problem = "cannot " + verb + " " + name + " in " + url + ": ";
        try {
            return request.get();
        } catch (S3Exception e) {
            String code = code(e);
            String answer = (problem + "HTTP " + e.statusCode() + " " + code).strip();
            throw switch (code) {
                case "NoSuchKey" -> StorageException.missing(name);
                case "InvalidRange" -> StorageException.damaged(name, "it is truncated");
                case "InvalidObjectState" ->
                        new StorageException(
                                StorageException.Kind.UNREADABLE,
                                answer + "; move the objects out of the archive storage class");
                case String _ when verb.equals("delete") && UNDELETABLE_CODES.contains(code) ->
                        new StorageException(
                                StorageException.Kind.UNDELETABLE,
                                answer + "; use credentials that may delete objects");
                default -> StorageException.unavailable(answer, remedy(e.statusCode(), code));
            };
        } catch (SdkException | UncheckedIOException e) {
            if (String.valueOf(e.getMessage()).startsWith("Unable to load credentials")) {
                // The SDK's message may quote a credential process's output.
                throw StorageException.unavailable(
                        problem + "the credential chain has no credentials",
                        "give this machine a role, a profile, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
            }
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            throw StorageException.unavailable(
                    problem + cause.getClass().getSimpleName() + ", " + cause.getMessage(),
                    "check the endpoint, the network, the proxy and the CA certificate");
        }
    }

    private static String code(S3Exception e) {
        AwsErrorDetails details = e.awsErrorDetails();
        return details == null || details.errorCode() == null
                ? ""
                : details.errorCode().replaceAll("[^A-Za-z0-9.]", "");
    }

    private static String remedy(int status, String code) {
        return switch (code) {
            case "NoSuchBucket" -> "create the bucket, or correct its name";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch" -> "correct the credentials";
            case "RequestTimeTooSkewed" -> "correct this machine's clock";
            case "PermanentRedirect", "AuthorizationHeaderMalformed" -> "give the bucket's region";
            case "ExpiredToken", "InvalidToken", "TokenRefreshRequired" ->
                    "give a new session token, or use the credential chain";
            default ->
                    status == 403
                            ? "allow the access key to list the bucket, and to get and put objects"
                            : "check the server's load and free space, which 'ashlar backup prune' can make";
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
