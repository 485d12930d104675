package io.ashlar.systemtests.power;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * A file system on a disk whose power can go: what was written and not flushed may be lost then, or
 * torn. The file system is the kernel's own ext4, on a loop device; QEMU's storage daemon is the
 * disk, and notes all that it is told ({@link WriteLog}).
 */
final class CuttableDisk implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Sparse; far more than is ever written between two cuts. */
    private static final long LOG_BYTES = 64L << 30;

    private final Path directory;
    private final Path kept;
    private final Path sinceStart;
    private final Path log;
    private final Path device;
    private final Path mountPoint;
    private final String options;
    private Process daemon;
    private String loop = "";

    /**
     * Makes an empty file system; it is not mounted yet.
     *
     * @param directory for its files
     * @param mountPoint where it is mounted while power is there
     * @param bytes its size; the files are sparse
     * @param options for mounting it
     */
    CuttableDisk(Path directory, Path mountPoint, long bytes, String options)
            throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        kept = directory.resolve("kept.img");
        sinceStart = directory.resolve("since-start.qcow2");
        log = directory.resolve("log.img");
        device = directory.resolve("device");
        this.mountPoint = Files.createDirectories(mountPoint);
        this.options = options;
        resize(kept, bytes);
        // As the playbooks do. A node cannot release space into blocks that are reserved for root.
        run("mkfs.ext4", "-q", "-m", "0", kept.toString());
    }

    /** Power is there: mounts it, as the last cut left it. */
    void start() throws IOException, InterruptedException {
        run(
                "qemu-img",
                "create",
                "-q",
                "-f",
                "qcow2",
                "-b",
                kept.toString(),
                "-F",
                "raw",
                sinceStart.toString());
        Files.deleteIfExists(log);
        resize(log, LOG_BYTES);
        Files.deleteIfExists(device);
        Files.createFile(device);
        // What this machine's own disk has of it does not matter, so nothing waits for that.
        daemon =
                Program.start(
                        Map.of(),
                        List.of(
                                "qemu-storage-daemon",
                                "--blockdev",
                                "driver=qcow2,node-name=data,discard=unmap,cache.no-flush=on,"
                                        + "file.driver=file,file.filename="
                                        + sinceStart,
                                "--blockdev",
                                "driver=file,node-name=log,cache.no-flush=on,filename=" + log,
                                "--blockdev",
                                "driver=blklogwrites,node-name=logged,discard=unmap,file=data,"
                                        + "log=log,log-sector-size="
                                        + WriteLog.SECTOR_BYTES,
                                "--export",
                                "fuse,id=disk,node-name=logged,writable=on,mountpoint=" + device),
                        directory.resolve("daemon.out"),
                        directory.resolve("daemon.err"));
        Waiting.until("the disk is there", TIMEOUT, () -> Files.size(device) > 0);
        askOneByOne();
        loop = run("losetup", "--find", "--show", device.toString()).strip();
        run("mount", "-o", options, loop, mountPoint.toString());
    }

    /**
     * QEMU up to 9 mixes up requests that come while it writes. A loop device without direct I/O
     * sends one at a time, if nothing is read ahead.
     */
    private void askOneByOne() throws IOException, InterruptedException {
        String number = run("findmnt", "-n", "-o", "MAJ:MIN", device.toString()).strip();
        Files.writeString(Path.of("/sys/class/bdi", number, "read_ahead_kb"), "0");
    }

    /**
     * Its power goes; who has files there must have been killed.
     *
     * @param random for what becomes of writes that were not flushed
     */
    WriteLog.Replay cut(SplittableRandom random) throws IOException, InterruptedException {
        Program.end(daemon);
        release();
        return WriteLog.replay(log, kept, random);
    }

    /** While the disk hangs, it answers no request and reports no error. */
    void setHung(boolean isHung) throws IOException, InterruptedException {
        if (isPowered()) {
            run("kill", isHung ? "-STOP" : "-CONT", Long.toString(daemon.pid()));
        }
    }

    boolean isPowered() {
        return daemon != null && daemon.isAlive();
    }

    /** The file system finds no disk any more, and says so in the kernel's log. */
    private void release() throws IOException, InterruptedException {
        await("umount", mountPoint.toString()); // whoever was killed may still be on its way out
        // Deleting the directory also removes the mount from the namespaces of other tests.
        if (mountPoint.toFile().delete()) {
            Files.createDirectory(mountPoint);
        }
        await("losetup", "--detach", loop);
        await("umount", device.toString());
    }

    private static void await(String... command) throws InterruptedException {
        Waiting.until(
                String.join(" ", command),
                TIMEOUT,
                () -> Program.run(TIMEOUT, command).exitCode() == 0);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        if (isPowered()) {
            Program.end(daemon);
            release();
        }
        for (Path file : List.of(kept, sinceStart, log, device)) {
            Files.deleteIfExists(file);
        }
    }

    private static void resize(Path file, long bytes) throws IOException {
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(bytes);
        }
    }

    private static String run(String... command) throws IOException, InterruptedException {
        return Program.run(TIMEOUT, command).orThrow().output();
    }
}
