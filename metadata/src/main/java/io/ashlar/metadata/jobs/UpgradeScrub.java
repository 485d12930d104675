package io.ashlar.metadata.jobs;

import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import java.util.Optional;

/**
 * The deep scrub that the upgrade to format version 6 starts (docs/protocol.md, "Change records of
 * format version 5"). No other scrub job is started by the cluster itself.
 */
public final class UpgradeScrub {
    public static final JobKind.Scrub KIND = new JobKind.Scrub(Optional.empty(), true);

    private UpgradeScrub() {}

    /** Whether a job is this scrub, and waits for a missing replica, which may have old data. */
    public static boolean waits(ControlState state, JobRecord job, PgId pg) {
        PgConfig group = state.placementGroups().get(pg);
        return job.kind().equals(KIND)
                && !job.started().byOperator()
                && group != null
                && !group.members().keySet().containsAll(group.targets());
    }
}
