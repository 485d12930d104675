package io.ashlar.replication.group.catchup;

import io.ashlar.replication.CatchUpMethod;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.CopyBudget;
import io.ashlar.replication.group.shared.CopyBudget.Pace;
import io.ashlar.replication.group.shared.CopyPriority;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.GroupMessage.LearnWait;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Accounts one group's catch-up copies against the process's {@link CopyBudget}, and releases them
 * however a catch-up ends. Lives for one term. Owned by the group's shard.
 */
final class CopyCharges {
    private final GroupEnvironment environment;
    private final GroupContext group;
    private final PrimaryTerm primary;

    /** Learners, including former ones, that may have copies in flight. */
    private final Set<Learner> charged = new LinkedHashSet<>();

    CopyCharges(GroupContext group, PrimaryTerm primary) {
        this.environment = group.environment();
        this.group = group;
        this.primary = primary;
    }

    /** Tries to reserve budget for a copy. On failure, the next tick retries. */
    boolean reserve(Learner learner, int bytes) {
        if (learner.bytesInFlight >= window(learner)) {
            return false;
        }
        long now = environment.clock().nanos();
        CopyPriority priority = environment.copies().priority();
        learner.pace = pace(learner.method);
        if (learner.pace != Pace.UNLIMITED
                && (priority.isOutranked(rank(), now)
                        || learner.hasAskedToYield(now, 2 * CopyPriority.ACTIVE_NANOS))) {
            learner.pace = Pace.FLOOR;
        } else {
            priority.onCopy(rank(), now);
        }
        if (!environment
                .copies()
                .begin(learner.process, learner.copyBytesMax, bytes, learner.pace, now)) {
            environment.counters().throttled.increment();
            return false;
        }
        learner.bytesInFlight += bytes;
        charged.add(learner);
        return true;
    }

    /**
     * The bytes that this group may have in flight to a learner. The learner's share is divided, so
     * that one group cannot take it all and leave the other groups' disks unused. A learner that is
     * behind with its entries gets few copies, but never none.
     */
    private long window(Learner learner) {
        ReplicationSettings settings = environment.settings();
        long least = 2L * settings.copyBytes();
        long fair = learner.copyBytesMax / Math.max(1, environment.copies().catchUps());
        return Math.min(
                settings.copyBytesInFlight(), learner.isBehind() ? least : Math.max(least, fair));
    }

    /**
     * There is no limit after a brief absence, or if the group accepts no writes without the
     * learner. Hosts do not slow a returning replica, or the catch-up of a group's second one.
     */
    private Pace pace(CatchUpMethod method) {
        if (method == CatchUpMethod.LOG || primary.config().members().size() < group.inSyncMin()) {
            return Pace.UNLIMITED;
        }
        return method == CatchUpMethod.RECORD || rank() == 1 ? Pace.CEILING : Pace.YIELDING;
    }

    private int rank() {
        return CopyPriority.rankOf(group.view(), group.id());
    }

    /** Whether hosts, or less redundant groups, need the disks. */
    boolean yields(Learner learner) {
        return learner.pace == Pace.FLOOR
                || (learner.pace == Pace.YIELDING && environment.copies().yields());
    }

    /** Whether the group may start a catch-up now. Otherwise the learner must retry. */
    boolean mayStartCatchUp(CatchUpMethod method) {
        return pace(method) != Pace.YIELDING
                || environment
                        .copies()
                        .mayStartCatchUp(group.id(), rank(), environment.clock().nanos());
    }

    /** Records whether the group has learners. */
    void setHasLearners(boolean hasLearners) {
        environment
                .copies()
                .setHasLearners(group.id(), hasLearners, rank(), environment.clock().nanos());
    }

    /**
     * Refunds rate for bytes that are not sent because they are zero or lost. They still count as
     * in flight, since zeros take up the learner's memory too.
     */
    void refund(Learner learner, int bytes) {
        environment.copies().refund(bytes, learner.pace);
    }

    /** Releases in-flight bytes. */
    void release(Learner learner, int bytes) {
        int released = Math.clamp(bytes, 0, learner.bytesInFlight);
        learner.bytesInFlight -= released;
        environment.copies().end(learner.process, released);
    }

    /** Releases the in-flight bytes of former learners, which will never be acknowledged. */
    void settle() {
        for (Learner learner : List.copyOf(charged)) {
            if (learner.isEnded) {
                environment.copies().end(learner.process, learner.bytesInFlight);
                charged.remove(learner);
            } else if (learner.bytesInFlight == 0) {
                charged.remove(learner);
            }
        }
    }

    /**
     * Sends a periodic keepalive to a learner. Throttling and long chunk comparisons can otherwise
     * leave the stream idle for a long time.
     */
    void sendKeepalive(Learner learner, long nowNanos) {
        if (nowNanos - learner.keepaliveNanos >= environment.settings().resendNanos()) {
            learner.keepaliveNanos = nowNanos;
            primary.send(learner.process.node(), new LearnWait(group.id(), learner.learnId));
        }
    }
}
