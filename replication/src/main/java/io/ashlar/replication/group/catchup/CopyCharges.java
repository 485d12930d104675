package io.ashlar.replication.group.catchup;

import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.CopyBudget;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.GroupMessage.LearnWait;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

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

    /**
     * Tries to reserve budget for a copy. On failure, the next tick retries. A copy is urgent after
     * a brief absence, or if the group has too few members to accept writes.
     */
    boolean reserve(Learner learner, int bytes) {
        long now = environment.clock().nanos();
        boolean may =
                environment
                        .copies()
                        .begin(
                                learner.process,
                                learner.copyBytesMax,
                                bytes,
                                isUrgent(learner),
                                now);
        if (may) {
            learner.bytesInFlight += bytes;
            charged.add(learner);
        } else {
            environment.counters().throttled.increment();
        }
        return may;
    }

    /**
     * The bytes that this group may have in flight to a learner. The learner's share is divided, so
     * that one group cannot take it all and leave the other groups' disks unused.
     */
    long window(Learner learner) {
        ReplicationSettings settings = environment.settings();
        long fair = learner.copyBytesMax / Math.max(1, environment.copies().catchUps());
        return Math.min(settings.copyBytesInFlight(), Math.max(2L * settings.copyBytes(), fair));
    }

    private boolean isUrgent(Learner learner) {
        return isUrgent(learner.returns);
    }

    private boolean isUrgent(boolean returns) {
        return returns || primary.config().members().size() < group.inSyncMin();
    }

    /**
     * Whether the group may start a catch-up now. Otherwise the learner must retry.
     *
     * @param returns whether the learner is missing only the writes of a brief absence
     */
    boolean mayStartCatchUp(boolean returns) {
        return isUrgent(returns)
                || environment.copies().mayStartCatchUp(group.id(), environment.clock().nanos());
    }

    /** Records whether the group has learners. */
    void setHasLearners(boolean hasLearners) {
        environment.copies().setHasLearners(group.id(), hasLearners, environment.clock().nanos());
    }

    /**
     * Refunds rate for bytes that are not sent because they are zero or lost. They still count as
     * in flight, since zeros take up the learner's memory too.
     */
    void refund(Learner learner, int bytes) {
        if (!isUrgent(learner)) {
            environment.copies().refund(bytes);
        }
    }

    /** Releases in-flight bytes. */
    void release(Learner learner, int bytes) {
        int released = Math.clamp(bytes, 0, learner.bytesInFlight);
        learner.bytesInFlight -= released;
        environment.copies().end(learner.process, released);
    }

    /** Releases the in-flight bytes of former learners, which will never be acknowledged. */
    void settle(Predicate<Learner> isCurrent) {
        for (Learner learner : List.copyOf(charged)) {
            if (!isCurrent.test(learner)) {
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
