package io.ashlar.cli.image;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Detects a write to the files that a process has open, even after they were renamed or deleted.
 */
public final class OpenFiles {
    private static final int STANDARD_ERROR = 2;

    private record Stamp(long bytes, FileTime modified) {
        Stamp(BasicFileAttributes file) {
            this(file.size(), file.lastModifiedTime());
        }
    }

    private final Map<Path, Stamp> byDescriptor = new HashMap<>();

    private OpenFiles(long pid, Predicate<BasicFileAttributes> isWatched) throws IOException {
        try (DirectoryStream<Path> descriptors =
                Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    BasicFileAttributes file = attributes(descriptor);
                    if (file.isRegularFile()
                            && isWatched.test(file)
                            && Integer.parseInt(String.valueOf(descriptor.getFileName()))
                                    > STANDARD_ERROR) {
                        byDescriptor.put(descriptor, new Stamp(file));
                    }
                } catch (NoSuchFileException _) {
                    // It was closed meanwhile.
                }
            }
        }
    }

    /** All that a child process has open. */
    public static OpenFiles of(Process process) throws IOException {
        return new OpenFiles(process.pid(), _ -> true);
    }

    /** One that this process has open. */
    public static OpenFiles of(Path file) throws IOException {
        Object key = attributes(file).fileKey();
        return new OpenFiles(
                ProcessHandle.current().pid(), open -> Objects.equals(open.fileKey(), key));
    }

    private static BasicFileAttributes attributes(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class);
    }

    /**
     * @param name for the message
     */
    public void requireUnchanged(Path name) throws IOException {
        for (var each : byDescriptor.entrySet()) {
            if (!new Stamp(attributes(each.getKey())).equals(each.getValue())) {
                throw new DamagedImageException(name, "it was modified while it was read");
            }
        }
    }
}
