package io.ashlar.control;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.time.Clock;
import io.ashlar.control.core.HistoryQuery;
import io.ashlar.control.core.ImportWriter;
import io.ashlar.control.core.LocalDevices;
import io.ashlar.control.core.LocalKeys;
import io.ashlar.control.core.LocalRaft;
import io.ashlar.control.core.LocalRecovery;
import io.ashlar.control.core.LocalStatus;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.HostFencing;
import io.ashlar.volume.HostProtocol;
import io.ashlar.volume.VolumeMoves;
import io.ashlar.volume.VolumeSnapshots;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts of the node that the control plane runs in, from the daemon or from the simulation.
 * They are thread-safe. Only the wiring reads this record; each feature is given the parts that it
 * uses.
 *
 * @param clock the monotonic clock that dates fence certificates
 * @param groups the client for the placement groups of the whole cluster
 * @param groupCounters of this node's placement groups
 * @param associations the iSCSI sessions or NVMe controllers that hosts have with this node
 * @param history what this node has recorded; a failure to read it is part of the answer
 * @param metrics in Prometheus' text format
 */
public record LocalNode(
        ProcessId self,
        Clock clock,
        LocalRaft raft,
        LocalDevices devices,
        LocalStatus status,
        LocalRecovery recovery,
        Supplier<LocalKeys> keys,
        VolumeMoves moves,
        VolumeSnapshots snapshots,
        HostFencing fencing,
        ImportWriter importWriter,
        BlockGroups groups,
        ReplicationCounters groupCounters,
        Function<HostProtocol, List<AssociationId>> associations,
        Function<HistoryQuery, Schemas.LocalHistory> history,
        Supplier<String> metrics) {

    public NodeId id() {
        return self.node();
    }
}
