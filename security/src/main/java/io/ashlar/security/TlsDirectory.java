package io.ashlar.security;

import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * A node's long-lived credentials: {@code ca.crt}, {@code ca.key} and {@code node.key}. A running
 * node only reads them. Readers throw {@link CredentialException}.
 */
public record TlsDirectory(Path path) {
    /** In the node's metadata directory, where the node can replace it. */
    public static final String CERTIFICATE_FILE = "node.crt";

    /** In the node's metadata directory: an admin token that only this node accepts. */
    public static final String LOCAL_TOKEN_FILE = "local.token";

    private static final String REMEDY =
            "restore it, or get new credentials with 'ashlar node enroll'";

    public Path caFile() {
        return path.resolve("ca.crt");
    }

    private Path caKeyFile() {
        return path.resolve("ca.key");
    }

    private Path nodeKeyFile() {
        return path.resolve("node.key");
    }

    public List<Path> files() {
        return List.of(caFile(), caKeyFile(), nodeKeyFile());
    }

    public X509Certificate readCa() {
        return CredentialFile.read(caFile(), Pem::certificate, REMEDY);
    }

    public CertificateAuthority readAuthority() {
        return new CertificateAuthority(
                readCa(), CredentialFile.readPrivate(caKeyFile(), Pem::privateKey, REMEDY));
    }

    public KeyPair readNodeKeys() {
        return CredentialFile.readPrivate(nodeKeyFile(), Pem::keyPair, REMEDY);
    }

    /** Empty if the file is missing or unusable. */
    public Optional<KeyPair> findNodeKeys() {
        try {
            return Optional.of(readNodeKeys());
        } catch (CredentialException _) {
            return Optional.empty();
        }
    }

    /** Creates the directory if necessary, and replaces its files. */
    public void write(CertificateAuthority authority, KeyPair nodeKeys) throws IOException {
        Files.createDirectories(path);
        write(nodeKeyFile(), Pem.of(nodeKeys), DurableFile.PRIVATE);
        write(caKeyFile(), Pem.of(authority.key()), DurableFile.PRIVATE);
        write(caFile(), Pem.of(authority.certificate()), DurableFile.PUBLIC);
    }

    public static void writeCertificate(Path metadataDirectory, X509Certificate certificate)
            throws IOException {
        write(metadataDirectory.resolve(CERTIFICATE_FILE), Pem.of(certificate), DurableFile.PUBLIC);
    }

    private static void write(Path file, String text, String mode) throws IOException {
        DurableFile.write(file, text.getBytes(StandardCharsets.US_ASCII), mode);
    }
}
