package io.ashlar.volume;

/** Why an I/O failed. Each front end maps these to its protocol's status in one place. */
public enum IoError {
    /** The range extends past the end of the volume. */
    OUT_OF_RANGE,
    /** The volume does not exist, or is not mapped to this host. */
    NO_SUCH_VOLUME,
    /** No intact replica is left. */
    UNRECOVERED_READ,
    /** Data could not be stored. */
    WRITE_FAULT,
    /** The pool is full. */
    OUT_OF_SPACE,
    /** The volume is write-protected. */
    READ_ONLY,
    /** Another host's reservation forbids the command. */
    RESERVATION_CONFLICT,
    /** A release names a different type than the reservation has. */
    INVALID_RELEASE,
    /** The reservation change is invalid in the current state. */
    INVALID_RESERVATION,
    /** There is no reservation to move. */
    NOT_RESERVED,
    /** Too many registrations. */
    TOO_MANY_REGISTRATIONS,
    /**
     * Too many copy points were created recently. The host can fall back to reading and writing.
     */
    TOO_MANY_COPY_POINTS,
    /** The copy's source has expired. */
    COPY_POINT_EXPIRED,
    /**
     * The command has a stale access epoch, session epoch, ticket or path. This attempt had no
     * effect, or its outcome is unknown; the initiator decides whether to retry. It is never
     * resubmitted on the host's behalf.
     */
    FENCED,
    /** This node cannot reach the cluster. */
    UNREACHABLE,
    /** Too many commands or bytes are in flight. */
    OVERLOADED,
    /** The command was aborted. Its initiator has been, or will be, notified. */
    ABORTED,
    /** A bug, or an otherwise unclassified error. */
    INTERNAL
}
