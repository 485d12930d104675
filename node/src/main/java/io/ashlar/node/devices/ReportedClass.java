package io.ashlar.node.devices;

import io.ashlar.common.data.DeviceClass;
import org.jspecify.annotations.Nullable;

/** A device's class by the node's configuration, or else by detection. */
public record ReportedClass(DeviceClass value, boolean isConfigured) {
    /**
     * A device is detected once, so that a disk which is busy at a start does not lose its
     * replicas.
     *
     * @param registered its class in the control state, if it has one
     */
    public DeviceClass given(@Nullable DeviceClass registered) {
        return isConfigured || registered == null ? value : registered;
    }
}
