package io.ashlar.cli.setup;

import io.ashlar.cli.client.NodeFile;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.Optional;

/** Gives credentials to a node that has a configuration already. They apply from its next start. */
final class ExistingNode {
    private static final String SECTION = "security: {directory: " + TlsFiles.DIRECTORY + "}";

    private final Path file;
    private final NodeFile configuration;
    private final TlsDirectory directory;

    /** Empty if the configuration is secure already. */
    private final Optional<String> securedText;

    /** Checks all preconditions first, so that a failure does not waste a join token. */
    ExistingNode(Path file) {
        this.file = file.toAbsolutePath();
        this.configuration = NodeFile.read(file);
        this.directory =
                configuration
                        .tlsDirectory()
                        .orElse(new TlsDirectory(this.file.resolveSibling(TlsFiles.DIRECTORY)));
        this.securedText = isSecure() ? Optional.empty() : Optional.of(secured());
        if (!Files.isWritable(this.file.resolveSibling(""))
                || !Files.isWritable(configuration.metadataDirectory())) {
            throw CliException.failed(
                    "the directory of %s, or %s, is missing or not writable; run this as root"
                            .formatted(this.file, configuration.metadataDirectory()));
        }
        WriteCheck.check(TlsFiles.files(directory, configuration.metadataDirectory()));
    }

    NodeFile configuration() {
        return configuration;
    }

    boolean isSecure() {
        return configuration.isSecure();
    }

    /** The node's present key, to which the cluster may have bound it, or else a new one. */
    KeyPair keys() {
        return directory.findNodeKeys().orElseGet(CertificateAuthority::newKeyPair);
    }

    /** The configuration with the section added, and its comments kept. */
    private String secured() {
        String text = configuration.text();
        String rest = text.replaceFirst("(?m)^security:.*(\\R|\\z)", "").stripTrailing();
        String result = rest + "\n" + SECTION + "\n";
        if (!configuration.isSameWithTls(result)) {
            throw CliException.failed(
                    "%s cannot be edited automatically; add '%s' to it, and run this again"
                            .formatted(file, SECTION));
        }
        return result;
    }

    void write(TlsFiles files) {
        try {
            files.write(directory, configuration.metadataDirectory());
            if (securedText.isPresent()) {
                DurableFile.rewrite(file, securedText.get().getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw CliException.failed(
                    "the credentials cannot be written: %s (%s); correct that, and run this again"
                            .formatted(e.getMessage(), Reason.of(e)));
        }
    }

    boolean hasCa() {
        return Files.exists(directory.caFile());
    }
}
