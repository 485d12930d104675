package io.ashlar.cli.image;

import io.ashlar.common.files.BlockDevices;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Detects a write to the files and block devices that a process has open, even after they were
 * renamed or deleted. For a block device, it sees only the writes of this machine.
 */
public final class OpenFiles {
    private static final int STANDARD_ERROR = 2;

    /** Fields of a block device's {@code stat} file (Linux, Documentation/block/stat.rst). */
    private static final int WRITE_SECTORS = 6;

    private static final int DISCARD_SECTORS = 13;

    private sealed interface Stamp {
        record OfFile(long bytes, FileTime modified) implements Stamp {}

        record OfDevice(long changedSectors) implements Stamp {}
    }

    private final Map<Path, Stamp> byDescriptor = new HashMap<>();

    private OpenFiles(long pid, Predicate<BasicFileAttributes> isWatched) throws IOException {
        try (DirectoryStream<Path> descriptors =
                Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    BasicFileAttributes file = attributes(descriptor);
                    if (isWatched.test(file)
                            && number(descriptor) > STANDARD_ERROR
                            && stampOf(descriptor) instanceof Stamp stamp) {
                        byDescriptor.put(descriptor, stamp);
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

    /** Null for anything but a regular file or a block device. */
    private static @Nullable Stamp stampOf(Path descriptor) throws IOException {
        BasicFileAttributes file = attributes(descriptor);
        if (file.isRegularFile()) {
            return new Stamp.OfFile(file.size(), file.lastModifiedTime());
        }
        Path sysfs = BlockDevices.ofNode(descriptor).orElse(null);
        if (sysfs == null) {
            return null;
        }
        // Buffered writes are counted only when they reach the device.
        try (FileChannel device = FileChannel.open(descriptor)) {
            device.force(false);
        }
        String[] fields = Files.readString(sysfs.resolve("stat")).strip().split(" +", -1);
        return new Stamp.OfDevice(
                IntStream.of(WRITE_SECTORS, DISCARD_SECTORS)
                        .filter(field -> field < fields.length)
                        .mapToLong(field -> Long.parseLong(fields[field]))
                        .sum());
    }

    /** A descriptor of a watched file; empty if it is not a regular file. */
    public OptionalInt descriptor() {
        return byDescriptor.entrySet().stream()
                .filter(each -> each.getValue() instanceof Stamp.OfFile)
                .mapToInt(each -> number(each.getKey()))
                .max();
    }

    private static int number(Path descriptor) {
        return Integer.parseInt(String.valueOf(descriptor.getFileName()));
    }

    private static BasicFileAttributes attributes(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class);
    }

    /**
     * @param name for the message
     */
    public void requireUnchanged(Path name) throws IOException {
        for (var each : byDescriptor.entrySet()) {
            if (!each.getValue().equals(stampOf(each.getKey()))) {
                throw new DamagedImageException(name, "it was modified while it was read");
            }
        }
    }
}
