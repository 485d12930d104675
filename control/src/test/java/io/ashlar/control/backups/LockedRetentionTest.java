package io.ashlar.control.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.locks.LockSettings;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Under the cluster lock, no request makes a backup go sooner than the lock's delay. */
class LockedRetentionTest {
    private static final int DELAY_DAYS = 3;

    /** The retention's two, one for each day, and one since the end of a backup is not recorded. */
    private static final int DAILY_KEPT = 2 + DELAY_DAYS + 1;

    private final ModelSite site = new ModelSite(1);
    private final ModelCluster cluster = ModelCluster.create(site, "nightly", 2);

    private void lock() {
        long seconds = Duration.ofDays(DELAY_DAYS).toSeconds();
        cluster.metadata.apply(new LockCommand.SetLock(new LockSettings(seconds, seconds, 0)));
    }

    private List<String> backUpDaily(int count) {
        return Stream.generate(cluster::backUp).limit(count).toList();
    }

    private void backUpNow() {
        site.millis -= ModelSite.DAY;
        cluster.backUp();
    }

    @Test
    void backupsOfAnEmptiedVolumeDisplaceTheGoodOnesOnlyAfterTheDelay() {
        List<String> good = backUpDaily(2);
        site.millis += 10 * ModelSite.DAY; // The delay begins when a backup is displaced.
        lock();
        cluster.slices.replaceAll((_, _) -> 1L);
        IntStream.range(0, 4).forEach(_ -> backUpNow());

        for (int day = 0; day < DELAY_DAYS; day++) {
            assertThat(cluster.cleanup().prune().deleted()).isEmpty();
            backUpNow();
            assertThat(site.assertAllRestore()).containsAll(good);
            site.millis += ModelSite.DAY;
        }

        assertThat(cluster.cleanup().prune().deleted()).containsAll(good);
    }

    @Test
    void aDailyPolicyKeepsOnlyAsManyMoreBackupsAsTheDelayNeeds() {
        lock();
        List<String> ids = backUpDaily(9);

        assertThat(site.assertAllRestore()).isEqualTo(ids.subList(9 - DAILY_KEPT, 9));
    }

    @Test
    void extraBackupsAreRecordedForTheDelay() {
        backUpDaily(2);
        backUpNow();
        lock();
        backUpDaily(2);
        assertThat(cluster.status().ledger().extraMillis()).isEmpty();

        backUpNow();
        backUpNow();
        backUpDaily(DELAY_DAYS - 1);
        assertThat(cluster.status().ledger().extraMillis()).hasSize(2);

        backUpDaily(1);
        assertThat(cluster.status().ledger().extraMillis()).isEmpty();
    }

    @Test
    void aLockThatIsSetDuringABackupAppliesToIt() {
        List<String> good = backUpDaily(2);
        cluster.client.pauseAfter(10, this::lock);

        backUpNow();

        assertThat(site.assertAllRestore()).containsAll(good);
    }

    @Test
    void theDelayBeginsWhenASlowBackupEnds() {
        lock();
        List<String> good = backUpDaily(2);
        cluster.client.pauseAfter(10, () -> site.millis += 10 * ModelSite.DAY);

        backUpNow();

        assertThat(cluster.cleanup().prune().deleted()).isEmpty();
        assertThat(site.assertAllRestore()).containsAll(good);
    }

    @Test
    void aBackupWithADateInTheFutureDoesNotStopTheRetention() {
        lock();
        site.millis += 1000 * ModelSite.DAY;
        String early = cluster.backUp();
        site.millis -= 1000 * ModelSite.DAY;

        backUpDaily(8);

        assertThat(site.assertAllRestore()).doesNotContain(early).hasSize(DAILY_KEPT);
    }
}
