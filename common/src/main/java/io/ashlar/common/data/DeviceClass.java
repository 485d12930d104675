package io.ashlar.common.data;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The kind of a data disk, fastest first. */
public enum DeviceClass {
    NVME,
    SSD,
    HDD;

    /** Its name in the configuration, the API and the control state. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<DeviceClass> named(String text) {
        return Arrays.stream(values())
                .filter(each -> each.text().equalsIgnoreCase(text))
                .findFirst();
    }
}
