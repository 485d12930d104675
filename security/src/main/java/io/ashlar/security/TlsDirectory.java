package io.ashlar.security;

import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * A node's long-lived credentials: {@code ca.crt}, {@code ca.key} and {@code node.key}. A witness
 * has no {@code ca.key}. A running node only reads them, except that a witness erases that file.
 * Readers throw {@link CredentialException}.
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

    public Path caKeyFile() {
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

    /** Whether {@code ca.key} has any contents, usable or not. */
    public boolean hasCaKey() {
        return caKeyFile().toFile().length() > 0;
    }

    /**
     * Overwrites and deletes {@code ca.key}, if it exists. In a directory that this process cannot
     * change, as under the systemd unit, an empty file remains.
     */
    public void eraseCaKey() throws IOException {
        if (hasCaKey()) {
            try (FileChannel file =
                    FileChannel.open(
                            caKeyFile(), StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                ByteBuffer zeros = ByteBuffer.allocate(Math.toIntExact(file.size()));
                while (zeros.hasRemaining()) {
                    file.write(zeros);
                }
                file.force(true);
                file.truncate(0).force(true);
            }
        }
        try {
            Files.deleteIfExists(caKeyFile());
        } catch (FileSystemException _) {
            // It is empty.
        }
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

    /** The same for a witness. Erases a CA key that the directory has. */
    public void writeWithoutCaKey(X509Certificate ca, KeyPair nodeKeys) throws IOException {
        Files.createDirectories(path);
        write(nodeKeyFile(), Pem.of(nodeKeys), DurableFile.PRIVATE);
        write(caFile(), Pem.of(ca), DurableFile.PUBLIC);
        eraseCaKey();
    }

    public static void writeCertificate(Path metadataDirectory, X509Certificate certificate)
            throws IOException {
        write(metadataDirectory.resolve(CERTIFICATE_FILE), Pem.of(certificate), DurableFile.PUBLIC);
    }

    private static void write(Path file, String text, String mode) throws IOException {
        DurableFile.write(file, text.getBytes(StandardCharsets.US_ASCII), mode);
    }
}
