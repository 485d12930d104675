package io.ashlar.replication;

import io.ashlar.metadata.MetadataClient;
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
 * @param copyBytes the size of one catch-up message
 * @param copyBytesInFlight the limit of unacknowledged catch-up bytes per group and learner
 * @param learnBytesInFlight the limit of catch-up bytes in flight to one process, over all groups,
 *     for up to four devices; each source may always send one message
 * @param stableNanos how long a secondary must have been responsive before it is made primary by a
 *     hand-over
 * @param handOversMax the limit of concurrent hand-overs per process
 * @param reconcileBytes the memory budget of all reconciling groups of a process
 */
@RecordBuilder
public record ReplicationSettings(
        long tickNanos,
        long resendNanos,
        long joinNanos,
        int logEntriesMax,
        int copyBytes,
        int copyBytesInFlight,
        long learnBytesInFlight,
        long stableNanos,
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
                    256 * 1024,
                    4 << 20,
                    32 << 20,
                    3_000 * MILLI,
                    4,
                    16 << 20);

    public ReplicationSettings withLimits(int entries, int pieceBytes, int pieceBytesInFlight) {
        return with().logEntriesMax(entries)
                .copyBytes(pieceBytes)
                .copyBytesInFlight(pieceBytesInFlight)
                .build();
    }
}
