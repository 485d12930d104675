package io.ashlar.cli.check;

import io.ashlar.cli.check.Finding.Code;
import io.ashlar.cli.common.Waits;
import io.ashlar.common.Reason;
import io.ashlar.common.files.BlockDevices;
import io.ashlar.common.files.MountTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Measures the disk of a directory. It writes only to a scratch file that has no name. */
final class DiskProbe {
    private static final int BLOCK_BYTES = 4096;
    private static final int BLOCKS = 256;
    private static final int SAMPLES_MIN = 5;
    private static final long SAMPLING_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Path UNITS = Path.of("/etc/systemd/system");
    private static final String UNUSABLE = "The node cannot store anything there.";

    private final MountTable mounts;
    private final Duration timeout;
    private final Consumer<Finding> findings;

    /**
     * @param findings told why a disk could not be measured
     */
    DiskProbe(MountTable mounts, Duration timeout, Consumer<Finding> findings) {
        this.mounts = mounts;
        this.timeout = timeout;
        this.findings = findings;
    }

    /** Any access to a hung disk can block, so all of them are on another thread. */
    Optional<Disk> measure(Path directory, Disk.Use use) {
        FutureTask<Disk> task = new FutureTask<>(() -> measureNow(directory, use));
        Thread.ofPlatform().daemon().start(task);
        try {
            return Optional.of(task.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException _) {
            findings.accept(
                    unusable(directory, "no response within " + timeout.toSeconds() + " s"));
        } catch (ExecutionException e) {
            findings.accept(failure(directory, e));
        } catch (InterruptedException _) {
            throw Waits.interrupted();
        }
        return Optional.empty();
    }

    private static Finding failure(Path directory, ExecutionException e) {
        return switch (e.getCause()) {
            case NotMounted missing ->
                    Finding.critical(
                            Code.DISK_NOT_MOUNTED,
                            directory,
                            String.valueOf(missing.getMessage()),
                            UNUSABLE,
                            "Mount its disk, or correct the path.");
            case AccessDeniedException _ ->
                    Finding.notChecked(directory, "permission denied", "Run this as root.");
            case IOException failed -> unusable(directory, Reason.of(failed));
            case null, default -> throw new IllegalStateException(e);
        };
    }

    private static Finding unusable(Path directory, String reason) {
        return Finding.critical(
                Code.DISK_UNUSABLE,
                directory,
                "a scratch file cannot be written: " + reason,
                UNUSABLE,
                "Mount it read-write and with free space. If 'dmesg' shows I/O errors, replace the disk.");
    }

    private static final class NotMounted extends IOException {
        NotMounted(String message) {
            super(message);
        }
    }

    private Disk measureNow(Path named, Disk.Use use) throws IOException {
        Path directory = existing(named, use);
        var mount =
                mounts.mountOf(directory)
                        .orElse(new MountTable.Mount(directory, "unknown", List.of()));
        var declared = mounts.declaredAt(mount.point());
        Path device = BlockDevices.of(directory);
        Collection<Path> disks = Files.exists(device) ? BlockDevices.disksOf(device) : List.of();
        return new Disk(
                named.toString(),
                use,
                mount.point().toString(),
                ((Number) Files.getAttribute(directory, "unix:dev")).longValue(),
                mount.type(),
                mount.options(),
                declared.map(MountTable.Mount::options).orElse(null),
                declared.filter(each -> !each.options().contains("noauto")).isPresent()
                        || hasMountUnit(mount.point()),
                directory.toFile().getTotalSpace(),
                directory.toFile().getUsableSpace(),
                disks.stream().map(disk -> String.valueOf(disk.getFileName())).toList(),
                disks.stream().anyMatch(disk -> Files.exists(disk.resolve("device/model"))),
                disks.stream()
                        .anyMatch(disk ->
                                KernelFile.text(disk.resolve("queue/rotational")).equals("1")),
                WriteCache.of(device, disks),
                fsync(directory));
    }

    /** The set-up creates the metadata directory, so its parent is measured until then. */
    private Path existing(Path named, Disk.Use use) throws IOException {
        Optional<String> missing = mounts.missingMount(named);
        if (missing.isPresent()) {
            throw new NotMounted(missing.get().replaceFirst("; [^;]*$", ""));
        }
        Path directory = named;
        while (use == Disk.Use.METADATA && Files.notExists(directory)) {
            directory = directory.resolveSibling("");
        }
        if (Files.notExists(directory)) {
            throw new NotMounted("there is no such directory");
        }
        return directory;
    }

    private static boolean hasMountUnit(Path point) throws IOException {
        if (!Files.isDirectory(UNITS)) {
            return false;
        }
        try (Stream<Path> units = Files.list(UNITS)) {
            return units.filter(unit -> unit.toString().endsWith(".mount"))
                    .flatMap(unit -> KernelFile.text(unit).lines())
                    .anyMatch(line -> line.strip().equals("Where=" + point));
        }
    }

    /** Overwrites allocated blocks, as a node's journal does. */
    private static Disk.Fsync fsync(Path directory) throws IOException {
        byte[] data = new byte[BLOCKS * BLOCK_BYTES];
        new SplittableRandom().nextBytes(data);
        // On Linux, DELETE_ON_CLOSE unlinks the file at once, so that a kill leaves nothing.
        try (FileChannel file =
                FileChannel.open(
                        directory.resolve(".ashlar-check-" + UUID.randomUUID()),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE)) {
            for (int block = 0; block < BLOCKS; block++) {
                write(file, data, block, block);
            }
            file.force(true);
            long[] nanos = new long[BLOCKS];
            int count = 0;
            long end = System.nanoTime() + SAMPLING_NANOS;
            while (count < SAMPLES_MIN || (count < BLOCKS && System.nanoTime() - end < 0)) {
                long began = System.nanoTime();
                write(file, data, BLOCKS - 1 - count, count);
                file.force(false);
                nanos[count++] = System.nanoTime() - began;
            }
            Arrays.sort(nanos, 0, count);
            return new Disk.Fsync(nanos[count / 2] / 1e6, nanos[count - 1] / 1e6);
        }
    }

    private static void write(FileChannel file, byte[] data, int from, int to) throws IOException {
        ByteBuffer block = ByteBuffer.wrap(data, from * BLOCK_BYTES, BLOCK_BYTES).slice();
        while (block.hasRemaining()) {
            file.write(block, (long) to * BLOCK_BYTES + block.position());
        }
    }
}
