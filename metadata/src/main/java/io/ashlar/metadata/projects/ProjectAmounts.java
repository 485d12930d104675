package io.ashlar.metadata.projects;

/**
 * The quotas of a project, or its usage.
 *
 * @param bytes the sum of the volumes' sizes
 */
public record ProjectAmounts(long bytes, long volumes, long snapshots, long hosts) {
    /** The value of a quota that is not set. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    public static final ProjectAmounts ZERO = new ProjectAmounts(0, 0, 0, 0);

    /** The sum of bytes saturates, since 8,192 volumes of the largest size would overflow it. */
    public ProjectAmounts plus(ProjectAmounts other) {
        long sum = bytes + other.bytes;
        return new ProjectAmounts(
                sum < 0 ? Long.MAX_VALUE : sum,
                volumes + other.volumes,
                snapshots + other.snapshots,
                hosts + other.hosts);
    }
}
