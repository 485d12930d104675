package io.ashlar.node.identity;

import io.ashlar.common.Reason;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.files.DurableFile;
import io.ashlar.node.exit.OperatorException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * A small, human-readable state file of the node:
 *
 * <pre>
 * ashlar-KIND VERSION
 * KEY VALUE
 * crc32c CHECKSUM       of everything above
 * </pre>
 *
 * It is replaced by rename, and is durable when {@link #write} returns.
 */
final class StateFile {
    private static final int VERSION = 1;
    private static final int BYTES_MAX = 64 << 10;

    private final Path file;
    private final String kind;

    StateFile(Path directory, String kind) {
        this.file = directory.resolve(kind);
        this.kind = kind;
    }

    boolean exists() {
        return Files.exists(file);
    }

    void write(Map<String, String> fields) {
        StringBuilder text = new StringBuilder("ashlar-" + kind + " " + VERSION + "\n");
        fields.forEach((key, value) -> text.append(key).append(' ').append(value).append('\n'));
        String checksum = checksum(text.toString());
        text.append("crc32c ").append(checksum).append('\n');
        try {
            DurableFile.write(
                    file, text.toString().getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
        } catch (IOException e) {
            throw diskProblem(file.resolveSibling(""), e);
        }
    }

    void delete() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw diskProblem(file.resolveSibling(""), e);
        }
    }

    /**
     * The fields, in file order; none if the file does not exist.
     *
     * @throws OperatorException if the file is unreadable, corrupt or has an unknown version
     */
    Map<String, String> read() {
        if (!exists()) {
            return new LinkedHashMap<>();
        }
        String text = text();
        List<String> lines = text.lines().toList();
        String prefix = "ashlar-" + kind + " ";
        if (lines.size() < 2 || !lines.getFirst().startsWith(prefix)) {
            throw damaged("it does not begin with '" + prefix.trim() + "'");
        }
        String version = lines.getFirst().substring(prefix.length());
        if (!version.equals(Integer.toString(VERSION))) {
            throw OperatorException.start(
                    file
                            + " has format version "
                            + version
                            + ", this program knows "
                            + VERSION
                            + "; start the newer program that wrote it");
        }
        String body = text.substring(0, Math.max(0, text.lastIndexOf("crc32c ")));
        if (!lines.getLast().equals("crc32c " + checksum(body))) {
            throw damaged("its checksum does not match");
        }
        Map<String, String> fields = new LinkedHashMap<>();
        for (String line : lines.subList(1, lines.size() - 1)) {
            int space = line.indexOf(' ');
            if (space > 0) {
                fields.put(line.substring(0, space), line.substring(space + 1));
            }
        }
        return fields;
    }

    private String text() {
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw damaged("it is too long");
            }
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw OperatorException.start(
                    file
                            + " cannot be read: "
                            + Reason.of(e)
                            + "; check its disk, and that the node's user owns the whole directory",
                    e);
        }
    }

    /** A required field. */
    String read(String key) {
        String value = read().get(key);
        if (value == null) {
            throw damaged("'" + key + "' is missing");
        }
        return value;
    }

    static OperatorException diskProblem(Path directory, IOException e) {
        String reason = Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName());
        return OperatorException.start(
                directory
                        + " cannot be written: "
                        + reason
                        + "; free space on its disk and check its mode",
                e);
    }

    OperatorException damaged(String how) {
        return OperatorException.start(
                file
                        + " is damaged: "
                        + how
                        + "; restore it from a backup, or empty the metadata directory and run 'ashlar node rejoin'");
    }

    private static String checksum(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return String.format(Locale.ROOT, "%08x", Crc32c.of(bytes, 0, bytes.length));
    }
}
