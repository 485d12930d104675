package io.ashlar.csi.initiator;

import io.ashlar.csi.model.Portal;
import java.nio.file.Path;

/**
 * An iSCSI session or an NVMe controller. The kernel or iscsid reconnects one that is down.
 *
 * @param directory in sysfs
 */
record Session(Path directory, Portal portal, boolean isUp) {}
