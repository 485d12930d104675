package io.ashlar.cli.setup;

import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A node's credentials, before they are written.
 *
 * @param caKey empty for a witness
 * @param certificate empty: the node issues its own when it starts
 */
public record TlsFiles(
        X509Certificate ca,
        Optional<PrivateKey> caKey,
        KeyPair keys,
        Optional<X509Certificate> certificate) {
    /** The name of the directory beside the configuration. */
    public static final String DIRECTORY = "tls";

    static TlsFiles withNewCa(String cluster, KeyPair keys) {
        var authority = CertificateAuthority.create(UUID.fromString(cluster), Instant.now());
        return ofServer(authority, keys);
    }

    public static TlsFiles ofServer(CertificateAuthority authority, KeyPair keys) {
        return new TlsFiles(
                authority.certificate(), Optional.of(authority.key()), keys, Optional.empty());
    }

    /** Gives the files to the owner of the metadata directory, as whom the node runs. */
    public void write(TlsDirectory directory, Path metadataDirectory) throws IOException {
        if (caKey.isPresent()) {
            directory.write(new CertificateAuthority(ca, caKey.get()), keys);
        } else {
            directory.writeWithoutCaKey(ca, keys);
        }
        // Whatever root's umask is, the node must enter it, and users may read ca.crt.
        Files.setPosixFilePermissions(
                directory.path(), PosixFilePermissions.fromString("rwxr-xr-x"));
        if (certificate.isPresent()) {
            TlsDirectory.writeCertificate(metadataDirectory, certificate.get());
        }
        FileOwners.giveToNode(metadataDirectory, files(directory, metadataDirectory));
    }

    /** All that {@link #write} may write. */
    static List<Path> files(TlsDirectory directory, Path metadataDirectory) {
        List<Path> files = new ArrayList<>(directory.files());
        files.add(metadataDirectory.resolve(TlsDirectory.CERTIFICATE_FILE));
        return files;
    }

    @Override
    public String toString() {
        return "credentials of CA " + ClusterTrust.fingerprint(ca);
    }
}
