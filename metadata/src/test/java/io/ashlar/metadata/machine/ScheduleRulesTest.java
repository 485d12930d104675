package io.ashlar.metadata.machine;

import static io.ashlar.metadata.model.Outcome.Reason.INVALID;
import static io.ashlar.metadata.model.Outcome.Reason.NOT_FOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** When snapshots are due, what they are called, and which ones go. */
class ScheduleRulesTest {
    private static final long HOUR = 3_600;
    private final Fixture cluster = Fixture.withPool();
    private final VolumeId one = new VolumeId(cluster.applied(cluster.volume("one", -1)));
    private final VolumeId two = new VolumeId(cluster.applied(cluster.volume("two", -1)));

    private static SnapshotSchedule schedule(
            String name, long every, long at, int keep, VolumeId... volumes) {
        return new SnapshotSchedule(name, new TreeSet<>(List.of(volumes)), every, at, keep, 0);
    }

    private static long millis(String time) {
        return Instant.parse(time).toEpochMilli();
    }

    /** Operators look for the snapshot of a time; it has it in its name, by UTC. */
    @Test
    void aPointInTimeIsTheSameForEveryNode() {
        SnapshotSchedule daily = schedule("daily", 24 * HOUR, 2 * HOUR + 1_800, 7, one);
        long due = daily.due(millis("2026-12-17T02:29:59.999Z"));
        assertThat(due).isEqualTo(millis("2026-12-16T02:30:00Z"));
        assertThat(daily.due(millis("2026-12-17T02:30:00Z"))).isEqualTo(due + 24 * HOUR * 1000);
        assertThat(daily.snapshotName(due)).isEqualTo("daily-20261216-0230");
    }

    /** What an operator named himself is his, though its name begins like a schedule's. */
    @Test
    void onlyItsOwnSnapshotsGoAndTheOldestFirst() {
        SnapshotSchedule hourly = schedule("hourly", HOUR, 0, 2, one);
        List<String> names =
                List.of(
                        "hourly-20261217-0100",
                        "hourly-before-upgrade",
                        "hourly-20261217-0200",
                        "hourly-20261217-0300",
                        "hourly-20261217-0400-kept",
                        "hourly-20261217-0500");
        for (String name : names) {
            cluster.applied(
                    new SnapshotCommand.TakeSnapshots(
                            List.of(new SnapshotCommand.TakeSnapshots.Part(one, 1)), name, 0));
        }
        assertThat(hourly.surplus(cluster.state().volumes().get(one)))
                .extracting(SnapshotRecord::name)
                .containsExactly("hourly-20261217-0100", "hourly-20261217-0200");
        assertThat(hourly.surplus(cluster.state().volumes().get(two))).isEmpty();
    }

    @Test
    void whatMakesNoSenseIsRefused() {
        cluster.rejected(INVALID, set(schedule("x", 59, 0, 1, one)));
        cluster.rejected(INVALID, set(schedule("x", 90, 0, 1, one)));
        cluster.rejected(INVALID, set(schedule("x", 367 * 24 * HOUR, 0, 1, one)));
        cluster.rejected(INVALID, set(schedule("x", HOUR, HOUR, 1, one)));
        cluster.rejected(INVALID, set(schedule("x", HOUR, -60, 1, one)));
        cluster.rejected(INVALID, set(schedule("x", HOUR, 0, 0, one)));
        cluster.rejected(INVALID, set(schedule("x", HOUR, 0, 1024, one)));
        cluster.rejected(INVALID, set(schedule("no name", HOUR, 0, 1, one)));
        cluster.rejected(INVALID, set(schedule("x".repeat(50), HOUR, 0, 1, one)));
        cluster.rejected(INVALID, set(schedule("x", HOUR, 0, 1)));
        cluster.rejected(NOT_FOUND, set(schedule("x", HOUR, 0, 1, new VolumeId(99))));
        cluster.rejected(NOT_FOUND, new SnapshotCommand.DeleteSchedule("x"));
        cluster.rejected(NOT_FOUND, new SnapshotCommand.NoteSchedule("x", 1));
    }

    /** A changed schedule takes nothing twice, and what is gone is not asked for. */
    @Test
    void whatItHasDealtWithStaysSo() {
        cluster.applied(set(schedule("x", HOUR, 0, 3, one, two)));
        cluster.applied(new SnapshotCommand.NoteSchedule("x", 9_000)); // by a clock that was ahead
        cluster.applied(new SnapshotCommand.NoteSchedule("x", 5_000));
        cluster.applied(set(schedule("x", 2 * HOUR, 0, 3, one, two)));
        cluster.applied(new VolumeCommand.DeleteVolume(one, 1));
        SnapshotSchedule left = cluster.state().schedules().get("x");
        assertThat(left.doneMillis()).isEqualTo(5_000);
        assertThat(left.everySeconds()).isEqualTo(2 * HOUR);
        assertThat(left.volumes()).containsExactly(two);
        cluster.applied(new SnapshotCommand.DeleteSchedule("x"));
        assertThat(cluster.state().schedules()).isEmpty();
    }

    private static Command set(SnapshotSchedule schedule) {
        return new SnapshotCommand.SetSchedule(schedule);
    }
}
