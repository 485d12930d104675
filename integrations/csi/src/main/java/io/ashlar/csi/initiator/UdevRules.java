package io.ashlar.csi.initiator;

import io.ashlar.common.files.DurableFile;
import io.ashlar.csi.linux.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps the host from activating the volume groups and RAID arrays that a pod's virtual machine has
 * on a volume. The rules are in {@code /run}, which is writable on every host. After a reboot they
 * are installed again before the first session.
 */
final class UdevRules {
    private static final Path UDEV = Path.of("/proc/1/root/run/udev");

    /**
     * After blkid (60), and before mdadm (64) and LVM (69), which act on the type that it found.
     */
    private static final String FILE = "62-ashlar-csi.rules";

    private static final String RULES =
            """
            # Written by Ashlar's CSI driver. LVM and mdadm must not activate what pods keep on their volumes.
            SUBSYSTEM!="block", GOTO="ashlar_csi_end"
            ENV{ID_FS_TYPE}!="LVM2_member|*_raid_member", GOTO="ashlar_csi_end"
            ENV{DM_UUID}=="*mpath-3602a510*", ENV{ID_FS_TYPE}=""
            KERNEL=="sd*", ATTRS{vendor}=="ASHLAR", ENV{ID_FS_TYPE}=""
            KERNEL=="nvme*", ATTRS{model}=="Ashlar", ENV{ID_FS_TYPE}=""
            LABEL="ashlar_csi_end"
            """;

    private UdevRules() {}

    /** Does nothing on a host without udev, where no event activates anything. */
    static synchronized void install() throws IOException {
        if (!Files.exists(UDEV.resolve("control"))) {
            return;
        }
        Path file = Files.createDirectories(UDEV.resolve("rules.d")).resolve(FILE);
        DurableFile.write(file, RULES.getBytes(StandardCharsets.UTF_8), DurableFile.PUBLIC);
        // If this fails, udev finds the file by itself within seconds.
        Programs.onHost("udevadm", "control", "--reload");
    }
}
