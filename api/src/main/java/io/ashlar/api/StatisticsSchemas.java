package io.ashlar.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** I/O statistics of volumes and nodes. See {@code openapi.yaml}. */
public final class StatisticsSchemas {
    private StatisticsSchemas() {}

    /**
     * Cumulative counters of one process as a volume owner.
     *
     * @param incarnation of the process; counters restart at 0 with a new one
     * @param nanos time of the sample, by that process's monotonic clock
     */
    public record OwnerCounts(
            int node, String incarnation, long nanos, List<VolumeCounts> volumes) {}

    /**
     * Counters of one volume.
     *
     * @param volume its id
     * @param queueDepth parts of commands that are at the owner now
     * @param stages where reads and writes spent their time at this node, in any role; see {@link
     *     io.ashlar.common.StageTimes#sample}
     */
    public record VolumeCounts(
            long volume,
            int queueDepth,
            IoCounts reads,
            IoCounts writes,
            IoCounts others,
            List<Long> stages) {}

    /**
     * Counters of one kind of command.
     *
     * @param nanos total latency at the owner
     * @param buckets latency histogram: pairs of bucket number and count
     */
    public record IoCounts(long bytes, long nanos, List<Long> buckets) {}

    /**
     * Host I/O in the cluster during a recent interval.
     *
     * @param seconds the interval's length
     * @param nodes the responding nodes, as owners
     * @param volumes all volumes
     */
    public record Activity(int seconds, List<NodeActivity> nodes, List<VolumeActivity> volumes) {}

    /** I/O of the volumes that a node owns or has owned. */
    public record NodeActivity(
            int node, int queueDepth, IoActivity reads, IoActivity writes, IoActivity others) {}

    /**
     * Host I/O of a volume.
     *
     * @param owner the node that admits its I/O
     * @param queueDepth parts of commands that are at the owner at the end of the interval
     */
    public record VolumeActivity(
            String volume,
            int owner,
            int queueDepth,
            IoActivity reads,
            IoActivity writes,
            IoActivity others) {}

    /**
     * Statistics of one kind of command. Latencies are measured at the volume's owner, within 7 %;
     * absent if there were no commands.
     *
     * @param perSecond host commands
     * @param bytesPerSecond of their data
     * @param operations commands since the responding nodes started
     * @param bytes of their data
     * @param stages latency breakdown of a volume's reads or writes
     */
    public record IoActivity(
            double perSecond,
            double bytesPerSecond,
            @Nullable Double meanMillis,
            @Nullable Double p50Millis,
            @Nullable Double p90Millis,
            @Nullable Double p99Millis,
            @Nullable Double p999Millis,
            long operations,
            long bytes,
            @Nullable Stages stages) {}

    /**
     * Mean time of a command in each stage, in milliseconds. The sum is the host's latency,
     * excluding its network.
     *
     * @param hostDataMillis receiving the write data from the host
     * @param forwardingMillis to the volume's owner and back
     * @param admissionMillis waiting at the owner for overlapping commands, QoS limits and the age
     *     check
     * @param networkMillis from the owner to the placement group and back
     * @param groupMillis at the group, excluding the following stages
     * @param deviceMillis at the device of the member that received the request
     * @param copiesMillis from then until all other members had stored it
     */
    public record Stages(
            double hostDataMillis,
            double forwardingMillis,
            double admissionMillis,
            double networkMillis,
            double groupMillis,
            double deviceMillis,
            double copiesMillis) {}
}
