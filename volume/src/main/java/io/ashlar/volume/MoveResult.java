package io.ashlar.volume;

/**
 * The result of a request to move a volume.
 *
 * @param accessEpoch the volume's access epoch, as known to the responder
 * @param detail human-readable; may be empty
 */
public record MoveResult(Code code, long accessEpoch, String detail) {
    /** The outcome. The numbers are part of the wire format. */
    public enum Code {
        /** The node owns the volume, and serves it. */
        MOVED(1),
        /** The node already owned the volume. */
        ALREADY_OWNER(2),
        /** Another move of the volume is in progress. */
        IN_PROGRESS(3),
        /** The owner is not serving the volume yet, or no longer. */
        NOT_SERVING(4),
        /** The volume was deleted. */
        NO_SUCH_VOLUME(5),
        /** There is no such node. */
        NO_SUCH_NODE(6),
        /** The node is not accepting volumes. */
        NOT_ACTIVE(7),
        /** The node is unreachable. */
        SILENT(8),
        /** The node did not accept the offer, or confirm the hand-over, in time. */
        NOT_READY(9),
        /** The admitted commands did not complete in time, so the owner resumed. */
        NOT_DRAINED(10),
        /** The control plane refused the move. */
        REJECTED(11),
        /** The move was aborted, and can no longer take effect. */
        GIVEN_UP(12),
        /** Another owner took the volume meanwhile. */
        OVERTAKEN(13),
        /** The request timed out. */
        UNKNOWN(14);

        private final int number;

        Code(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }
    }
}
