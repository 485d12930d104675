package io.ashlar.backup.store;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.function.LongConsumer;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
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
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Configures the S3 client. It uses only the repository's settings: no profile files, and no
 * instance metadata service.
 */
final class S3Clients {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    /** With exponential backoff from 100 ms, or from 1 s after a 503 Slow Down. */
    private static final int ATTEMPTS = 5;

    private S3Clients() {}

    static S3Client create(StoreLocation location, LongConsumer pace) {
        var http =
                UrlConnectionHttpClient.builder()
                        .connectionTimeout(CONNECT_TIMEOUT)
                        .socketTimeout(READ_TIMEOUT);
        if (!location.caCertificates().isEmpty()) {
            TrustManager[] trust = trustManagers(location.caCertificates());
            http.tlsTrustManagersProvider(() -> trust);
        }
        String secret = new String(location.secretAccessKey().reveal(), StandardCharsets.UTF_8);
        var retries = AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(ATTEMPTS);
        // Many compatible servers reject the SDK's trailing checksums and chunked encoding.
        S3ClientBuilder builder =
                S3Client.builder()
                        .httpClient(new PacedClient(http.build(), pace))
                        .region(
                                location.region().isEmpty()
                                        ? Region.US_EAST_1
                                        : Region.of(location.region()))
                        .credentialsProvider(
                                StaticCredentialsProvider.create(
                                        AwsBasicCredentials.create(location.accessKeyId(), secret)))
                        .defaultsMode(DefaultsMode.LEGACY)
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                        .overrideConfiguration(overrides ->
                                overrides
                                        .defaultProfileFile(ProfileFile.aggregator().build())
                                        .retryStrategy(retries.build()));
        if (!location.endpoint().isEmpty()) {
            builder.endpointOverride(URI.create(location.endpoint())).forcePathStyle(true);
        }
        return builder.build();
    }

    private static TrustManager[] trustManagers(String pem) {
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            var in = new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8));
            for (Certificate each :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                trusted.setCertificateEntry("ca" + trusted.size(), each);
            }
            if (trusted.size() == 0) {
                throw new GeneralSecurityException("no certificate");
            }
            var factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException | IOException _) {
            throw StorageException.invalid(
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
