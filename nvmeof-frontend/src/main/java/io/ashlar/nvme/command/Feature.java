package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;
import org.jspecify.annotations.Nullable;

/** The supported features, base specification section 5.27.1. */
public enum Feature {
    ARBITRATION(0x01),
    POWER_MANAGEMENT(0x02),
    TEMPERATURE_THRESHOLD(0x04),
    ERROR_RECOVERY(0x05),
    VOLATILE_WRITE_CACHE(0x06),
    NUMBER_OF_QUEUES(0x07),
    WRITE_ATOMICITY(0x0A),
    ASYNCHRONOUS_EVENTS(0x0B),
    KEEP_ALIVE_TIMER(0x0F),
    HOST_IDENTIFIER(0x81),
    RESERVATION_NOTIFICATION_MASK(0x82),
    RESERVATION_PERSISTENCE(0x83);

    private static final int SUPPORTED = 1;
    private static final int NAMESPACE_SCOPE = 1 << 20;
    private static final int CONTROLLER_SCOPE = 1 << 21;

    private final int id;

    Feature(int id) {
        this.id = id;
    }

    public int id() {
        return id;
    }

    /** Null if that kind of controller does not support it. */
    public static @Nullable Feature find(int id, boolean isDiscovery) {
        for (Feature feature : values()) {
            if (feature.id == id && feature.isSupported(isDiscovery)) {
                return feature;
            }
        }
        return null;
    }

    /** Feature Identifiers Supported and Effects log page, section 5.16.1.18. */
    public static Payload effectsLog(boolean isDiscovery) {
        Structure data = new Structure(4 * 256);
        for (Feature feature : values()) {
            if (feature.isSupported(isDiscovery)) {
                data.u32(4 * feature.id, SUPPORTED | feature.scope());
            }
        }
        return data.done();
    }

    private boolean isSupported(boolean isDiscovery) {
        return !isDiscovery
                || this == ASYNCHRONOUS_EVENTS
                || this == KEEP_ALIVE_TIMER
                || this == HOST_IDENTIFIER;
    }

    private int scope() {
        return switch (this) {
            case ERROR_RECOVERY, RESERVATION_NOTIFICATION_MASK, RESERVATION_PERSISTENCE ->
                    NAMESPACE_SCOPE;
            default -> CONTROLLER_SCOPE;
        };
    }
}
