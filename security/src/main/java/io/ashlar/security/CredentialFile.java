package io.ashlar.security;

import io.ashlar.common.Reason;
import io.ashlar.common.files.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;

/** Reads a small text file with a key, a certificate or a token. */
public final class CredentialFile {
    private static final int BYTES_MAX = 64 << 10;

    private CredentialFile() {}

    /**
     * Reads and parses a file.
     *
     * @param remedy ends the message of a failure
     * @throws CredentialException with the file's name, and never its contents
     */
    public static <T> T read(Path file, Function<String, T> parse, String remedy) {
        String problem;
        try (InputStream in = Files.newInputStream(file)) {
            return parse.apply(SavedText.decode(in.readNBytes(BYTES_MAX)));
        } catch (IOException e) {
            problem = Reason.of(e);
        } catch (CredentialException e) {
            problem = e.getMessage();
        }
        throw new CredentialException(file + " cannot be used: " + problem + "; " + remedy);
    }

    /** As {@link #read}, but refuses a file that anyone but its owner can access. */
    public static <T> T readPrivate(Path file, Function<String, T> parse, String remedy) {
        T contents = read(file, parse, remedy);
        try {
            if (Files.getPosixFilePermissions(file).stream()
                    .allMatch(permission -> permission.name().startsWith("OWNER"))) {
                return contents;
            }
        } catch (IOException e) {
            throw new CredentialException(
                    file + " cannot be used: " + Reason.of(e) + "; " + remedy);
        }
        throw new CredentialException(file + " is accessible to other users; 'chmod 600' it");
    }
}
