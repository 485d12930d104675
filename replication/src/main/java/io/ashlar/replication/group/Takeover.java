package io.ashlar.replication.group;

import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.metadata.state.CachedWrites;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Proposals;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this process proposes itself as a group's primary: as a secondary whose primary is
 * unresponsive, or after a restart. Owned by the group's shard.
 */
final class Takeover {
    /** For how many grace periods a restarted member defers to a member that kept running. */
    private static final int RUNNING_MEMBER_GRACES = 15;

    private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);

    private final PgId id;
    private final GroupContext context;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final Proposals proposals;
    private final KeptReplica kept;
    private final BiConsumer<Change, @Nullable ProcessId> propose;
    private long configSinceNanos;

    /** The last epoch in which a possibly lost log tail was logged. */
    private long loggedNotIntactEpoch;

    /**
     * @param propose submits a change, with the process that it replaces, if any
     */
    Takeover(
            GroupContext context,
            Proposals proposals,
            KeptReplica kept,
            BiConsumer<Change, @Nullable ProcessId> propose) {
        this.id = context.id();
        this.context = context;
        this.environment = context.environment();
        this.replica = context.replica();
        this.proposals = proposals;
        this.kept = kept;
        this.propose = propose;
        this.configSinceNanos = environment.clock().nanos();
    }

    /**
     * Restarts the grace period for a new configuration, and returns when the former one arrived.
     */
    long onConfig() {
        long formerNanos = configSinceNanos;
        configSinceNanos = environment.clock().nanos();
        return formerNanos;
    }

    /** Requests a takeover once the primary has been unresponsive for the grace period. */
    void takeOverIfUnresponsive(PgConfig current) {
        Member primaryMember = current.members().get(current.primary());
        if (!proposals.isEmpty() || primaryMember == null) {
            return;
        }
        // A request that cannot commit would keep a running primary without a lease when it
        // recovers.
        if (environment.leases().isIsolated(primaryMember.process())
                && !hasLeaderToReplace(primaryMember.process())) {
            return;
        }
        // The isolation check comes late because it is expensive: it reads Raft's files.
        if (environment.leases().mayTakeOver(primaryMember.process(), configSinceNanos)
                && !environment.faults().suspendsFailureDetection()
                && (canStayMember(primaryMember.process())
                        || mayRemove(current, primaryMember.process()))
                && environment.leases().beginTakeover(primaryMember.process(), configSinceNanos)) {
            if (canStayMember(primaryMember.process())) {
                proposals.proposeDemotion(
                        current.epoch(), primaryMember.process(), kept.isAsLoaded());
            } else {
                propose.accept(new Change.Petition(), primaryMember.process());
            }
        }
    }

    /** A silent process may have ended, and its successor may be the Raft leader. */
    private boolean hasLeaderToReplace(ProcessId isolated) {
        return environment.leases().keepsReportingIsolation(isolated)
                ? environment.faults().raft().hasLeaderBesides(isolated.node())
                : environment.faults().raft().hasLeader();
    }

    /**
     * Whether the primary is isolated but can still store entries, for which it needs no current
     * view.
     */
    private boolean canStayMember(ProcessId replaced) {
        return environment.leases().isIsolated(replaced)
                && environment.faults().isResponsive(replaced);
    }

    private boolean mayRemove(PgConfig current, ProcessId replaced) {
        long others =
                current.members().values().stream()
                        .map(Member::process)
                        .filter(member ->
                                !member.equals(replaced)
                                        && environment.faults().isResponsive(member))
                        .count();
        return environment.faults().rule().mayRemove(replaced, others, context.inSyncMin());
    }

    /**
     * After a restart, proposes this node as primary if it has not been removed from the
     * configuration within the grace period.
     */
    void claimPrimaryIfDown(PgConfig current, long now) {
        Member former = current.members().get(environment.self().node());
        boolean wasMember = former != null || !environment.rules().has(Rule.RESTART_LAST);
        boolean sameDevice =
                former == null
                        || former.device().equals(replica.device().id())
                        || !environment.rules().has(Rule.RESTART_DEVICE);
        if (!proposals.isEmpty()
                || !wasMember
                || !sameDevice
                || replica.learnState() != null
                || now - Math.max(environment.startedNanos(), configSinceNanos)
                        <= FailoverTimers.STANDARD.graceNanos()
                                * (hasRunningMember(current) ? RUNNING_MEMBER_GRACES : 1)
                || awaitsOtherMembers(current, now)
                || environment.faults().suspendsFailureDetection()) {
            return;
        }
        environment.joinDelay().end();
        if (isIntact(current)) {
            propose.accept(new Change.Lead(), null);
        } else if (now - Math.max(environment.startedNanos(), configSinceNanos)
                > context.view().settings().away().toNanos()) {
            propose.accept(new Change.LeadAlone(), null);
        }
    }

    /**
     * After a power failure, the members return one by one. Those that do in time need no catch-up.
     */
    private boolean awaitsOtherMembers(PgConfig current, long now) {
        long returned =
                current.members().values().stream()
                        .filter(member -> context.isGone(member.process()))
                        .count();
        return returned < current.members().size()
                && !environment.faults().rule().isSpare(returned, context.inSyncMin())
                && now - configSinceNanos < environment.settings().patienceNanos();
    }

    /** Such a member has every write, whereas this process's disk may be an older image. */
    private boolean hasRunningMember(PgConfig current) {
        return current.members().values().stream()
                .anyMatch(member -> {
                    NodeRecord node = context.view().nodes().get(member.node());
                    return node != null
                            && !member.node().equals(environment.self().node())
                            && node.process().equals(member.process())
                            && node.deviceBytes().containsKey(member.device())
                            && !environment
                                    .leases()
                                    .isUnresponsive(
                                            member.process(), FailoverTimers.STANDARD.graceNanos());
                });
    }

    /**
     * Whether this node's log has all acknowledged writes, or no other member's log is more
     * reliable.
     */
    private boolean isIntact(PgConfig current) {
        if (!environment.rules().has(Rule.RESTART_INTACT)) {
            return true;
        }
        String problem =
                CachedWrites.whyNotLead(context.view(), current, environment.self().node());
        if (problem != null && loggedNotIntactEpoch != current.epoch()) {
            loggedNotIntactEpoch = current.epoch();
            LOG.warn("{}: not proposing itself as primary: {}", id, problem);
        }
        return problem == null;
    }

    /** Whether all processes of the configuration have been replaced or removed. */
    boolean isDown(PgConfig current) {
        return current.members().values().stream()
                .allMatch(member -> context.isGone(member.process()));
    }
}
