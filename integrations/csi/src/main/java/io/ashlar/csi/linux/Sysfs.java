package io.ashlar.csi.linux;

import io.ashlar.csi.rpc.CsiException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Access to sysfs, where a device can disappear between any two calls. */
public final class Sysfs {
    private static final Logger LOG = LoggerFactory.getLogger(Sysfs.class);

    private Sysfs() {}

    /** Empty if the attribute cannot be read. */
    public static String read(Path attribute) {
        try {
            return Files.readString(attribute, StandardCharsets.ISO_8859_1).strip();
        } catch (IOException e) {
            return "";
        }
    }

    /**
     * Requests an action, such as a scan. It fails on a path that has just gone down, so callers
     * check its effect.
     */
    public static void trigger(Path attribute, String value) {
        try {
            Files.writeString(attribute, value, StandardOpenOption.WRITE);
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", attribute, CsiException.describe(e));
        }
    }

    /** The entries whose names match a regular expression; none if the directory does not exist. */
    public static List<Path> list(Path directory, String pattern) {
        String[] names = directory.toFile().list();
        return names == null
                ? List.of()
                : Arrays.stream(names)
                        .filter(Pattern.compile(pattern).asMatchPredicate())
                        .map(directory::resolve)
                        .toList();
    }
}
