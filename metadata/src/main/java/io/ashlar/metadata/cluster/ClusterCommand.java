package io.ashlar.metadata.cluster;

import io.ashlar.common.Check;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.version.Build;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.QosLimits;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** The commands for nodes, pools, placement groups, upgrades and recoveries. */
public sealed interface ClusterCommand extends Command {
    /** Applies all changes in order, or none. Its value is that of the last. */
    record Batch(List<Command> changes) implements ClusterCommand, Version6 {
        public Batch {
            changes = List.copyOf(changes);
            Check.argument(!changes.isEmpty(), "an empty batch");
            changes.forEach(Command::checkIsNoRequest);
        }
    }

    /**
     * Sets how many nodes vote in Raft. The leader then changes the voters one at a time.
     *
     * @param count 1, 3, 5 or 7, and at most the number of nodes; 0 to unset it
     */
    record SetVoters(int count) implements ClusterCommand {}

    /** Sets how the nodes choose their failover timers. */
    record SetFailover(FailoverMode mode) implements ClusterCommand {}

    /**
     * @param name empty for none
     */
    record NameCluster(String name) implements ClusterCommand {}

    /**
     * Splits every group of a pool (docs/dev/protocol.md, "Splits").
     *
     * @param groups the new number of groups: a higher power of two
     */
    record SplitPool(int pool, int groups) implements ClusterCommand {}

    /**
     * Changes a pool's number of replicas; the planner then adds or removes them. A higher minimum
     * would stop writes, so it takes effect only as far as every group has that many members. The
     * control loop raises it to the rest with {@link RaiseInSyncMin}.
     */
    record SetReplicas(int pool, int replicas, int inSyncMin) implements ClusterCommand {}

    /**
     * Sets or removes a pool's erasure code.
     *
     * @param coldSeconds how long data must be unchanged before it is encoded
     */
    record SetCoding(int pool, Optional<ErasureCode> code, long coldSeconds)
            implements ClusterCommand {}

    /** Begins a revision of a pool's coding, unless another has begun since the expected one. */
    record PlaceFragments(
            int pool, long expectedRevision, FragmentLayout layout, boolean isBalancing)
            implements ClusterCommand {}

    /** Reports that a group's stripes conform to a revision. Only its present primary may. */
    record ReportStripes(PgId pg, long primaryEpoch, long revision) implements ClusterCommand {}

    /** Like {@link ReportStripes}, except for remnants: stripes of which every block is lost. */
    record ReportRemnants(ReportStripes report) implements ClusterCommand {}

    /** Reports that a group has verified its fragments in a round. Only its present primary may. */
    record ReportInventory(PgId pg, long primaryEpoch, long round) implements ClusterCommand {}

    /** Replaces a group's recorded damage. Only its present primary may. */
    record ReportDamage(PgId pg, long primaryEpoch, GroupDamage damage) implements ClusterCommand {}

    /**
     * Reports the devices on which a new process holds a pool's fragments.
     *
     * @param seals for each, the incarnation of the process that has sealed it, or 0
     */
    record ReportHolders(int pool, ProcessId process, SortedMap<DeviceId, Long> seals)
            implements ClusterCommand {}

    /** Like {@link RemoveNode}, even if the node has fragments that cannot be rebuilt. */
    record DiscardNode(NodeId node) implements ClusterCommand {}

    /** Raises a pool's minimum towards the one that {@link SetReplicas} asked for. */
    record RaiseInSyncMin(int pool) implements ClusterCommand {}

    /** Registers a process together with its traits. */
    record DescribeNode(Announce announce, NodeTraits traits) implements ClusterCommand {}

    /**
     * @param site empty for the one in the node's configuration
     */
    record SetNodeSite(NodeId node, String site) implements ClusterCommand {}

    /**
     * @param deviceClass empty for the one that the node reports
     */
    record SetDeviceClass(NodeId node, DeviceId device, Optional<DeviceClass> deviceClass)
            implements ClusterCommand {}

    /** Creates a pool that has a layout from the start. */
    record CreatePoolWithLayout(CreatePool create, PoolLayout layout) implements ClusterCommand {}

    /** Changes a pool's layout together with its replicas, since each limits the other. */
    record SetLayout(SetReplicas replicas, PoolLayout layout) implements ClusterCommand {}

    /** See {@link SiteBook#preferred}. */
    record PreferSite(String site) implements ClusterCommand {}

    /**
     * Binds a member to another device of its node, in a configuration at {@code epoch + 1}. With
     * its present device, this only ends the epoch.
     *
     * @param member the member's process, which proposes this
     */
    record MoveReplica(PgId pg, long expectedEpoch, ProcessId member, DeviceId device)
            implements ClusterCommand {}

    /** Records scrub progress. Groups of which the node is no longer primary are ignored. */
    record NoteScrubs(NodeId primary, SortedMap<PgId, ScrubMark> marks) implements ClusterCommand {
        public NoteScrubs {
            marks = Collections.unmodifiableSortedMap(new TreeMap<>(marks));
        }
    }

    /** Starts or ends the drain of one device. Its node moves the replicas to its other devices. */
    record DrainDevice(NodeId node, DeviceId device, boolean isDraining)
            implements ClusterCommand {}

    /** Replaces a node's NVMe/RDMA portals. Rejected unless the process is the registered one. */
    record SetRdmaPortals(ProcessId process, List<String> portals) implements ClusterCommand {
        public SetRdmaPortals {
            portals = List.copyOf(portals);
        }
    }

    /** Gives the cluster its identity; rejected if it has another one. */
    record InitializeCluster(UUID clusterId) implements ClusterCommand {}

    /**
     * Registers a process. A new incarnation is not a member of any configuration by registering.
     */
    record RegisterNode(NodeRecord node) implements ClusterCommand {}

    /**
     * Registers a process whose node has been registered before. Rejected if the node has been
     * removed since, because its directories belong to a former member.
     */
    record ReturnNode(NodeRecord node) implements ClusterCommand {}

    /**
     * Registers a process together with its build, so that no upgrade is finalized in between.
     * Refused if the build does not support the active format version.
     *
     * @param registration a {@link RegisterNode} or {@link ReturnNode}
     */
    record Announce(Command registration, Build build) implements ClusterCommand {
        public Announce {
            Check.argument(
                    registration instanceof RegisterNode || registration instanceof ReturnNode,
                    "an announcement without a registration");
        }

        public NodeId node() {
            return record().id();
        }

        public NodeRecord record() {
            return registration instanceof RegisterNode(var node)
                    ? node
                    : ((ReturnNode) registration).node();
        }
    }

    /**
     * Makes a format version the active one, if every node last registered with a build that
     * supports it. Changes nothing if that version or a newer one is active.
     */
    record FinalizeUpgrade(int format) implements ClusterCommand {}

    /**
     * Cordons or drains a node, or makes it active again. Draining starts a job unless one is open;
     * any other state cancels that job. The result's value is the job's id, or 0.
     */
    record SetAdminState(NodeId node, NodeRecord.AdminState state, JobStamp stamp)
            implements ClusterCommand {}

    /**
     * Begins a node's maintenance, or replaces its present one.
     *
     * @param expected the nodes that were in maintenance when the stop was checked; rejected if
     *     they have changed
     */
    record BeginMaintenance(NodeId node, Maintenance maintenance, SortedSet<NodeId> expected)
            implements ClusterCommand, Version6 {
        public BeginMaintenance {
            expected = Collections.unmodifiableSortedSet(new TreeSet<>(expected));
        }
    }

    /** Ends a node's maintenance. Rejected unless it has one with that deadline. */
    record EndMaintenance(NodeId node, long untilMillis) implements ClusterCommand, Version6 {}

    /** Drains a node in favor of a named successor. The result's value is the drain's job id. */
    record ReplaceNode(NodeId node, NodeId heir, JobStamp stamp) implements ClusterCommand {}

    /**
     * Sets a node's weight or failure domain, or both.
     *
     * @param weight 0 for the capacity of its devices; if absent it stays
     * @param failureDomain empty for the one of its configuration; if absent it stays
     */
    record SetNode(NodeId node, OptionalInt weight, Optional<String> failureDomain)
            implements ClusterCommand {}

    /**
     * Removes a node that holds nothing and is no group's target. It can register again with empty
     * directories.
     */
    record RemoveNode(NodeId node) implements ClusterCommand {}

    /**
     * Creates a pool with its placement groups, at epoch 1. Each group's first members are the
     * registered processes of its targets, with a device of each.
     *
     * @param groups what the planner chose, {@code pgCount} of them, in order
     */
    record CreatePool(
            String name,
            int replicas,
            int inSyncMin,
            Compression compression,
            List<Placement> groups)
            implements ClusterCommand {
        /** A pool without compression. */
        public CreatePool(String name, int replicas, int inSyncMin, List<Placement> groups) {
            this(name, replicas, inSyncMin, Compression.NONE, groups);
        }
    }

    /** Sets the compression for blocks written to a pool from now on. */
    record CompressPool(int pool, Compression compression) implements ClusterCommand {}

    /** Removes a pool without volumes, and its groups. */
    record DeletePool(int pool) implements ClusterCommand {}

    /**
     * Changes a group's configuration to {@code epoch + 1}.
     *
     * @param expectedEpoch the present epoch
     * @param proposer the proposing process; it must be its node's registered incarnation
     */
    record ReconfigureGroup(PgId pg, long expectedEpoch, ProcessId proposer, Change change)
            implements ClusterCommand {
        public sealed interface Change {
            /** The primary removes unresponsive members. */
            record Remove(SortedSet<NodeId> nodes) implements Change {}

            /**
             * The primary adds a learner that has caught up durably.
             *
             * @param targetsIndex of the targets under which the catch-up began; they must be
             *     unchanged
             */
            record Add(Member member, long targetsIndex) implements Change {}

            /** The primary hands its role to another member; the membership is unchanged. */
            record HandOver(NodeId to) implements Change {}

            /**
             * A secondary whose grace period has expired takes over, and removes the former
             * primary.
             */
            record Petition() implements Change {}

            /**
             * A returning process of a node that was a member when the whole configuration went
             * down becomes primary, with its device unchanged. Members are then all nodes of the
             * last configuration that have come back with another incarnation and the same device,
             * as registered when the command is applied.
             */
            record Lead() implements Change {}

            /**
             * Like {@link Lead}, by a node that may have lost the last acknowledged writes ({@code
             * CachedWrites}), because the nodes that may have them have been away too long. It
             * becomes the only member.
             */
            record LeadAlone() implements Change {}
        }
    }

    /**
     * A change that makes its proposer primary, with a log that no term has confirmed since the
     * proposer's start. The end of that log becomes one of the group's {@link RestartPoints}.
     */
    record ResumeGroup(ReconfigureGroup change, long lastEpoch, long lastSequence)
            implements ClusterCommand {}

    /**
     * Like {@link ReconfigureGroup.Change.Petition}, but the former primary stays a member.
     *
     * @param restartPoint the end of the proposer's log, under the conditions of {@link
     *     ResumeGroup}
     */
    record DemotePrimary(
            PgId pg, long expectedEpoch, ProcessId proposer, Optional<LogEnd> restartPoint)
            implements ClusterCommand {
        public record LogEnd(long epoch, long sequence) {}
    }

    /** Records that a node has acted on another {@link History}, and does not start. */
    record ReportDivergence(NodeId node) implements ClusterCommand {}

    /** Records that a process has started with a disk that lacks committed entries. */
    record ReportRestore(ProcessId process) implements ClusterCommand {}

    /** Sets a group's target replicas and preferred primary. Does not change the epoch. */
    record RetargetGroup(PgId pg, Placement expected, Placement wanted) implements ClusterCommand {}

    /** Sets the combined QoS limits of all volumes of a pool. */
    record LimitPool(int pool, QosLimits limits) implements ClusterCommand {}

    /** Sets the latency above which a pool's volumes are throttled by weight; 0 for none. */
    record SetPoolLatency(int pool, long micros) implements ClusterCommand {}

    /** Gives a node a free range of NVMe controller ids, unless it has one. */
    record ClaimControllerRange(NodeId node) implements ClusterCommand {}

    /** Lets hosts see volumes that a recovery holds. */
    record ReleaseVolumes(List<VolumeId> volumes) implements ClusterCommand {
        public ReleaseVolumes {
            volumes = List.copyOf(volumes);
        }
    }

    /** Ends a recovery, so that space is freed again. */
    record FinishRecovery() implements ClusterCommand {}
}
