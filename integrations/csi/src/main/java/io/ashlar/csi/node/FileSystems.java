package io.ashlar.csi.node;

import io.ashlar.csi.linux.BlockDevice;
import io.ashlar.csi.linux.Mount;
import io.ashlar.csi.linux.Programs;
import io.ashlar.csi.model.FileSystemType;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.v1.VolumeUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates, checks, mounts and grows ext4 and XFS. */
final class FileSystems {
    private static final Logger LOG = LoggerFactory.getLogger(FileSystems.class);

    /**
     * A large volume with a low QoS limit takes long. The work goes on after the kubelet's call has
     * timed out.
     */
    private static final Duration TIMEOUT = Duration.ofHours(6);

    /** Lower exit codes of e2fsck mean that the file system is clean or repaired. */
    private static final int E2FSCK_UNCORRECTED = 4;

    private FileSystems() {}

    /** Only {@link FormatGuard} may call this. */
    static void create(FileSystemType type, Path device) throws IOException {
        LOG.info("creating {} on {}", type, device);
        String command =
                switch (type) {
                    // The defaults for a small volume would stay when it grows.
                    case EXT4 -> "mkfs.ext4 -q -F -T default -b 4096 -m 0 -E nodiscard";
                    // Linux before 5.19 cannot mount a file system with large extent counters.
                    case XFS -> "mkfs.xfs -q -f -K -s size=4096 -i nrext64=0";
                };
        run(command, device).orThrow();
    }

    static void mount(
            FileSystemType type,
            BlockDevice device,
            Path point,
            List<String> flags,
            boolean isReadOnly)
            throws IOException {
        List<String> options = new ArrayList<>(List.of("rw"));
        options.addAll(flags);
        if (isReadOnly) {
            options.add("ro");
        }
        if (type == FileSystemType.XFS) {
            // A clone has its source's UUID.
            options.add("nouuid");
        } else if (!isReadOnly && !isMounted(device)) {
            check(device);
        }
        Programs.Result result = Mount.fileSystem(device, point, type.toString(), options);
        if (!result.isSuccess()) {
            String remedy =
                    isReadOnly
                            ? "if it was not unmounted cleanly, mount it read-write once, which replays its journal"
                            : "check the mount options and this node's kernel log";
            throw CsiException.failedPrecondition(
                    "cannot mount the volume (%s); %s", result.output(), remedy);
        }
    }

    /**
     * Ends the copies of a former mount in containers that mount the node's root, such as
     * monitoring agents. Fails if the file system stays mounted, because an unmap would lose its
     * dirty pages.
     */
    static void unmountCopies(BlockDevice device, Path point) throws IOException {
        // Removing a directory detaches what other mount namespaces have mounted on it.
        if (isMounted(device) && Files.deleteIfExists(point)) {
            Files.createDirectory(point);
        }
        if (isMounted(device)) {
            throw CsiException.failedPrecondition(
                    "%s is still mounted elsewhere on this node; find the process with 'grep -l %1$s /proc/*/mountinfo', and stop it",
                    device.node());
        }
    }

    /** Covers all mount namespaces. */
    private static boolean isMounted(BlockDevice device) {
        return Arrays.stream(FileSystemType.values())
                .anyMatch(type -> Files.exists(Path.of("/sys/fs", type.toString(), device.name())));
    }

    private static void check(BlockDevice device) throws IOException {
        Programs.Result result = run("e2fsck -p", device.node());
        if (result.exitCode() >= E2FSCK_UNCORRECTED) {
            throw CsiException.failedPrecondition(
                    "the file system check failed; take a snapshot, then run 'e2fsck %s' on this node: %s",
                    device.node(), result.output());
        }
    }

    /** Makes a mounted file system fill its device. */
    static void grow(Mount mount, BlockDevice device) throws IOException {
        switch (FileSystemType.parse(mount.type())) {
            case EXT4 -> run("resize2fs", device.node()).orThrow();
            case XFS -> run("xfs_growfs -d", mount.point()).orThrow();
        }
    }

    /** False for a file system that has shut down after an I/O error, or has become read-only. */
    static boolean isWorking(Mount mount) {
        return Files.isDirectory(mount.point())
                && (mount.isReadOnly() || Files.isWritable(mount.point()));
    }

    /** Bytes and inodes; Java cannot read the latter. */
    static List<VolumeUsage> usage(Path point) throws IOException {
        var numbers =
                Arrays.stream(
                                Programs.run(
                                                "stat",
                                                "-f",
                                                "-c",
                                                "%S %b %f %a %c %d",
                                                point.toString())
                                        .split(" "))
                        .mapToLong(Long::parseLong)
                        .iterator();
        long blockBytes = numbers.nextLong();
        long total = numbers.nextLong() * blockBytes;
        long free = numbers.nextLong() * blockBytes;
        long available = numbers.nextLong() * blockBytes;
        long inodes = numbers.nextLong();
        long freeInodes = numbers.nextLong();
        return List.of(
                VolumeUsage.newBuilder()
                        .setUnit(VolumeUsage.Unit.BYTES)
                        .setTotal(total)
                        .setUsed(total - free)
                        .setAvailable(available)
                        .build(),
                VolumeUsage.newBuilder()
                        .setUnit(VolumeUsage.Unit.INODES)
                        .setTotal(inodes)
                        .setUsed(inodes - freeInodes)
                        .setAvailable(freeInodes)
                        .build());
    }

    private static Programs.Result run(String words, Path operand) throws IOException {
        List<String> command = new ArrayList<>(List.of(words.split(" ")));
        command.add(operand.toString());
        return Programs.attempt(TIMEOUT, command);
    }
}
