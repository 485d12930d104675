package io.ashlar.control.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.FakeSnapshots;
import io.ashlar.testsupport.Fixtures;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SnapshotSchedulerTest {
    private static final long HOUR_MILLIS = 3_600_000;
    private final FakeMetadata metadata = Fixtures.founded();
    private final VolumeId volume = new VolumeId(1);
    private long now = Instant.parse("2026-12-17T10:20:00Z").toEpochMilli();

    private SnapshotScheduler scheduler() {
        return new SnapshotScheduler(metadata, new FakeSnapshots(metadata), () -> now);
    }

    /** Makes the volumes with these names and "db", which has id 1, and one schedule for all. */
    private void schedule(int keep, String... others) {
        for (String name : Stream.concat(Stream.of("db"), Stream.of(others)).toList()) {
            metadata.apply(
                    new VolumeCommand.CreateVolume(
                            name,
                            "default",
                            4096,
                            1 << 22,
                            512,
                            0,
                            Fixtures.node(1, 101).process(),
                            -1));
        }
        metadata.apply(
                new SnapshotCommand.SetSchedule(
                        new SnapshotSchedule(
                                "hourly",
                                new TreeSet<>(metadata.state().volumes().keySet()),
                                3_600,
                                0,
                                keep,
                                now - HOUR_MILLIS)));
    }

    private List<String> snapshots() {
        return metadata.state().volumes().get(volume).layers().snapshots().values().stream()
                .map(SnapshotRecord::name)
                .toList();
    }

    /** Protects who counts on a snapshot each hour, through changes of the leader. */
    @Test
    void eachPointInTimeHasOneSnapshot() throws InterruptedException {
        schedule(2);
        scheduler().runDue();
        scheduler().runDue();
        assertThat(snapshots()).containsExactly("hourly-20261217-1000");
        now += 3 * HOUR_MILLIS; // nobody led meanwhile
        scheduler().runDue();
        assertThat(snapshots()).containsExactly("hourly-20261217-1000", "hourly-20261217-1300");
        now += HOUR_MILLIS;
        scheduler().runDue();
        assertThat(snapshots()).containsExactly("hourly-20261217-1300", "hourly-20261217-1400");
    }

    /** One that the last leader took, but did not live to note, is not taken again. */
    @Test
    void whatIsThereAlreadyIsNoted() throws InterruptedException {
        schedule(2);
        metadata.apply(
                new SnapshotCommand.TakeSnapshots(
                        List.of(new SnapshotCommand.TakeSnapshots.Part(volume, 1)),
                        "hourly-20261217-1000",
                        now));
        scheduler().runDue();
        assertThat(snapshots()).hasSize(1);
        assertThat(metadata.state().schedules().get("hourly").doneMillis())
                .isEqualTo(Instant.parse("2026-12-17T10:00:00Z").toEpochMilli());
    }

    private void lockSchedule() {
        metadata.apply(
                new SnapshotCommand.SetSchedule(
                        metadata.state().schedules().get("hourly").withLockSeconds(3_600)));
    }

    /** Protects a locking schedule from a snapshot that is taken early, under the name of a run. */
    @Test
    void aLockingScheduleRunsOnceAlthoughItsNameIsTaken() throws InterruptedException {
        schedule(2);
        lockSchedule();
        take(1, "hourly-20261217-1000");
        scheduler().runDue();
        scheduler().runDue();
        assertThat(snapshots()).containsExactly("hourly-20261217-1000", "hourly-20261217-1001");
        assertThat(metadata.state().locks().of(volume)).containsOnlyKeys(2L);
    }

    /** Protects the last contents of a volume whose import is never finished. */
    @Test
    void aLockingScheduleKeepsTheBaseOfAnImportLocked() throws InterruptedException {
        schedule(2);
        lockSchedule();
        take(1, "base");
        metadata.apply(new VolumeCommand.BeginImport(volume, 1, new UUID(9, 1), 1));
        scheduler().runDue();
        now += HOUR_MILLIS;
        scheduler().runDue();
        assertThat(metadata.state().locks().of(volume).get(1L).wallMillis())
                .isEqualTo(now + HOUR_MILLIS);
    }

    @Test
    void aVolumeThatCannotTakeASnapshotDoesNotStopTheOthers() throws InterruptedException {
        schedule(2, "full", "importing", "has-the-name");
        for (int i = 0; i < Limits.SNAPSHOTS_PER_VOLUME_MAX; i++) {
            take(2, "s" + i);
        }
        metadata.apply(new VolumeCommand.BeginImport(new VolumeId(3), 1, new UUID(9, 1), 0));
        take(4, "hourly-20261217-1000");
        scheduler().runDue();
        assertThat(snapshots()).containsExactly("hourly-20261217-1000");
    }

    @Test
    void aVolumeAtTheLimitIsPrunedAndTakesPartAgain() throws InterruptedException {
        schedule(1);
        for (int i = 0; i < Limits.SNAPSHOTS_PER_VOLUME_MAX; i++) {
            take(1, "hourly-20250101-%04d".formatted(i));
        }
        scheduler().runDue();
        now += HOUR_MILLIS;
        scheduler().runDue();
        assertThat(snapshots()).containsExactly("hourly-20261217-1100");
    }

    private void take(long id, String name) {
        var part = new SnapshotCommand.TakeSnapshots.Part(new VolumeId(id), 1);
        metadata.apply(new SnapshotCommand.TakeSnapshots(List.of(part), name, now));
    }

    /** Without a majority nothing is taken, and nothing is given up. */
    @Test
    void whatFailsIsTriedAgainAfterAWhile() throws InterruptedException {
        schedule(2);
        SnapshotScheduler scheduler = scheduler();
        metadata.inTouch = false;
        scheduler.runDue();
        metadata.inTouch = true;
        scheduler.runDue();
        assertThat(snapshots()).isEmpty();
        now += 10_000;
        scheduler.runDue();
        assertThat(snapshots()).hasSize(1);
    }

    /** Protects what an operator protected. */
    @Test
    void aProtectedSnapshotStays() throws InterruptedException {
        schedule(1);
        scheduler().runDue();
        metadata.apply(new SnapshotCommand.ChangeSnapshot(volume, 1, "hourly-20261217-1000", true));
        now += HOUR_MILLIS;
        scheduler().runDue();
        assertThat(snapshots()).containsExactly("hourly-20261217-1000", "hourly-20261217-1100");
    }

    /** Protects who counts on a snapshot each hour from a clock that was ahead for a while. */
    @Test
    void aClockThatWasAheadStopsNoSchedule() throws InterruptedException {
        schedule(9);
        SnapshotScheduler scheduler = scheduler();
        now += 2 * HOUR_MILLIS;
        scheduler.runDue();
        metadata.inTouch = false;
        now += HOUR_MILLIS;
        scheduler.runDue(); // fails, and waits by that clock
        metadata.inTouch = true;
        now -= 3 * HOUR_MILLIS;
        for (int hour = 0; hour < 4; hour++) {
            scheduler.runDue();
            scheduler.runDue();
            now += HOUR_MILLIS;
        }
        assertThat(snapshots())
                .containsExactly(
                        "hourly-20261217-1200",
                        "hourly-20261217-1000",
                        "hourly-20261217-1100",
                        "hourly-20261217-1201",
                        "hourly-20261217-1300");
    }

    /** Protects from a second one where the leaders' clocks differ a little. */
    @Test
    void aClockThatIsALittleBehindTakesNothingTwice() throws InterruptedException {
        schedule(2);
        now = Instant.parse("2026-12-17T11:00:01Z").toEpochMilli();
        scheduler().runDue();
        now -= 3_000;
        scheduler().runDue();
        assertThat(snapshots()).containsExactly("hourly-20261217-1100");
    }
}
