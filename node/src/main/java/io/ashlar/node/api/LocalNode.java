package io.ashlar.node.api;

import io.ashlar.api.HealthSchemas.Condition;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.StageTimes;
import io.ashlar.metadata.planning.Links;
import io.ashlar.node.support.BundleWriter;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.transport.LinkStatus;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.HostFencing;
import io.ashlar.volume.HostProtocol;
import io.ashlar.volume.VolumeMoves;
import io.ashlar.volume.VolumeSnapshots;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What the interface needs to know of the node that it runs in. Safe for use by any thread. */
public interface LocalNode {
    ProcessId self();

    /** Whether it serves hosts. */
    boolean isReady();

    /** Names of its components that make no progress; normally empty. */
    List<String> stalled();

    /** The consensus engine's term, as far as it has heard. */
    long term();

    /** The nodes that vote in the control plane, as far as it has heard. */
    Set<NodeId> voters();

    /** Whether this node votes now. A new voter does so shortly after {@link #voters} names it. */
    boolean canVote();

    /**
     * Takes a node out of the control plane; if it votes, its vote goes to another. Fails with what
     * came in the way.
     */
    CompletableFuture<Void> takeOut(NodeId node);

    /** Name of the iSCSI target, the same on every node. */
    String targetName();

    /** The iSCSI sessions or NVMe controllers that hosts have with this node. */
    List<AssociationId> associations(HostProtocol protocol);

    List<LocalDevice> devices();

    /**
     * Puts a new device in the place of one that has failed; gives the new one.
     *
     * @throws io.ashlar.chunkstore.DeviceException if that is not possible; problem; remedy
     */
    DeviceId replace(DeviceId failed);

    /** From how much of its capacity on a device counts as nearly full, in percent. */
    int nearlyFullPercent();

    /** What hosts' reads and writes wait for at its placement groups. */
    StageTimes groupStages();

    /** Whether the process has answered a heartbeat that was sent at most so long ago. */
    boolean hasHeartbeat(ProcessId process, Duration within);

    /** Between which nodes links are broken, as far as this one knows. */
    Links links();

    /** What carries its outgoing data streams. */
    List<LinkStatus> dataLinks();

    /** How the scrubs of the groups stand that this node leads. */
    List<ScrubStatus> scrubs();

    /** Moves of volumes, and what their fences left. */
    VolumeMoves moves();

    /** What changes the layers of volumes. */
    VolumeSnapshots snapshots();

    HostFencing fencing();

    /** The placement groups of the whole cluster. */
    BlockGroups groups();

    /** What writes imports to volumes. */
    ImportWriter importWriter();

    /** Now, by the clock that certificates are dated by. */
    long clockNanos();

    /** The cluster keys that it has. */
    LocalKeys keys();

    /** How its devices fill, by the samples that it keeps. */
    Growth growth();

    /** Health conditions that only this node can see. */
    List<Condition> conditions();

    /** Adds its thread dump, configuration, and the last {@code logBytes} of its log. */
    void diagnose(BundleWriter bundle, int logBytes);

    /** Metrics in Prometheus' text format. */
    String metrics();
}
