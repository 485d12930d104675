package io.ashlar.replication.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.wire.LeaseMessage.Heartbeat;
import io.ashlar.replication.wire.LeaseMessage.HeartbeatReply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeasesTest {
    private static final FailoverTimers TIMERS = FailoverTimers.STANDARD;
    private final ProcessId other = new ProcessId(new NodeId(2), 7);
    private long now = 1_000_000_000_000L;
    private final ProcessId self = new ProcessId(new NodeId(1), 4);
    private FailoverTimers present = TIMERS;
    private final Leases leases = new Leases(self, () -> now, () -> present, PgRules.ALL);

    /** Hole P3: an answer that waited in a stopped process's socket is as old as its beacon. */
    @Test
    void countsFromWhenTheBeaconWasSent() {
        long sent = now;
        now += TIMERS.leaseNanos() - 1;
        leases.onAnswer(other, new HeartbeatReply(4, sent, 5, 50));
        assertThat(leases.holds(other, 5)).isTrue();
        now += 1;
        assertThat(leases.holds(other, 5)).isFalse();
    }

    /**
     * Hole P2: who answers with a newer configuration in mind does not vouch for a reader that has
     * not seen it.
     */
    @Test
    void countsOnlyOnceTheViewHasReachedTheAnswersIndex() {
        leases.onAnswer(other, new HeartbeatReply(4, now, 6, 50));
        assertThat(leases.holds(other, 5)).isFalse();
        assertThat(leases.holds(other, 6)).isTrue();
    }

    /** The node's next process may lead Raft without ever registering. */
    @Test
    void anIsolationReportStopsDelayingATakeoverOnceHeartbeatsEnd() {
        var isolated = new Heartbeat(1, true, false, false, List.of());
        for (int i = 0; i < 3; i++) {
            leases.onHeartbeat(other, isolated, TIMERS, 5, 50, false);
            now += 2 * TIMERS.graceNanos();
            assertThat(leases.keepsReportingIsolation(other)).isTrue();
        }
        now += 1;
        assertThat(leases.keepsReportingIsolation(other)).isFalse();
    }

    /** What another incarnation of the node answers says nothing about the member. */
    @Test
    void anotherIncarnationDoesNotCount() {
        leases.onAnswer(new ProcessId(other.node(), 8), new HeartbeatReply(4, now, 1, 50));
        assertThat(leases.holds(other, 5)).isFalse();
    }

    /**
     * An answer to a former process of this node comes late: that had a clock of its own, if the
     * machine was started anew, and the lease would never end.
     */
    @Test
    void anAnswerToAFormerProcessDoesNotCount() {
        long clockOfBefore = now + 1_000 * TIMERS.leaseNanos();
        leases.onAnswer(other, new HeartbeatReply(3, clockOfBefore, 5, 50));
        assertThat(leases.holds(other, 5)).isFalse();
    }

    /**
     * A secondary waits out the grace since it last answered, and answers nothing while its
     * petition is undecided.
     */
    @Test
    void petitionsOnlyAfterTheGraceAndThenStaysSilent() {
        assertThat(
                        leases.onHeartbeat(
                                other,
                                new Heartbeat(1, false, false, false, List.of()),
                                TIMERS,
                                5,
                                50,
                                false))
                .isPresent();
        now += TIMERS.graceNanos();
        assertThat(leases.beginTakeover(other, 0)).isFalse();
        now += 1;
        assertThat(leases.beginTakeover(other, 0)).isTrue();
        assertThat(
                        leases.onHeartbeat(
                                other,
                                new Heartbeat(2, false, false, false, List.of()),
                                TIMERS,
                                5,
                                50,
                                false))
                .isEmpty();
        leases.takeoverDecided(other);
        assertThat(
                        leases.onHeartbeat(
                                other,
                                new Heartbeat(3, false, false, false, List.of()),
                                TIMERS,
                                5,
                                50,
                                false))
                .isPresent();
    }

    /** A primary that was never heard has the grace from its configuration on. */
    @Test
    void graceRunsFromTheConfigurationForWhoWasNeverHeard() {
        assertThat(leases.beginTakeover(other, now)).isFalse();
        now += TIMERS.graceNanos() + 1;
        assertThat(leases.beginTakeover(other, now - TIMERS.graceNanos() - 1)).isTrue();
    }

    /** One that dies right after it was given the lead is not waited for any longer than others. */
    @Test
    void aNewConfigurationGivesNoNewGraceToWhoIsSilent() {
        assertThat(
                        leases.onHeartbeat(
                                other,
                                new Heartbeat(1, false, false, false, List.of()),
                                TIMERS,
                                5,
                                50,
                                false))
                .isPresent();
        now += TIMERS.graceNanos() + 1;
        assertThat(leases.beginTakeover(other, now)).isTrue();
    }

    /** Who lends the right to read must hold its lease for longer than the loan lasts. */
    @Test
    void aLeaseIsHeldForAsLongAsItsAnswerIsFresh() {
        leases.onAnswer(other, new HeartbeatReply(4, now, 5, 50));
        assertThat(leases.holds(other, 5, TIMERS.leaseNanos() - 1)).isTrue();
        assertThat(leases.holds(other, 5, TIMERS.leaseNanos())).isFalse();
        now += 1;
        assertThat(leases.holds(other, 5, TIMERS.leaseNanos() - 1)).isFalse();
    }

    /** Groups at rest are passed by only while no lease and no grace is near its end. */
    @Test
    void whoHasNotAnsweredOrWasNotAnsweredLatelyIsNotFresh() {
        List<ProcessId> others = List.of(other);
        assertThat(leases.areFresh(others, 5)).isFalse();
        leases.onAnswer(other, new HeartbeatReply(4, now, 5, 50));
        assertThat(leases.areFresh(others, 5)).isFalse();
        leases.onHeartbeat(
                other, new Heartbeat(1, false, false, false, List.of()), TIMERS, 5, 50, false);
        assertThat(leases.areFresh(others, 5)).isTrue();
        assertThat(leases.areFresh(others, 4)).isFalse();
        now += TIMERS.leaseNanos() / 2 + 1;
        assertThat(leases.areFresh(others, 5)).isFalse();
        leases.onAnswer(other, new HeartbeatReply(4, now, 5, 50));
        assertThat(leases.areFresh(others, 5)).isTrue();
        now += TIMERS.graceNanos() / 2 - TIMERS.leaseNanos() / 2;
        assertThat(leases.areFresh(others, 5)).isFalse();
    }

    /** Hosts are told how full the fullest device is, of those that are there. */
    @Test
    void theFullestDeviceCounts() {
        ProcessId third = new ProcessId(new NodeId(3), 1);
        assertThat(leases.freePercent()).isEqualTo(100);
        leases.onAnswer(other, new HeartbeatReply(4, now, 5, 40));
        leases.onAnswer(third, new HeartbeatReply(4, now, 5, 0));
        assertThat(leases.freePercent()).isZero();
        assertThat(leases.isWritable(other, _ -> true)).isTrue();
        assertThat(leases.isWritable(third, _ -> true)).isFalse();
        now += 2 * TIMERS.graceNanos();
        leases.onAnswer(other, new HeartbeatReply(4, now, 5, 40));
        assertThat(leases.freePercent()).isEqualTo(40);
    }

    @Test
    void theShortGraceWaitsForLongLeasesAlsoOfTheFormerProcess() {
        // Protects a primary that still uses the standard timers from a second primary.
        present = FailoverTimers.FAST;
        for (FailoverTimers first : List.of(FailoverTimers.FAST, FailoverTimers.STANDARD)) {
            answer(first); // the first time, this process has just started
            answer(FailoverTimers.FAST);
            now += TIMERS.graceNanos();
            assertThat(leases.mayTakeOver(other, 0)).isFalse();
            now++;
            assertThat(leases.mayTakeOver(other, 0)).isTrue();
        }
        answer(FailoverTimers.FAST);
        now += FailoverTimers.FAST.graceNanos() + 1;
        assertThat(leases.mayTakeOver(other, 0)).isTrue();
    }

    @Test
    void aLeaseThatWasRequestedShortStaysShortUnderTheStandardTimers() {
        // Protects reads: the secondary waits only the short grace period for it.
        leases.onShortRequest(now);
        leases.onAnswer(other, new HeartbeatReply(self.incarnation(), now, 5, 50));
        now += FailoverTimers.FAST.leaseNanos() - 1;
        assertThat(leases.holds(other, 5)).isTrue();
        now++;
        assertThat(leases.holds(other, 5)).isFalse();
    }

    @Test
    void aReplacedProcessIsForgottenOnlyAfterALongSilenceAndItsTakeover() {
        answer(TIMERS);
        leases.onAnswer(other, new HeartbeatReply(self.incarnation(), now, 5, 0));
        leases.forgetEnded(_ -> true);
        assertThat(leases.holds(other, 5)).isTrue();

        now += Duration.ofHours(1).toNanos();
        leases.forgetEnded(_ -> false);
        assertThat(leases.beginTakeover(other, now)).isTrue();
        leases.forgetEnded(_ -> true);
        assertThat(leases.isWritable(other, _ -> true)).isFalse();

        leases.takeoverDecided(other);
        leases.forgetEnded(_ -> true);
        assertThat(leases.hasAnswered(other)).isFalse();
        assertThat(leases.isWritable(other, _ -> true)).isTrue();
    }

    @Test
    void aProcessThatWasGrantedALeaseIsNotForgotten() {
        long longAgo = now - Duration.ofHours(1).toNanos();
        answer(TIMERS);
        leases.forgetEnded(_ -> true);
        assertThat(leases.mayTakeOver(other, longAgo)).isFalse();
    }

    private void answer(FailoverTimers granted) {
        leases.onHeartbeat(
                other, new Heartbeat(1, false, false, false, List.of()), granted, 5, 50, false);
    }
}
