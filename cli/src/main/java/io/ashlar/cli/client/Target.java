package io.ashlar.cli.client;

import io.ashlar.cli.common.CliException;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.CredentialException;
import io.ashlar.security.CredentialFile;
import io.ashlar.security.Pem;
import io.ashlar.security.Secrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Chooses the nodes and the credentials of a command: from the environment, then from the user's
 * login, then from this machine's node, then the development cluster.
 */
public final class Target {
    private Target() {}

    /** Whether commands go to a login's or a secure node's cluster, not to the development one. */
    public static boolean isAnotherCluster() {
        return Files.exists(Login.file())
                || NodeFile.ofThisMachine().filter(NodeFile::isSecure).isPresent();
    }

    /** The node that is configured in this file, with its local admin token. */
    public static ClusterClient local(Path configuration) {
        NodeFile node = NodeFile.read(configuration);
        return new ClusterClient(node.api(), node.localCredentials());
    }

    /** With the addresses of {@code --api}, if that is not empty. */
    public static ClusterClient client(String option) {
        Optional<String> addresses =
                option.isEmpty() ? Login.variable("ASHLAR_API") : Optional.of(option);
        Optional<Login> login = Login.ofUser();
        Optional<NodeFile> node = login.isPresent() ? Optional.empty() : NodeFile.ofThisMachine();
        Optional<Credentials> saved =
                login.map(Login::credentials).or(() -> node.flatMap(NodeFile::readableCredentials));
        Optional<Credentials> credentials = overridden(saved);
        String urls =
                addresses
                        .or(() -> login.map(Login::api))
                        .orElseGet(() -> defaultUrls(node, credentials));
        return new ClusterClient(urls, credentials);
    }

    /** A secure node is the only default: a development cluster must not answer in its place. */
    private static String defaultUrls(Optional<NodeFile> node, Optional<Credentials> credentials) {
        Optional<String> local = node.flatMap(NodeFile::findApi);
        return local.isPresent() && credentials.isPresent()
                ? local.get()
                : ClusterClient.DEFAULT_URLS + local.map(address -> "," + address).orElse("");
    }

    private static Optional<Credentials> overridden(Optional<Credentials> saved) {
        Optional<String> token = Login.variable("ASHLAR_TOKEN").map(Target::token);
        Optional<ClusterTrust> trust = Login.variable("ASHLAR_CA").map(Path::of).map(Target::trust);
        if (token.isEmpty() && trust.isEmpty()) {
            return saved;
        }
        // A saved token is never sent to a cluster with another CA.
        return Optional.of(
                new Credentials(
                        trust.or(() -> saved.flatMap(Credentials::trust)), token.orElse("")));
    }

    private static String token(String text) {
        try {
            return Secrets.parseApiToken(text);
        } catch (CredentialException e) {
            throw CliException.usage("ASHLAR_TOKEN cannot be used: " + e.getMessage());
        }
    }

    public static ClusterTrust trust(Path caFile) {
        return ClusterTrust.of(
                CredentialFile.read(
                        caFile,
                        Pem::certificate,
                        "name a copy of a node's /etc/ashlar/tls/ca.crt"));
    }
}
