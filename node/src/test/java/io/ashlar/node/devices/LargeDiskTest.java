package io.ashlar.node.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node uses all of a file system that is larger than one device. The disks are sparse tmpfs. */
@Tag("needs.root")
class LargeDiskTest {
    private static final long TIB = 1L << 40;

    @TempDir Path home;
    private final RandomSource random = RandomSource.seeded(1);
    private Path disk;
    private NodeDirectory directory;

    @BeforeEach
    void prepare() throws Exception {
        disk = Files.createDirectory(home.resolve("disk"));
        Path metadata = Files.createDirectory(home.resolve("metadata"));
        directory = NodeDirectory.open(metadata, Fixtures.CLUSTER, new NodeId(1));
        assumeTrue(mount("20t"), "needs root");
    }

    @AfterEach
    void unmount() throws Exception {
        directory.close();
        run("umount", disk.toString());
    }

    @Test
    void aNewDiskGetsDevicesOfEqualSize() {
        Map<DeviceId, Long> first = startAndStop();
        assertThat(first.values()).containsExactly(10 * TIB, 10 * TIB);
        assertThat(startAndStop()).isEqualTo(first);
    }

    @Test
    void aDiskInUseKeepsItsSingleDevice() throws Exception {
        swapDisk("8t");
        DeviceId device = startAndStop().keySet().iterator().next();
        assertThat(run("mount", "-o", "remount,size=20t", disk.toString())).isTrue();
        assertThat(startAndStop()).isEqualTo(Map.of(device, 16 * TIB));
    }

    @Test
    void aStartThatWasInterruptedFormatsTheRemainingParts() throws IOException {
        Files.createDirectory(disk.resolve("part-2"));
        assertThat(startAndStop().values()).containsExactly(10 * TIB, 10 * TIB);
    }

    @Test
    void oneConfirmationReplacesTheWholeDisk() throws Exception {
        List<DeviceId> old = List.copyOf(startAndStop().keySet());

        swapDisk("36t");
        assertThat(startAndStop()).isEmpty();
        Files.createFile(disk.resolve("replaces-" + old.getFirst()));
        Map<DeviceId, Long> fresh = startAndStop();
        assertThat(fresh.values()).containsExactly(12 * TIB, 12 * TIB, 12 * TIB);
        assertThat(fresh.keySet()).doesNotContainAnyElementsOf(old);
    }

    @Test
    void replacingTheFirstDeviceOnlineFormatsAllPartsOfANewDisk() throws Exception {
        List<DeviceId> old = List.copyOf(startAndStop().keySet());

        old.forEach(id -> directory.noteFailure(id, "I/O error"));
        try (DeviceSet devices = open()) {
            swapDisk("36t");
            assertThatThrownBy(() -> devices.replace(old.getLast(), false))
                    .hasMessageContaining("was a part of the disk in " + disk);
            ChunkDevice first = devices.replace(old.getFirst(), false);
            assertThat(devices.formatPartsBeside(first.id())).hasSize(2);
            assertThat(devices.all()).extracting(LocalDevice::id).doesNotContainAnyElementsOf(old);
        }
        assertThat(startAndStop().values()).containsExactly(12 * TIB, 12 * TIB, 12 * TIB);
    }

    @Test
    void replacingOneDamagedDeviceLeavesTheOtherAlone() {
        List<DeviceId> old = List.copyOf(startAndStop().keySet());
        directory.noteFailure(old.getFirst(), "corrupt");
        try (DeviceSet devices = open()) {
            assertThat(devices.formatPartsBeside(devices.replace(old.getFirst(), false).id()))
                    .isEmpty();
        }
        assertThat(startAndStop()).hasSize(2).containsKey(old.getLast());
    }

    private DeviceSet open() {
        return DeviceSet.open(
                DeviceSetTest.configuration(home, List.of(disk), Long.MAX_VALUE),
                directory,
                Admission.NEW_CLUSTER,
                64,
                new BootTimeClock(),
                random);
    }

    private Map<DeviceId, Long> startAndStop() {
        try (DeviceSet devices = open()) {
            return devices.capacities();
        }
    }

    private void swapDisk(String size) throws Exception {
        assertThat(run("umount", disk.toString()) && mount(size)).isTrue();
    }

    private boolean mount(String size) throws Exception {
        return run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", disk.toString());
    }

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }
}
