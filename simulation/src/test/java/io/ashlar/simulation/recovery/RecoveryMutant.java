package io.ashlar.simulation.recovery;

/** A deliberate fault in a node's part of a recovery, which one of the checks must detect. */
enum RecoveryMutant {
    NONE,
    /** A starting node opens every device, whatever its stamp says. */
    OPENS_FOREIGN_DEVICES,
    /** The other nodes' devices are listed, but only the founder's state and replicas count. */
    SURVEYS_ONLY_THE_FOUNDER,
    /** A survey counts the fragments on devices that are not listed. */
    COUNTS_LOST_FRAGMENTS
}
