package io.ashlar.volume;

import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.NvmeKeys;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Consumer;

/** The interface through which front ends use this node's volumes. Thread-safe. */
public interface VolumeService {
    /**
     * Whether this node's replicated view has reached a read index that was taken after its start.
     * Until then a front end answers no login, REPORT LUNS or Identify.
     */
    boolean isReady();

    /** Whether this node is ready, and not isolated. Otherwise a front end refuses logins. */
    default boolean acceptsHosts() {
        return isReady();
    }

    /** Returns the cluster's identity. Hosts see one cluster as one array. */
    UUID clusterId();

    NodeId localNode();

    /** Returns the space available in a volume's pool. */
    SpaceEstimate space(VolumeId volume);

    /**
     * Returns the portals of all nodes that serve this protocol, including this one, ordered by
     * node id and then in each node's configured order.
     */
    List<Portal> portals(HostProtocol protocol);

    /**
     * Returns the volumes mapped to a host, by LUN, including those that any host may attach.
     *
     * @param host initiator name, or NQN
     */
    SortedMap<Integer, VolumeInfo> volumes(String host);

    /**
     * Returns the CHAP secrets that a host needs for discovery and normal logins. Empty if it needs
     * none, which includes unknown hosts. {@link ChapSecrets#UNREADABLE} if this node cannot
     * decrypt them, in which case the host cannot log in here. {@link ChapSecrets#MISSING} if it
     * has only NVMe keys.
     *
     * @param host initiator name, or NQN
     */
    Optional<ChapSecrets> chap(String host);

    /**
     * Returns a host's NVMe authentication keys, or {@link NvmeKeys#UNREADABLE} if this node cannot
     * decrypt it. A host without keys cannot connect if it has a {@link #chap} secret.
     */
    NvmeKeys nvmeKeys(String nqn);

    /** This node's range of NVMe controller ids, from 1 to 63; empty while it has none. */
    OptionalInt controllerRange();

    /**
     * Path state of the volume for a host by each server of the cluster, in order of node ids.
     * Empty if there is no such volume.
     */
    SortedMap<NodeId, PathState> paths(VolumeId volume, String host);

    /**
     * Opens an association. An existing one with the same id is fenced first.
     *
     * @param shard where the listener and callbacks run
     * @param done called once, on {@code shard}, when no command of a replaced association can take
     *     effect any more
     */
    void associate(
            AssociationId id,
            Consumer<AssociationEvent> listener,
            Shard shard,
            Consumer<Association> done);
}
