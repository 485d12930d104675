package io.ashlar.systemtests.csi;

import static io.ashlar.systemtests.csi.Sidecars.MIB;
import static io.ashlar.systemtests.csi.Sidecars.assertFails;
import static io.ashlar.systemtests.csi.Sidecars.capability;
import static io.ashlar.systemtests.csi.Sidecars.claim;
import static io.ashlar.systemtests.csi.Sidecars.readWriteOnce;
import static io.ashlar.systemtests.csi.Sidecars.source;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.csi.v1.Volume;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.csi.v1.VolumeCapability.AccessMode.Mode;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.GuestWithFiles;
import io.grpc.Status.Code;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The CSI node service with Linux's initiators and file systems, in cases that a kubelet does not
 * produce on demand.
 */
@Tag("kubernetes")
@Tag("needs.root")
@Tag("needs.e2fsprogs")
final class CsiNodeIT {
    private static final String POD = "pod";
    private static final long BYTES = 320 * MIB;

    /** Waits until mkfs has completed some writes; the fifth field of a disk's stat counts them. */
    private static final String AWAIT_MKFS =
            """
            until pid=$(pidof mkfs.%s); do sleep 0.1; done
            mapfile -d '' words < /proc/$pid/cmdline
            disk=${words[-1]#/dev/}
            count() {
                writes=0
                for path in /sys/block/${disk%%n*}c*n${disk##*n}; do
                    read -r -a fields < $path/stat
                    writes=$((writes + fields[4]))
                done
            }
            count
            enough=$((writes + 3))
            while ((writes < enough)); do count; done
            """;

    /** Writes the label of an LVM physical volume, with its CRC, into a device's second sector. */
    private static final String WRITE_LVM_LABEL =
            """
            printf 'LABELONE\\x01\\0\\0\\0\\0\\0\\0\\0\\x85\\xb0\\xb0\\x3c\\x20\\0\\0\\0LVM2 001%s' |
                dd of=%s bs=512 seek=1 conv=notrunc,fsync
            """;

    /** Gives a map a device for a partition, and prints the map's name in the kernel. */
    private static final String ADD_PARTITION =
            """
            map=$(ls /sys/block | grep dm-)
            uuid=$(cat /sys/block/$map/dm/uuid)
            dmsetup create partition --uuid part1-$uuid --table "0 2048 linear /dev/$map 2048"
            echo $map
            """;

    private static GuestWithFiles guest;
    private static Driver driver;
    private static GuestNode node;
    private static Sidecars csi;

    @BeforeAll
    static void start() throws Exception {
        guest = new GuestWithFiles();
        driver = new Driver("csi-node", guest.nodes());
        csi = driver.start();
        node = new GuestNode(guest, driver.directory());
        node.boot(GuestImage.get());
    }

    @AfterAll
    static void stop() throws Exception {
        try (var _ = guest;
                var _ = driver;
                var _ = node) {
            // Closes those that were created, in reverse order.
        }
    }

    @Test
    @Order(1)
    void iscsiNeedsMultipathdAndConfiguresIt() throws Exception {
        Attached disk = attach(create("iscsi", BYTES), readWriteOnce("block"));
        try {
            assertFails(Code.FAILED_PRECONDITION, "start multipathd", disk::stage);
        } finally {
            guest.run("multipathd; until multipathd show daemon | grep -q idle; do sleep 1; done");
        }
        disk.stage();
        assertThat(guest.run("multipath -ll")).contains("queue_if_no_path");
        assertThat(guest.run("multipathd show config | grep -A 12 ASHLAR"))
                .containsPattern("skip_kpartx \"?yes");
        detach(disk);
        guest.run("iscsiadm -m session -u");
    }

    /**
     * The publish context names only two nodes, as if the third had joined later, and one of those
     * is unreachable at first.
     */
    @ParameterizedTest
    @Order(2)
    @CsvSource({
        "nvme-tcp, 4420, ls -d /sys/block/nvme*c*n* | xargs -I{} cat {}/wwid | grep -c VOLUME",
        "iscsi, 3260, ls /sys/block/dm-*/slaves | grep -c ^sd"
    })
    void missingPathsAreAddedLater(String protocol, int port, String countPaths) throws Exception {
        Attached published = attach(create(protocol, BYTES), readWriteOnce("block"));
        String unreachable = driver.cluster().address(1);
        Map<String, String> context = new HashMap<>(published.context());
        context.put(
                "portals",
                unreachable + ":" + port + "," + driver.cluster().address(2) + ":" + port);
        var disk = new Attached(node, published.volume(), published.capability(), context);
        guest.run("ip route add unreachable " + unreachable);
        try {
            disk.stage();
        } finally {
            guest.run("ip route del unreachable " + unreachable);
        }
        String count = countPaths.replace("VOLUME", disk.volume().getVolumeId());
        Waiting.until(
                "three paths",
                Duration.ofMinutes(1),
                () -> guest.run("sleep 2; " + count).equals("3"),
                node::log);
        detach(disk);
    }

    @ParameterizedTest
    @CsvSource({"nvme-tcp, xfs", "iscsi, ext4"})
    void fileSystemGrowsAndMountsBesideItsClone(String protocol, String type) throws Exception {
        Attached disk = attach(create(protocol, BYTES), readWriteOnce(type));
        assertFails(Code.FAILED_PRECONDITION, "not staged", () -> disk.publish(POD, false));
        String path = use(disk);
        guest.run("echo data > %s/file; sync".formatted(path));
        assertFails(Code.ALREADY_EXISTS, "read-write", () -> disk.publish(POD, true));
        assertFails(Code.FAILED_PRECONDITION, "still published", disk::unstage);
        assertThat(guest.run("touch %s/file || true".formatted(disk.publish("reader", true))))
                .contains("Read-only");
        assertThat(disk.expand("reader", csi.expand(disk.volume(), 2 * BYTES)))
                .isEqualTo(2 * BYTES);
        disk.unpublish("reader");
        var statistics = disk.statistics(POD);
        assertThat(statistics.getUsage(0).getTotal()).isBetween(BYTES, 2 * BYTES);
        assertThat(statistics.getUsage(1).getUsed()).isBetween(1L, 20L);
        assertThat(statistics.getVolumeCondition().getAbnormal()).isFalse();

        Volume copy =
                csi.create(
                        claim("clone-" + type, 3 * BYTES)
                                .setVolumeContentSource(source(disk.volume())));
        assertFails(
                Code.FAILED_PRECONDITION,
                "holds " + type,
                attach(copy, readWriteOnce(type.equals("xfs") ? "ext4" : "xfs"))::stage);
        Attached clone = attach(copy, readWriteOnce(""));
        assertThat(guest.run("cat %s/file".formatted(use(clone)))).isEqualTo("data");
        assertThat(clone.statistics(POD).getUsage(0).getTotal()).isGreaterThan(2 * BYTES);
        detach(clone);
        detach(disk);

        Attached shared = attach(copy, capability(type, Mode.MULTI_NODE_READER_ONLY));
        assertThat(guest.run("cd %s; cat file; touch file || true".formatted(use(shared))))
                .contains("data", "Read-only");
        detach(shared);
    }

    /** LVM's udev rule activates the volume group on a device whose type is LVM2_member. */
    @ParameterizedTest
    @ValueSource(strings = {"nvme-tcp", "iscsi"})
    void volumeGroupOfAPodIsHiddenFromTheNode(String protocol) throws Exception {
        Attached first = attach(create(protocol, BYTES), readWriteOnce("block"));
        guest.run(WRITE_LVM_LABEL.formatted("a".repeat(32), use(first)));
        detach(first);

        Attached again = attach(first.volume(), first.capability());
        again.stage();
        String devices = guest.run("udevadm settle; udevadm info --export-db | grep ID_FS_");
        detach(again);
        assertThat(devices).contains("ID_FS_VERSION=LVM2").doesNotContain("LVM2_member");
    }

    @Test
    @Order(3)
    void queueingEndsOnlyForAMapThatIsRemoved() throws Exception {
        Attached disk = attach(create("iscsi", BYTES), readWriteOnce("block"));
        disk.stage();
        String map = guest.run(ADD_PARTITION);
        String holder =
                guest.run("setsid sleep 600 < /dev/%s &> /dev/null & echo $!".formatted(map));
        assertFails(Code.FAILED_PRECONDITION, "is in use", disk::unstage);
        assertThat(guest.run("multipath -ll; kill " + holder)).contains("queue_if_no_path");

        // Without a path, a reader such as udev's blkid keeps the partition open.
        guest.run(
                """
                for path in $(ls /sys/block/%s/slaves); do
                    echo offline > /sys/block/$path/device/state
                done
                setsid dd if=/dev/mapper/partition of=/dev/null count=1 iflag=direct &> /dev/null &
                until [ $(dmsetup info -c --noheadings -o open partition) != 0 ]; do sleep 0.2; done
                """
                        .formatted(map));
        detach(disk);
        assertThat(guest.run("ls /sys/block")).doesNotContain("sd", "dm-");
    }

    @Test
    void blockVolumeWithDataIsNeverFormatted() throws Exception {
        Attached disk = attach(create("nvme-tcp", BYTES), readWriteOnce("block"));
        String write = "echo %s | dd of=%s bs=1M seek=100 conv=notrunc,fsync";
        guest.run(write.formatted("data", use(disk)));
        disk.expand(POD, csi.expand(disk.volume(), 2 * BYTES));
        assertThat(disk.statistics(POD).getUsage(0).getTotal()).isEqualTo(2 * BYTES);
        detach(disk);

        Attached mounted = attach(disk.volume(), readWriteOnce("ext4"));
        assertFails(Code.FAILED_PRECONDITION, "may hold data", mounted::stage);
        Attached again = attach(disk.volume(), readWriteOnce("block"));
        again.stage();
        String path = again.publish(POD, true);
        guest.run("! " + write.formatted("lost", path));
        assertThat(
                        guest.run(
                                "dd if=%s bs=1 skip=%d count=4 2> /dev/null"
                                        .formatted(path, 100 * MIB)))
                .isEqualTo("data");
        detach(again);
    }

    /**
     * After a reboot, the kubelet stages with the publish context from when the volume was blank.
     */
    @Test
    void wipedSuperblockIsNotTakenForABlankVolume() throws Exception {
        Attached disk = attach(create("nvme-tcp", BYTES), readWriteOnce("ext4"));
        disk.stage();
        guest.run(
                """
                device=$(awk '$2 == "%1$s" {print $1}' /proc/mounts)
                umount %1$s
                dd if=/dev/zero of=$device bs=1M count=1 conv=fsync
                """
                        .formatted(disk.stagingPath()));
        assertFails(Code.FAILED_PRECONDITION, "not staged", () -> disk.publish(POD, false));
        assertFails(Code.FAILED_PRECONDITION, "may hold data", disk::stage);
        detach(disk);
    }

    @ParameterizedTest
    @CsvSource({"nvme-tcp, xfs", "iscsi, ext4"})
    void mountFromBeforeAFenceIsReplaced(String protocol, String type) throws Exception {
        Attached lost = attach(create(protocol, BYTES), readWriteOnce(type));
        String path = use(lost);
        guest.run("echo before > %s/file; sync".formatted(path));
        csi.unpublish(lost.volume(), GuestNode.ID);
        guest.run("echo after > %s/late || true".formatted(path));

        Attached back = attach(lost.volume(), lost.capability());
        assertFails(Code.FAILED_PRECONDITION, "delete the pods", back::stage);
        lost.unpublish(POD);
        assertThat(guest.run("cd %s; ls; cat file".formatted(use(back))))
                .contains("before")
                .doesNotContain("late");
        detach(back);
    }

    @Test
    void unstagingEndsCopiesInOtherMountNamespaces() throws Exception {
        Attached disk = attach(create("nvme-tcp", BYTES), readWriteOnce("ext4"));
        disk.stage();
        String agent =
                guest.run(
                        "setsid unshare -m sleep 600 > /dev/null & until grep -q '^sleep' /proc/$!/cmdline; do sleep 0.2; done; echo $!");
        String mounts = "cat /proc/" + agent + "/mounts";
        assertThat(guest.run(mounts)).contains(disk.stagingPath());
        detach(disk);
        assertThat(guest.run(mounts + "; kill " + agent)).doesNotContain(disk.stagingPath());
    }

    /**
     * The volume is unpublished in between, so only the device itself can tell that it holds no
     * data.
     */
    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs"})
    void survivesBeingKilledDuringMkfs(String type) throws Exception {
        Attached bystander =
                attach(
                        create("nvme-tcp", BYTES),
                        capability("ext4", Mode.SINGLE_NODE_SINGLE_WRITER));
        String path = use(bystander);
        Attached first = attach(create("nvme-tcp", 16_384 * MIB), readWriteOnce(type));
        csi.modify(first.volume(), Map.of("iops", "10"));
        var staging = CompletableFuture.runAsync(first::stage);
        node.killAfter(AWAIT_MKFS.formatted(type));
        guest.run("echo data > %s/file; sync".formatted(path));
        node.start();
        assertThat(staging).isCompletedExceptionally();

        csi.modify(first.volume(), Map.of("iops", "0"));
        detach(first);
        Attached second = attach(first.volume(), first.capability());
        assertThat(second.context()).containsEntry("blank", "false");
        guest.run("echo data > %s/file; sync".formatted(use(second)));
        String log = node.log();
        assertThat(log.substring(log.lastIndexOf("listens on"))).contains("creating " + type);
        detach(second);

        assertFails(
                Code.FAILED_PRECONDITION, "single pod", () -> bystander.publish("other", false));
        assertThat(guest.run("cat %s/file".formatted(use(bystander)))).isEqualTo("data");
        detach(bystander);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void iscsiVolumeGrowsWithANodeDown() throws Exception {
        Attached disk = attach(create("iscsi", BYTES), readWriteOnce("xfs"));
        String path = use(disk);
        driver.cluster().kill(1);
        guest.run("echo data > %s/file; sync".formatted(path));
        disk.expand(POD, csi.expand(disk.volume(), 2 * BYTES));
        assertThat(disk.statistics(POD).getUsage(0).getTotal()).isGreaterThan(BYTES);
        detach(disk);
        Attached again = attach(disk.volume(), disk.capability());
        assertThat(guest.run("cat %s/file".formatted(use(again)))).isEqualTo("data");
        detach(again);
        assertThat(guest.run("ls /sys/block")).doesNotContain("sd", "dm-");
    }

    private static Volume create(String protocol, long bytes) {
        return csi.create(
                claim("pvc-" + UUID.randomUUID(), bytes).putParameters("protocol", protocol));
    }

    private static Attached attach(Volume volume, VolumeCapability capability) {
        return new Attached(
                node, volume, capability, csi.publish(volume, GuestNode.ID, capability));
    }

    /**
     * Stages and publishes twice, since every call must be safe to repeat. Returns the pod's path.
     */
    private static String use(Attached disk) {
        disk.stage();
        disk.publish(POD, false);
        disk.stage();
        return disk.publish(POD, false);
    }

    private static void detach(Attached disk) throws Exception {
        for (int repeat = 0; repeat < 2; repeat++) {
            disk.unpublish(POD);
            disk.unstage();
        }
        csi.unpublish(disk.volume(), GuestNode.ID);
        assertThat(guest.run("cat /proc/mounts; ls /run/kubelet/state"))
                .doesNotContain(disk.volume().getVolumeId());
    }
}
