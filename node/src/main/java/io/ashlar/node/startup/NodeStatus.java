package io.ashlar.node.startup;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.ProcessId;
import io.ashlar.control.core.LocalStatus;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.datapath.DataPath;
import io.ashlar.node.services.RebuildMeter;
import io.ashlar.node.services.StallWatchdog;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.transport.LinkStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What this node reports about itself. */
record NodeStatus(
        DataPath path,
        StallWatchdog stalls,
        RebuildMeter rebuilds,
        LocalHealth health,
        ControlState storedState)
        implements LocalStatus {
    @Override
    public boolean isReady() {
        return path.volumes().service().isReady();
    }

    @Override
    public boolean acceptsHosts() {
        return path.volumes().service().acceptsHosts();
    }

    @Override
    public List<String> stalled() {
        return stalls.stalled();
    }

    @Override
    public String targetName() {
        return path.targetName();
    }

    @Override
    public String subsystemNqn() {
        return path.subsystemNqn();
    }

    @Override
    public boolean hasHeartbeat(ProcessId process, Duration within) {
        return path.groups().isReachable(process, within.toNanos());
    }

    @Override
    public Links links() {
        return path.groups().links();
    }

    @Override
    public List<LinkStatus> dataLinks() {
        return path.transport().links();
    }

    @Override
    public List<ScrubStatus> scrubs() {
        return path.groups().scrubs();
    }

    @Override
    public Optional<Schemas.Copying> copying() {
        return rebuilds.current();
    }

    @Override
    public List<Condition> conditions() {
        return health.conditions();
    }
}
