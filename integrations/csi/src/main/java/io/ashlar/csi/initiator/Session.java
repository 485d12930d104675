package io.ashlar.csi.initiator;

import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Target;
import java.nio.file.Path;

/**
 * An iSCSI session or an NVMe controller. The kernel or iscsid reconnects one that is down.
 *
 * @param directory in sysfs
 */
record Session(Path directory, Target target, Portal portal, boolean isUp, Login login) {
    /**
     * The credentials that the session presents when it reconnects. That cannot be changed while it
     * exists.
     */
    enum Login {
        /** The same as a new session. */
        CURRENT,
        FORMER_SECRET,
        NO_SECRET
    }

    boolean isCurrent() {
        return login == Login.CURRENT;
    }
}
