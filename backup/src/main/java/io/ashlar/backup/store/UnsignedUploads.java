package io.ashlar.backup.store;

import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.scheme.AwsV4AuthScheme;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.scheme.AuthScheme;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignRequest;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignedRequest;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.IdentityProviders;

/**
 * Signs uploads over HTTP as the SDK does over HTTPS, without the body's SHA-256. That hash takes
 * about half of a backup's CPU time, and the SDK has no option to leave it out. The signature still
 * covers {@code Content-MD5}, and every record is authenticated with the repository's key.
 */
final class UnsignedUploads
        implements AuthScheme<AwsCredentialsIdentity>, HttpSigner<AwsCredentialsIdentity> {
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    private final AwsV4AuthScheme standard = AwsV4AuthScheme.create();

    @Override
    public String schemeId() {
        return standard.schemeId();
    }

    @Override
    public IdentityProvider<AwsCredentialsIdentity> identityProvider(IdentityProviders providers) {
        return standard.identityProvider(providers);
    }

    @Override
    public HttpSigner<AwsCredentialsIdentity> signer() {
        return this;
    }

    @Override
    public SignedRequest sign(SignRequest<? extends AwsCredentialsIdentity> request) {
        SdkHttpRequest plain = request.request();
        if (!plain.protocol().equals("http")
                || plain.port() == HTTPS_PORT
                || plain.firstMatchingHeader("Content-MD5").isEmpty()) {
            return standard.signer().sign(request);
        }
        // The protocol is not signed. The Host header is, and leaves out the protocol's default
        // port.
        SdkHttpRequest secure =
                plain.toBuilder()
                        .protocol("https")
                        .port(plain.port() == HTTP_PORT ? HTTPS_PORT : plain.port())
                        .build();
        SignedRequest signed =
                standard.signer()
                        .sign(
                                request.toBuilder()
                                        .request(secure)
                                        .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, false)
                                        .build());
        return signed.toBuilder()
                .request(signed.request().toBuilder().protocol("http").port(plain.port()).build())
                .build();
    }

    @Override
    public CompletableFuture<AsyncSignedRequest> signAsync(
            AsyncSignRequest<? extends AwsCredentialsIdentity> request) {
        return standard.signer().signAsync(request);
    }
}
