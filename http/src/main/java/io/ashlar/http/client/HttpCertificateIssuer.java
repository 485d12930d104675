package io.ashlar.http.client;

import io.ashlar.api.Api;
import io.ashlar.api.ApiClient;
import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.api.Schemas;
import io.ashlar.common.HostPort;
import io.ashlar.common.NodeId;
import io.ashlar.common.Reason;
import io.ashlar.security.CertificateIssuer;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.CredentialException;
import io.ashlar.security.Pem;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;

/**
 * Asks the servers in turn for a witness's certificate. It presents none, because an expired one
 * would fail the handshake.
 *
 * @param servers the addresses of their APIs
 */
public record HttpCertificateIssuer(
        ClusterTrust trust, NodeId node, Duration lifetime, Supplier<List<HostPort>> servers)
        implements CertificateIssuer {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    @Override
    public X509Certificate renew(PublicKey key, Optional<X509Certificate> former)
            throws IOException {
        var wanted =
                new Schemas.RenewWitnessCertificate(
                        node.value(),
                        Pem.of(key),
                        former.map(Pem::of).orElse(null),
                        lifetime.toSeconds());
        var call = Api.renewWitnessCertificate(wanted);
        var request = new Request(call, TIMEOUT);
        StringJoiner problems = new StringJoiner(", ").setEmptyValue("none is known");
        try (ApiClient client = new ApiClient(trust.context(), TIMEOUT)) {
            for (HostPort server : servers.get()) {
                try {
                    URI uri = URI.create("https://" + server);
                    Response response = client.send(uri, request, TIMEOUT, RESPONSE_BYTES_MAX);
                    if (response.isSuccess()) {
                        return Pem.certificate(response.resultOf(call).certificate());
                    }
                    problems.add(
                            server
                                    + ": "
                                    + response.failure()
                                            .map(Schemas.Failure::message)
                                            .orElse("status " + response.status()));
                } catch (IOException e) {
                    problems.add(server + ": " + Reason.of(e));
                } catch (JacksonException | CredentialException _) {
                    problems.add(server + ": the answer is not a certificate");
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        throw new IOException(problems.toString());
    }
}
