package io.ashlar.replication.faults;

import io.ashlar.common.NodeId;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.engine.LeaderContact;
import io.ashlar.replication.wire.LeaseMessage.Signal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this node lacks Raft while the cluster has it (docs/dev/protocol.md, "Nodes without
 * Raft"). A node that misses its leader asks all others on the liveness lane, and a working leader
 * answers. So nothing is sent while Raft works, and no follower is affected if it fails everywhere.
 * Safety does not depend on it. Thread-safe.
 */
public final class RaftWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RaftWatch.class);

    private static final long SILENCE_NANOS_MAX = Symptom.SILENT_RAFT.limitNanos();

    /** One poll earlier, so that the leader's answer is there in time. */
    private static final long ASK_AFTER_NANOS = 850_000_000L;

    private static final long POLL_NANOS_MIN = 200_000_000L;
    private static final long QUESTION_VALID_NANOS = 600_000_000L;

    /** Spans an election, during which no leader answers. */
    private static final long ANSWER_VALID_NANOS = 2_000_000_000L;

    private final NodeId self;
    private final Clock clock;
    private final MetadataClient metadata;
    private final IntSupplier nodeCount;
    private final LongSupplier logStallNanos;
    private final Map<NodeId, Long> askedNanos = new HashMap<>();
    private final Map<NodeId, Long> unconnectedNanos = new HashMap<>();
    private LeaderContact contact = LeaderContact.UNKNOWN;
    private long polledNanos;
    private long contactNanos;

    /** When this node last had evidence that the fault is local. */
    private long evidenceNanos;

    private boolean hasContact = true;
    private boolean isCutOff;
    private volatile boolean lacksRaft;
    private volatile boolean isUnreachableLeader;

    /**
     * @param logStallNanos for how long this follower could not store committed entries. It has no
     *     contact then, although heartbeats arrive
     */
    RaftWatch(
            NodeId self,
            Clock clock,
            MetadataClient metadata,
            IntSupplier nodeCount,
            LongSupplier logStallNanos) {
        this.logStallNanos = logStallNanos;
        this.nodeCount = nodeCount;
        this.self = self;
        this.clock = clock;
        this.metadata = metadata;
        this.polledNanos = clock.nanos();
        this.contactNanos = polledNanos;
        this.evidenceNanos = polledNanos - ANSWER_VALID_NANOS;
    }

    /** Whether this node is in contact with a leader other than that node, or is the leader. */
    public synchronized boolean hasLeaderBesides(NodeId node) {
        return hasContact && !contact.followed().equals(Optional.of(node));
    }

    /** Whether this node is in contact with any leader, or is the leader. */
    public synchronized boolean hasLeader() {
        return hasContact;
    }

    public boolean lacksRaft() {
        return lacksRaft;
    }

    /**
     * Whether this node leads and reaches the voters, but they, or most nodes, cannot connect to
     * it.
     */
    public boolean isUnreachableLeader() {
        return isUnreachableLeader;
    }

    /**
     * Updates the verdict. Called before each heartbeat.
     *
     * @return the question for a leader, to send to all nodes
     */
    public Optional<Signal> poll() {
        long now = clock.nanos();
        if (!isDue(now)) {
            return Optional.empty();
        }
        LeaderContact present = metadata.leaderContact().silentFor(logStallNanos.getAsLong());
        if (lacksRaft && present.equals(LeaderContact.UNKNOWN)) {
            present = LeaderContact.NO_LEADER;
        }
        return update(present, now)
                ? Optional.of(
                        present.canConnect() ? Signal.LEADER_WANTED : Signal.LEADER_UNREACHABLE)
                : Optional.empty();
    }

    private synchronized boolean isDue(long now) {
        return now - polledNanos >= POLL_NANOS_MIN;
    }

    private synchronized boolean update(LeaderContact present, long now) {
        polledNanos = now;
        contact = present;
        if (present.silenceNanos() < now - contactNanos) {
            contactNanos = now - present.silenceNanos();
        }
        boolean isSilent = now - contactNanos > SILENCE_NANOS_MAX;
        hasContact = !isSilent;
        isUnreachableLeader =
                present.isLeader() && !isSilent && present.canConnect() && isBlocked(now);
        if (present.isLeader() && (isSilent || isUnreachableLeader)) {
            evidenceNanos = now;
        }
        // A former leader had contact a moment ago, and still lacks Raft until it hears its
        // successor.
        isCutOff =
                isSilent
                        || isUnreachableLeader
                        || !present.canConnect()
                        || (lacksRaft && present.silenceNanos() > SILENCE_NANOS_MAX);
        if (!isCutOff && now - contactNanos < ASK_AFTER_NANOS) {
            evidenceNanos = now - ANSWER_VALID_NANOS;
        }
        setVerdict(isCutOff && now - evidenceNanos < ANSWER_VALID_NANOS);
        return !present.isLeader() && (isCutOff || now - contactNanos >= ASK_AFTER_NANOS);
    }

    private void setVerdict(boolean lacks) {
        if (lacks && !lacksRaft) {
            LOG.info("{} lacks contact with Raft; if this lasts, check its Raft port", self);
        } else if (!lacks && lacksRaft) {
            LOG.info("{} no longer counts as lacking Raft", self);
        }
        lacksRaft = lacks;
    }

    /** Whether most voters cannot connect to this leader, or most of all nodes. */
    private boolean isBlocked(long now) {
        return isMajority(unconnectedNanos, now)
                || 2 * unconnectedNanos.size() > nodeCount.getAsInt();
    }

    private boolean isMajority(Map<NodeId, Long> questionNanos, long now) {
        questionNanos.values().removeIf(asked -> now - asked > QUESTION_VALID_NANOS);
        if (questionNanos.isEmpty()) {
            return false;
        }
        List<NodeId> voters = metadata.voters();
        return 2 * voters.stream().filter(questionNanos::containsKey).count() > voters.size();
    }

    /**
     * Records that a node misses the leader.
     *
     * @param canConnect false if that is because it cannot connect. Only such nodes show that this
     *     leader is unreachable: a node may also be slow, or unable to receive
     * @return whether to answer. If a majority misses this leader, the fault is not theirs
     */
    public synchronized boolean onLeaderWanted(NodeId from, boolean canConnect) {
        if (!contact.isLeader()) {
            return false;
        }
        long now = clock.nanos();
        askedNanos.put(from, now);
        if (!canConnect) {
            unconnectedNanos.put(from, now);
        }
        return !lacksRaft
                && now - polledNanos < QUESTION_VALID_NANOS
                && !isMajority(askedNanos, now)
                && !isBlocked(now);
    }

    /**
     * Records a working leader's answer.
     *
     * @return whether this node lacks Raft from now on
     */
    public synchronized boolean onLeaderWorks() {
        evidenceNanos = clock.nanos();
        boolean isNew = isCutOff && !lacksRaft;
        if (isNew) {
            setVerdict(true);
        }
        return isNew;
    }
}
