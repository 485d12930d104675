package io.ashlar.node.configuration;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Names of files as people give them. */
public final class FileNames {
    /** What Java makes of bytes that are no letters in the process's locale. */
    private static final char UNREADABLE = '\uFFFD';

    private FileNames() {}

    /**
     * The file of that name.
     *
     * @throws IllegalArgumentException if this process cannot open it; says what to do
     */
    public static Path parse(String name) {
        if (name.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("'" + name.replace('\0', '?') + "' is not a path");
        }
        try {
            if (name.indexOf(UNREADABLE) < 0) {
                return Path.of(name);
            }
        } catch (InvalidPathException e) {
            // answered below
        }
        throw new IllegalArgumentException(
                "'"
                        + name
                        + "' has characters that the locale of this process cannot encode; start"
                        + " it with LC_ALL=C.UTF-8 in its environment");
    }
}
