package io.ashlar.node.api;

import io.ashlar.metadata.state.JobStamp;

/** Stamps a job change with this node and the time, as an operator's request. */
record JobStamps(LocalNode local) {
    JobStamp now() {
        return new JobStamp(local.self().node(), System.currentTimeMillis(), true);
    }
}
