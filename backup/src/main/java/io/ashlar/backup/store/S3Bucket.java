package io.ashlar.backup.store;

import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A prefix of an S3 bucket, and the translation of its errors. */
record S3Bucket(S3Client client, String name, String prefix, String url) {
    private static final Set<String> UNDELETABLE_CODES =
            Set.of("AccessDenied", "MethodNotAllowed", "ObjectLocked");

    /**
     * @param version null for the current one
     */
    byte[] get(String object, @Nullable String version) {
        return download(object, version, null);
    }

    byte[] get(String object, @Nullable String version, long offset, int length) {
        byte[] data = download(object, version, "bytes=" + offset + "-" + (offset + length - 1));
        if (data.length > length) {
            throw StorageException.unavailable(
                    url + " ignores the range of a GET request",
                    "use a server or proxy that supports it");
        }
        if (data.length < length) {
            throw StorageException.damaged(object, "it is truncated");
        }
        return data;
    }

    private byte[] download(String object, @Nullable String version, @Nullable String range) {
        return call(
                "read",
                object,
                () ->
                        client.getObjectAsBytes(request ->
                                        request.bucket(name)
                                                .key(prefix + object)
                                                .versionId(version)
                                                .range(range))
                                .asByteArrayUnsafe());
    }

    /**
     * Lists the versions of the objects whose names begin with {@code start}: by name, and then
     * newest first.
     */
    void listVersions(
            String start, @Nullable String delimiter, Consumer<ListObjectVersionsResponse> pages) {
        call(
                "list",
                start + "*",
                () -> {
                    client.listObjectVersionsPaginator(request ->
                                    request.bucket(name)
                                            .prefix(prefix + start)
                                            .delimiter(delimiter))
                            .forEach(pages);
                    return true;
                });
    }

    ListObjectsV2Request.Builder listing(String start) {
        return ListObjectsV2Request.builder().bucket(name).prefix(prefix + start);
    }

    /** Like {@link #call}, but empty after a 404 or a null result. */
    <T> Optional<T> find(String verb, String object, Supplier<@Nullable T> request) {
        return call(
                verb,
                object,
                () -> {
                    try {
                        return Optional.ofNullable(request.get());
                    } catch (S3Exception e) {
                        if (e.statusCode() != 404) {
                            throw e;
                        }
                        return Optional.empty();
                    }
                });
    }

    /** Error bodies can quote the signed request, so only their codes are reported. */
    <T> T call(String verb, String object, Supplier<T> request) {
        String problem = "cannot " + verb + " " + object + " in " + url + ": ";
        try {
            return request.get();
        } catch (S3Exception e) {
            String code = code(e);
            String answer = (problem + "HTTP " + e.statusCode() + " " + code).strip();
            throw switch (code) {
                case "NoSuchKey", "NoSuchVersion" -> StorageException.missing(object);
                case "InvalidRange" -> StorageException.damaged(object, "it is truncated");
                case "InvalidObjectState" ->
                        new StorageException(
                                StorageException.Kind.UNREADABLE,
                                answer + "; move the objects out of the archive storage class");
                case String _ when verb.equals("delete") && UNDELETABLE_CODES.contains(code) ->
                        new StorageException(
                                StorageException.Kind.UNDELETABLE,
                                answer + "; use credentials that may delete objects");
                case String _ when verb.contains("lock") && code.equals("AccessDenied") ->
                        StorageException.unavailable(
                                answer,
                                "allow the access key to list versions, and to get and put objects and their retentions");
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

    static String code(S3Exception e) {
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
            default -> remedy(status, code.isEmpty());
        };
    }

    /** A server that refuses an upload before it reads the body yields no code. */
    private static String remedy(int status, boolean lacksCode) {
        return switch (status) {
            case 301, 307 -> "give the bucket's region";
            case 403 -> "allow the access key to list the bucket, and to get and put objects";
            case 404 -> "create the bucket, or correct its name and the endpoint";
            case 405, 501 -> "use a server that supports this request";
            default ->
                    status == 400 && lacksCode
                            ? "check the credentials, the region and the bucket's quota"
                            : "check the server's load and free space, which 'ashlar backup prune' can reclaim";
        };
    }
}
