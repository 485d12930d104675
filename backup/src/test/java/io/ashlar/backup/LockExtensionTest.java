package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Object locks cover all that a restore needs and nothing else, however often they are interrupted.
 */
class LockExtensionTest {
    private static final Instant DATE = Instant.parse("2030-01-01T00:00:00Z");
    private static final UUID OTHER = new UUID(3, 4);
    private static final int BATCH = LockExtension.BATCH;

    private final Random random = new Random(1);
    private final MemoryStore store = new MemoryStore();
    private final PolicyModel policy = new PolicyModel(store);
    private SparseSnapshot volume = SparseSnapshot.empty("db", IndexPage.BYTES);

    @BeforeEach
    void lock() {
        store.lockDate = DATE;
    }

    private void backUp() {
        volume = volume.next(random, 20);
        policy.backUp(List.of(volume));
    }

    /** Each of these slices takes more than half of a pack. */
    private void backUpPacks(int count) {
        for (long slice = 0; slice < count; slice++) {
            for (int block = 0; block < 3; block++) {
                volume.blocks()
                        .put(
                                slice * (IndexPage.SLICE_BYTES / SparseSnapshot.BLOCK) + block,
                                random.nextLong());
            }
        }
        backUp();
    }

    /** Returns how many objects it has extended. */
    private int extend(UUID written) {
        int before = store.extensions;
        Repository.open(store, PolicyModel.KEY).extendLocks(written, () -> {});
        return store.extensions - before;
    }

    private void extendUntilInterruptedAfter(int objects) {
        int end = store.extensions + objects;
        Runnable onProgress =
                () -> {
                    if (store.extensions >= end) {
                        throw new CancellationException();
                    }
                };
        assertThatThrownBy(() ->
                        Repository.open(store, PolicyModel.KEY)
                                .extendLocks(PolicyModel.SERIES, onProgress))
                .isInstanceOf(CancellationException.class);
    }

    private void assertRestoresFromLockedObjects() {
        PolicyModel attacked = policy.copy();
        attacked.store
                .objects
                .keySet()
                .removeIf(name -> !store.lockDate.equals(store.locks.get(name)));
        assertThat(attacked.retained()).isEqualTo(policy.retained());
        attacked.assertAllRestore();
    }

    @Test
    void onlyWhatManifestsNameIsExtended() {
        backUp();
        backUp();
        String root = "series/" + PolicyModel.SERIES;
        List<String> strays =
                List.of(
                        "stray",
                        root + "/packs/" + new ObjectId(1, 7),
                        root + "/pending/" + new ObjectId(2, 7),
                        "series/" + OTHER + "/manifests/0000000001");
        strays.forEach(name -> store.put(name, new byte[100]));

        extend(PolicyModel.SERIES);

        assertThat(store.locks.keySet()).doesNotContainAnyElementsOf(strays);
        assertRestoresFromLockedObjects();
    }

    @Test
    void aBackupExtendsOnlyItsOwnObjectsUntilTheDateAdvances() {
        backUp();
        extend(PolicyModel.SERIES);
        Set<String> former = Set.copyOf(store.objects.keySet());
        backUp();
        long added = store.objects.keySet().stream().filter(name -> !former.contains(name)).count();

        assertThat(extend(PolicyModel.SERIES)).as("with the marker").isEqualTo(added + 1);
        assertRestoresFromLockedObjects();
        assertThat(extend(OTHER)).isOne();

        store.lockDate = DATE.plusSeconds(1);
        extend(OTHER);
        assertRestoresFromLockedObjects();
        assertThat(store.list("locks")).hasSize(1);
    }

    @Test
    void anInterruptedExtensionContinuesAlsoIfTheDateHasAdvanced() {
        backUpPacks(BATCH + 100);
        List<String> packs = store.names("packs");
        extendUntilInterruptedAfter(BATCH + 50);
        assertThat(extend(PolicyModel.SERIES)).isLessThan(packs.size() - BATCH + 5);

        store.lockDate = DATE.plusSeconds(1);
        extendUntilInterruptedAfter(BATCH + 50);
        store.lockDate = DATE.plusSeconds(2);
        extendUntilInterruptedAfter(BATCH);
        assertThat(store.locks).containsEntry(packs.getLast(), store.lockDate);

        extend(PolicyModel.SERIES);
        assertRestoresFromLockedObjects();
    }

    @Test
    void aForgedRecordSkipsNothing() {
        backUp();
        extend(PolicyModel.SERIES);
        String record = "locks/" + store.list("locks").getFirst().name();
        store.lockDate = DATE.plusSeconds(1);
        store.put(
                record.replace("_" + DATE.getEpochSecond(), "_" + store.lockDate.getEpochSecond()),
                new byte[0]);

        extend(PolicyModel.SERIES);

        assertRestoresFromLockedObjects();
    }

    @Test
    void theRecordsOfAnotherBucketSkipNothing() {
        backUp();
        extend(PolicyModel.SERIES);
        store.locks.clear();
        store.lockScope = "a copy";

        extend(PolicyModel.SERIES);

        assertRestoresFromLockedObjects();
    }

    @Test
    void thePacksOfAnUnreadableManifestStayLocked() {
        backUp();
        volume = SparseSnapshot.empty("db", IndexPage.BYTES);
        backUp();
        String manifest = store.names("manifests").getFirst();
        store.flipBit(manifest, 20);

        extend(PolicyModel.SERIES);

        store.flipBit(manifest, 20);
        assertRestoresFromLockedObjects();
    }

    @Test
    void aFailureAtAnyRequestLeavesNothingOut() {
        backUp();
        backUp();
        for (int call = 0; call < 40; call++) {
            store.lockDate = store.lockDate.plusSeconds(1);
            store.crashAt = store.calls.get() + call;
            try {
                extend(PolicyModel.SERIES);
            } catch (StorageException _) {
                // The next call continues.
            }
            store.crashAt = Integer.MAX_VALUE;
            extend(PolicyModel.SERIES);
            assertRestoresFromLockedObjects();
        }
    }

    @Test
    void aDeletedSeriesLeavesNoRecord() {
        backUp();
        extend(PolicyModel.SERIES);

        new Pruner(policy.series()).deleteSeries();

        assertThat(store.objects).containsOnlyKeys(ObjectStore.MARKER);
    }
}
