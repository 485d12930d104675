package io.ashlar.chunkstore;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A small ext4 file system on a loop device in memory, which tests fill and crash. Needs root. */
public final class SmallDisk implements AutoCloseable {
    private static final long EXT4_IOC_SHUTDOWN = 0x8004587DL;
    private static final int EXT4_GOING_FLAGS_NOLOGFLUSH = 2;

    private final Path memory;
    private final Path image;
    private final Path root;
    private boolean isMounted;

    private SmallDisk(Path directory) throws IOException {
        memory = Files.createDirectories(directory.resolve("memory"));
        image = memory.resolve("image");
        root = Files.createDirectories(directory.resolve("disk"));
    }

    /** Skips the calling test if this process may not mount file systems. */
    public static SmallDisk mount(Path directory, int mebibytes) throws IOException {
        SmallDisk disk = new SmallDisk(directory);
        String size = "size=" + (mebibytes + 1) + "m";
        assumeTrue(
                Files.isWritable(Path.of("/dev/loop-control"))
                        && execute("mount", "-t", "tmpfs", "-o", size, "tmpfs", disk.memory)
                                .isSuccess(),
                "needs root and loop devices");
        try {
            try (RandomAccessFile file = new RandomAccessFile(disk.image.toFile(), "rw")) {
                file.setLength((long) mebibytes << 20);
            }
            run("mkfs.ext4", "-q", "-b", 4096, "-m", 0, "-N", 2048, "-J", "size=4", disk.image);
            disk.mountImage();
            return disk;
        } catch (IOException | AssertionError e) {
            disk.close();
            throw e;
        }
    }

    private void mountImage() throws IOException {
        // Always a new loop device. "mount -o loop" would reuse one that another mount namespace
        // still holds, and with it the file system that was shut down.
        String loop = run("losetup", "--find", "--show", image).strip();
        try {
            run("mount", loop, root);
            isMounted = true;
        } finally {
            run("losetup", "--detach", loop); // takes effect when it is unmounted
        }
    }

    /** A directory on the file system for a device. */
    public Path device() {
        return root.resolve("device");
    }

    long freeBytes() {
        return root.toFile().getUsableSpace();
    }

    /** Has another file take all space that is free now. */
    public void fill() throws IOException {
        Path filler = root.resolve("filler");
        if (freeBytes() > 1 << 20) { // much faster than writing; the rest is written
            long length = filler.toFile().length();
            execute("fallocate", "-o", length, "-l", freeBytes() - (1 << 20), filler);
        }
        try (FileChannel out =
                FileChannel.open(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (true) {
                out.write(ByteBuffer.allocate(4096));
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left on device");
        }
    }

    /** Deletes what {@link #fill} wrote, so that no power cut brings it back. */
    void removeFiller() throws IOException {
        Files.deleteIfExists(root.resolve("filler"));
        try (FileChannel directory = FileChannel.open(root)) {
            directory.force(true);
        }
    }

    /** Leaves the files as a killed process would: the page cache survives, no later write does. */
    void kill() throws IOException {
        run("sync", "-f", root);
        cutPower();
    }

    /** Loses all that was not synced. All I/O fails until {@link #remount}. */
    void cutPower() {
        Linker.Option second = Linker.Option.firstVariadicArg(2);
        MethodHandle open =
                function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), second);
        MethodHandle ioctl =
                function(
                        "ioctl",
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
                        second);
        MethodHandle close = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) open.invokeExact(arena.allocateFrom(root.toString()), 0);
            var flags = arena.allocateFrom(JAVA_INT, EXT4_GOING_FLAGS_NOLOGFLUSH);
            int result = (int) ioctl.invokeExact(descriptor, EXT4_IOC_SHUTDOWN, flags);
            assertThat((int) close.invokeExact(descriptor)).isZero();
            assertThat(result).isZero();
        } catch (Throwable e) {
            throw new AssertionError("cannot shut down the file system at " + root, e);
        }
    }

    @SuppressWarnings("restricted") // Java has no ioctl
    private static MethodHandle function(
            String name, FunctionDescriptor type, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }

    /** All files must be closed. */
    void remount() throws IOException {
        run("umount", root);
        isMounted = false;
        mountImage();
    }

    private record Result(boolean isSuccess, String output) {}

    private static String run(Object... command) throws IOException {
        Result result = execute(command);
        assertThat(result.isSuccess()).as("%s: %s", command[0], result.output()).isTrue();
        return result.output();
    }

    private static Result execute(Object... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder().redirectErrorStream(true);
        for (Object argument : command) {
            builder.command().add(argument.toString());
        }
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.onExit().join().exitValue() == 0, output);
    }

    @Override
    public void close() throws IOException {
        if (isMounted) {
            run("umount", "--lazy", root);
        }
        run("umount", "--lazy", memory);
    }
}
