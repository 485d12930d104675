package io.ashlar.metadata.model;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The cluster's setting from which each process chooses its failover timers. */
public enum FailoverMode {
    /** The fast timers once delays have been short for a long time. */
    AUTO,
    /** The fast timers, except just after a delay that they would mistake for a failure. */
    FAST,
    /** Always the standard timers. */
    STANDARD;

    /** The name in the API. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<FailoverMode> ofLabel(String label) {
        return Arrays.stream(values()).filter(mode -> mode.label().equals(label)).findFirst();
    }
}
