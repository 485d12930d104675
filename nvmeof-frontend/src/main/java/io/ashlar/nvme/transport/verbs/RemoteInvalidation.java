package io.ashlar.nvme.transport.verbs;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a device's responses invalidate the host's key. A plain SEND is always correct, and only
 * costs the host a work request. Some providers report the capability without having it.
 * Thread-safe.
 */
final class RemoteInvalidation {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteInvalidation.class);

    private static final int IBV_DEVICE_MEM_MGT_EXTENSIONS = 1 << 21;
    private static final int IBV_WC_LOC_QP_OP_ERR = 2;

    /** Its provider, bnxt_re, accepts SEND_WITH_INV and then fails the queue pair. */
    private static final int VENDOR_BROADCOM = 0x14E4;

    private final AtomicBoolean isUsed;

    RemoteInvalidation(int vendor, int capabilities) {
        isUsed =
                new AtomicBoolean(
                        (capabilities & IBV_DEVICE_MEM_MGT_EXTENSIONS) != 0
                                && vendor != VENDOR_BROADCOM);
    }

    boolean isUsed() {
        return isUsed.get();
    }

    /**
     * A SEND_WITH_INV has completed with an error.
     *
     * @param status an {@code ibv_wc_status}; most are about the connection, and not the device
     */
    void onFailed(int status) {
        if (status == IBV_WC_LOC_QP_OP_ERR) {
            onRefused();
        }
    }

    /** The provider has rejected a SEND_WITH_INV. */
    void onRefused() {
        if (isUsed.getAndSet(false)) {
            LOG.warn(
                    "the RDMA device cannot send with invalidate, so responses use a plain SEND from now on; repeat a host's failed 'nvme connect'");
        }
    }
}
