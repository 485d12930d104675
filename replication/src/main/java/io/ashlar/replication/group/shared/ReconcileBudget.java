package io.ashlar.replication.group.shared;

import io.ashlar.common.DeviceId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the data that all reconciling groups of a process hold in memory. Permits are granted in
 * the order of the requests. Safe for use by any thread.
 *
 * <p>A device that holds no permit always gets one, even above the limit. So a disk that hangs
 * cannot stop the groups on other disks, and a request larger than the limit is served. The true
 * bound is the limit plus one request per device.
 */
public final class ReconcileBudget {
    /** A request for bytes, waiting or granted. It must be released in either state. */
    public final class Permit {
        private final DeviceId device;
        private final long bytes;
        private final Runnable onGranted;
        private boolean isHeld;

        private Permit(DeviceId device, long bytes, Runnable onGranted) {
            this.device = device;
            this.bytes = bytes;
            this.onGranted = onGranted;
        }

        /**
         * Requests the bytes. Must be called once.
         *
         * @return whether they are granted immediately; otherwise the callback runs when they are
         */
        public boolean acquire() {
            synchronized (ReconcileBudget.this) {
                if (isIdle(device) || (waiting.isEmpty() && fits(this))) {
                    grant(this);
                    return true;
                }
                waiting.add(this);
                return false;
            }
        }

        /** Returns the bytes, or withdraws the request. Does nothing the second time. */
        public void release() {
            List<Permit> granted;
            synchronized (ReconcileBudget.this) {
                waiting.remove(this);
                if (isHeld) {
                    isHeld = false;
                    heldBytes -= bytes;
                    permitsByDevice.computeIfPresent(
                            device, (_, count) -> count == 1 ? null : count - 1);
                }
                granted = grantWaiting();
            }
            granted.forEach(permit -> permit.onGranted.run());
        }
    }

    private final long bytesMax;
    private final Set<Permit> waiting = new LinkedHashSet<>();
    private final Map<DeviceId, Integer> permitsByDevice = new HashMap<>();
    private long heldBytes;

    public ReconcileBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Creates a permit that is not acquired yet.
     *
     * @param onGranted called if it had to wait, by the thread that released another permit
     */
    public Permit permit(DeviceId device, long bytes, Runnable onGranted) {
        return new Permit(device, bytes, onGranted);
    }

    private List<Permit> grantWaiting() {
        List<Permit> granted = new ArrayList<>();
        boolean isFirst = true;
        for (Iterator<Permit> each = waiting.iterator(); each.hasNext(); ) {
            Permit permit = each.next();
            if (isIdle(permit.device) || (isFirst && fits(permit))) {
                each.remove();
                grant(permit);
                granted.add(permit);
            } else {
                isFirst = false; // small requests must not starve a large one
            }
        }
        return granted;
    }

    private boolean isIdle(DeviceId device) {
        return !permitsByDevice.containsKey(device);
    }

    private boolean fits(Permit permit) {
        return heldBytes + permit.bytes <= bytesMax;
    }

    private void grant(Permit permit) {
        permit.isHeld = true;
        heldBytes += permit.bytes;
        permitsByDevice.merge(permit.device, 1, Integer::sum);
    }
}
