package io.ashlar.volume;

import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The record of one fence: what was fenced, which groups confirmed it, and when. Written by the new
 * owner. Times are nanoseconds on that node's clock; those measured by the previous owner are late
 * by one message delay.
 */
public sealed interface FenceCertificate {
    VolumeId volume();

    /** The owner's access epoch after the fence. */
    long accessEpoch();

    /** When the fence completed. */
    long nanos();

    /** Why a volume changed its owner. */
    enum Cause {
        /** An operator or a host requested it. */
        REQUESTED,
        /** Most host I/O arrived through the new owner's node. */
        IMPLICIT,
        /** The previous owner failed. */
        FAILOVER,
        /** A move was aborted by raising the access epoch. */
        GIVEN_UP
    }

    /**
     * A placement group's confirmation that it has installed the access epoch and has no older
     * write in flight.
     *
     * @param group its index in the pool
     * @param primary the process that confirmed
     * @param primaryEpoch the epoch in which that primary's term began
     * @param nanos when the owner received the confirmation
     */
    record Confirmation(int group, ProcessId primary, long primaryEpoch, long nanos) {}

    /**
     * The times of each step. If the previous owner handed nothing over, its times equal the new
     * owner's.
     *
     * @param requested the move started
     * @param held the previous owner stopped admitting
     * @param drained its admitted parts had completed, and its fences were handed over
     * @param committed the new owner's view showed it as the owner
     * @param installed all groups had confirmed
     * @param serving the new owner started admitting
     */
    record Times(
            long requested,
            long held,
            long drained,
            long committed,
            long installed,
            long serving) {}

    /**
     * An owner change.
     *
     * @param former the previous owner, or null
     * @param owner the new owner
     * @param formerEpoch the previous access epoch
     * @param ticketsTaken whether the previous owner's tickets were handed over and accepted
     * @param drained parts in flight at the previous owner when it started to hold
     * @param held parts that it held at the hand-over
     * @param heldHere parts queued at the new owner when it started serving
     * @param confirmations the groups' confirmations, in arrival order
     */
    record OwnerChange(
            VolumeId volume,
            Cause cause,
            @Nullable ProcessId former,
            ProcessId owner,
            long formerEpoch,
            long accessEpoch,
            boolean ticketsTaken,
            int drained,
            int held,
            int heldHere,
            Times times,
            List<Confirmation> confirmations)
            implements FenceCertificate {
        public OwnerChange {
            confirmations = List.copyOf(confirmations);
        }

        @Override
        public long nanos() {
            return times.serving;
        }

        /** Returns how long no owner admitted commands, as far as known. */
        public long pauseNanos() {
            return times.serving - times.held;
        }
    }

    /**
     * A host has switched to another ingress.
     *
     * @param former the previous ingress
     * @param ingress the new ingress
     * @param mark tickets up to this owner tick are rejected from any other ingress
     * @param drained parts from other ingresses that had to complete first
     * @param waitedNanos how long the first command waited for them
     */
    record IngressSwitch(
            VolumeId volume,
            long accessEpoch,
            String host,
            ProcessId former,
            ProcessId ingress,
            long mark,
            int drained,
            long waitedNanos,
            long nanos)
            implements FenceCertificate {}
}
