package io.ashlar.control.core;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.planning.Links;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.transport.LinkStatus;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.HostFencing;
import io.ashlar.volume.HostProtocol;
import io.ashlar.volume.VolumeMoves;
import io.ashlar.volume.VolumeSnapshots;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** The control plane's access to the node that it runs in. Thread-safe. */
public interface LocalNode {
    ProcessId self();

    /** Whether it serves hosts. */
    boolean isReady();

    /** Names of its components that make no progress; normally empty. */
    List<String> stalled();

    /** The latest Raft term that this node has seen. */
    long term();

    /** The Raft voters, according to this node's configuration. */
    Set<NodeId> voters();

    /** Whether this node votes now. A new voter does so shortly after {@link #voters} names it. */
    boolean canVote();

    /**
     * Removes a node from the Raft configuration, moving its vote to another node if it has one.
     * Fails with the reason.
     */
    CompletableFuture<Void> takeOut(NodeId node);

    /** Name of the iSCSI target, the same on every node. */
    String targetName();

    /** NQN of the NVMe subsystem, the same on every node. */
    String subsystemNqn();

    /** The iSCSI sessions or NVMe controllers that hosts have with this node. */
    List<AssociationId> associations(HostProtocol protocol);

    List<LocalDevice> devices();

    /** The working devices as the groups see them, each with its own chunks after a split. */
    List<ChunkDevice> replicaDevices();

    /**
     * Replaces a failed device with an empty one, and returns the new id.
     *
     * @param mayBeLastCopy whether to keep its files even if they are useless without their index
     * @throws io.ashlar.chunkstore.DeviceException with a message of the form "problem; remedy"
     */
    DeviceId replace(DeviceId failed, boolean mayBeLastCopy);

    /** The usage in percent at which a device counts as nearly full. */
    int nearlyFullPercent();

    /** The counters of this node's placement groups. */
    ReplicationCounters groupCounters();

    /** The physical disks of one of its devices; empty if they are unknown. */
    List<Schemas.Disk> disks(DeviceId device);

    /** Whether the process has answered a heartbeat that was sent within the given time. */
    boolean hasHeartbeat(ProcessId process, Duration within);

    /** The broken links known to this node. */
    Links links();

    /** The transport of each outgoing data link. */
    List<LinkStatus> dataLinks();

    /** Scrub status of the groups of which this node is primary. */
    List<ScrubStatus> scrubs();

    /** The stripes of the groups of which this node is primary, by pool. */
    SortedMap<Integer, EncodedSpace> encodedSpace();

    /** Volume moves and their fence certificates. */
    VolumeMoves moves();

    /** Runs changes of a volume's layers. */
    VolumeSnapshots snapshots();

    HostFencing fencing();

    /** Client for the placement groups of the whole cluster. */
    BlockGroups groups();

    ImportWriter importWriter();

    /** The monotonic clock that dates fence certificates. */
    long clockNanos();

    LocalKeys keys();

    Growth growth();

    /** What this node has recorded. A failure to read it is part of the answer. */
    Schemas.LocalHistory history(HistoryQuery query);

    /** What this node has yet to copy to learners, if anything. */
    Optional<Schemas.Copying> copying();

    /** Health conditions that only this node can see. */
    List<Condition> conditions();

    /** Metrics in Prometheus' text format. */
    String metrics();
}
