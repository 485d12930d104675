package io.ashlar.common.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.files.MountTable;
import io.ashlar.common.preflight.Finding.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the rules say about a node's directories. */
class StorageRulesTest {
    private static final long MIB = 1 << 20;
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final NodeIdentity NODE = NodeIdentity.of(new UUID(1, 1), 1);

    @TempDir private Path directory;

    /** Ids with the same last digit are on one disk. */
    private static Storage data(
            int id, String type, String options, String fstab, String device, WriteCache cache) {
        Path path = Path.of("/srv/" + id);
        var disk = new Layer.Device(Path.of(device + id % 10), cache, List.of());
        return new Storage(
                path,
                Storage.Use.DATA,
                new Storage.Location(path, path, id, 2, false),
                new Layer.FileSystem(
                        new MountTable.Mount("", path, type, List.of(options.split(" "))),
                        "device:" + id,
                        List.of(disk)),
                Optional.ofNullable(fstab).map(List::of),
                fstab != null,
                Storage.Execution.ALLOWED,
                1L << 40,
                1L << 39,
                Contents.NONE);
    }

    private static Storage ssd(int id) {
        return data(id, "ext4", "rw", "nofail", "sd", WriteCache.NONE);
    }

    private static String summary(List<Finding> findings) {
        return String.join(
                ", ", findings.stream().map(each -> each.severity() + " " + each.code()).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "ext4,  rw,           nofail,   sd,   NONE,        ''",
        "xfs,   rw,           nofail,   sd,   VOLATILE,    ''",
        "ext4,  rw nobarrier, nofail,   sd,   NONE,        ''",
        "ext4,  rw nobarrier, nofail,   sd,   UNKNOWN,     CRITICAL WRITE_CACHE_NOT_FLUSHED",
        "ext4,  rw,           nofail,   sd,   NOT_FLUSHED, CRITICAL WRITE_CACHE_NOT_FLUSHED",
        "tmpfs, rw,           ,         sd,   UNKNOWN,     CRITICAL FILE_SYSTEM_VOLATILE",
        "ext4,  rw,           nofail,   zram, NONE,        CRITICAL FILE_SYSTEM_VOLATILE",
        "xfs,   rw,           nofail,   ram,  NONE,        CRITICAL FILE_SYSTEM_VOLATILE",
        "zfs,   rw,           ,         sd,   UNKNOWN,     WARNING FILE_SYSTEM_UNTESTED",
        "overlay, volatile,   ,         sd,   VOLATILE,    'WARNING FILE_SYSTEM_UNTESTED, CRITICAL WRITE_CACHE_NOT_FLUSHED'",
        "ext4,  rw discard,   nofail,   sd,   NONE,        WARNING MOUNT_OPTION",
        "ext4,  rw,           defaults, sd,   NONE,        WARNING MOUNT_OPTION",
        "ext4,  rw,           ,         sd,   NONE,        WARNING MOUNT_NOT_PERSISTENT"
    })
    void aDiskHasTheFindingsOfItsFaults(
            String type,
            String options,
            String fstab,
            String device,
            WriteCache cache,
            String expected) {
        List<Finding> found =
                FileSystemRules.of(List.of(data(1, type, options, fstab, device, cache)));
        assertThat(summary(found)).isEqualTo(expected);
        assertThat(found)
                .allMatch(each ->
                        each.losesWrites() == (each.severity() == Finding.Severity.CRITICAL));
    }

    @Test
    void twoFileSystemsOnOneDiskAreNamed() {
        assertThat(FileSystemRules.of(List.of(ssd(1), ssd(2), ssd(11))))
                .singleElement()
                .extracting(Finding::message)
                .isEqualTo("it shares a disk with /srv/1");
    }

    /** The sizes are in MiB. A node that has run must not be refused for a full disk. */
    @ParameterizedTest
    @CsvSource({
        "METADATA, false, 9000, 63,   ,   CRITICAL METADATA_DISK_LOW",
        "METADATA, false, 9000, 64,   ,   WARNING METADATA_DISK_LOW",
        "METADATA, true,  9000, 6,    0,  WARNING METADATA_DISK_LOW",
        "METADATA, true,  9000, 0,    16, WARNING METADATA_DISK_LOW",
        "METADATA, true,  9000, 5,    0,  CRITICAL METADATA_DISK_LOW",
        "DATA,     false, 9000, 2047, ,   CRITICAL DISK_TOO_SMALL",
        "DATA,     false, 9000, 2048, ,   WARNING DISK_TOO_SMALL",
        "DATA,     false, 9000, 4096, ,   ''",
        "DATA,     true,  9000, 0,    ,   ''",
        "DATA,     true,  200,  100,  ,   WARNING DISK_TOO_SMALL",
        "INDEX,    false, 9000, 2047, ,   CRITICAL DISK_TOO_SMALL",
        "INDEX,    true,  9000, 2047, ,   WARNING DISK_TOO_SMALL"
    })
    void spaceIsJudgedByWhatTheNodeNeeds(
            Storage.Use use, boolean isInUse, long size, long free, Long reserve, String expected) {
        Storage disk = ssd(1);
        Optional<NodeIdentity> owner = Optional.of(NODE).filter(_ -> isInUse);
        var storage =
                new Storage(
                        disk.directory(),
                        use,
                        disk.location(),
                        disk.fileSystem(),
                        disk.bootOptions(),
                        true,
                        Storage.Execution.ALLOWED,
                        size * MIB,
                        free * MIB,
                        new Contents(
                                List.of(),
                                owner.map(_ -> Path.of("identity")),
                                owner,
                                reserve == null
                                        ? OptionalLong.empty()
                                        : OptionalLong.of(reserve * MIB)));
        assertThat(summary(NodeRules.of(plan(owner), List.of(storage)))).isEqualTo(expected);
    }

    private StoragePlan plan(Optional<NodeIdentity> node, Path... disks) {
        return new StoragePlan(
                node,
                false,
                directory,
                List.of(disks),
                List.of(),
                StoragePlan.RESERVE_BYTES_DEFAULT,
                StoragePlan.DEVICE_BYTES_DEFAULT);
    }

    private List<Finding> findings(StoragePlan plan, Code code, String fstab, String mounted)
            throws IOException {
        var mounts =
                new MountTable(
                        Files.writeString(directory.resolve("fstab"), fstab),
                        Files.writeString(directory.resolve("mounts"), mounted));
        return StorageReport.of(plan, mounts, LONG).findings().stream()
                .filter(finding -> finding.code() == code)
                .toList();
    }

    @Test
    void theFilesOfAReplacedDeviceAreForeignOnlyToANewNode() throws IOException {
        Path disk = Files.createDirectory(directory.resolve("disk"));
        for (String name : List.of("lost+found", "aside-1", "part-2", "replaces-1")) {
            Files.createDirectory(disk.resolve(name));
        }
        assertThat(findings(plan(Optional.of(NODE), disk), Code.FOREIGN_DATA, "", "")).isEmpty();
        assertThat(findings(plan(Optional.empty(), disk), Code.FOREIGN_DATA, "", ""))
                .singleElement()
                .extracting(Finding::message)
                .asString()
                .endsWith("it has aside-1, part-2, replaces-1");
    }

    /** The directory really permits execution, so a mount table that denies it is outdated. */
    @ParameterizedTest
    @CsvSource({
        "defaults,       rw,        ''",
        "defaults,       'rw,noexec', ''",
        "'user,exec',    rw,        ''",
        "'nodev,noexec', rw,        WARNING METADATA_NOEXEC",
        "'exec,users',   rw,        WARNING METADATA_NOEXEC"
    })
    void noexecInFstabIsFoundBeforeTheReboot(String declared, String mounted, String expected)
            throws IOException {
        String line = "/dev/x " + directory.toRealPath() + " ext4 ";
        assertThat(
                        summary(
                                findings(
                                        plan(Optional.empty()),
                                        Code.METADATA_NOEXEC,
                                        line + declared,
                                        line + mounted)))
                .isEqualTo(expected);
    }

    @Test
    void twoDatasetsOfOneZfsPoolShareIt() throws IOException {
        Path first = Files.createDirectory(directory.resolve("a")).toRealPath();
        Path second = Files.createDirectory(directory.resolve("b")).toRealPath();
        Path table =
                Files.writeString(
                        directory.resolve("mounts"),
                        "tank/a %s zfs rw\ntank/x/b %s zfs rw\n".formatted(first, second));
        var probe = new LayerProbe(new MountTable(table, table), _ -> false, false);
        assertThat(probe.key(first)).isEqualTo(probe.key(second)).isNotEqualTo(probe.key(table));
    }

    @Test
    void theMountPointOfAMissingDiskIsNotExamined() throws IOException {
        Path point = Files.createDirectory(directory.resolve("disk1")).toRealPath();
        String fstab = "UUID=1 " + point + " ext4 nofail 0 0\n";
        assertThat(findings(plan(Optional.empty(), point), Code.DISK_NOT_MOUNTED, fstab, ""))
                .singleElement()
                .extracting(Finding::message)
                .asString()
                .endsWith("which is not mounted");
    }

    @Test
    void aFileIsNoDirectory() throws IOException {
        Path file = Files.createFile(directory.resolve("disk1"));
        assertThat(findings(plan(Optional.empty(), file), Code.DISK_NOT_MOUNTED, "", ""))
                .extracting(Finding::message)
                .containsExactly("it is not a directory");
    }

    @Test
    void anAccessThatHangsHasADeadline() throws Exception {
        Path fifo = directory.resolve("fstab");
        assertThat(new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor()).isZero();
        var mounts = new MountTable(fifo, MountTable.SYSTEM.mounted());
        var report = StorageReport.of(plan(Optional.empty()), mounts, Duration.ofMillis(50));
        assertThat(report.directories()).isEmpty();
        assertThat(report.findings()).extracting(Finding::code).containsExactly(Code.DISK_UNUSABLE);
        Files.writeString(fifo, ""); // lets the thread continue
    }
}
