package io.ashlar.backup.store;

import io.ashlar.common.crypt.TrustedCas;
import io.ashlar.common.net.Proxies;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongConsumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Configures the S3 client. Only a repository with the credential chain reads profile files, or
 * asks an instance metadata service.
 */
final class S3Clients {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    /** With exponential backoff from 100 ms, or from 1 s after a 503 Slow Down. */
    private static final int ATTEMPTS = 5;

    private S3Clients() {}

    static S3Client create(
            StoreLocation location, LongConsumer pace, Map<String, String> environment) {
        var retries = AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(ATTEMPTS);
        // Many compatible servers reject the SDK's trailing checksums and chunked encoding,
        // and demand Content-MD5 of a request that needs a checksum.
        S3ClientBuilder builder =
                S3Client.builder()
                        .httpClient(new PacedClient(http(location, environment), pace))
                        .region(
                                location.region().isEmpty()
                                        ? Region.US_EAST_1
                                        : Region.of(location.region()))
                        .credentialsProvider(credentials(location))
                        .putAuthScheme(new UnsignedUploads())
                        .addPlugin(LegacyMd5Plugin.create())
                        .defaultsMode(DefaultsMode.LEGACY)
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                        .overrideConfiguration(overrides ->
                                overrides
                                        .defaultProfileFile(ProfileFile.aggregator().build())
                                        .retryStrategy(retries.build()));
        if (!location.endpoint().isEmpty()) {
            builder.endpointOverride(URI.create(location.endpoint()))
                    .forcePathStyle(!location.options().usesVirtualHost());
        }
        return builder.build();
    }

    private static AwsCredentialsProvider credentials(StoreLocation location) {
        if (location.options().usesCredentialChain()) {
            return DefaultCredentialsProvider.builder().build();
        }
        String id = location.accessKeyId();
        String secret = new String(location.secretAccessKey().reveal(), StandardCharsets.UTF_8);
        String token =
                new String(location.options().sessionToken().reveal(), StandardCharsets.UTF_8);
        return StaticCredentialsProvider.create(
                token.isEmpty()
                        ? AwsBasicCredentials.create(id, secret)
                        : AwsSessionCredentials.create(id, secret, token));
    }

    private static SdkHttpClient http(StoreLocation location, Map<String, String> environment) {
        SSLSocketFactory tls =
                location.endpoint().startsWith("http:") && location.caCertificates().isEmpty()
                        ? null
                        : tls(location.caCertificates(), environment);
        Proxies proxies = new Proxies(environment);
        return UrlConnectionHttpClient.create(uri -> {
            try {
                HttpURLConnection connection = proxies.open(uri);
                connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
                connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
                if (tls != null && connection instanceof HttpsURLConnection https) {
                    https.setSSLSocketFactory(tls);
                }
                return connection;
            } catch (Proxies.InvalidVariable e) {
                throw StorageException.unavailable(
                        String.valueOf(e.getMessage()), Proxies.InvalidVariable.REMEDY);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static SSLSocketFactory tls(String pem, Map<String, String> environment) {
        try {
            return (pem.isEmpty()
                            ? TrustedCas.ofSystem(environment)
                            : TrustedCas.of(pem.getBytes(StandardCharsets.UTF_8)))
                    .getSocketFactory();
        } catch (GeneralSecurityException | IOException e) {
            throw pem.isEmpty()
                    ? StorageException.unavailable(
                            "this machine's CA certificates cannot be read: " + e.getMessage(),
                            "install the package ca-certificates, or correct SSL_CERT_FILE")
                    : StorageException.invalid(
                            "the CA certificates cannot be parsed", "give a file in PEM format");
        }
    }

    /** Paces request bodies as they are sent, not as they are read for the signature. */
    private record PacedClient(SdkHttpClient client, LongConsumer pace) implements SdkHttpClient {
        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            var paced = HttpExecuteRequest.builder().request(request.httpRequest());
            request.contentStreamProvider()
                    .ifPresent(body ->
                            paced.contentStreamProvider(
                                    () -> new PacedStream(body.newStream(), pace)));
            return client.prepareRequest(paced.build());
        }

        @Override
        public void close() {
            client.close();
        }
    }

    private static final class PacedStream extends FilterInputStream {
        private final LongConsumer pace;

        PacedStream(InputStream in, LongConsumer pace) {
            super(in);
            this.pace = pace;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int bytes = super.read(into, offset, length);
            pace.accept(Math.max(0, bytes));
            return bytes;
        }
    }
}
