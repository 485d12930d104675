package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongConsumer;

/** What the cluster does for one policy, with fields in place of the control state. */
final class PolicyModel {
    static final RepositoryKey KEY = new RepositoryKey(Secret.of(new byte[RepositoryKey.BYTES]));
    static final UUID SERIES = new UUID(1, 2);
    static final long DAY = Duration.ofDays(1).toMillis();
    private static final BackupWriter.Limits LIMITS = new BackupWriter.Limits(24 << 10, 1);

    final MemoryStore store;
    final SortedMap<Long, List<SparseSnapshot>> snapshots = new TreeMap<>();
    Retention retention = new Retention(2, 0, 0, 0, Duration.ZERO);
    long now = 20_000 * DAY;
    ObjectId committed;
    ObjectId checkpoint;
    Set<Long> damagedRuns = Set.of();

    PolicyModel(MemoryStore store) {
        this.store = store;
        Repository.openOrCreate(store, KEY);
    }

    PolicyModel copy() {
        PolicyModel copy = new PolicyModel(store.copy());
        copy.snapshots.putAll(snapshots);
        copy.now = now;
        copy.committed = committed;
        copy.retention = retention;
        copy.store.calls.set(0);
        return copy;
    }

    Series series() {
        return Repository.open(store, KEY).series(SERIES);
    }

    /** Takes snapshots, a day after the last ones. */
    void begin(List<SparseSnapshot> volumes) {
        snapshots.put(snapshots.size() + 1L, volumes);
        checkpoint = null;
        now += DAY;
    }

    /** One attempt, up to the commit. */
    ObjectId write(LongConsumer onRead) {
        Series series = series();
        Manifest previous =
                committed == null ? null : series.history().publish(committed).manifest();
        var plan =
                new BackupWriter.Plan(
                        "nightly",
                        snapshots.lastKey(),
                        now,
                        List.copyOf(snapshots.lastEntry().getValue()),
                        previous,
                        checkpoint,
                        () -> retention,
                        damagedRuns,
                        Set.of());
        var listener =
                new BackupWriter.Listener() {
                    @Override
                    public void onProgress(BackupWriter.Progress progress) {
                        onRead.accept(progress.readBytes());
                    }

                    @Override
                    public void onCheckpoint(ObjectId object) {
                        checkpoint = object;
                    }
                };
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            return new BackupWriter(series, plan, LIMITS, listener, executor, Nonces.system())
                    .write(() -> now);
        }
    }

    /** Continues the newest run wherever it has stopped. */
    void finish() {
        if (committed == null || committed.run() < snapshots.lastKey()) {
            committed = write(_ -> {});
        }
        prune(committed);
    }

    void prune(ObjectId manifest) {
        Series series = series();
        damagedRuns =
                new Pruner(series)
                        .prune(series.history().publish(manifest), Set.of())
                        .checked(Set.of())
                        .damagedRuns();
    }

    void backUp(List<SparseSnapshot> volumes) {
        begin(volumes);
        finish();
    }

    List<Long> retained() {
        return SeriesContents.of(series()).backups().stream().map(Backup::run).toList();
    }

    void assertRestores(long run) {
        for (SparseSnapshot snapshot : snapshots.get(run)) {
            BackupImage image = BackupImage.of(series(), run, snapshot.settings().name());
            assertThat(image.settings()).isEqualTo(snapshot.settings());
            snapshot.assertEquals(image);
        }
    }

    /** Invariants B1 and B2. */
    void assertAllRestore() {
        assertThat(retained()).isNotEmpty().allSatisfy(this::assertRestores);
    }
}
