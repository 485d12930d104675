package io.ashlar.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.check.Finding.Code;
import io.ashlar.common.files.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code ashlar check} says about disks, and that it leaves them as they are. */
class DiskCheckTest {
    @TempDir private Path directory;
    private final List<Finding> findings = new ArrayList<>();

    /** Ids with the same last digit are on one disk. */
    private static Disk disk(
            int id,
            String fileSystem,
            String options,
            String fstab,
            boolean isHdd,
            WriteCache cache,
            double millis) {
        return new Disk(
                "/srv/" + id,
                Disk.Use.DATA,
                "/srv/" + id,
                id,
                fileSystem,
                List.of(options.split(" ")),
                fstab == null ? null : List.of(fstab),
                fstab != null,
                1L << 40,
                1L << 39,
                List.of("sd" + id % 10),
                true,
                isHdd,
                cache,
                new Disk.Fsync(millis, millis));
    }

    private static Disk ssd(int id, double millis) {
        return disk(id, "ext4", "rw", "nofail", false, WriteCache.NONE, millis);
    }

    @ParameterizedTest
    @CsvSource({
        "ext4,  rw,           nofail,   false, NONE,        0.05, ''",
        "xfs,   rw,           nofail,   true,  VOLATILE,    20,   ''",
        "ext4,  rw,           nofail,   false, VOLATILE,    0.1,  ''",
        "ext4,  rw nobarrier, nofail,   false, NONE,        0.1,  ''",
        "ext4,  rw nobarrier, nofail,   false, UNKNOWN,     0.1,  CRITICAL WRITE_CACHE_NOT_FLUSHED",
        "ext4,  rw,           nofail,   true,  NOT_FLUSHED, 0.1,  CRITICAL WRITE_CACHE_NOT_FLUSHED",
        "ext4,  rw,           nofail,   false, VOLATILE,    3,    WARNING WRITE_CACHE_VOLATILE",
        "ext4,  rw,           nofail,   false, NONE,        11,   WARNING DISK_SLOW",
        "ext4,  rw,           nofail,   true,  NONE,        60,   WARNING DISK_SLOW",
        "tmpfs, rw,           ,         false, UNKNOWN,     0.01, CRITICAL FILE_SYSTEM_VOLATILE",
        "zfs,   rw,           ,         false, UNKNOWN,     1,    WARNING FILE_SYSTEM_UNTESTED",
        "ext4,  rw discard,   nofail,   false, NONE,        0.1,  WARNING MOUNT_OPTION",
        "ext4,  rw,           defaults, false, NONE,        0.1,  WARNING MOUNT_OPTION",
        "ext4,  rw,           ,         false, NONE,        0.1,  WARNING MOUNT_NOT_PERSISTENT"
    })
    void aDiskHasTheFindingsOfItsFaults(
            String fileSystem,
            String options,
            String fstab,
            boolean isHdd,
            WriteCache cache,
            double millis,
            String expected) {
        List<Finding> found =
                DiskRules.of(List.of(disk(1, fileSystem, options, fstab, isHdd, cache, millis)));
        assertThat(
                        String.join(
                                ", ",
                                found.stream()
                                        .map(each -> each.severity() + " " + each.code())
                                        .toList()))
                .isEqualTo(expected);
    }

    @Test
    void oneSlowSsdAmongFastOnesIsNamed() {
        assertThat(DiskRules.of(List.of(ssd(1, 0.05), ssd(2, 4), ssd(3, 0.06), ssd(4, 0.9))))
                .extracting(Finding::subject)
                .containsExactly("/srv/2");
    }

    @ParameterizedTest
    @CsvSource({
        "sda,     write back,    device/scsi_disk/0:0:0:0/cache_type, write back,    VOLATILE",
        "sda,     write through, device/scsi_disk/0:0:0:0/cache_type, write through, NONE",
        "sda,     write through, device/scsi_disk/0:0:0:0/cache_type, write back,    NOT_FLUSHED",
        "vda,     write through, cache_type,                          write back,    NOT_FLUSHED",
        "nvme0n1, write through, queue/fua,                           0,             NONE",
        "nvme0n1, write through, queue/fua,                           1,             NOT_FLUSHED",
        "xvda,    '',            queue/fua,                           0,             UNKNOWN"
    })
    void theKernelsViewOfACacheIsComparedWithTheDisks(
            String name, String kernel, String attribute, String value, WriteCache expected)
            throws IOException {
        Path disk = directory.resolve(name);
        Files.createDirectories(disk.resolve("queue"));
        Files.createDirectories(disk.resolve(attribute).getParent());
        Files.writeString(disk.resolve("queue/write_cache"), kernel + "\n");
        Files.writeString(disk.resolve(attribute), value + "\n");
        assertThat(WriteCache.of(disk, List.of(disk))).isEqualTo(expected);
    }

    @Test
    void aLogicalVolumeCanDropTheFlushesOfItsDisk() throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("dm-0/queue")).resolve("write_cache"),
                "write through");
        Files.writeString(
                Files.createDirectories(directory.resolve("sda/queue")).resolve("write_cache"),
                "write back");
        assertThat(WriteCache.of(directory.resolve("dm-0"), List.of(directory.resolve("sda"))))
                .isEqualTo(WriteCache.NOT_FLUSHED);
    }

    @Test
    void twoFileSystemsOnOneDiskAreNamed() {
        assertThat(DiskRules.of(List.of(ssd(1, 0.1), ssd(2, 0.1), ssd(11, 0.1))))
                .singleElement()
                .extracting(Finding::message)
                .isEqualTo("it shares a disk with /srv/1");
    }

    private DiskProbe probe(Path fstab, Duration timeout) {
        return new DiskProbe(
                new MountTable(fstab, MountTable.SYSTEM.mounted()), timeout, findings::add);
    }

    @Test
    void aMeasurementLeavesNoFileAndCreatesNoDirectory() {
        DiskProbe probe = probe(directory.resolve("fstab"), Duration.ofMinutes(2));
        Disk data = probe.measure(directory, Disk.Use.DATA).orElseThrow();
        Disk metadata =
                probe.measure(directory.resolve("lib/ashlar"), Disk.Use.METADATA).orElseThrow();
        assertThat(probe.measure(directory.resolve("disk2"), Disk.Use.DATA)).isEmpty();

        assertThat(directory).isEmptyDirectory();
        assertThat(data.fsync().medianMillis()).isPositive();
        assertThat(findings).extracting(Finding::code).containsExactly(Code.DISK_NOT_MOUNTED);
        assertThat(DiskRules.of(List.of(metadata, data)))
                .extracting(Finding::code)
                .contains(Code.DISK_SHARED);
    }

    @Test
    void theMountPointOfAMissingDiskIsNotMeasured() throws IOException {
        Path point = Files.createDirectory(directory.resolve("disk1")).toRealPath();
        Path fstab =
                Files.writeString(
                        directory.resolve("fstab"), "UUID=1 " + point + " ext4 nofail 0 0\n");
        assertThat(probe(fstab, Duration.ofMinutes(2)).measure(point, Disk.Use.DATA)).isEmpty();
        assertThat(findings)
                .singleElement()
                .extracting(Finding::message)
                .asString()
                .endsWith("which is not mounted");
    }

    @Test
    void anAccessThatHangsHasADeadline() throws Exception {
        Path fifo = directory.resolve("fstab");
        assertThat(new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor()).isZero();
        assertThat(
                        probe(fifo, Duration.ofMillis(50))
                                .measure(directory.resolve("disk1"), Disk.Use.DATA))
                .isEmpty();
        assertThat(findings).extracting(Finding::code).containsExactly(Code.DISK_UNUSABLE);
        Files.writeString(fifo, ""); // lets the thread end
    }
}
