package io.ashlar.metadata.projects;

/**
 * The quotas of a project, or its usage.
 *
 * @param bytes the sum of the volumes' sizes
 * @param snapshotBytes the sum of the snapshots' sizes, which is the most that they can hold
 * @param lockSeconds how far ahead a snapshot may be locked; 0 in a usage
 */
public record ProjectAmounts(
        long bytes,
        long volumes,
        long snapshots,
        long hosts,
        long snapshotBytes,
        long lockSeconds) {
    /** The value of a quota that is not set. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    public static final ProjectAmounts ZERO = new ProjectAmounts(0, 0, 0, 0, 0, 0);

    /** Creates amounts with unlimited snapshot bytes and lock duration. */
    public ProjectAmounts(long bytes, long volumes, long snapshots, long hosts) {
        this(bytes, volumes, snapshots, hosts, UNLIMITED, UNLIMITED);
    }

    public ProjectAmounts withSnapshots(long count, long sizes) {
        return new ProjectAmounts(bytes, volumes, count, hosts, sizes, lockSeconds);
    }

    /** The sums saturate, since 8,192 volumes of the largest size would overflow them. */
    public ProjectAmounts plus(ProjectAmounts other) {
        return new ProjectAmounts(
                sum(bytes, other.bytes),
                sum(volumes, other.volumes),
                sum(snapshots, other.snapshots),
                sum(hosts, other.hosts),
                sum(snapshotBytes, other.snapshotBytes),
                sum(lockSeconds, other.lockSeconds));
    }

    private static long sum(long one, long other) {
        return one + other < 0 ? UNLIMITED : one + other;
    }
}
