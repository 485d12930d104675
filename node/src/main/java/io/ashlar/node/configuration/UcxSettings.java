package io.ashlar.node.configuration;

import java.util.Optional;

/**
 * The configuration's keys {@code transport} and {@code ucx}, for a node that uses UCX.
 *
 * @param usesSharedMemory with nodes on the same machine
 * @param device the only RDMA port that UCX may use
 */
public record UcxSettings(boolean usesSharedMemory, Optional<String> device) {
    /** Empty for TCP. The section is checked then too, so that it can stay in the file. */
    static Optional<UcxSettings> read(Section top) {
        boolean isWanted = top.text("transport", "tcp or ucx", UcxSettings::isUcx, false);
        UcxSettings settings = readSection(top.optionalSection("ucx", "device and sharedMemory"));
        return isWanted ? Optional.of(settings) : Optional.empty();
    }

    private static UcxSettings readSection(Section section) {
        UcxSettings settings =
                new UcxSettings(
                        section.bool("sharedMemory", true),
                        section.text(
                                "device",
                                "an RDMA device and port such as 'mlx5_0:1'",
                                UcxSettings::parseDevice,
                                Optional.empty()));
        section.end();
        if (!settings.usesSharedMemory && settings.device.isEmpty()) {
            throw section.wrong("device", "is missing, and sharedMemory is false; set one of them");
        }
        return settings;
    }

    private static boolean isUcx(String text) {
        return switch (text) {
            case "tcp" -> false;
            case "ucx" -> true;
            default -> throw new IllegalArgumentException("there is no '" + text + "'");
        };
    }

    private static Optional<String> parseDevice(String text) {
        if (!text.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,62}:[1-9][0-9]{0,2}")) {
            throw new IllegalArgumentException("'" + text + "' is not one device and port");
        }
        return Optional.of(text);
    }
}
