package io.ashlar.metadata.ratis;

import io.ashlar.metadata.ratis.server.Appenders;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Works around defects of a Ratis 3.3 leader that last until its term ends (ADR 1).
 *
 * <ul>
 *   <li>A member that joined as a listener stays marked as bootstrapping, even after it is given a
 *       vote. While it is down every other join fails, and any failed join stops the appenders of
 *       all members so marked. This class clears the mark.
 *   <li>An appender that has stopped is never replaced, so its follower gets no entries. The leader
 *       then steps down, since a new term starts all appenders.
 *   <li>A leader that is elected during a member's removal keeps that member's appender. If the
 *       node joins again, that change and all later ones fail. The leader steps down.
 *   <li>A transfer of leadership that fails at once stays pending, and the leader refuses all
 *       changes while one is. This class removes it.
 * </ul>
 *
 * <p>Used by the watchdog's thread.
 */
final class LeaderRepair {
    /** Consecutive checks that must find a defect; a configuration change briefly resembles one. */
    private static final int CHECKS_TO_STEP_DOWN = 10;

    // Ratis has no public way to clear the mark or the transfer.
    private static final VarHandle CAUGHT_UP = field("FollowerInfoImpl", "caughtUp");
    private static final VarHandle TRANSFERS = field("RaftServerImpl", "transferLeadership");
    private static final VarHandle PENDING_TRANSFER = field("TransferLeadership", "pending");
    private static final VarHandle TRANSFER_REPLY =
            field("TransferLeadership$PendingRequest", "replyFuture");

    private final RaftServer.Division division;
    private final Appenders appenders;
    private int failedChecks;

    LeaderRepair(RaftServer.Division division, Appenders appenders) {
        this.division = division;
        this.appenders = appenders;
    }

    private static VarHandle field(String className, String name) {
        try {
            Class<?> type = Class.forName("org.apache.ratis.server.impl." + className);
            return MethodHandles.privateLookupIn(type, MethodHandles.lookup())
                    .unreflectVarHandle(type.getDeclaredField(name));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported version of Ratis", e);
        }
    }

    /** Returns the reason if the leader should step down now. */
    Optional<String> check() {
        Optional<String> defect = Optional.empty();
        if (division.getInfo().isLeader()) {
            Set<RaftPeerId> members =
                    Peers.members(division.getRaftConf()).stream()
                            .map(RaftPeer::getId)
                            .collect(Collectors.toSet());
            endBootstrapping(members);
            removeFailedTransfer();
            defect = missingAppenders(members).or(() -> surplusAppenders(members));
        }
        failedChecks = defect.isPresent() ? failedChecks + 1 : 0;
        return defect.filter(_ -> failedChecks % CHECKS_TO_STEP_DOWN == 0);
    }

    private void endBootstrapping(Set<RaftPeerId> members) {
        for (LogAppender appender : appenders.running()) {
            if (members.contains(appender.getFollowerId())
                    && appender.getLeaderState().isFollowerBootstrapping(appender.getFollower())) {
                // Under this lock Ratis asserts that the mark does not change.
                synchronized (division) {
                    CAUGHT_UP.setVolatile(appender.getFollower(), true);
                }
            }
        }
    }

    private void removeFailedTransfer() {
        var pending = (AtomicReference<?>) PENDING_TRANSFER.get(TRANSFERS.get(division));
        pending.updateAndGet(transfer ->
                transfer != null && ((Future<?>) TRANSFER_REPLY.get(transfer)).isDone()
                        ? null
                        : transfer);
    }

    private Optional<String> missingAppenders(Set<RaftPeerId> members) {
        List<RaftPeerId> served =
                appenders.running().stream().map(LogAppender::getFollowerId).toList();
        List<RaftPeerId> missing =
                members.stream()
                        .filter(id -> !id.equals(division.getId()) && !served.contains(id))
                        .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("it no longer replicates to " + missing);
    }

    /** A node that is joining is not a member yet, and is marked as bootstrapping. */
    private Optional<String> surplusAppenders(Set<RaftPeerId> members) {
        List<RaftPeerId> removed =
                appenders.running().stream()
                        .filter(each ->
                                !each.getLeaderState().isFollowerBootstrapping(each.getFollower()))
                        .map(LogAppender::getFollowerId)
                        .filter(id -> !members.contains(id))
                        .toList();
        return removed.isEmpty()
                ? Optional.empty()
                : Optional.of("it still replicates to " + removed + ", which left the group");
    }
}
