package io.ashlar.replication.group.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.PgId;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.group.replica.QueuedShard;
import io.ashlar.replication.group.shared.ScrubBudget.Step;
import org.junit.jupiter.api.Test;

/** A device's scrubs share one rate, yield to hosts, and still meet their deadline. */
class ScrubBudgetTest {
    private static final long MILLI = 1_000_000L;
    private static final long DAY = 86_400_000 * MILLI;
    private static final int MIB = 1 << 20;
    private static final long TIB = 1L << 40;

    private boolean areHostsWaiting = true;
    private final ScrubBudget lane = new ScrubBudget(ScrubSettings.DEFAULT, () -> areHostsWaiting);
    private final ScrubBudget other = new ScrubBudget(ScrubSettings.DEFAULT, () -> true);

    private final QueuedShard shard = new QueuedShard();

    private static PgId pg(int index) {
        return new PgId(1, index);
    }

    private static Step step(long bytes, long tookNanos, boolean isRequested) {
        return new Step(bytes, tookNanos, 0, 0, isRequested);
    }

    @Test
    void onlySoManyPassesRunOnADeviceAtATime() throws InterruptedException {
        assertThat(lane.beginScheduled(pg(1), 0, 0)).isTrue();
        assertThat(lane.beginScheduled(pg(2), 0, 0)).isTrue();
        assertThat(lane.beginScheduled(pg(3), 0, 0)).isFalse();
        assertThat(other.beginScheduled(pg(4), 0, 0)).isTrue();
        Turn turn = new Turn(shard);
        lane.awaitRequested(turn, () -> {});
        shard.runOne();
        assertThat(turn.isHeld()).as("a job does not wait for them").isTrue();
        lane.endScheduled();
        assertThat(lane.beginScheduled(pg(3), 0, 0)).isTrue();
    }

    @Test
    void theGroupThatIsDueForTheLongestGoesFirst() {
        lane.beginScheduled(pg(1), 0, 0);
        lane.beginScheduled(pg(2), 0, 0);
        lane.beginScheduled(pg(3), -1, 0);
        lane.beginScheduled(pg(4), -DAY, 0);
        lane.endScheduled();
        assertThat(lane.beginScheduled(pg(3), -1, 0)).isFalse();
        assertThat(lane.beginScheduled(pg(3), -1, DAY)).as("the other is gone").isTrue();
    }

    @Test
    void allPassesOfADeviceShareOneRate() {
        assertThat(lane.delayNanos(0, step(MIB, 0, false))).isEqualTo(125 * MILLI);
        assertThat(lane.delayNanos(0, step(MIB, 0, false))).isEqualTo(250 * MILLI);
        assertThat(other.delayNanos(0, step(MIB, 0, false))).isEqualTo(125 * MILLI);
        assertThat(lane.delayNanos(250 * MILLI, step(MIB, 0, false))).isEqualTo(125 * MILLI);
    }

    @Test
    void aRequestedPassIsFaster() {
        assertThat(lane.delayNanos(0, step(8 * MIB, 0, true))).isEqualTo(125 * MILLI);
    }

    @Test
    void aRequestedPassIsNotPacedUnlessHostsAreWaiting() {
        areHostsWaiting = false;
        assertThat(lane.delayNanos(0, step(8 * MIB, MILLI, true))).isZero();
        assertThat(lane.delayNanos(0, step(MIB, 0, false))).isEqualTo(125 * MILLI);
    }

    @Test
    void thePauseGrowsWhenDisksAreBusy() {
        assertThat(lane.delayNanos(0, step(4096, 500 * MILLI, false))).isEqualTo(2_000 * MILLI);
        assertThat(lane.delayNanos(0, step(4096, 500 * MILLI, true))).isEqualTo(500 * MILLI);
    }

    /** The worst case: all groups are due at once, and a third of them have their primary here. */
    @Test
    void aFullHardDiskIsScrubbedBeforeThatIsOverdue() {
        long tookNanos = 10 * MILLI;
        int pieceBytes = ScrubSettings.DEFAULT.pieceBytes();
        long now = 0;
        for (long left = 16 * TIB / 3; left > 0; left -= 2L * pieceBytes) {
            now += tookNanos; // two passes side by side
            Step step = new Step(pieceBytes, tookNanos, 16 * TIB, now, false);
            now += Math.max(lane.delayNanos(now, step), lane.delayNanos(now, step));
        }
        assertThat(now).isLessThan(3 * DAY);
    }
}
