package io.ashlar.replication;

import io.ashlar.common.Check;

/**
 * Timeouts and limits of the placement-group protocol. Times are in nanoseconds.
 *
 * @param heartbeatNanos the heartbeat interval
 * @param leaseNanos how long an acknowledged heartbeat lets a primary serve reads, from when it was
 *     sent
 * @param graceNanos how long a secondary waits after its last heartbeat reply before it requests a
 *     takeover; exceeds the lease by more than the clock drift in that time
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
public record ReplicationSettings(
        long heartbeatNanos,
        long leaseNanos,
        long graceNanos,
        long tickNanos,
        long resendNanos,
        long joinNanos,
        int logEntriesMax,
        int copyBytes,
        int copyBytesInFlight,
        long learnBytesInFlight,
        long stableNanos,
        int handOversMax,
        long reconcileBytes) {
    private static final long MILLI = 1_000_000L;

    public ReplicationSettings {
        Check.argument(
                graceNanos > leaseNanos + leaseNanos / 10,
                "grace %s, lease %s",
                graceNanos,
                leaseNanos);
        Check.argument(
                leaseNanos > 2 * heartbeatNanos,
                "lease %s, heartbeat %s",
                leaseNanos,
                heartbeatNanos);
    }

    /**
     * The duration of a secondary's read lease: half a lease, so that a primary whose own lease is
     * a few heartbeats old can still grant one.
     */
    public long readLeaseNanos() {
        return leaseNanos / 2;
    }

    public static final ReplicationSettings DEFAULT =
            new ReplicationSettings(
                    250 * MILLI,
                    1_500 * MILLI,
                    2_000 * MILLI,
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
        return new ReplicationSettings(
                heartbeatNanos,
                leaseNanos,
                graceNanos,
                tickNanos,
                resendNanos,
                joinNanos,
                entries,
                pieceBytes,
                pieceBytesInFlight,
                learnBytesInFlight,
                stableNanos,
                handOversMax,
                reconcileBytes);
    }

    public ReplicationSettings withStableNanos(long nanos) {
        return new ReplicationSettings(
                heartbeatNanos,
                leaseNanos,
                graceNanos,
                tickNanos,
                resendNanos,
                joinNanos,
                logEntriesMax,
                copyBytes,
                copyBytesInFlight,
                learnBytesInFlight,
                nanos,
                handOversMax,
                reconcileBytes);
    }

    public ReplicationSettings withReconcileBytes(long bytes) {
        return new ReplicationSettings(
                heartbeatNanos,
                leaseNanos,
                graceNanos,
                tickNanos,
                resendNanos,
                joinNanos,
                logEntriesMax,
                copyBytes,
                copyBytesInFlight,
                learnBytesInFlight,
                stableNanos,
                handOversMax,
                bytes);
    }

    public ReplicationSettings withLearning(long bytesInFlight) {
        return new ReplicationSettings(
                heartbeatNanos,
                leaseNanos,
                graceNanos,
                tickNanos,
                resendNanos,
                joinNanos,
                logEntriesMax,
                copyBytes,
                copyBytesInFlight,
                bytesInFlight,
                stableNanos,
                handOversMax,
                reconcileBytes);
    }
}
