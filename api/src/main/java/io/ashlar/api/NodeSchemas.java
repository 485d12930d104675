package io.ashlar.api;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Nodes, their devices, and what they hold. See {@code openapi.yaml}. */
public final class NodeSchemas {
    private NodeSchemas() {}

    /**
     * A node.
     *
     * @param up whether its registered process responds
     * @param inTouch whether it reports contact with a leader
     * @param incarnation of the registered process, hexadecimal
     * @param primaries groups of which it is primary
     * @param replicas groups of which it is a member
     * @param volumes that it owns
     * @param planned groups that it is a target of
     * @param leaving groups that are to move off it
     * @param obstacle why its drain cannot finish, if so
     * @param links its outgoing data streams; absent if it does not respond
     * @param build with which it last registered; absent for earlier releases
     */
    public record Node(
            int id,
            boolean up,
            boolean inTouch,
            boolean leader,
            String incarnation,
            String failureDomain,
            long weight,
            boolean voter,
            String adminState,
            @Nullable Integer heir,
            Addresses addresses,
            int primaries,
            int replicas,
            int volumes,
            int planned,
            int leaving,
            @Nullable String obstacle,
            List<Device> devices,
            @Nullable List<DataLink> links,
            UpgradeSchemas.@Nullable Build build) {}

    /**
     * What carries a node's data stream to another node.
     *
     * @param transport tcp or ucx
     * @param medium shm or rdma; only with ucx
     * @param reason why it uses TCP although the node is configured for UCX
     */
    public record DataLink(
            int to,
            String transport,
            @Nullable String medium,
            @Nullable String reason,
            long fallbacks,
            long tcpBytes,
            long ucxBytes) {}

    /**
     * Where a node listens.
     *
     * @param iscsi the first of {@code iscsiPortals}
     * @param nvme the first of {@code nvmePortals}
     */
    public record Addresses(
            String iscsi,
            String data,
            String liveness,
            String raft,
            String api,
            @Nullable String nvme,
            List<String> iscsiPortals,
            List<String> nvmePortals,
            List<String> nvmeRdmaPortals) {
        /** Nodes of earlier releases send no lists. */
        public Addresses {
            iscsiPortals = iscsiPortals == null ? List.of(iscsi) : List.copyOf(iscsiPortals);
            nvmePortals =
                    nvmePortals == null
                            ? Stream.ofNullable(nvme).toList()
                            : List.copyOf(nvmePortals);
            nvmeRdmaPortals = nvmeRdmaPortals == null ? List.of() : List.copyOf(nvmeRdmaPortals);
        }
    }

    /**
     * A device. All usage fields are absent if the node does not respond.
     *
     * @param writable whether it accepts writes
     * @param nearlyFull whether it has reached the warning threshold
     * @param failure why it is no longer used
     * @param directory its data directory
     * @param fileSystemUsedBytes used on its file system, by any program
     * @param fileSystemFreeBytes available to the node on that file system
     * @param formerLayoutBytes estimated data still to be migrated from an earlier on-disk layout
     * @param replicas the in-sync replicas on it
     * @param draining whether its replicas move to the node's other devices
     */
    public record Device(
            UUID id,
            @Nullable Long capacityBytes,
            @Nullable Long usedBytes,
            @Nullable Boolean writable,
            @Nullable Boolean nearlyFull,
            @Nullable String failure,
            @Nullable String directory,
            @Nullable Long fileSystemUsedBytes,
            @Nullable Long fileSystemFreeBytes,
            @Nullable Long formerLayoutBytes,
            @Nullable Long sizeBytes,
            @Nullable Integer replicas,
            @Nullable Boolean draining) {}

    /** Request: start ({@code DRAINING}) or end ({@code ACTIVE}) the drain of a device. */
    public record DeviceState(@Nullable String state) {}

    /** Request: replace a failed device; with {@code force}, even if it held the last replica. */
    public record ReplaceDevice(@Nullable Boolean force) {}

    /** A failed device and its replacement. */
    public record DeviceReplaced(UUID failed, UUID device) {}

    /**
     * A node's own status, as reported to other nodes.
     *
     * @param ready whether it serves hosts
     * @param keys absent from versions that know none
     * @param lostLinks that it knows of; absent if there are none
     * @param stalled its components that make no progress; absent if there are none
     * @param links its outgoing data streams; absent from earlier releases
     * @param conditions that only it can see; absent from earlier releases
     * @param wallMillis its clock; absent from earlier releases
     * @param canVote whether it votes in the control plane now; absent from earlier releases
     * @param copying what it has to copy as a primary; absent if nothing
     */
    public record Local(
            UUID cluster,
            int node,
            String incarnation,
            boolean inTouch,
            boolean leader,
            boolean ready,
            long index,
            List<Device> devices,
            ClusterSchemas.@Nullable NodeScrub scrub,
            @Nullable NodeKeys keys,
            @Nullable List<LostLink> lostLinks,
            @Nullable List<String> stalled,
            @Nullable List<DataLink> links,
            @Nullable List<HealthSchemas.Condition> conditions,
            @Nullable Long wallMillis,
            @Nullable Boolean canVote,
            ClusterSchemas.@Nullable Copying copying) {}

    /** No traffic from one node reaches another, although both are alive. */
    public record LostLink(int from, int to) {}

    /**
     * The cluster keys that a node has.
     *
     * @param ids the newest last
     * @param problem what is wrong with its key file; absent if it is valid, or none is configured
     */
    public record NodeKeys(List<String> ids, @Nullable String problem) {}

    /** A placement group. */
    public record Group(
            String id,
            ClusterSchemas.Health health,
            @Nullable String reason,
            long epoch,
            int primary,
            List<Integer> members,
            List<Integer> targets) {}

    /**
     * Digests of a group's chunks on one node, for comparing replicas. Chunks that read as zeros
     * are left out, so that equal contents give equal lists.
     *
     * @param next the cursor for {@code ?after=}, if there is more
     */
    public record Digests(
            int node, String placementGroup, List<ChunkDigest> chunks, @Nullable String next) {}

    /**
     * One chunk's digest, 16 hexadecimal digits.
     *
     * @param blocks how many of its blocks are stored, if that was asked for
     */
    public record ChunkDigest(String chunk, String digest, @Nullable Integer blocks) {}

    /** Request: a node's administrative state: ACTIVE, CORDONED or DRAINING. */
    public record NodeState(@Nullable String state) {}

    /** Request: the node that is to take the place of another. */
    public record ReplaceNode(@Nullable Integer by) {}

    /**
     * Request: node settings; absent fields are unchanged.
     *
     * @param weight 0 for the capacity of its devices
     * @param failureDomain empty for the one in its configuration file
     */
    public record NodeSettings(@Nullable Integer weight, @Nullable String failureDomain) {}

    /**
     * Whether nodes can be stopped together now.
     *
     * @param reasons empty if they can
     */
    public record StopCheck(boolean ok, List<Integer> nodes, List<StopObstacle> reasons) {}

    /**
     * What stopping the nodes would cause.
     *
     * @param code the health code that it would raise
     */
    public record StopObstacle(String code, String message, String remedy) {}
}
