package io.ashlar.cli.transfer;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.ashlar.cli.common.CliException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * Takes part in QEMU's image locking as a reader that admits no writer. QEMU holds a shared lock on
 * one byte of a file for each permission that it has, and on another for each that it denies to
 * others.
 *
 * <p>The JDK's locks do not serve: they cannot test a byte of a read-only file, and end when the
 * process closes any descriptor of the file.
 */
final class QemuLock implements AutoCloseable {
    private static final long HAS_WRITE_PERMISSION = 101;
    private static final long DENIES_WRITE_PERMISSION = 201;

    private static final int O_RDONLY_CLOEXEC = 0x80000;
    private static final int F_OFD_GETLK = 36;
    private static final int F_OFD_SETLK = 37;
    private static final short F_RDLCK = 0;
    private static final short F_WRLCK = 1;
    private static final short F_UNLCK = 2;

    private static final int FLOCK_BYTES = 32;
    private static final int L_TYPE = 0;
    private static final int L_START = 8;
    private static final int L_LEN = 16;

    private static final int NO_FILE = -1;

    private static final MethodHandle OPEN =
            function(
                    "open",
                    FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
                    Linker.Option.firstVariadicArg(2));
    private static final MethodHandle FCNTL =
            function(
                    "fcntl",
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS),
                    Linker.Option.firstVariadicArg(2));
    private static final MethodHandle CLOSE =
            function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private final int descriptor;

    private QemuLock(int descriptor) {
        this.descriptor = descriptor;
    }

    /**
     * Locks nothing for a pipe or an unreadable file, or on a file system without locks.
     *
     * @param name for messages
     * @throws CliException if QEMU has the file open for writing
     */
    static QemuLock hold(Path file, String name) {
        if (!isLockable(file)) {
            return new QemuLock(NO_FILE);
        }
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = call(OPEN, arena.allocateFrom(file.toString()), O_RDONLY_CLOEXEC);
            QemuLock lock = new QemuLock(descriptor);
            // In this order, of two programs that start together at least one sees the other.
            call(FCNTL, descriptor, F_OFD_SETLK, flock(arena, F_RDLCK, DENIES_WRITE_PERMISSION));
            MemorySegment writer = flock(arena, F_WRLCK, HAS_WRITE_PERMISSION);
            if (call(FCNTL, descriptor, F_OFD_GETLK, writer) == 0
                    && writer.get(JAVA_SHORT, L_TYPE) != F_UNLCK) {
                lock.close();
                throw CliException.failed(
                        name
                                + " is locked by a program that has it open for writing, such as a running"
                                + " virtual machine; shut that down, or import a snapshot of the disk");
            }
            return lock;
        }
    }

    private static boolean isLockable(Path file) {
        try {
            return System.getProperty("os.name", "").equals("Linux")
                    && RawSource.bytesOf(file) != RawSource.UNKNOWN;
        } catch (IOException _) {
            return false; // the import reports why it cannot read it
        }
    }

    private static MemorySegment flock(Arena arena, short type, long offset) {
        MemorySegment flock = arena.allocate(FLOCK_BYTES, Long.BYTES);
        flock.set(JAVA_SHORT, L_TYPE, type);
        flock.set(JAVA_LONG, L_START, offset);
        flock.set(JAVA_LONG, L_LEN, 1);
        return flock;
    }

    @SuppressWarnings("restricted") // the JDK has no API for open file description locks
    private static MethodHandle function(
            String name, FunctionDescriptor type, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }

    private static int call(MethodHandle function, Object... arguments) {
        try {
            return (int) function.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        if (descriptor != NO_FILE) {
            call(CLOSE, descriptor);
        }
    }
}
