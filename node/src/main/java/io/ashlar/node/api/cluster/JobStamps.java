package io.ashlar.node.api.cluster;

import io.ashlar.metadata.state.JobStamp;
import io.ashlar.node.api.local.LocalNode;

/** Stamps a job change with this node and the time, as an operator's request. */
public record JobStamps(LocalNode local) {
    public JobStamp now() {
        return new JobStamp(local.self().node(), System.currentTimeMillis(), true);
    }
}
