package io.ashlar.node.configuration;

import io.ashlar.common.Check;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Parses file names from users. */
public final class FileNames {
    /** Java's replacement for bytes that the process's locale cannot decode. */
    private static final char UNREADABLE = '\uFFFD';

    private FileNames() {}

    /**
     * @throws IllegalArgumentException with a remedy, if this process cannot represent the name
     */
    public static Path parse(String name) {
        Check.argument(name.indexOf('\0') < 0, "'%s' is not a path", name.replace('\0', '?'));
        try {
            if (name.indexOf(UNREADABLE) < 0) {
                return Path.of(name);
            }
        } catch (InvalidPathException e) {
            // reported below
        }
        throw new IllegalArgumentException(
                "'"
                        + name
                        + "' has characters that the locale of this process cannot encode; start"
                        + " it with LC_ALL=C.UTF-8 in its environment");
    }
}
