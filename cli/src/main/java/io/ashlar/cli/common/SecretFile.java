package io.ashlar.cli.common;

import io.ashlar.common.Reason;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.files.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads secrets from files or standard input, because other users can see command lines. */
public final class SecretFile {
    /** Leaves space for what an editor may add: a byte order mark, white space, UTF-16. */
    private static final int FILE_BYTES_MAX = 4096;

    private SecretFile() {}

    /**
     * Reads a CHAP secret, without surrounding white space.
     *
     * @param name of a file, or {@code -} for standard input
     * @throws CliException if it is unreadable or invalid; the message never shows its contents
     */
    public static String read(String name) {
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
    public static NvmeKey read(String name, NvmeKey.Kind kind) {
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
