package io.ashlar.replication;

import io.ashlar.metadata.MetadataClient;
import io.ashlar.replication.wire.CatchUpMessage;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * Timeouts and limits of the placement-group protocol. Times are in nanoseconds. The failover
 * timers are in {@link MetadataClient#timers}.
 *
 * @param tickNanos the timer resolution
 * @param resendNanos the retransmission interval
 * @param joinNanos how often a non-member requests to become a learner
 * @param logEntriesMax entries that a group's log retains for catch-up; uncommitted ones are always
 *     retained
 * @param changedRangesMax the limit of all change records of a device, however large it is
 * @param copyBytes the size of one catch-up message
 * @param copyBytesInFlight the limit of unacknowledged catch-up bytes per group and learner
 * @param learnBytesInFlight the limit of catch-up bytes in flight to one process, over all groups,
 *     for up to four devices; each source may always send one message
 * @param stableNanos how long a node must have been responsive before it is made primary by a
 *     hand-over; also its first hold-down time
 * @param patienceNanos how long hosts wait for an unresponsive node that their group needs
 * @param handOversMax the limit of concurrent hand-overs per process
 * @param reconcileBytes the memory budget of all reconciling groups of a process
 */
@RecordBuilder
public record ReplicationSettings(
        long tickNanos,
        long resendNanos,
        long joinNanos,
        int logEntriesMax,
        long changedRangesMax,
        int copyBytes,
        int copyBytesInFlight,
        long learnBytesInFlight,
        long stableNanos,
        long patienceNanos,
        int handOversMax,
        long reconcileBytes)
        implements ReplicationSettingsBuilder.With {
    private static final long MILLI = 1_000_000L;

    public static final ReplicationSettings DEFAULT =
            new ReplicationSettings(
                    50 * MILLI,
                    500 * MILLI,
                    500 * MILLI,
                    2_048,
                    256 << 20,
                    256 * 1024,
                    4 << 20,
                    32 << 20,
                    3_000 * MILLI,
                    10_000 * MILLI,
                    4,
                    16 << 20);

    /**
     * The ranges of a change record that are read at a time; few in the simulation's short logs.
     */
    public int changesPerPage() {
        return Math.clamp(logEntriesMax / 2, 2, CatchUpMessage.CHANGES_MAX);
    }

    /** The chunks that a comparison lists at a time. */
    public int chunksPerPage() {
        return Math.clamp(logEntriesMax / 32, 1, CatchUpMessage.CHUNKS_MAX);
    }

    public ReplicationSettings withLimits(int entries, int pieceBytes, int pieceBytesInFlight) {
        return with().logEntriesMax(entries)
                .copyBytes(pieceBytes)
                .copyBytesInFlight(pieceBytesInFlight)
                .build();
    }
}
