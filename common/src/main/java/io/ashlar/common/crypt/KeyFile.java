package io.ashlar.common.crypt;

import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.files.SavedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A file of cluster keys, equal on all nodes. Each line is the id and the key in hexadecimal
 * digits, the newest last; lines that begin with {@code #} are comments. The file must be readable
 * by its owner only.
 */
public final class KeyFile {
    private static final int BYTES_MAX = 64 << 10;
    private static final String HEADER =
            """
            # Cluster keys of Ashlar: the same file for every node, readable by the node's user only.
            # Keep a copy in a safe place: without the keys, nobody can read encrypted volumes.
            # Keep the older keys too: exported streams and state exports need the key of their time.
            """;

    private KeyFile() {}

    /**
     * Reads the keys of a file.
     *
     * @throws KeyFileException if there is no such file, others can read it, or it holds no keys
     */
    public static ClusterKeys read(Path file) throws KeyFileException {
        return parse(file, text(file));
    }

    /**
     * Adds a new key to a file, which keeps its owner, or makes the file.
     *
     * @return the id of the new key
     * @throws KeyFileException if the file cannot be used or written; it is as it was then
     */
    public static KeyId add(Path file) throws KeyFileException {
        String before = Files.exists(file) ? text(file) : HEADER;
        if (!before.equals(HEADER)) {
            parse(file, before);
        }
        Secret key = ClusterKeys.newKey();
        KeyId id = ClusterKeys.idOf(key);
        String lineEnd = before.endsWith("\n") ? "" : "\n";
        replace(file, before + lineEnd + id + " " + HexFormat.of().formatHex(key.reveal()) + "\n");
        return id;
    }

    private static String text(Path file) throws KeyFileException {
        try {
            Set<PosixFilePermission> others = EnumSet.copyOf(Files.getPosixFilePermissions(file));
            others.removeIf(permission -> permission.name().startsWith("OWNER"));
            if (!others.isEmpty()) {
                throw new KeyFileException(
                        file
                                + ": it is accessible to other users; 'chmod 600' it, and rotate the keys if they could read it");
            }
            if (Files.size(file) > BYTES_MAX) {
                throw new KeyFileException(file + ": is not a key file; name another");
            }
            return SavedText.decode(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new KeyFileException(
                    file
                            + ": no such file; put the cluster's key file there, or make the first"
                            + " one with 'ashlar key create'");
        } catch (AccessDeniedException e) {
            throw new KeyFileException(file + ": is not readable; change its owner to this user");
        } catch (IOException | UnsupportedOperationException e) {
            throw new KeyFileException(file + ": cannot be read: " + Reason.of(e) + "; restore it");
        }
    }

    private static ClusterKeys parse(Path file, String text) throws KeyFileException {
        List<Secret> keys = new ArrayList<>();
        int number = 0;
        for (String line : text.split("\n", -1)) {
            number++;
            if (line.isBlank() || line.strip().startsWith("#")) {
                continue;
            }
            Secret key = key(line.strip());
            if (key == null) {
                // The line is not included in the message: it may be a key.
                throw new KeyFileException(
                        file + ":" + number + ": is not a key with its id; restore the file");
            }
            if (keys.contains(key)) {
                throw new KeyFileException(file + ":" + number + ": is there twice; remove it");
            }
            keys.add(key);
        }
        if (keys.isEmpty()) {
            throw new KeyFileException(file + ": holds no key; restore it");
        }
        return ClusterKeys.of(keys);
    }

    /** Null if the line is not a key, or its id does not match. */
    private static @org.jspecify.annotations.Nullable Secret key(String line) {
        String[] words = line.toLowerCase(Locale.ROOT).split("\\s+", -1);
        if (words.length != 2 || !words[1].matches("[0-9a-f]{64}")) {
            return null;
        }
        Secret key = Secret.of(HexFormat.of().parseHex(words[1]));
        return words[0].equals(ClusterKeys.idOf(key).toString()) ? key : null;
    }

    /** Replaces the file atomically and fsyncs it: losing a key loses everything sealed with it. */
    private static void replace(Path file, String text) throws KeyFileException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try {
            if (Files.exists(file)) {
                DurableFile.rewrite(file, bytes);
            } else {
                DurableFile.write(file, bytes, DurableFile.PRIVATE);
            }
        } catch (IOException | UnsupportedOperationException e) {
            throw new KeyFileException(
                    file
                            + ": cannot be written: "
                            + Reason.of(e)
                            + "; choose a directory of this user's");
        }
    }
}
