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
        /** Everything has all its copies. */
        HEALTHY,
        /** Everything can be read and written, something has fewer copies than wanted. */
        DEGRADED,
        /** Something cannot be written, or not be read, now. */
        UNAVAILABLE
    }

    /**
     * The cluster at a glance.
     *
     * @param cluster its identity, zero before it is founded
     * @param target the iSCSI target's name
     * @param health the worst of all groups; UNAVAILABLE while this node is out of touch
     * @param respondent the node that answers
     * @param inTouch whether that node hears of a leader
     * @param leader the node that leads the control plane, if one says so
     * @param term the consensus engine's term, as far as that node has heard
     * @param index log index of the view that this was read from
     * @param warnings what an operator should look after, each in one line
     * @param jobs that run or are paused
     * @param lostLinks between nodes that live; absent if there are none
     * @param formats that are active; absent from earlier releases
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
            UpgradeSchemas.@Nullable Formats formats) {}

    /** Counts of placement groups, and why some are not healthy: reason to number of groups. */
    public record Groups(
            int total,
            int healthy,
            int degraded,
            int unavailable,
            SortedMap<String, Integer> reasons) {}

    /** Bytes over all nodes that answer. */
    public record Space(long capacityBytes, long usedBytes) {}

    /**
     * A cluster key.
     *
     * @param nodes that answer and have it
     * @param volumes whose keys are sealed with it
     * @param hosts whose secrets are sealed with it
     */
    public record Key(String id, List<Integer> nodes, int volumes, int hosts) {}

    /**
     * The key of a sealed stream, which nothing keeps nor prints.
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
     * Everything is sealed with one cluster key.
     *
     * @param volumes whose keys were sealed with another one
     * @param hosts whose secrets were sealed with another one, or not at all
     */
    public record KeysRotated(String key, int volumes, int hosts) {}

    /**
     * What a node does and has found as it scrubs the groups that it leads, since it was started.
     *
     * @param groups that it leads
     * @param running groups being scrubbed
     * @param waiting groups that are to be scrubbed, as an operator wants
     * @param lightDone groups of which it has ended a scrub, light or deep
     * @param oldestLightSeconds how long ago that is for the oldest of them
     * @param deepDone groups of which it has ended a deep scrub
     * @param oldestDeepSeconds how long ago that is for the oldest of them
     * @param chunks done of those that run
     * @param bytes compared, of one copy
     * @param damaged copies of blocks found damaged
     * @param repaired blocks written again from a good copy
     * @param inconsistent blocks of which intact copies differed, which must never be
     * @param unrecoverable blocks that no copy has intact
     * @param problems why scrubs ended early, and of how many groups
     * @param scrubbed when each group was last, of those that it leads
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
     * When a group was scrubbed last by the process that leads it.
     *
     * @param lightSeconds since a pass ended, light or deep; absent if none has
     * @param deepSeconds since a deep pass ended; absent if none has
     */
    public record Scrubbed(@Nullable Long lightSeconds, @Nullable Long deepSeconds) {}

    /** A part of a volume that no copy has intact. */
    public record Lost(String volume, long offset, int bytes) {}

    /**
     * What scrubs do.
     *
     * @param running whether any runs or waits
     * @param groups that the cluster has
     * @param nodes those that answer
     */
    public record ScrubState(boolean running, int groups, SortedMap<Integer, NodeScrub> nodes) {}

    /**
     * Work that takes long.
     *
     * @param kind DRAIN, REBUILD, REBALANCE, SCRUB, FLATTEN or MOVE_POOL
     * @param node that it is about; absent where it is about none
     * @param volume that it is about; absent if it is about none, or a scrub of all
     * @param deep whether a scrub reads every block; absent otherwise
     * @param pool where a volume is moved to; absent otherwise
     * @param state RUNNING, PAUSED, CANCELLED, DONE or FAILED
     * @param note why it does not get on, or how it ended
     * @param done of {@code total}, which may grow
     * @param unit of both: {@code groups}
     * @param started by the wall clock of the node that proposed it, as are other times here
     * @param startedBy who, and at which node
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
     * Settings of the cluster; in a request those that are to change.
     *
     * @param awaySeconds how long a node must be silent until its copies are made anew elsewhere
     * @param movesPerNode most groups that a node learns or teaches at a time, to even out or heal
     * @param rebalance whether data is evened out by itself
     * @param copyBytesPerSecondMin how fast a node copies to learners however busy hosts keep it
     * @param copyBytesPerSecondMax how fast it does so at most
     * @param explicitAlua whether hosts may move volumes, too
     * @param trashSeconds how long volumes that are deleted from now on can be restored; 0 for not
     *     at all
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
     * How a node's devices fill, for the others.
     *
     * @param availableBytes what hosts can still write to them, without the reserves
     * @param blocks about how many of each pool it holds, by the pool's id
     * @param bytesPerDay by which they fill; absent while too little is known
     * @param samples that it rests on
     * @param seconds that those cover
     */
    public record LocalCapacity(
            int node,
            long capacityBytes,
            long usedBytes,
            long availableBytes,
            SortedMap<Integer, Long> blocks,
            @Nullable Long bytesPerDay,
            int samples,
            long seconds) {}

    /**
     * What there is room for. Bytes are those on devices, with all copies; only {@code
     * PoolCapacity#leftBytes} are a host's.
     *
     * @param leftBytes what can still be written to the devices of nodes that answer
     * @param promisedBytes what volumes would take if hosts wrote all of them
     * @param silent nodes that do not answer, of which nothing is counted
     * @param loss if asked for: what losing a node would leave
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
     * A pool's part.
     *
     * @param usedBytes about: devices do not count by pool, so their used bytes are divided as the
     *     blocks on them are
     * @param promisedBytes of its volumes, with all copies
     * @param trashBytes of these, what lies in the trash
     * @param leftBytes that hosts could still write to it, if to no other, until its first node is
     *     full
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
     * How the cluster fills.
     *
     * @param bytesPerDay of all nodes; absent while too little is known
     * @param daysUntilFull until the first node is full; absent if none fills
     * @param node that is full first
     * @param samples that the least known node's rate rests on
     * @param seconds that those cover
     */
    public record Filling(
            @Nullable Long bytesPerDay,
            @Nullable Double daysUntilFull,
            @Nullable Integer node,
            int samples,
            long seconds) {}

    /**
     * What losing a node would leave.
     *
     * @param capacityBytes of the others
     * @param leftBytes when all copies are made anew on them; negative if they have no room for
     *     that
     * @param unavailableGroups placement groups that take no writes until copies are made anew
     * @param lostGroups those of which it has the only copy in sync
     * @param problems why not all would be whole again
     */
    public record Loss(
            int node,
            long capacityBytes,
            long leftBytes,
            int unavailableGroups,
            int lostGroups,
            List<String> problems) {}

    /**
     * Somebody has changed something.
     *
     * @param index log index of the change
     * @param time by the wall clock of the node that was asked
     * @param user as the caller said; nobody has proved it
     * @param address where the request came from
     * @param node that was asked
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
            @Nullable String token) {}

    /** Why a request was not done. */
    public record Failure(String code, String message, String remedy) {}
}
