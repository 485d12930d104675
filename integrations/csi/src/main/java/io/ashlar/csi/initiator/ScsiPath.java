package io.ashlar.csi.initiator;

import io.ashlar.csi.linux.BlockDevice;
import io.ashlar.csi.linux.Programs;
import io.ashlar.csi.linux.Sysfs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A SCSI disk: one LUN through one session. */
record ScsiPath(BlockDevice device) {
    static final String NAMES = "sd[a-z]+";

    /** The disk of a session's LUN. Scans for it if there is none; it may then appear later. */
    static Optional<ScsiPath> findOrScan(Session session, int lun) {
        // Linux numbers a LUN by its encoding, which is flat space addressing from 256 on (SAM-5
        // 4.7).
        int number = lun > 0xFF ? 0x4000 | lun : lun;
        for (Path host :
                Sysfs.list(session.directory().resolve("device/../scsi_host"), "host\\d+")) {
            String address =
                    host.getFileName().toString().substring("host".length()) + ":0:0:" + number;
            Path unit = Path.of("/sys/class/scsi_device", address, "device");
            if (!Files.exists(unit)) {
                Sysfs.trigger(host.resolve("scan"), "0 0 " + number);
            }
            List<BlockDevice> disks = BlockDevice.in(unit.resolve("block"), NAMES);
            if (!disks.isEmpty()) {
                return Optional.of(new ScsiPath(disks.getFirst()));
            }
        }
        return Optional.empty();
    }

    boolean isUp() {
        return device.read("device/state").equals("running");
    }

    /** What the kernel read when it found the disk. The LUN may have another volume by now. */
    String cachedWwid() {
        return device.read("device/wwid").replace("naa.", "3");
    }

    /** Asks the target. Empty if the LUN has no volume, or does not answer. */
    String currentWwid() throws IOException {
        Programs.Result result =
                Programs.onHost("/lib/udev/scsi_id", "--whitelisted", "--device=" + device.node());
        return result.exitCode() == 1 ? "" : result.orThrow();
    }

    void readCapacity() {
        Sysfs.trigger(device.sysfs("device/rescan"), "1");
    }

    void remove() {
        Sysfs.trigger(device.sysfs("device/delete"), "1");
    }
}
