package io.ashlar.metadata.jobs;

import java.util.Optional;

/**
 * The deep scrub that the upgrade to format version 6 starts (docs/dev/protocol.md, "Change records
 * of format version 5"). It waits for a group's missing replicas, which may have old data.
 */
public final class UpgradeScrub {
    public static final JobKind.Scrub KIND = new JobKind.Scrub(Optional.empty(), true);

    private UpgradeScrub() {}

    /** The cluster starts no other scrub job by itself. */
    public static boolean is(JobRecord job) {
        return job.kind().equals(KIND) && !job.started().byOperator();
    }
}
