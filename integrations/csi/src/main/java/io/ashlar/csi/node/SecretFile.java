package io.ashlar.csi.node;

import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.files.DurableFile;
import io.ashlar.csi.model.NodeId;
import io.ashlar.csi.model.NodeSecrets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The node's secrets, in its state directory. The file is named after the node, so a cloned machine
 * gets its own.
 */
final class SecretFile {
    private static final int CHAP_BYTES = 24;

    private final Path file;

    SecretFile(Path directory, NodeId node) {
        file = directory.resolve("secrets-" + node.name());
    }

    Optional<NodeSecrets> read() throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        if (lines.size() != 2
                || !lines.get(0).matches("[\\w-]{32}")
                || !lines.get(1).matches("DHHC-1:01:[\\w+/]{48}:")) {
            throw new IOException(file + " is damaged; delete it, and the node gets new secrets");
        }
        return Optional.of(new NodeSecrets(lines.get(0), Optional.of(lines.get(1))));
    }

    void createIfMissing() throws IOException {
        if (!Files.exists(file)) {
            Nonces random = Nonces.system();
            String text =
                    Base64.getUrlEncoder().encodeToString(random.next(CHAP_BYTES))
                            + "\n"
                            + NvmeKey.generate(NvmeKey.Kind.DHCHAP, random).reveal()
                            + "\n";
            DurableFile.write(file, text.getBytes(StandardCharsets.US_ASCII), DurableFile.PRIVATE);
        }
    }
}
