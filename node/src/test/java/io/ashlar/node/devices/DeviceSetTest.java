package io.ashlar.node.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.QueuePolicy;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.DeviceId;
import io.ashlar.common.HostPort;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.files.DataDirectory;
import io.ashlar.common.files.MountTable;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.recovery.Stamp;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.configuration.NodeLayout;
import io.ashlar.node.configuration.Security;
import io.ashlar.node.configuration.SmartSettings;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broken disk takes itself out, and nothing else; nothing on it is lost by that. */
class DeviceSetTest {
    @TempDir Path home;
    private final RandomSource random = RandomSource.seeded(1);
    private NodeConfiguration configuration;
    private NodeDirectory directory;
    private Admission admission = Admission.NEW_CLUSTER;

    @BeforeEach
    void prepare() throws IOException {
        Files.createDirectory(home.resolve("metadata"));
        configure("one", "two");
        directory = NodeDirectory.open(home.resolve("metadata"), Fixtures.CLUSTER, new NodeId(1));
    }

    private void configure(String... mountPoints) throws IOException {
        for (String name : mountPoints) {
            Files.createDirectories(home.resolve(name));
        }
        configuration =
                configuration(home, Stream.of(mountPoints).map(home::resolve).toList(), 1L << 40);
    }

    static NodeConfiguration configuration(Path home, List<Path> disks, long deviceBytes) {
        return configuration(home, disks, deviceBytes, NodeLayout.NONE);
    }

    private static NodeConfiguration configuration(
            Path home, List<Path> disks, long deviceBytes, NodeLayout layout) {
        HostPort any = new HostPort("127.0.0.1", 1);
        return new NodeConfiguration(
                home.resolve("node.yaml"),
                Fixtures.CLUSTER,
                new NodeId(1),
                "rack-1",
                new NodeConfiguration.Addresses(List.of(any), any, any, any, any, Optional.empty()),
                List.of(new NodeConfiguration.Voter(new NodeId(1), any)),
                true,
                home.resolve("metadata"),
                disks,
                java.util.Optional.empty(),
                new NodeConfiguration.FirstPool(1, 1, 1, Compression.NONE),
                new NodeConfiguration.Log(home.resolve("node.log"), "info"),
                new NodeConfiguration.Limits(deviceBytes, 16 << 20, 1 << 20, 1 << 20, 85),
                QueuePolicy.AUTO,
                new Security.Unset(),
                Optional.empty(),
                1,
                Duration.ZERO,
                OptionalInt.empty(),
                layout,
                SmartSettings.DEFAULT);
    }

    @AfterEach
    void close() {
        directory.close();
    }

    @Test
    void aFormerNodeWithoutItsListFormatsOnlyAConfirmedDirectory() throws IOException {
        configure("one");
        admission = new Admission(OptionalLong.of(7), _ -> true, Map.of(), true);
        for (int start = 0; start < 2; start++) {
            try (DeviceSet devices = open()) {
                assertThat(devices.all())
                        .singleElement()
                        .satisfies(device ->
                                assertThat(device.failure().orElseThrow()).contains("is empty"));
            }
            assertThat(home.resolve("one")).isEmptyDirectory();
        }

        Files.createFile(home.resolve("one").resolve(DataDirectory.NEW_DISK_MARKER));
        try (DeviceSet devices = open()) {
            assertThat(devices.working()).hasSize(1);
        }
        assertThat(new StampFile(home.resolve("one")).read()).contains(Stamp.of(7));
    }

    private DeviceSet open() {
        return DeviceSet.open(
                configuration, directory, admission, mounts(), 64, new BootTimeClock(), random);
    }

    private MountTable mounts() {
        return new MountTable(home.resolve("fstab"), home.resolve("mounts"));
    }

    private void list(Path table, String mountPoint) throws IOException {
        String escaped = home.toRealPath().resolve(mountPoint).toString().replace(" ", "\\040");
        Files.writeString(
                table,
                "# comment\n/dev/sda / ext4 rw 0 0\n/dev/sdb\t" + escaped + "  ext4 nofail 0 0\n");
    }

    private DeviceId damageTheFirst() throws IOException {
        DeviceId first;
        try (DeviceSet devices = open()) {
            assertThat(devices.working()).hasSize(2);
            first = devices.all().getFirst().id();
        }
        try (Stream<Path> files = Files.list(home.resolve("one/db"))) {
            for (Path file : files.filter(f -> f.toString().contains("MANIFEST")).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[bytes.length / 2] ^= 0x40;
                Files.write(file, bytes);
            }
        }
        return first;
    }

    /** Protects a node from ending at every start, and from using such a disk again. */
    @Test
    void aDamagedDeviceIsLeftOutForGood() throws IOException {
        DeviceId first = damageTheFirst();
        for (int start = 0; start < 2; start++) {
            try (DeviceSet devices = open()) {
                assertThat(devices.working()).hasSize(1);
                LocalDevice failed = devices.all().getFirst();
                assertThat(failed.id()).isEqualTo(first);
                assertThat(failed.device()).isEmpty();
                assertThat(failed.failure().orElseThrow()).contains("damaged");
            }
        }
        assertThat(home.resolve("one/db")).isDirectory();
    }

    /** Earlier versions recorded a device as failed when RocksDB ran out of space. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "the index cannot be written: org.rocksdb.RocksDBException: a background error, as"
                        + " the file LOG says",
                "writing failed: org.rocksdb.RocksDBException: While appending to file:"
                        + " /srv/disk1/db/000031.blob: No space left on device"
            })
    void aDeviceWhoseIndexRanOutOfSpaceOpensAgain(String reason) {
        DeviceId first;
        try (DeviceSet devices = open()) {
            first = devices.all().getFirst().id();
        }
        directory.noteFailure(first, reason);
        try (DeviceSet devices = open()) {
            assertThat(devices.working()).hasSize(2);
        }
        // A failed fsync of the payload file is final, whatever its error number.
        directory.noteFailure(
                first, "writing failed: java.io.IOException: No space left on device");
        try (DeviceSet devices = open()) {
            assertThat(devices.working()).hasSize(1);
        }
    }

    /** Protects what is on a failed disk: it makes room, and stays. */
    @Test
    void aReplacedDeviceIsSetAsideAndTheNewOneIsUsed() throws IOException {
        DeviceId first = damageTheFirst();
        DeviceId fresh;
        try (DeviceSet devices = open()) {
            ChunkDevice device = devices.replace(first, false);
            fresh = device.id();
            assertThat(fresh).isNotEqualTo(first);
            assertThat(device.groups()).isEmpty();
            assertThat(devices.working()).hasSize(2);
            assertThatThrownBy(() -> devices.replace(fresh, false))
                    .isInstanceOf(DeviceException.class)
                    .hasMessageContaining("works");
            assertThatThrownBy(() -> devices.replace(first, false))
                    .hasMessageContaining("has no device " + first);
        }
        assertThat(home.resolve("one/aside-" + first + "/db")).isDirectory();
        try (DeviceSet devices = open()) {
            assertThat(devices.all().getFirst().id()).isEqualTo(fresh);
            assertThat(devices.working()).hasSize(2);
        }
    }

    /** An unmounted disk leaves an empty directory, or none if that was below the mount point. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeStartsWithoutAnUnmountedDiskAndUsesItWhenItIsBack(boolean isDirectoryLeft)
            throws IOException {
        List<DeviceId> ids = startAndStop();
        remount("two", "unmounted");
        if (!isDirectoryLeft) {
            Files.delete(home.resolve("two"));
        }
        for (int start = 0; start < 2; start++) {
            try (DeviceSet devices = open()) {
                assertThat(devices.capacities()).containsOnlyKeys(ids.getFirst());
                assertThat(devices.all().getLast().id()).isEqualTo(ids.getLast());
                assertThat(devices.all().getLast().failure().orElseThrow())
                        .contains("mount its disk");
                assertThatThrownBy(() -> devices.replace(ids.getLast(), false))
                        .isInstanceOf(DeviceException.class)
                        .hasMessageContaining("mount");
            }
        }
        assertThat(home.resolve("two").toFile().list())
                .isEqualTo(isDirectoryLeft ? new String[0] : null);
        remount("unmounted", "two");
        assertThat(startAndStop()).isEqualTo(ids);
    }

    /** A disk that is still mounted but returns I/O errors must not keep the node down. */
    @Test
    void aNodeStartsWithoutADiskThatCannotBeRead() throws IOException {
        List<DeviceId> ids = startAndStop();
        Files.delete(home.resolve("two/ashlar-device"));
        // Reading the unmapped first page of a process fails with EIO.
        Files.createSymbolicLink(home.resolve("two/ashlar-device"), Path.of("/proc/self/mem"));
        assertThat(startAndStop()).containsExactly(ids.getFirst());
        assertThat(directory.failureOf(ids.getLast())).isEmpty();
    }

    /** Replacing needs no restart, but must not discard the old disk if that has come back. */
    @Test
    void anAbsentDeviceIsReplacedOnlyByAnotherDisk() throws IOException {
        DeviceId absent = startAndStop().getLast();
        remount("two", "unmounted");
        try (DeviceSet devices = open()) {
            list(mounts().mounted(), "two");
            remount("unmounted", "two");
            assertThatThrownBy(() -> devices.replace(absent, false))
                    .hasMessageContaining("is back in");
            assertThat(directory.failureOf(absent)).isEmpty();

            remount("two", "unmounted");
            devices.replace(absent, false);
            assertThat(devices.working()).hasSize(2);
        }
    }

    /** Protects who relies on a dry run: it refuses what the replacement would. */
    @Test
    void aReplacementIsCheckedWithoutAChange() throws IOException {
        DeviceId absent = startAndStop().getLast();
        remount("two", "unmounted");
        try (DeviceSet devices = open()) {
            assertThatThrownBy(() -> devices.checkReplace(absent, false))
                    .hasMessageContaining("is not a mount point");
            list(mounts().mounted(), "two");
            devices.checkReplace(absent, false);
            assertThat(devices.working()).hasSize(1);
        }
        assertThat(home.resolve("two")).isEmptyDirectory();
        assertThat(directory.failureOf(absent)).isEmpty();
    }

    /** The root file system stays untouched, even if the operator forgets to mount the new disk. */
    @Test
    void aBareMountPointOfFstabIsNeverFormatted() throws IOException {
        configure("one", "disk 2/data");
        list(mounts().declared(), "disk 2");
        Path data = home.resolve("disk 2/data");
        assertThatThrownBy(this::startAndStop).hasMessageContaining("disk 2, which is not mounted");
        assertThat(data).isEmptyDirectory();

        list(mounts().mounted(), "disk 2");
        DeviceId lost = startAndStop().getLast();
        remount("disk 2/data", "unmounted");
        Files.delete(mounts().mounted());
        directory.noteFailure(lost, "fsync failed");
        Files.createFile(data.resolve("replaces-" + lost));
        try (DeviceSet devices = open()) {
            assertThatThrownBy(() -> devices.replace(lost, false))
                    .hasMessageContaining("not mounted");
        }
        assertThat(data.toFile().list()).containsExactly("replaces-" + lost);

        list(mounts().mounted(), "disk 2");
        assertThat(startAndStop()).hasSize(2).doesNotContain(lost);
    }

    /** Protects who changes a disk while the machine is off: the command that is printed works. */
    @Test
    void aDiskThatWasReplacedIsTakenWhenTheOperatorSaysSo() throws Exception {
        DeviceId gone = startAndStop().getLast();
        Files.move(home.resolve("two"), home.resolve("broken"));
        Files.createDirectories(home.resolve("two/lost+found"));
        runThePrintedCommand();
        for (int start = 0; start < 2; start++) {
            try (DeviceSet devices = open()) {
                assertThat(devices.working()).hasSize(2);
                assertThat(devices.all().getLast().id()).isNotEqualTo(gone);
            }
        }
        assertThat(directory.failureOf(gone)).contains("its disk was replaced");
    }

    /** Protects the root file system when disks are mounted in another order and one is missing. */
    @Test
    void aMissingDiskIsNoticedWhenAnotherIsMountedInItsPlace() throws IOException {
        List<DeviceId> ids = startAndStop();
        remount("one", "unmounted");
        remount("two", "one");
        for (int start = 0; start < 2; start++) {
            assertThat(reportedFailure())
                    .contains(home.resolve("two") + " is empty", "replaces-" + ids.getFirst());
        }
        assertThat(home.resolve("two")).isEmptyDirectory();
        remount("unmounted", "two");
        assertThat(startAndStop()).isEqualTo(ids.reversed());
    }

    /** Protects the disk that moved from being written off in place of the one that is gone. */
    @Test
    void aMissingDiskCanBeReplacedAtAnotherMountPoint() throws Exception {
        List<DeviceId> ids = startAndStop();
        remount("one", "unmounted");
        remount("two", "one");
        runThePrintedCommand();
        assertThat(startAndStop()).hasSize(2).startsWith(ids.getLast());
        assertThat(directory.failureOf(ids.getFirst())).isPresent();
        assertThat(directory.failureOf(ids.getLast())).isEmpty();
    }

    /** Protects the root file system when a mount point is renamed and its disk is not mounted. */
    @Test
    void aNewDirectoryIsNotFormattedWhileADiskIsMissing() throws IOException {
        List<DeviceId> ids = startAndStop();
        configure("one", "three");
        assertThat(reportedFailure()).contains("replaces-" + ids.getLast());
        configure("one", "three", "four");
        assertThatThrownBy(this::startAndStop).hasMessageContaining("four is not formatted");
        assertThat(home.resolve("three")).isEmptyDirectory();
        assertThat(home.resolve("four")).isEmptyDirectory();
        configure("one", "three");
        remount("two", "three");
        assertThat(startAndStop()).isEqualTo(ids);
    }

    /** Protects the root file system of a reinstalled server, whose fstab lacks a disk. */
    @Test
    void aBareMountPointIsNotFormattedAfterTheMetadataWasLost() throws IOException {
        List<DeviceId> ids = startAndStop();
        Files.delete(home.resolve("metadata/devices"));
        remount("two", "unmounted");
        list(mounts().mounted(), "one");

        assertThatThrownBy(this::startAndStop)
                .hasMessageContainingAll("two is not formatted", "not a mount point");

        assertThat(home.resolve("two")).isEmptyDirectory();
        remount("unmounted", "two");
        assertThat(startAndStop()).isEqualTo(ids);
    }

    /** Protects a node that has one device on its system disk, from a start that never succeeds. */
    @Test
    void aPlainDirectoryIsFormattedOnRequestAfterTheMetadataWasLost() throws Exception {
        List<DeviceId> ids = startAndStop();
        Files.delete(home.resolve("metadata/devices"));
        remount("two", "reinstalled");
        list(mounts().mounted(), "one");

        runTheCommandIn(catchThrowable(this::startAndStop).getMessage());

        assertThat(startAndStop()).hasSize(2).contains(ids.getFirst());
    }

    /** The configuration may be that of another node, whose disks are mounted next. */
    @Test
    void aRefusedFirstStartDoesNotClaimTheMetadataDirectory() throws IOException {
        list(mounts().declared(), "two");

        assertThatThrownBy(this::startAndStop).hasMessageContaining("not mounted");

        assertThat(home.resolve("metadata/identity")).doesNotExist();
    }

    /** Protects a last copy, which 'device replace' checks for and the marker file does not. */
    @Test
    void theAdviceForANewMountedDiskIsToReplaceTheDevice() throws IOException {
        startAndStop();
        remount("two", "removed");
        list(mounts().mounted(), "two");

        assertThat(reportedFailure()).contains("ashlar device replace").doesNotContain("touch");
    }

    /** Protects the mount point that a disk has left, and the disk when a new one comes there. */
    @Test
    void theFormerMountPointOfADiskIsFormattedOnlyOnRequest() throws Exception {
        List<DeviceId> ids = startAndStop();
        configure("one", "two", "three");
        remount("two", "three");
        Throwable refusal = catchThrowable(this::startAndStop);
        assertThat(refusal).isInstanceOf(OperatorException.class);
        runTheCommandIn(refusal.getMessage());
        assertThat(startAndStop()).hasSize(3).startsWith(ids.getFirst()).endsWith(ids.getLast());
        assertThat(directory.failureOf(ids.getLast())).isEmpty();
    }

    /** Protects adding a disk, and running without one that was taken out of the configuration. */
    @Test
    void disksAreAddedAndRemovedByConfiguration() throws IOException {
        List<DeviceId> ids = startAndStop();
        configure("one", "two", "three");
        assertThat(startAndStop()).hasSize(3).containsAll(ids);
        configure("two");
        assertThat(startAndStop()).containsExactly(ids.getLast());
    }

    /** Protects a sound disk from the failure of the one that was at its mount point. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailureFollowsItsDisk(boolean isKnownBeforeTheSwap) throws IOException {
        DeviceId sound = startAndStop().getLast();
        DeviceId damaged = damageTheFirst();
        if (isKnownBeforeTheSwap) {
            startAndStop();
        }
        swap();
        try (DeviceSet devices = open()) {
            assertThat(devices.working()).extracting(ChunkDevice::id).containsExactly(sound);
            devices.replace(damaged, false);
            assertThat(devices.working()).hasSize(2);
        }
        assertThat(directory.failureOf(sound)).isEmpty();
        assertThat(home.resolve("two/aside-" + damaged)).isDirectory();
    }

    /** Protects hosts from a disk whose fsync failed: it opens, but may have lost writes. */
    @Test
    void aFailedDiskIsNotUsedAtAnotherMountPoint() throws IOException {
        List<DeviceId> ids = startAndStop();
        directory.noteFailure(ids.getFirst(), "fsync failed");
        swap();
        assertThat(startAndStop()).containsExactly(ids.getLast());
    }

    /** Protects a sound, unmounted disk from being taken for one whose identity is unreadable. */
    @Test
    void anUnreadableIdentityFailsNoOtherDiskForGood() throws IOException {
        List<DeviceId> ids = startAndStop();
        directory.noteFailure(ids.getFirst(), "fsync failed");
        Files.writeString(home.resolve("one/ashlar-device"), "noise");
        remount("two", "unmounted");
        remount("one", "two");
        assertThat(startAndStop()).isEmpty();
        remount("unmounted", "one");
        assertThat(startAndStop()).containsExactly(ids.getLast());
    }

    /** Protects a device from being opened twice, or beside an older copy of itself. */
    @Test
    void oneDeviceInTwoDirectoriesIsRefused() throws IOException {
        DeviceId first = startAndStop().getFirst();
        remount("two", "unmounted");
        Files.copy(home.resolve("one/ashlar-device"), home.resolve("two/ashlar-device"));
        assertThatThrownBy(this::startAndStop).hasMessageContaining("both hold device " + first);
        remount("two", "copy");
        remount("unmounted", "two");
        assertThat(startAndStop()).hasSize(2);
    }

    /** Protects the documented procedure: a new disk in place of a failed one, then the command. */
    @Test
    void aFailedDiskIsReplacedAfterARestartWithTheNewOne() throws IOException {
        DeviceId damaged = damageTheFirst();
        startAndStop();
        remount("one", "broken");
        try (DeviceSet devices = open()) {
            assertThat(home.resolve("one")).isEmptyDirectory();
            devices.replace(damaged, false);
        }
        assertThat(startAndStop()).hasSize(2).doesNotContain(damaged);
    }

    /** Protects a sound disk that was mounted in place of a failed one while the node runs. */
    @Test
    void replacingLeavesASoundDeviceAlone() throws IOException {
        DeviceId sound = startAndStop().getLast();
        DeviceId damaged = damageTheFirst();
        configure("one");
        try (DeviceSet devices = open()) {
            swap();
            assertThatThrownBy(() -> devices.replace(damaged, false))
                    .isInstanceOf(DeviceException.class)
                    .hasMessageContaining("holds device " + sound);
        }
        assertThat(startAndStop()).containsExactly(sound);
    }

    /** Returns the devices that worked, in the order of their directories. */
    private List<DeviceId> startAndStop() {
        try (DeviceSet devices = open()) {
            return devices.working().stream().map(ChunkDevice::id).toList();
        }
    }

    /** Moves a disk to an empty or new mount point, and leaves a bare one behind. */
    private void remount(String from, String to) throws IOException {
        Files.deleteIfExists(home.resolve(to));
        Files.move(home.resolve(from), home.resolve(to));
        Files.createDirectory(home.resolve(from));
    }

    private void swap() throws IOException {
        remount("one", "spare");
        remount("two", "one");
        remount("spare", "two");
    }

    /** Starts and stops, and returns why one device was left out. */
    private String reportedFailure() {
        try (DeviceSet devices = open()) {
            List<String> failures =
                    devices.all().stream().flatMap(device -> device.failure().stream()).toList();
            assertThat(failures).hasSize(1);
            return failures.getFirst();
        }
    }

    private void runThePrintedCommand() throws Exception {
        runTheCommandIn(reportedFailure());
    }

    private static void runTheCommandIn(String message) throws Exception {
        String command = message.substring(message.indexOf("touch "));
        assertThat(new ProcessBuilder("sh", "-c", command).inheritIO().start().waitFor()).isZero();
    }

    @Test
    void aDeviceWaitsForTheDiskOfItsIndexOrIsReplaced() throws IOException {
        Path ssd = Files.createDirectory(home.resolve("ssd"));
        Path one = home.resolve("one");
        configuration =
                configuration(
                        home,
                        List.of(one, home.resolve("two")),
                        1L << 40,
                        new NodeLayout(false, "", Map.of(one, DeviceClass.HDD), Map.of(one, ssd)));

        DeviceId first;
        try (DeviceSet devices = open()) {
            first = devices.all().getFirst().id();
            assertThat(devices.classes())
                    .containsEntry(first, new ReportedClass(DeviceClass.HDD, true));
        }

        Path unmounted = Files.move(ssd, home.resolve("unmounted"));
        try (DeviceSet devices = open()) {
            assertThat(devices.working()).hasSize(1);
            assertThat(devices.all().getFirst().failure().orElseThrow())
                    .contains("index and journal are missing");
            assertThatThrownBy(() -> devices.replace(first, false))
                    .hasMessageContaining("indexDirectories");
        }
        Files.move(unmounted, ssd);
        try (DeviceSet devices = open()) {
            assertThat(devices.working()).hasSize(2);
        }

        Files.move(ssd, unmounted);
        Files.createDirectory(ssd);
        try (DeviceSet devices = open()) {
            assertThat(devices.replace(first, false).indexDirectory().orElseThrow())
                    .hasParentRaw(ssd);
        }
    }

    @Test
    void aDiskThatWasNotExaminedIsNeitherOpenedNorReplaced() throws IOException {
        DeviceId late = startWithIndexIn("ssd");
        admission = new Admission(OptionalLong.of(7), id -> !id.equals(late), Map.of(), true);
        try (DeviceSet devices = open()) {
            assertThat(devices.working()).extracting(ChunkDevice::id).doesNotContain(late);
            assertThat(devices.all().getFirst().failure().orElseThrow())
                    .contains("restart the node");
        }

        Files.move(home.resolve("ssd"), home.resolve("lost"));
        Files.createDirectory(home.resolve("ssd"));
        try (DeviceSet devices = open()) {
            assertThatThrownBy(() -> devices.replace(late, false))
                    .hasMessageContaining("restart the node");
        }
        assertThat(home.resolve("one/blocks")).exists();
    }

    /** Without their index the payloads are of no use, and the rebuild needs their space. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void payloadsWhoseIndexIsLostAreKeptOnlyAsALastCopy(boolean mayBeLastCopy) throws IOException {
        DeviceId first = startWithIndexIn("ssd");
        Files.move(home.resolve("ssd"), home.resolve("lost"));
        Files.createDirectory(home.resolve("ssd"));
        try (DeviceSet devices = open()) {
            devices.replace(first, mayBeLastCopy);
            assertThat(devices.working()).hasSize(2);
        }
        assertThat(Files.exists(home.resolve("one/aside-" + first + "/blocks")))
                .isEqualTo(mayBeLastCopy);
    }

    @Test
    void theDiskOfAnIndexMayChangeItsMountPoint() throws IOException {
        DeviceId first = startWithIndexIn("ssd");
        Files.move(home.resolve("ssd"), home.resolve("elsewhere"));

        assertThat(startWithIndexIn("elsewhere")).isEqualTo(first);

        try (DeviceSet devices = open()) {
            assertThat(devices.all().getFirst().indexDirectory().orElseThrow())
                    .hasParentRaw(home.resolve("elsewhere"));
        }
    }

    /** An old copy of the index would name pages that have been reused. */
    @Test
    void anOutdatedIndexAtAnotherMountPointIsNotUsed() throws IOException {
        DeviceId first = startWithIndexIn("ssd");
        Path ssd = home.resolve("ssd");
        try (Stream<Path> files = Files.walk(ssd)) {
            for (Path file : files.toList()) {
                Files.copy(file, home.resolve("copy").resolve(ssd.relativize(file)));
            }
        }
        try (DeviceSet devices = open()) {
            var written = new CompletableFuture<WriteResult>();
            devices.working()
                    .getFirst()
                    .write(
                            List.of(new StoreOp.Committed(new PgId(1, 0), 7)),
                            Runnable::run,
                            written::complete);
            assertThat(written)
                    .succeedsWithin(Duration.ofMinutes(1))
                    .isEqualTo(WriteResult.DURABLE);
        }
        Files.move(ssd, home.resolve("unmounted"));

        configureIndexIn("copy");
        try (DeviceSet devices = open()) {
            assertThat(devices.working()).hasSize(1);
        }

        Files.move(home.resolve("unmounted"), ssd);
        assertThat(startWithIndexIn("ssd")).isEqualTo(first);
    }

    private void configureIndexIn(String disk) throws IOException {
        Path one = home.resolve("one");
        Path index = Files.createDirectories(home.resolve(disk));
        configuration =
                configuration(
                        home,
                        List.of(one, home.resolve("two")),
                        1L << 40,
                        new NodeLayout(false, "", Map.of(), Map.of(one, index)));
    }

    /** Returns the device whose index is there. */
    private DeviceId startWithIndexIn(String disk) throws IOException {
        configureIndexIn(disk);
        try (DeviceSet devices = open()) {
            assertThat(devices.working()).hasSize(2);
            return devices.all().getFirst().id();
        }
    }
}
