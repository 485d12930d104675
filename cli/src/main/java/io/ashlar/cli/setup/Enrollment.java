package io.ashlar.cli.setup;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Credentials;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.SecretFile;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.JoinToken;
import io.ashlar.security.Pem;
import java.security.KeyPair;
import java.util.List;
import java.util.Optional;

/** A node's exchange of a join token for its credentials, with the node that issued the token. */
public final class Enrollment {

    /**
     * What the node gets.
     *
     * @param clusterKeys the text of the key file, if the cluster has one
     */
    public record Result(TlsFiles files, Optional<String> clusterKeys) {}

    private final ClusterClient issuer;

    /** With the value of {@code --token}: the token, or "-" for standard input. */
    public Enrollment(String option) {
        JoinToken token = JoinToken.parse(option.equals("-") ? SecretFile.text(option) : option);
        var credentials = new Credentials(ClusterTrust.pinned(token.caFingerprint()), token.text());
        this.issuer = new ClusterClient(token.api(), Optional.of(credentials));
    }

    /** Does not use up the token. */
    Schemas.JoinOutline outline() {
        return issuer.call(Api.showJoinOutline());
    }

    /**
     * Uses up the token.
     *
     * @param address the IP address of the node's API
     * @param mayReplace whether the id may be in use; the key that it had is then revoked
     * @param names additional names for the certificate
     */
    public Result redeem(
            int node,
            String address,
            KeyPair keys,
            boolean mayReplace,
            boolean isWitness,
            List<String> names) {
        var wanted =
                new Schemas.Join(
                        node,
                        address,
                        Pem.of(keys.getPublic()),
                        mayReplace,
                        isWitness ? Boolean.TRUE : null,
                        names.isEmpty() ? null : names);
        return result(issuer.call(Api.join(wanted)), keys, isWitness);
    }

    static Result result(Schemas.Joined joined, KeyPair keys, boolean isWitness) {
        if (!isWitness && joined.caKey().isEmpty()) {
            throw CliException.failed(
                    "this node is registered as a witness, and cannot become a server; repeat this with a new token and --witness, or 'witness: true' in its configuration, or join with a new id");
        }
        return new Result(
                new TlsFiles(
                        Pem.certificate(joined.caCertificate()),
                        Optional.of(joined.caKey())
                                .filter(text -> !text.isEmpty())
                                .map(Pem::privateKey),
                        keys,
                        Optional.of(Pem.certificate(joined.certificate()))),
                Optional.ofNullable(joined.clusterKeys()));
    }
}
