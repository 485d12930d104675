package io.ashlar.common.files;

import java.util.regex.Pattern;

/**
 * The names in a data directory that tell a device, and a node's other files, from foreign data.
 */
public final class DataDirectory {
    /** Written last by a format, so a directory without it holds no device. */
    public static final String IDENTITY_FILE = "ashlar-device";

    /** Present in the root of a new file system. */
    public static final String LOST_AND_FOUND = "lost+found";

    /** Followed by an id: the directory with the files of a replaced device. */
    public static final String ASIDE_PREFIX = "aside-";

    /** Followed by an id: the file with which an operator confirms a replaced disk. */
    public static final String REPLACES_PREFIX = "replaces-";

    /** The file with which an operator confirms a new disk, if the former device is unknown. */
    public static final String NEW_DISK_MARKER = REPLACES_PREFIX + "unknown";

    /** Says to which generations of the cluster the device belongs. */
    public static final String STAMP_FILE = "generation";

    /** Followed by 2 to 16: the directory of a further device on a large disk. */
    public static final String PART_PREFIX = "part-";

    private static final Pattern PART = Pattern.compile(PART_PREFIX + "([2-9]|1[0-6])");

    private DataDirectory() {}

    public static boolean isPart(String name) {
        return PART.matcher(name).matches();
    }

    /** Whether a directory with this entry may still be formatted. */
    public static boolean allowsFormat(String name) {
        return name.equals(LOST_AND_FOUND) || name.startsWith(ASIDE_PREFIX) || isPart(name);
    }
}
