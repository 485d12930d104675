package io.ashlar.replication;

import io.ashlar.common.ProcessId;
import io.ashlar.common.data.Payload;

/** A placement group's reply to an owner. After any reply the request is no longer in flight. */
public sealed interface PgReply {
    /**
     * Success.
     *
     * @param data the result of a read, the current contents after a failed COMPARE AND WRITE, or
     *     the page for a {@link PgRequest.ListChanges}; otherwise empty
     * @param checksums of that data, as in {@link PgRequest.Write}
     */
    record Done(Payload data, int[] checksums) implements PgReply {}

    /**
     * A {@link PgRequest.Fence} is installed.
     *
     * @param primary the process that confirms it
     * @param primaryEpoch the group's epoch at which that process became primary
     */
    record Installed(ProcessId primary, long primaryEpoch) implements PgReply {}

    /** Rejected, because the primary has seen a higher access epoch. This attempt had no effect. */
    record Fenced(long accessEpoch) implements PgReply {}

    /**
     * The group is below its minimum of in-sync replicas, and accepts no writes. The request may or
     * may not have taken effect.
     */
    record Busy(String reason) implements PgReply {}

    /** No member has an intact copy. */
    record Unrecovered(String reason) implements PgReply {}

    /** A member is short of space; nothing was written. */
    record OutOfSpace() implements PgReply {}

    /** The data does not match its checksums. Nothing was written; the sender may retry. */
    record Damaged(String reason) implements PgReply {}

    /** The request is invalid, because of a bug or a deleted volume. Nothing was written. */
    record Refused(String reason) implements PgReply {}

    PgReply DONE = new Done(Payload.EMPTY, new int[0]);
}
