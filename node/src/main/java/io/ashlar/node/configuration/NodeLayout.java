package io.ashlar.node.configuration;

import io.ashlar.common.Check;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.model.Names;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The keys of a configuration that docs/layouts.md describes.
 *
 * @param isWitness whether the node only votes
 * @param site empty for none
 * @param deviceClasses by data directory, where the detected class does not apply
 * @param indexDirectories by data directory, where the index and journal are on another disk
 */
public record NodeLayout(
        boolean isWitness,
        String site,
        Map<Path, DeviceClass> deviceClasses,
        Map<Path, Path> indexDirectories) {
    public static final NodeLayout NONE = new NodeLayout(false, "", Map.of(), Map.of());

    public NodeLayout {
        deviceClasses = Map.copyOf(deviceClasses);
        indexDirectories = Map.copyOf(indexDirectories);
    }

    /** Reads {@code witness}, and rejects the keys that a witness cannot have. */
    static boolean readWitness(Section top, Section addresses) {
        boolean isWitness = top.bool("witness", false);
        if (isWitness) {
            reject(addresses, "iscsi", "nvme", "nvmeDiscovery", "nvmeRdma");
            reject(top, "dataDirectories", "keyFile", "nbdPort");
        }
        return isWitness;
    }

    private static void reject(Section section, String... keys) {
        for (String key : keys) {
            if (section.has(key)) {
                throw section.wrong(
                        key,
                        "a witness has no disks, portals or cluster keys; remove this key, or 'witness'");
            }
        }
    }

    static NodeLayout read(
            Section top, boolean isWitness, List<Path> disks, Function<String, Path> path) {
        Function<String, Path> indexPath =
                path.andThen(directory -> {
                    if (disks.stream().anyMatch(directory::startsWith)) {
                        throw new IllegalArgumentException(directory + " is in a data directory");
                    }
                    return directory;
                });
        return new NodeLayout(
                isWitness,
                top.text("site", "a name such as room-1", NodeLayout::site, ""),
                byDisk(
                        top,
                        "deviceClasses",
                        "nvme, ssd or hdd",
                        disks,
                        path,
                        NodeLayout::deviceClass),
                byDisk(
                        top,
                        "indexDirectories",
                        "a dedicated directory on an SSD",
                        disks,
                        path,
                        indexPath));
    }

    private static <T> Map<Path, T> byDisk(
            Section top,
            String key,
            String form,
            List<Path> disks,
            Function<String, Path> path,
            Function<String, T> parse) {
        Map<Path, T> values = new HashMap<>();
        Section section = top.optionalSection(key, "a mapping from data directories to " + form);

        for (String name : section.keys()) {
            Path disk = name.isBlank() ? Path.of("") : path.apply(name);
            if (!disks.contains(disk)) {
                throw section.wrong(name, "is not in dataDirectories; write it as it is there");
            }
            values.put(disk, section.text(name, form, parse));
        }
        return values;
    }

    private static String site(String text) {
        Check.argument(Names.isName(text), "'%s' is not a valid name (%s)", text, Names.NAME_RULE);
        return text;
    }

    private static DeviceClass deviceClass(String text) {
        return DeviceClass.named(text)
                .orElseThrow(
                        () -> new IllegalArgumentException("there is no class '" + text + "'"));
    }
}
