package io.ashlar.backup.format;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a pack or a manifest within its series. No id is used twice, since it selects the
 * object's key.
 *
 * @param run the number of the run that wrote it
 * @param serial counts up from a random value in each attempt of that run
 */
public record ObjectId(long run, long serial) implements Comparable<ObjectId> {
    /**
     * A pack that never exists. A slice that the cluster could not read is located in it, so every
     * release reports that slice as lost.
     */
    public static final ObjectId UNREADABLE = new ObjectId(0, 0);

    static final int BYTES = 16;

    private static final Pattern NAME = Pattern.compile("(\\d{10})-([0-9a-f]{16})");

    /** Empty if the name does not begin with an id. */
    public static Optional<ObjectId> parse(String name) {
        Matcher matcher = NAME.matcher(name);
        return matcher.lookingAt()
                ? Optional.of(
                        new ObjectId(
                                Long.parseLong(matcher.group(1)),
                                Long.parseUnsignedLong(matcher.group(2), 16)))
                : Optional.empty();
    }

    static ObjectId read(DataInputStream in) throws IOException {
        return new ObjectId(in.readLong(), in.readLong());
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(run);
        out.writeLong(serial);
    }

    @Override
    public int compareTo(ObjectId other) {
        return run != other.run
                ? Long.compare(run, other.run)
                : Long.compareUnsigned(serial, other.serial);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%010d-%016x", run, serial);
    }
}
