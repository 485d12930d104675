package io.ashlar.volume;

import io.ashlar.common.ChapSecrets;
import io.ashlar.common.NodeId;
import io.ashlar.common.NvmeKeys;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Consumer;

/** Everything that a front end may ask of the volumes on this node. Safe for use by any thread. */
public interface VolumeService {
    /**
     * Whether this node's replicated view has reached a read index that was taken after its start.
     * Until then a front end answers no login, REPORT LUNS or Identify.
     */
    boolean isReady();

    /** Identity of the cluster; one cluster is one array. */
    UUID clusterId();

    /** This node. */
    NodeId localNode();

    /** How much room there is for a volume and those beside it. */
    Room room(VolumeId volume);

    /**
     * Where each node serves hosts with that protocol, this one included, in order of node ids, and
     * a node's portals in its configured order. Nodes that do not serve it are not there.
     */
    List<Portal> portals(HostProtocol protocol);

    /**
     * What the host may see, by LUN. The default mapping of a volume that any host may attach
     * counts.
     *
     * @param host initiator name, or NQN
     */
    SortedMap<Integer, VolumeInfo> volumes(String host);

    /**
     * What the host must prove itself with before it may log in, to discover or to use volumes.
     * Empty if nothing is asked of it, which holds for hosts that are not known, too. {@link
     * ChapSecrets#UNREADABLE} if this node has no key for them: then it cannot log in here. {@link
     * ChapSecrets#MISSING} if it has only NVMe keys.
     *
     * @param host initiator name, or NQN
     */
    Optional<ChapSecrets> chap(String host);

    /**
     * What the host must authenticate with over NVMe; {@link NvmeKeys#UNREADABLE} if this node
     * cannot decrypt it. A host without keys cannot connect if it has a {@link #chap} secret.
     */
    NvmeKeys nvmeKeys(String nqn);

    /** This node's range of NVMe controller ids, from 1 to 63; empty while it has none. */
    OptionalInt controllerRange();

    /**
     * Path state of the volume by each node of the cluster, in order of node ids. Empty if there is
     * no such volume.
     */
    SortedMap<NodeId, PathState> paths(VolumeId volume);

    /**
     * Begins an association. If one with the same id is alive, it is fenced first.
     *
     * @param shard where listener and callbacks are called
     * @param done called once, on {@code shard}, when nothing of a replaced association can take
     *     effect any more
     */
    void associate(
            AssociationId id,
            Consumer<AssociationEvent> listener,
            Shard shard,
            Consumer<Association> done);
}
