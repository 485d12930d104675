package io.ashlar.node;

import io.ashlar.common.Reason;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notifies systemd, if the node runs as a unit of {@code Type=notify}. */
final class ServiceManager {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);

    private ServiceManager() {}

    /**
     * Reports that the devices are open and all ports listen. It does not wait for a quorum,
     * because the first node of a cluster has none.
     */
    static void notifyReady() throws InterruptedException {
        if (System.getenv("NOTIFY_SOCKET") == null) {
            return;
        }
        try {
            // Java cannot send datagrams on a Unix socket.
            int code =
                    new ProcessBuilder("systemd-notify", "--ready").inheritIO().start().waitFor();
            if (code != 0) {
                LOG.warn("systemd-notify exited with code {}", code);
            }
        } catch (IOException e) {
            LOG.warn("systemd-notify cannot be run: {}", Reason.of(e));
        }
    }
}
