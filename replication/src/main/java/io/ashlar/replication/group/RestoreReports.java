package io.ashlar.replication.group;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.CatchUpMessage;
import io.ashlar.replication.wire.GroupMessage;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and reports replicas whose disk was restored from an earlier image (docs/dev/protocol.md,
 * "Restored clusters"). Every member of the configuration with which this replica was loaded must
 * have all entries that it had committed. Confined to the group's shard.
 */
final class RestoreReports {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreReports.class);

    private final GroupContext group;
    private final GroupEnvironment environment;
    private final long loadedEpoch;
    private final long loadedCommitted;

    /** The members when the replica was loaded. Empty if it is none, or has ceased to be one. */
    private Map<NodeId, Member> loadedMembers = Map.of();

    private final Set<ProcessId> unanswered = new HashSet<>();

    RestoreReports(GroupContext group) {
        this.group = group;
        this.environment = group.environment();
        LogEntry last = group.replica().newest();
        this.loadedEpoch = last == null ? 0 : last.epoch();
        this.loadedCommitted =
                group.replica().learnState() == null ? group.replica().committed() : 0;
    }

    void onConfig(PgConfig config, boolean isFirst) {
        Member self = config.members().get(environment.self().node());
        if (self == null
                || !self.device().equals(group.replica().device().id())
                || mayLoseEntries(config)) {
            loadedMembers = Map.of();
        } else if (isFirst) {
            loadedMembers = config.members();
        }
    }

    /** A recovery, or a power failure with cached writes, loses committed entries legitimately. */
    private boolean mayLoseEntries(PgConfig config) {
        return group.mayCache() || loadedEpoch < config.restarts().sinceEpoch();
    }

    /** On a primary: checks the log that another replica describes. */
    void onMessage(ProcessId from, GroupMessage message) {
        switch (message) {
            case GroupMessage.ReconcileReply reply -> check(from, reply.lastSequence());
            case CatchUpMessage.ResumableJoin(CatchUpMessage.Join join, _) -> {
                Member member = loadedMembers.get(from.node());
                // A replica that was deleted, or has begun a catch-up, may lack anything.
                if (member != null
                        && member.device().equals(join.device())
                        && join.trusted() < 0
                        && !join.entries().isEmpty()) {
                    check(from, join.entries().getLast().sequence());
                }
            }
            default -> {}
        }
    }

    private void check(ProcessId process, long lastSequence) {
        if (lastSequence < loadedCommitted && loadedMembers.containsKey(process.node())) {
            report(process);
        }
    }

    /**
     * This replica has committed more than the group's history. If the last restart left it out,
     * the group serves older data already. That makes a volume inconsistent if other groups are on
     * other servers.
     */
    void onKept(PgConfig config) {
        Member primary = config.members().get(config.primary());
        Pool pool = group.view().pools().get(config.id().pool());
        if (config.isMember(environment.self()) && primary != null) {
            report(primary.process());
        } else if (pool != null
                && config.restarts().absent().contains(environment.self().node())
                && group.view().servers().size() > pool.replicas()) {
            config.restarts().sources().forEach(this::report);
        }
    }

    /** Whether a report is under way. The group must not serve before the hold that may follow. */
    boolean isReporting() {
        return !unanswered.isEmpty();
    }

    private void report(ProcessId process) {
        ControlState view = environment.metadata().state();
        if (!view.isRegistered(process)
                || view.history().restored().contains(process)
                || !environment.rules().has(Rule.REPORT_RESTORES)
                || !unanswered.add(process)) {
            return;
        }
        LOG.error(
                "{}: {} lacks committed entries: its disk was restored from an earlier image, or has lost fsynced writes",
                group.id(),
                process.node());
        environment
                .metadata()
                .submit(
                        new ClusterCommand.ReportRestore(process),
                        group.shard(),
                        outcome -> {
                            unanswered.remove(process);
                            if (outcome instanceof Outcome.Unknown) {
                                group.shard()
                                        .schedule(
                                                environment.settings().resendNanos(),
                                                () -> report(process));
                            }
                        });
    }
}
