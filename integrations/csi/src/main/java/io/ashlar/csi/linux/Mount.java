package io.ashlar.csi.linux;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An entry of the mount table. Reading the table does not touch the file systems, which may hang or
 * fail.
 *
 * @param device {@code MAJOR:MINOR}
 * @param isReadOnly of this mount, whatever the state of its file system
 */
public record Mount(Path point, String device, String type, boolean isReadOnly) {
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /** Mounting replays the journal, and unmounting writes the dirty pages. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** The topmost mount at a path. */
    public static Optional<Mount> at(Path path) throws IOException {
        Path point;
        try {
            // The kubelet's directory is often a symbolic link.
            point = path.resolveSibling("").toRealPath().resolve(path.getFileName());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        byte[] table = Files.readAllBytes(Path.of("/proc/self/mountinfo"));
        return find(new String(table, StandardCharsets.UTF_8), point);
    }

    /** The table's format is in proc_pid_mountinfo(5). */
    static Optional<Mount> find(String table, Path point) {
        for (String line : List.of(table.split("\n")).reversed()) {
            List<String> fields = List.of(line.split(" "));
            if (unescape(fields.get(4)).equals(point.toString())) {
                return Optional.of(
                        new Mount(
                                point,
                                fields.get(2),
                                fields.get(fields.indexOf("-") + 1),
                                fields.get(5).startsWith("ro")));
            }
        }
        return Optional.empty();
    }

    private static String unescape(String field) {
        return ESCAPE.matcher(field)
                .replaceAll(octal ->
                        Matcher.quoteReplacement(
                                Character.toString(Integer.parseInt(octal.group(1), 8))));
    }

    public static Programs.Result fileSystem(
            BlockDevice device, Path point, String type, List<String> options) throws IOException {
        return Programs.attempt(
                TIMEOUT,
                List.of(
                        "mount",
                        "-n",
                        "-t",
                        type,
                        "-o",
                        String.join(",", options),
                        device.node().toString(),
                        point.toString()));
    }

    /** The new mount inherits the flags of the source's. */
    public static void bind(Path source, Path point, boolean addsReadOnly) throws IOException {
        Programs.run(
                "mount",
                "-n",
                "-o",
                addsReadOnly ? "bind,ro" : "bind",
                source.toString(),
                point.toString());
    }

    /**
     * Unmounts everything at a path. It is never lazy, since the volume may go to another node
     * next.
     */
    public static void removeAll(Path path) throws IOException {
        for (Optional<Mount> mount = at(path); mount.isPresent(); mount = at(path)) {
            Programs.attempt(TIMEOUT, List.of("umount", "-n", "-c", mount.get().point().toString()))
                    .orThrow();
        }
    }
}
