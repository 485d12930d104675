package io.ashlar.cli.check;

import io.ashlar.cli.check.Finding.Code;
import io.ashlar.cli.text.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Judges the disks of one server. */
final class DiskRules {
    private static final Set<String> TESTED = Set.of("ext4", "xfs");
    private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs", "devtmpfs");

    private static final double SSD_MILLIS_MAX = 10;
    private static final double HDD_MILLIS_MAX = 50;

    /** An SSD with power-loss protection takes a fraction of this. */
    private static final double PROTECTED_MILLIS_MAX = 1;

    /** From these on, a node reports DEVICE_HUNG. */
    private static final double SSD_STALL_MILLIS = 1000;

    private static final double HDD_STALL_MILLIS = 5000;

    private static final int SLOWER_THAN_OTHERS = 10;
    private static final long METADATA_BYTES_MIN = 1L << 30;

    private static final String SLOW_WRITES = "Every write waits for its slowest replica.";
    private static final String LOST_WRITES = "A power failure loses acknowledged writes.";

    private final List<Disk> disks;
    private final List<Finding> findings = new ArrayList<>();

    private DiskRules(List<Disk> disks) {
        this.disks = disks;
    }

    static List<Finding> of(List<Disk> disks) {
        DiskRules rules = new DiskRules(disks);
        for (Disk disk : disks) {
            rules.fileSystem(disk);
            rules.writeCache(disk);
            rules.latency(disk);
            if (disk.use() == Disk.Use.METADATA) {
                rules.space(disk);
            } else {
                rules.sharing(disk);
                rules.options(disk);
            }
        }
        return rules.findings;
    }

    private void warn(Code code, Disk disk, String message, String effect, String remedy) {
        findings.add(Finding.warning(code, disk.directory(), message, effect, remedy));
    }

    private void fileSystem(Disk disk) {
        String message = "its file system is " + disk.fileSystem();
        String remedy = "Use ext4 on a local disk.";
        if (IN_MEMORY.contains(disk.fileSystem())) {
            findings.add(
                    Finding.critical(
                            Code.FILE_SYSTEM_VOLATILE,
                            disk.directory(),
                            message,
                            "Everything in it is lost at a reboot.",
                            remedy));
        } else if (!TESTED.contains(disk.fileSystem())) {
            warn(
                    Code.FILE_SYSTEM_UNTESTED,
                    disk,
                    message,
                    "Copy-on-write and network file systems make fsync slow, and Ashlar is tested on none.",
                    remedy);
        }
    }

    private void writeCache(Disk disk) {
        boolean hasNoBarriers =
                disk.options().contains("nobarrier") || disk.options().contains("barrier=0");
        if (hasNoBarriers && disk.writeCache() != WriteCache.NONE) {
            findings.add(
                    Finding.critical(
                            Code.WRITE_CACHE_NOT_FLUSHED,
                            disk.directory(),
                            "it is mounted without barriers, so fsync does not flush the disk's cache",
                            LOST_WRITES,
                            "Remove nobarrier and barrier=0 from its options, and mount it again."));
        }
        if (disk.writeCache() == WriteCache.NOT_FLUSHED) {
            findings.add(
                    Finding.critical(
                            Code.WRITE_CACHE_NOT_FLUSHED,
                            disk.directory(),
                            "%s has a volatile write cache, which the kernel is set not to flush"
                                    .formatted(String.join(", ", disk.devices())),
                            LOST_WRITES,
                            "Write 'write back' to /sys/block/DISK/queue/write_cache, and remove the udev rule or script that changes it."));
        } else if (disk.writeCache() == WriteCache.VOLATILE
                && disk.physical()
                && !disk.rotational()
                && disk.fsync().medianMillis() > PROTECTED_MILLIS_MAX) {
            warn(
                    Code.WRITE_CACHE_VOLATILE,
                    disk,
                    "each fsync flushes its volatile write cache, and takes "
                            + millis(disk.fsync().medianMillis()),
                    "The data is safe, but writes are slow.",
                    "Use an SSD with power-loss protection. If this SATA or SAS disk has that, turn its cache off.");
        }
    }

    private void latency(Disk disk) {
        double median = disk.fsync().medianMillis();
        double limit = disk.rotational() ? HDD_MILLIS_MAX : SSD_MILLIS_MAX;
        double[] others =
                disks.stream()
                        .filter(other -> !other.equals(disk) && isSameKind(other, disk))
                        .mapToDouble(other -> other.fsync().medianMillis())
                        .sorted()
                        .toArray();
        String message;
        if (median > limit) {
            message = "fsync takes %s; the limit is %s".formatted(millis(median), millis(limit));
        } else if (others.length >= 2
                && median > PROTECTED_MILLIS_MAX
                && median > SLOWER_THAN_OTHERS * others[others.length / 2]) {
            message =
                    "fsync takes %s, and %s on the server's other disks"
                            .formatted(millis(median), millis(others[others.length / 2]));
        } else if (disk.fsync().maxMillis()
                > (disk.rotational() ? HDD_STALL_MILLIS : SSD_STALL_MILLIS)) {
            message = "one fsync took " + millis(disk.fsync().maxMillis());
        } else {
            return;
        }
        warn(
                Code.DISK_SLOW,
                disk,
                message,
                disk.use() == Disk.Use.METADATA
                        ? "Failovers wait for the Raft log, and a node whose log stalls gives up its roles."
                        : SLOW_WRITES,
                "Check the disk with smartctl, and for other load with iostat. Replace it if it stays slow.");
    }

    private static boolean isSameKind(Disk one, Disk other) {
        return one.use() == other.use() && one.rotational() == other.rotational();
    }

    private void space(Disk disk) {
        if (disk.freeBytes() < METADATA_BYTES_MIN) {
            warn(
                    Code.METADATA_DISK_LOW,
                    disk,
                    "its file system has %s free".formatted(Words.size(disk.freeBytes())),
                    "A node stops when it cannot write its Raft log.",
                    "Keep at least 1 GiB free there.");
        }
    }

    /** Index directories may share a disk with each other and with the metadata directory. */
    private void sharing(Disk disk) {
        if (disk.use() != Disk.Use.DATA) {
            return;
        }
        disks.stream()
                .takeWhile(other -> !other.equals(disk))
                .filter(other ->
                        other.fileSystemId() == disk.fileSystemId()
                                || !Collections.disjoint(other.devices(), disk.devices()))
                .map(Disk::directory)
                .findFirst()
                .or(() -> Optional.of("/").filter(disk.mountPoint()::equals))
                .ifPresent(other ->
                        warn(
                                Code.DISK_SHARED,
                                disk,
                                "it shares a disk with " + other,
                                "They compete for space and fsyncs, and fail together.",
                                "Mount a disk of its own there."));
    }

    private void options(Disk disk) {
        if (disk.options().contains("discard")) {
            warn(
                    Code.MOUNT_OPTION,
                    disk,
                    "it is mounted with discard",
                    "Discards delay fsyncs.",
                    "Remove the option, and run 'systemctl enable fstrim.timer' instead.");
        }
        if (disk.options().contains("data=journal")) {
            warn(
                    Code.MOUNT_OPTION,
                    disk,
                    "it is mounted with data=journal",
                    "All data is written twice.",
                    "Remove the option, and mount it again.");
        }
        if (disk.mountPoint().equals("/") || !TESTED.contains(disk.fileSystem())) {
            return;
        }
        if (!disk.mountedAtBoot()) {
            warn(
                    Code.MOUNT_NOT_PERSISTENT,
                    disk,
                    "/etc/fstab does not mount " + disk.mountPoint(),
                    "After a reboot the node starts without this disk.",
                    "Add it to /etc/fstab, by its UUID and with nofail.");
        } else if (disk.bootOptions() != null && !disk.bootOptions().contains("nofail")) {
            warn(
                    Code.MOUNT_OPTION,
                    disk,
                    "/etc/fstab lists %s without nofail".formatted(disk.mountPoint()),
                    "The server does not boot if this disk fails.",
                    "Add nofail to its options.");
        }
    }

    private static String millis(double value) {
        return Words.decimal(value, 1) + " ms";
    }
}
