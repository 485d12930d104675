package io.ashlar.common.version;

import io.ashlar.common.Check;
import java.util.List;

/**
 * A set of formats that a cluster switches on together, by {@code ashlar upgrade finalize}. A build
 * reads every version in {@link #KNOWN}, and writes only what the cluster's active version allows
 * (ADR 30). CONTRIBUTING.md says how to add one.
 *
 * @param number what operators see, and what the control state records; consecutive
 * @param wire version of the messages between nodes
 * @param state version of the control state's snapshots, and of the commands that change it
 * @param device version of the data disks
 */
public record FormatVersion(int number, int wire, int state, int device) {
    /** The version of a cluster that has never been finalized. */
    public static final int BASELINE = 1;

    /** Oldest first. An entry never changes once it is released. */
    public static final List<FormatVersion> KNOWN =
            List.of(
                    new FormatVersion(1, 4, 25, 4),
                    new FormatVersion(2, 5, 26, 5),
                    new FormatVersion(3, 6, 27, 5),
                    new FormatVersion(4, 7, 28, 5),
                    new FormatVersion(5, 8, 29, 5),
                    new FormatVersion(6, 9, 30, 5));

    public static final FormatVersion OLDEST = KNOWN.getFirst();
    public static final FormatVersion NEWEST = KNOWN.getLast();

    /** That of the previous release: the oldest version in which a node serves and writes. */
    public static final FormatVersion PREVIOUS = KNOWN.get(KNOWN.size() - 2);

    /**
     * @throws IllegalArgumentException if this build does not know it
     */
    public static FormatVersion numbered(int number) {
        Check.argument(
                number >= OLDEST.number && number <= NEWEST.number,
                "unknown format version %s",
                number);
        return KNOWN.get(number - OLDEST.number);
    }
}
