package io.ashlar.cli;

import io.ashlar.common.ChapSecrets;
import io.ashlar.common.NvmeKey;
import io.ashlar.common.Reason;
import io.ashlar.common.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a secret from where other users of the machine do not see it. */
public final class SecretFile {
    /** Room for what an editor may add: a mark, blanks, ends of lines, a byte for each letter. */
    private static final int FILE_BYTES_MAX = 4096;

    private SecretFile() {}

    /**
     * The only line that has anything in it, without blanks around it: a secret has none.
     *
     * @param name of a file, or {@code -} for standard input
     * @throws CliException if it cannot be read or is no secret; its contents are not told
     */
    static String read(String name) {
        String secret = text(name);
        if (!secret.matches("[!-~]*")
                || secret.length() < ChapSecrets.BYTES_MIN
                || secret.length() > ChapSecrets.BYTES_MAX) {
            throw CliException.failed(
                    name
                            + " holds no secret: one line of "
                            + ChapSecrets.BYTES_MIN
                            + " to "
                            + ChapSecrets.BYTES_MAX
                            + " printable ASCII characters without spaces");
        }
        return secret;
    }

    /**
     * @throws CliException if it cannot be read or holds no such key; its contents are not shown
     */
    static NvmeKey read(String name, NvmeKey.Kind kind) {
        try {
            return NvmeKey.parse(kind, text(name));
        } catch (NvmeKey.InvalidException e) {
            throw CliException.failed(name + ": " + e.getMessage());
        }
    }

    /** The stripped text of a file, or of standard input for {@code -}. */
    public static String text(String name) {
        byte[] bytes;
        try {
            if (name.equals("-")) {
                bytes = System.in.readNBytes(FILE_BYTES_MAX);
            } else {
                try (InputStream in = Files.newInputStream(Path.of(name))) {
                    bytes = in.readNBytes(FILE_BYTES_MAX);
                }
            }
        } catch (IOException e) {
            throw CliException.failed(
                    "cannot read the secret of "
                            + name
                            + ": "
                            + Reason.of(e)
                            + "; name a file, or '-'");
        }
        return SavedText.decode(bytes).strip();
    }
}
