package io.ashlar.cli.dev;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Login;
import io.ashlar.cli.setup.Enrollment;
import io.ashlar.cli.setup.TlsFiles;
import io.ashlar.common.NodeId;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.files.SavedText;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.Pem;
import io.ashlar.security.Secrets;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The credentials of a development cluster. It is secure if its directory has {@code login.json},
 * whose token is the local admin token of all its nodes.
 */
record DevSecurity(Path directory, DevSettings settings) {
    private static final String SECTION = "security: {directory: " + TlsFiles.DIRECTORY + "}\n";

    Path loginFile() {
        return directory.toAbsolutePath().resolve("login.json");
    }

    /** Added to every node's configuration; users may edit it. */
    private Path sectionFile() {
        return directory.resolve("security.yaml");
    }

    boolean isSecure() {
        return Files.exists(loginFile());
    }

    /**
     * Gives all nodes credentials, unless the cluster is secure already. No node may be running.
     */
    void enable(int nodes) throws IOException {
        if (isSecure()) {
            return;
        }
        var authority = CertificateAuthority.create(settings.cluster(), Instant.now());
        String token = Secrets.newApiToken();
        for (int node = 1; node <= nodes; node++) {
            var keys = CertificateAuthority.newKeyPair();
            boolean isWitness = DevLayout.read(directory).isWitness(node);
            write(
                    node,
                    isWitness
                            ? ofWitness(authority, node, keys)
                            : TlsFiles.ofServer(authority, keys),
                    token);
        }
        if (!Files.exists(sectionFile())) {
            Files.writeString(sectionFile(), SECTION);
        }
        String urls = settings.apiUrls().replace("http://", "https://");
        new Login(urls, Pem.of(authority.certificate()), token).write(loginFile());
    }

    private TlsFiles ofWitness(CertificateAuthority authority, int node, KeyPair keys) {
        var subject =
                new CertificateAuthority.Subject(
                        settings.cluster(),
                        new NodeId(node),
                        keys.getPublic(),
                        List.of(settings.addressOf(node)));
        var certificate = authority.issue(subject, Instant.now(), NodeCredentials.LIFETIME_DEFAULT);
        return new TlsFiles(
                authority.certificate(), Optional.empty(), keys, Optional.of(certificate));
    }

    /** Lets a node that was added later join the running cluster, unless it has. */
    void join(int node) throws IOException {
        if (!isSecure() || Files.exists(tlsDirectory(node).caFile())) {
            return;
        }
        var wanted = new Schemas.CreateJoinToken(null, null);
        String token = client(settings.apiUrls()).call(Api.createJoinToken(wanted)).secret();
        var keys = CertificateAuthority.newKeyPair();
        var joined =
                new Enrollment(token)
                        .redeem(node, settings.addressOf(node), keys, true, false, List.of());
        write(node, joined.files(), Login.read(loginFile()).token());
    }

    private TlsDirectory tlsDirectory(int node) {
        return new TlsDirectory(directory.resolve("node" + node).resolve(TlsFiles.DIRECTORY));
    }

    private void write(int node, TlsFiles files, String token) throws IOException {
        Path metadata =
                Files.createDirectories(tlsDirectory(node).path().resolveSibling("metadata"));
        DurableFile.write(
                metadata.resolve(TlsDirectory.LOCAL_TOKEN_FILE),
                (token + "\n").getBytes(StandardCharsets.US_ASCII),
                DurableFile.PRIVATE);
        files.write(tlsDirectory(node), metadata);
    }

    /** The key {@code security} of a node's configuration. */
    String section() throws IOException {
        if (!isSecure()) {
            return "security: none\n";
        }
        String section =
                Files.exists(sectionFile())
                        ? SavedText.decode(Files.readAllBytes(sectionFile()))
                        : SECTION;
        // Shared memory needs no encryption. A file that the user has edited is used as it is.
        return section.equals(SECTION) && new DevOverrides(directory).hasTransport()
                ? SECTION.replace("}", ", encryptData: false}")
                : section;
    }

    /** A client of these nodes, by HTTPS if the cluster is secure. */
    ClusterClient client(String urls) {
        return isSecure()
                ? new ClusterClient(
                        urls.replace("http://", "https://"),
                        Optional.of(Login.read(loginFile()).credentials()))
                : new ClusterClient(urls);
    }
}
