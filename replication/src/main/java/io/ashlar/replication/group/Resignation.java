package io.ashlar.replication.group;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.GroupMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves a group after the local device has failed or rejected an entry. The resignation is resent
 * until this process is no longer a member. Confined to the group's shard.
 */
final class Resignation {
    private static final Logger LOG = LoggerFactory.getLogger(Resignation.class);

    private final PgId pg;
    private final GroupEnvironment environment;
    private final Replica replica;

    /** Null unless a resignation is in progress. */
    private @Nullable String reason;

    private long announcedNanos;

    Resignation(PgId pg, GroupEnvironment environment, Replica replica) {
        this.pg = pg;
        this.environment = environment;
        this.replica = replica;
    }

    boolean isInProgress() {
        return reason != null;
    }

    /**
     * Starts the resignation. Returns false if one is in progress, or if this is the only member.
     */
    boolean begin(String cause, @Nullable PgConfig config) {
        if (reason != null) {
            return false;
        }
        if (config != null && isSoleMember(config)) {
            environment.fatal().accept(pg + ": " + cause);
            return false;
        }
        LOG.error("{}: leaving the group: {}", pg, cause);
        reason = cause;
        return true;
    }

    /**
     * Whether the configuration names another device than the one that holds the local replica,
     * because that device failed before the group was placed. Acknowledged writes would then be on
     * a device that the configuration does not record.
     */
    boolean isMisplaced(PgConfig current) {
        Member self = current.members().get(environment.self().node());
        return self != null
                && current.isMember(environment.self())
                && !self.device().equals(replica.device().id())
                && environment.rules().has(Rule.NAMED_DEVICE);
    }

    /**
     * Whether this is the only member and its device works. A restart then reloads the replica, and
     * resumes as primary.
     */
    private boolean isSoleMember(PgConfig current) {
        return replica.device().failure().isEmpty()
                && !isMisplaced(current)
                && current.isMember(environment.self())
                && current.members().size() == 1;
    }

    void announce(@Nullable PgConfig current) {
        announcedNanos = environment.clock().nanos();
        if (current == null || !current.isMember(environment.self())) {
            return;
        }
        for (NodeId node : current.members().keySet()) {
            boolean isToAll = current.isPrimary(environment.self());
            if (!node.equals(environment.self().node())
                    && (isToAll || node.equals(current.primary()))) {
                GroupMessage message =
                        isToAll
                                ? new GroupMessage.Resign(pg, current.epoch())
                                : new GroupMessage.PrepareAck(
                                        pg, current.epoch(), current.primaryEpoch(), 0, 0, true);
                environment.transport().send(Lane.DATA, node, message);
            }
        }
    }

    /** Resends the resignation. Once removed, a process with a working device may rejoin. */
    void onTick(PgConfig current, long now) {
        if (isSoleMember(current)) {
            // the last other member was removed after this one had resigned
            environment.fatal().accept(pg + ": " + reason);
        } else if (current.isMember(environment.self())) {
            if (now - announcedNanos >= environment.settings().resendNanos()) {
                announce(current);
            }
        } else if (replica.device().failure().isEmpty()) {
            reason = null;
        }
    }
}
