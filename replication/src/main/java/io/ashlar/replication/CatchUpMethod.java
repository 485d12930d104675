package io.ashlar.replication;

/** How a catch-up finds what to copy, and why. The order is stored on disk and sent on the wire. */
public enum CatchUpMethod {
    /** The primary's log has every entry that the learner missed. */
    LOG,
    /** The primary's change record lists the ranges that the learner missed. */
    RECORD,
    /** The learner has nothing. */
    REBUILD,
    /** Comparison: the primary's change record does not reach back to the learner's log. */
    NO_RECORD,
    /** Comparison: the learner's log is of another history, or says nothing about its data. */
    UNTRUSTED_LOG;

    /** Whether it visits all that the group stores. */
    public boolean isFull() {
        return this != LOG && this != RECORD;
    }
}
