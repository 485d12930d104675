package io.ashlar.chunkstore;

import org.jspecify.annotations.Nullable;

/**
 * A device cannot be formatted, opened or read at startup. The message, for an operator, names the
 * directory, the problem and the remedy. The attempt has damaged nothing.
 */
public final class DeviceException extends RuntimeException {
    private final boolean isDeviceBroken;

    public DeviceException(String message, @Nullable Throwable cause) {
        this(message, cause, false);
    }

    public DeviceException(String message) {
        this(message, null, false);
    }

    private DeviceException(String message, @Nullable Throwable cause, boolean isDeviceBroken) {
        super(message, cause);
        this.isDeviceBroken = isDeviceBroken;
    }

    /** Creates an exception caused by the disk or its contents, not by the configuration. */
    public static DeviceException broken(String message, @Nullable Throwable cause) {
        return new DeviceException(message, cause, true);
    }

    /**
     * Whether the device is corrupt or its disk has failed. The node can continue without it, and
     * it must be replaced or reformatted.
     */
    public boolean isDeviceBroken() {
        return isDeviceBroken;
    }
}
