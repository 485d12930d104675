package io.ashlar.node.configuration;

import java.nio.file.Path;
import java.util.function.Function;

/**
 * The configuration's section {@code smart}.
 *
 * @param directory where {@code ashlar-smart.service} puts its reports
 * @param drainsFailing whether the node drains a device when its disk predicts its failure
 */
public record SmartSettings(Path directory, boolean drainsFailing) {
    public static final SmartSettings DEFAULT =
            new SmartSettings(Path.of("/run/ashlar-smart"), false);

    static SmartSettings read(Section top, Function<String, Path> path) {
        Section section = top.optionalSection("smart", "directory and drainFailing");
        var settings =
                new SmartSettings(
                        section.text("directory", "a directory", path, DEFAULT.directory),
                        section.bool("drainFailing", false));
        section.end();
        return settings;
    }
}
