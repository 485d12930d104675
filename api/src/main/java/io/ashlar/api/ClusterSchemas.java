package io.ashlar.api;

import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as a whole: its health, jobs, keys, scrubs, capacity and audit log; and errors. See
 * {@code openapi.yaml}.
 */
public final class ClusterSchemas {
    private ClusterSchemas() {}

    /** Health of a cluster, group or volume. */
    public enum Health {
        /** All replicas are in sync. */
        HEALTHY,
        /** All data is readable and writable, but some has too few replicas. */
        DEGRADED,
        /** Some data cannot be written or read. */
        UNAVAILABLE
    }

    /**
     * Summary of the cluster.
     *
     * @param cluster its id, zero before it is initialized
     * @param target the iSCSI target's name
     * @param health the worst of all groups; UNAVAILABLE while this node has no contact with a
     *     leader
     * @param respondent the responding node
     * @param inTouch whether that node has contact with a leader
     * @param leader the Raft leader, if a node claims to be it
     * @param term the Raft term known to the responding node
     * @param index log index of the view that this was read from
     * @param warnings problems that need an operator, one line each
     * @param jobs running or paused
     * @param lostLinks broken links between live nodes; absent if there are none
     * @param formats the active versions; absent from earlier releases
     * @param copying absent while no replicas are being copied between nodes
     * @param subsystemNqn the NVMe subsystem's name; absent if no node has an NVMe portal
     */
    public record Status(
            UUID cluster,
            String target,
            Health health,
            int respondent,
            boolean inTouch,
            @Nullable Integer leader,
            long term,
            long index,
            List<NodeSchemas.Node> nodes,
            List<VolumeSchemas.Pool> pools,
            Groups placementGroups,
            List<VolumeSchemas.Volume> volumes,
            Space space,
            List<String> warnings,
            @Nullable List<Job> jobs,
            @Nullable List<NodeSchemas.LostLink> lostLinks,
            UpgradeSchemas.@Nullable Formats formats,
            @Nullable Copying copying,
            @Nullable String subsystemNqn) {}

    /**
     * The remaining work of rebuilds, drains and rebalances. Sizes are estimates.
     *
     * @param replicas that are missing or incomplete
     * @param bytes their size
     * @param bytesPerSecond over the last minute
     * @param secondsLeft at that rate; absent while it is 0
     */
    public record Copying(
            int replicas,
            long bytes,
            long bytesLeft,
            long bytesPerSecond,
            @Nullable Long secondsLeft) {
        public static Copying of(int replicas, long bytes, long bytesLeft, long bytesPerSecond) {
            Long seconds = bytesPerSecond == 0 ? null : Math.ceilDiv(bytesLeft, bytesPerSecond);
            return new Copying(replicas, bytes, bytesLeft, bytesPerSecond, seconds);
        }
    }

    /** Counts of placement groups, and why some are not healthy: reason to number of groups. */
    public record Groups(
            int total,
            int healthy,
            int degraded,
            int unavailable,
            SortedMap<String, Integer> reasons) {}

    /** Bytes summed over all responding nodes. */
    public record Space(long capacityBytes, long usedBytes) {}

    /**
     * A cluster key.
     *
     * @param nodes responding nodes that have it
     * @param volumes whose keys are sealed with it
     * @param hosts whose secrets are sealed with it
     */
    public record Key(
            String id,
            List<Integer> nodes,
            int volumes,
            int hosts,
            @Nullable Integer repositories,
            @Nullable Integer peers) {}

    /**
     * The key of a sealed stream, never stored or logged.
     *
     * @param key id of the cluster key that seals it
     * @param sealed for the stream's header, in Base64
     * @param secret the key itself, in Base64
     */
    public record StreamKey(String key, String sealed, String secret) {
        @Override
        public String toString() {
            return "StreamKey[" + key + ", ***]";
        }
    }

    /** Request: the key of a sealed stream; the fields are those of {@link StreamKey}. */
    public record OpenStreamKey(@Nullable String key, @Nullable String sealed) {}

    /**
     * The result of resealing everything with one cluster key.
     *
     * @param volumes whose keys were sealed with another one
     * @param hosts whose secrets were sealed with another one, or not at all
     */
    public record KeysRotated(String key, int volumes, int hosts) {}

    /**
     * Scrub progress and findings for the groups of which a node is primary. The counts are since
     * it started.
     *
     * @param groups of which it is primary
     * @param running groups being scrubbed
     * @param waiting groups queued for a scrub that an operator requested
     * @param lightDone groups with a completed scrub, light or deep
     * @param oldestLightSeconds age of the oldest of those scrubs
     * @param deepDone groups with a completed deep scrub
     * @param oldestDeepSeconds age of the oldest of those scrubs
     * @param chunks completed by the running scrubs
     * @param bytes compared, per replica
     * @param damaged corrupt block replicas found
     * @param repaired blocks rewritten from an intact replica
     * @param inconsistent blocks whose intact replicas differed, which must never happen
     * @param unrecoverable blocks without an intact replica
     * @param problems why scrubs were aborted, with the number of groups
     * @param scrubbed the last scrub of each group
     */
    public record NodeScrub(
            int groups,
            int running,
            int waiting,
            int lightDone,
            @Nullable Long oldestLightSeconds,
            int deepDone,
            @Nullable Long oldestDeepSeconds,
            long chunks,
            long bytes,
            long damaged,
            long repaired,
            long inconsistent,
            List<Lost> unrecoverable,
            SortedMap<String, Integer> problems,
            @Nullable SortedMap<String, Scrubbed> scrubbed) {}

    /**
     * When a group was last scrubbed.
     *
     * @param lightSeconds since a pass ended, light or deep; absent if none has
     * @param deepSeconds since a deep pass ended; absent if none has
     */
    public record Scrubbed(@Nullable Long lightSeconds, @Nullable Long deepSeconds) {}

    /** A range of a volume without an intact replica. */
    public record Lost(String volume, long offset, int bytes) {}

    /**
     * The state of scrubbing.
     *
     * @param running whether any scrub is running or queued
     * @param groups in the cluster
     * @param nodes the responding nodes
     */
    public record ScrubState(boolean running, int groups, SortedMap<Integer, NodeScrub> nodes) {}

    /**
     * A long-running job.
     *
     * @param kind DRAIN, REBUILD, REBALANCE, SCRUB, FLATTEN or MOVE_POOL
     * @param node that it is about; absent where it is about none
     * @param volume that it is about; absent if it is about none, or a scrub of all
     * @param deep whether a scrub reads every block; absent otherwise
     * @param pool where a volume is moved to; absent otherwise
     * @param state RUNNING, PAUSED, CANCELLED, DONE or FAILED
     * @param note why it is stalled, or how it ended
     * @param done of {@code total}, which may grow
     * @param unit of both: {@code groups}
     * @param started by the wall clock of the node that proposed it, as are other times here
     * @param startedBy the user and the node
     */
    public record Job(
            long id,
            String kind,
            @Nullable Integer node,
            @Nullable String volume,
            @Nullable Boolean deep,
            @Nullable String pool,
            String state,
            @Nullable String note,
            long done,
            long total,
            String unit,
            String started,
            String startedBy,
            @Nullable String ended,
            @Nullable String endedBy) {}

    /**
     * Request: a job. See {@link Job}.
     *
     * @param pool where a volume is to go
     */
    public record StartJob(
            @Nullable String kind,
            @Nullable Integer node,
            @Nullable String volume,
            @Nullable Boolean deep,
            @Nullable String pool) {}

    /**
     * The cluster's settings; a request has only those that change.
     *
     * @param awaySeconds how long a node can be down before its replicas are rebuilt elsewhere
     * @param movesPerNode maximum groups that a node sends or receives at a time, to rebalance or
     *     rebuild
     * @param rebalance whether data is rebalanced automatically
     * @param copyBytesPerSecondMin the catch-up rate that a node keeps even under host load
     * @param copyBytesPerSecondMax the maximum catch-up rate
     * @param explicitAlua whether hosts may also move volumes
     * @param trashSeconds how long volumes deleted from now on can be restored; 0 disables the
     *     trash
     * @param voters how many nodes vote in Raft; 0 for three, or as many as vote already
     */
    public record Settings(
            @Nullable Long awaySeconds,
            @Nullable Integer movesPerNode,
            @Nullable Boolean rebalance,
            @Nullable Long copyBytesPerSecondMin,
            @Nullable Long copyBytesPerSecondMax,
            @Nullable Boolean explicitAlua,
            @Nullable Long trashSeconds,
            @Nullable Integer voters) {}

    /**
     * A node's capacity and fill rate, as reported to other nodes.
     *
     * @param availableBytes free space for host writes, excluding the reserves
     * @param blocks estimated block count per pool id
     * @param bytesPerDay the fill rate; absent until there are enough samples
     * @param samples number of samples behind the rate
     * @param seconds the time that they cover
     * @param deviceAvailableBytes per id of a working device; absent from earlier releases
     */
    public record LocalCapacity(
            int node,
            long capacityBytes,
            long usedBytes,
            long availableBytes,
            SortedMap<Integer, Long> blocks,
            @Nullable Long bytesPerDay,
            int samples,
            long seconds,
            @Nullable SortedMap<String, Long> deviceAvailableBytes) {}

    /**
     * Cluster capacity. Sizes are raw bytes, counting all replicas; only {@code
     * PoolCapacity#leftBytes} is usable bytes.
     *
     * @param leftBytes free space on the devices of responding nodes
     * @param promisedBytes the space that volumes would take if fully written
     * @param silent unresponsive nodes, which are not counted
     * @param loss if requested: the effect of losing a node
     */
    public record Capacity(
            long capacityBytes,
            long usedBytes,
            long promisedBytes,
            long leftBytes,
            List<PoolCapacity> pools,
            List<DomainCapacity> failureDomains,
            Filling filling,
            List<Integer> silent,
            @Nullable Loss loss) {}

    /**
     * A pool's share.
     *
     * @param usedBytes an estimate: devices do not count bytes per pool, so their usage is split by
     *     block count
     * @param promisedBytes of its volumes, counting all replicas
     * @param trashBytes the part of that in the trash
     * @param leftBytes what hosts could write to this pool alone before its first node is full
     */
    public record PoolCapacity(
            String name,
            int replicas,
            long usedBytes,
            long promisedBytes,
            long trashBytes,
            long leftBytes) {}

    /** A failure domain's part; {@code promisedBytes} by the placement groups planned for it. */
    public record DomainCapacity(
            String name,
            List<Integer> nodes,
            long capacityBytes,
            long usedBytes,
            long promisedBytes,
            long leftBytes) {}

    /**
     * The cluster's fill rate.
     *
     * @param bytesPerDay over all nodes; absent until there are enough samples
     * @param daysUntilFull until the first node is full; absent if none is filling
     * @param node the first to be full
     * @param samples number of samples of the node with the fewest
     * @param seconds the time that they cover
     */
    public record Filling(
            @Nullable Long bytesPerDay,
            @Nullable Double daysUntilFull,
            @Nullable Integer node,
            int samples,
            long seconds) {}

    /**
     * The effect of losing a node.
     *
     * @param capacityBytes of the other nodes
     * @param leftBytes after its replicas are rebuilt on them; negative if they do not fit
     * @param unavailableGroups placement groups that accept no writes until they are rebuilt
     * @param lostGroups those of which it has the only in-sync replica
     * @param problems why redundancy could not be fully restored
     */
    public record Loss(
            int node,
            long capacityBytes,
            long leftBytes,
            int unavailableGroups,
            int lostGroups,
            List<String> problems) {}

    /**
     * An audit log entry.
     *
     * @param index log index of the change
     * @param time by the wall clock of the node that received the request
     * @param user as claimed by the caller; not authenticated
     * @param address the request's source
     * @param node that received the request
     * @param action method and path
     * @param detail query and body, without secrets
     */
    public record Audit(
            long index,
            String time,
            @Nullable String user,
            String address,
            int node,
            String action,
            @Nullable String detail,
            @Nullable String token,
            @Nullable String summary) {}

    /** An error response. */
    public record Failure(String code, String message, String remedy) {}
}
