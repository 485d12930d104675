package io.ashlar.backup.store;

import io.ashlar.common.crypt.Secret;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a repository is. Every field but {@code url} is for S3 only, and empty if it is not given.
 *
 * @param url {@code s3://BUCKET/PREFIX}, or the absolute path of a directory
 * @param endpoint the server's URL; empty for AWS
 * @param caCertificates in PEM format; empty for the CAs that this machine trusts
 */
public record StoreLocation(
        String url,
        String endpoint,
        String region,
        String accessKeyId,
        Secret secretAccessKey,
        String caCertificates,
        Options options) {
    /**
     * @param sessionToken of temporary credentials; empty for none
     * @param usesCredentialChain whether the SDK finds the credentials, in place of an access key
     * @param usesVirtualHost whether the bucket is a part of the endpoint's host name
     * @param objectLockSeconds how long objects stay locked after each backup; 0 for no locks
     * @param asOfMillis if not 0, the repository is only read, as it was at that time
     */
    public record Options(
            Secret sessionToken,
            boolean usesCredentialChain,
            boolean usesVirtualHost,
            long objectLockSeconds,
            long asOfMillis) {
        public static final Options NONE = new Options(Secret.of(""), false, false);

        /** Without locks, and as it is now. */
        public Options(Secret sessionToken, boolean usesCredentialChain, boolean usesVirtualHost) {
            this(sessionToken, usesCredentialChain, usesVirtualHost, 0, 0);
        }

        private boolean isGiven() {
            return sessionToken.length() > 0
                    || usesCredentialChain
                    || usesVirtualHost
                    || objectLockSeconds != 0
                    || asOfMillis != 0;
        }
    }

    private static final int SESSION_TOKEN_MAX = 8192;

    private static final Pattern S3_URL =
            Pattern.compile("s3://([A-Za-z0-9][A-Za-z0-9._-]{1,254})((?:/[^/\\p{Cc}]+)*)/?");

    private static final int URL_MAX = 512;

    /**
     * @throws StorageException if the fields do not describe a location
     */
    public StoreLocation {
        if (url.length() > URL_MAX || url.chars().anyMatch(Character::isISOControl)) {
            throw StorageException.invalid(
                    "the repository's URL is too long, or has control characters",
                    "use up to " + URL_MAX + " printable characters");
        }
        if (url.startsWith("/")) {
            if (!(endpoint + region + accessKeyId + caCertificates).isEmpty()
                    || options.isGiven()) {
                throw StorageException.invalid(
                        url + " is a directory", "leave out the options for S3");
            }
        } else if (!S3_URL.matcher(url).matches()) {
            throw StorageException.invalid(
                    "the repository is neither s3://BUCKET/PREFIX nor an absolute path",
                    "give the server's URL as the endpoint, and credentials separately");
        } else {
            checkCredentials(accessKeyId, secretAccessKey, options);
            checkServer(endpoint, region, options);
            checkLock(options);
        }
    }

    private static void checkCredentials(String keyId, Secret secret, Options options) {
        if (options.usesCredentialChain) {
            if (!keyId.isEmpty() || secret.length() > 0 || options.sessionToken.length() > 0) {
                throw StorageException.invalid(
                        "the credential chain replaces the access key", "give only one of them");
            }
        } else if (!keyId.matches("[!-~]{1,256}") || secret.length() == 0) {
            throw StorageException.invalid(
                    "S3 needs an access key id and a secret access key",
                    "give both, or use the credential chain");
        }
        String token = new String(options.sessionToken.reveal(), StandardCharsets.UTF_8);
        if (token.length() > SESSION_TOKEN_MAX || !token.matches("[!-~]*")) {
            throw StorageException.invalid(
                    "the session token is invalid",
                    "give up to " + SESSION_TOKEN_MAX + " printable characters");
        }
    }

    private static void checkServer(String endpoint, String region, Options options) {
        if (!region.matches("[A-Za-z0-9_-]{0,64}")) {
            throw StorageException.invalid("the region is invalid", "give one such as eu-west-1");
        }
        if (!endpoint.isEmpty() && !isEndpoint(endpoint)) {
            throw StorageException.invalid(
                    "the endpoint is not a server's URL",
                    "write https://HOST or https://HOST:PORT, without bucket or credentials");
        }
        if (options.usesVirtualHost && endpoint.matches("https?://(\\[.*|[\\d.:]+/?)")) {
            throw StorageException.invalid(
                    "a virtual host needs the server's name",
                    "give an endpoint that is not an IP address");
        }
    }

    private static void checkLock(Options options) {
        if (options.objectLockSeconds < 0
                || options.objectLockSeconds > Duration.ofDays(3660).toSeconds()) {
            throw StorageException.invalid(
                    "the object lock's period is invalid", "give up to 3660 days");
        }
        if (options.asOfMillis < 0 || (options.asOfMillis != 0 && options.objectLockSeconds != 0)) {
            throw StorageException.invalid(
                    "a repository as of an earlier time is read-only",
                    "give a time after 1970, and no object lock");
        }
    }

    private static boolean isEndpoint(String text) {
        try {
            URI uri = new URI(text);
            return text.matches("https?://[^/@?#]{1,300}/?")
                    && uri.getHost() != null
                    && uri.getPort() <= 0xffff;
        } catch (URISyntaxException _) {
            return false;
        }
    }

    public static StoreLocation directory(Path path) {
        return new StoreLocation(path.toString(), "", "", "", Secret.of(""), "", Options.NONE);
    }

    public ObjectStore open() {
        return open(_ -> {});
    }

    /**
     * @param pace called with the size of each piece of an upload before it is sent; may block
     */
    public ObjectStore open(LongConsumer pace) {
        return open(pace, System.getenv());
    }

    /**
     * @param environment the variables that name proxies and CA certificates
     */
    ObjectStore open(LongConsumer pace, Map<String, String> environment) {
        Matcher s3 = S3_URL.matcher(url);
        if (!s3.matches()) {
            return new DirectoryStore(Path.of(url).normalize(), pace);
        }
        String prefix = s3.group(2).isEmpty() ? "" : s3.group(2).substring(1) + "/";
        var bucket =
                new S3Bucket(S3Clients.create(this, pace, environment), s3.group(1), prefix, url);
        return options.asOfMillis == 0
                ? new S3Store(bucket, options.objectLockSeconds)
                : new S3History(bucket, Instant.ofEpochMilli(options.asOfMillis));
    }
}
