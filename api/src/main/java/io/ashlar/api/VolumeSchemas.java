package io.ashlar.api;

import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Volumes and pools. See {@code openapi.yaml}. */
public final class VolumeSchemas {
    private VolumeSchemas() {}

    /**
     * A pool.
     *
     * @param inSyncMinWanted a higher minimum that applies once every group has that many replicas
     * @param compression of what is written from now on: {@code lz4} or {@code none}
     */
    public record Pool(
            int id,
            String name,
            int placementGroups,
            int replicas,
            int inSyncMin,
            @Nullable Integer inSyncMinWanted,
            String compression,
            int volumes,
            @Nullable Qos qos) {}

    /**
     * QoS limits of a volume, or of all volumes of a pool together; an absent field is unlimited.
     * Also a request.
     *
     * @param iops commands per second
     * @param bytesPerSecond of their data
     * @param burstSeconds how many seconds of unused allowance may be used at once
     */
    public record Qos(
            @Nullable Long iops, @Nullable Long bytesPerSecond, @Nullable Long burstSeconds) {}

    /**
     * A volume.
     *
     * @param owner the node that admits I/O
     * @param anyHostLun LUN under which every host sees it
     * @param chunks how many it has
     * @param primaries by node: how many of its chunks have their primary there
     * @param refused parts of commands that owners refused, as too old or from a former path or
     *     owner, since the responding nodes started; absent in lists
     * @param reservations what hosts have registered and reserved; absent if they never did
     * @param labels an operator's own, by key
     * @param qos its limits; absent if it has none
     * @param imported progress of its import, in bytes; hosts cannot use it until that ends. Absent
     *     if there is none
     * @param encrypted whether it is encrypted at rest; absent if not
     * @param durability {@code replicated} if writes are acknowledged before they are on stable
     *     storage; absent if not
     * @param writeProtectedBy the initiator port that set write protection; absent if there is none
     * @param usedBytes upper bound on its allocated space; absent unless requested
     * @param origin the id of the snapshot, or the identity of the volume, that it was cloned from
     */
    public record Volume(
            long id,
            String name,
            String pool,
            long bytes,
            int chunkBytes,
            int logicalBlockBytes,
            UUID identity,
            ClusterSchemas.Health health,
            int owner,
            long accessEpoch,
            @Nullable Integer anyHostLun,
            @Nullable Boolean anyHostReadOnly,
            List<HostSchemas.Mapping> mappings,
            long chunks,
            SortedMap<Integer, Long> primaries,
            @Nullable Long refused,
            @Nullable Reservations reservations,
            @Nullable SortedMap<String, String> labels,
            @Nullable Qos qos,
            @Nullable Long imported,
            @Nullable String standbyOf,
            @Nullable Boolean encrypted,
            @Nullable String durability,
            @Nullable String writeProtectedBy,
            @Nullable Long usedBytes,
            @Nullable UUID origin,
            @Nullable String wwn) {}

    /**
     * A volume in the trash.
     *
     * @param deleted when it was deleted, by the wall clock of the node that received the request
     * @param until when it will be purged, by the responding node's wall clock, to ten minutes;
     *     later if there is no leader then
     */
    public record TrashedVolume(
            long id,
            String name,
            String pool,
            long bytes,
            SortedMap<String, String> labels,
            String deleted,
            String until) {}

    /**
     * A deleted volume that is kept for its snapshots and clones.
     *
     * @param clones the volumes that still read it; deleted ones as {@code id:IDENTITY}
     */
    public record DeletedVolume(
            long id,
            String name,
            UUID identity,
            String pool,
            String deleted,
            List<String> snapshots,
            List<String> clones) {}

    /** Request: a volume's new name. */
    public record RenameVolume(@Nullable String name) {}

    /** Request: labels to set, and those to remove, which are null. */
    public record LabelVolume(@Nullable SortedMap<String, @Nullable String> labels) {}

    /** Request: a volume from the trash; under its former name if none is given. */
    public record RestoreVolume(@Nullable String name) {}

    /**
     * A volume's reservations.
     *
     * @param type in words; absent if nothing is reserved
     * @param holder initiator port and node; absent if there is none, or if all registrants hold
     * @param legacyNode by which node a session holds the volume by RESERVE; absent if none does
     */
    public record Reservations(
            long generation,
            @Nullable String type,
            @Nullable Registrant holder,
            @Nullable Integer legacyNode,
            List<Registrant> registrants) {}

    /**
     * A registrant.
     *
     * @param key in hexadecimal digits
     */
    public record Registrant(String initiatorPort, int node, String key) {}

    /** Request: a volume's new size, as {@code 2GiB} or in {@code bytes}. */
    public record ResizeVolume(
            @Nullable String size,
            @Nullable Long bytes,
            @Nullable Boolean shrink,
            @Nullable Boolean discardData) {}

    /** Request: a volume's durability, which can only be increased. */
    public record VolumeSettings(@Nullable String durability) {}

    /** Request: a volume's new owner. */
    public record MoveVolume(@Nullable Integer node) {}

    /** A volume has moved, and is served by its new owner. */
    public record Moved(String volume, int from, int to, long accessEpoch) {}

    /**
     * Fence certificates of a volume, oldest first, as far as nodes remember them.
     *
     * @param volume its name; its id in a single node's reply @param nodes the responding nodes
     * @param refused see {@link Volume#refused}
     */
    public record FenceProof(
            String volume,
            List<Integer> nodes,
            long refused,
            List<OwnerChange> ownerChanges,
            List<IngressSwitch> ingressSwitches) {}

    /**
     * A change of owner. Processes are {@code node#incarnation}; all times except {@code began} are
     * milliseconds after it.
     *
     * @param cause REQUESTED, IMPLICIT, FAILOVER or GIVEN_UP
     * @param ticketsTaken whether the former owner's tickets stayed valid
     * @param drained command parts that completed first
     * @param held parts that the former owner held
     * @param heldHere parts that were waiting at the new owner when it began to serve
     * @param pauseMillis how long no I/O was admitted, as far as known
     * @param confirmations from the placement groups, each of which has completed all older
     *     requests
     */
    public record OwnerChange(
            long accessEpoch,
            long formerEpoch,
            String cause,
            String former,
            String owner,
            boolean ticketsTaken,
            int drained,
            int held,
            int heldHere,
            String began,
            double heldMillis,
            double drainedMillis,
            double committedMillis,
            double installedMillis,
            double servingMillis,
            double pauseMillis,
            List<Confirmation> confirmations) {}

    /** A primary's confirmation that its placement group has the access epoch. */
    public record Confirmation(int group, String primary, long leadEpoch, double millis) {}

    /**
     * A host switched to another ingress.
     *
     * @param mark tickets up to this one are refused from any other ingress
     * @param drained parts from other ingresses that completed first
     */
    public record IngressSwitch(
            long accessEpoch,
            String host,
            String former,
            String ingress,
            long mark,
            int drained,
            double waitedMillis,
            String at) {}

    /** Request: a new volume. Either {@code size} as {@code 1GiB} or {@code bytes}. */
    public record CreateVolume(
            @Nullable String name,
            @Nullable String size,
            @Nullable Long bytes,
            @Nullable String pool,
            @Nullable Integer chunkBytes,
            @Nullable Integer logicalBlockBytes,
            @Nullable Boolean anyHost,
            @Nullable Integer lun,
            @Nullable Boolean encrypted,
            @Nullable String durability,
            @Nullable SortedMap<String, @Nullable String> labels,
            @Nullable Boolean existOk) {}

    /**
     * Request: a new pool.
     *
     * @param placementGroups 64 by default
     * @param replicas 3 by default
     * @param inSyncMin one less than replicas by default, and 1 at least
     * @param compression {@code lz4} or {@code none}, the default
     */
    public record CreatePool(
            @Nullable String name,
            @Nullable Integer placementGroups,
            @Nullable Integer replicas,
            @Nullable Integer inSyncMin,
            @Nullable String compression) {}

    /**
     * Request: pool settings; an absent one is unchanged.
     *
     * @param compression {@code lz4} or {@code none}
     * @param inSyncMin if absent beside {@code replicas}: one less than that, and at least 1
     */
    public record PoolSettings(
            @Nullable String compression,
            @Nullable Integer placementGroups,
            @Nullable Integer replicas,
            @Nullable Integer inSyncMin) {}
}
