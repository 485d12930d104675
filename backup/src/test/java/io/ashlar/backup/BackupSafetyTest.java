package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import io.ashlar.common.crypt.Nonces;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/**
 * Every retained backup restores to its snapshots, whatever happens to workers, listings and
 * clocks.
 */
class BackupSafetyTest {
    private static final long GIB = IndexPage.BYTES;

    private final Random random = new Random(1);
    private final PolicyModel policy = new PolicyModel(new MemoryStore());
    private List<SparseSnapshot> volumes =
            List.of(
                    SparseSnapshot.empty("db", 2 * GIB + 8192),
                    SparseSnapshot.empty("logs", 1 << 20));

    private List<SparseSnapshot> changed(int changes) {
        volumes = volumes.stream().map(volume -> volume.next(random, changes)).toList();
        return volumes;
    }

    private void backUp(int runs) {
        for (int i = 0; i < runs; i++) {
            policy.backUp(changed(8));
        }
    }

    @Test
    void incrementalsFollowWritesDiscardsAndResizes() {
        long[] sizes = {GIB + 4096, 3 * GIB, 3 * GIB, GIB - 4096, GIB, 2 * GIB + 12_288, 8192, GIB};
        SparseSnapshot volume = volumes.getFirst();
        for (long bytes : sizes) {
            volume = volume.next(random, 25, bytes);
            policy.backUp(List.of(volume));
            policy.assertAllRestore();
        }
        assertThat(policy.retained()).containsExactly(7L, 8L);
    }

    @Test
    void anIncrementalReadsOnlyChangesAndSamples() {
        policy.backUp(List.of(volumes.getFirst().next(random, 400, 40 * GIB)));
        SparseSnapshot next = policy.snapshots.get(1L).getFirst().next(random, 1);
        policy.backUp(List.of(next));

        assertThat(next.readBytes().get())
                .isLessThan(policy.snapshots.get(1L).getFirst().readBytes().get() / 4);
        policy.assertRestores(2);
    }

    @Test
    void aCrashAtAnyCallLosesNothingAndTheNextAttemptCompletes() {
        backUp(4);
        List<SparseSnapshot> next = changed(8);
        int crashes = 0;
        for (int call = 0; call == crashes; call++) {
            PolicyModel copy = policy.copy();
            copy.begin(next);
            copy.store.crashAt = call;
            copy.store.crashesAfterEffect = call % 2 == 0;
            try {
                copy.finish();
            } catch (StorageException _) {
                crashes++;
            }
            copy.store.crashAt = Integer.MAX_VALUE;
            copy.assertAllRestore();
            copy.finish();
            assertThat(copy.retained()).containsExactly(4L, 5L);
            copy.assertAllRestore();
        }
        assertThat(crashes).isGreaterThan(50);
    }

    @Test
    void anotherWorkerResumesFromTheCheckpoint() {
        SparseSnapshot volume = volumes.getFirst().next(random, 400, 40 * GIB);
        policy.begin(List.of(volume));
        assertThatThrownBy(() ->
                        policy.write(read -> {
                            if (read > 6 << 20) {
                                throw new CancellationException();
                            }
                        }))
                .isInstanceOf(CancellationException.class);
        long first = volume.readBytes().getAndSet(0);
        policy.finish();
        long second = volume.readBytes().getAndSet(0);
        new PolicyModel(new MemoryStore()).backUp(List.of(volume));

        assertThat(second).isLessThan(volume.readBytes().get() - first / 2);
        policy.assertRestores(1);
    }

    @Test
    void aSupersededWorkerHarmsNothingHoweverLateItContinues() {
        backUp(3);
        Committed old = policy.series().history().publish(policy.committed);
        policy.begin(changed(8));
        AtomicBoolean isSuperseded = new AtomicBoolean();
        try {
            policy.write(_ -> {
                if (!isSuperseded.getAndSet(true)) {
                    policy.finish();
                    backUp(4);
                }
            });
        } catch (StorageException _) {
            // It may find that its previous backup is gone.
        }
        new Pruner(policy.series()).prune(old, Set.of());

        assertThat(policy.retained()).containsExactly(7L, 8L);
        policy.assertAllRestore();
        backUp(1);
        policy.assertAllRestore();
    }

    @Test
    void emptyListingsDeleteAndRetireNothing() {
        backUp(3);
        Set<String> before = Set.copyOf(policy.store.objects.keySet());
        policy.store.listsNothing = true;
        backUp(3);
        policy.store.listsNothing = false;

        assertThat(policy.store.objects.keySet()).containsAll(before);
        assertThat(policy.retained()).containsExactly(2L, 3L, 4L, 5L, 6L);
        policy.assertAllRestore();
    }

    @Test
    void clockJumpsNeverLeaveFewerBackupsThanTheCountsSay() {
        policy.retention = new Retention(2, 3, 0, 0, Duration.ZERO);
        backUp(4);
        for (long days : new long[] {3650, -7300, 3650, 1, 1, 1}) {
            policy.now += days * PolicyModel.DAY;
            backUp(1);
            assertThat(policy.retained()).hasSize(3).contains(policy.snapshots.lastKey());
            policy.assertAllRestore();
        }
    }

    @Test
    void garbageIsDeletedADayAfterItsBackupIsRetired() {
        backUp(12);
        Manifest newest = policy.series().history().publish(policy.committed).manifest();

        assertThat(policy.store.names("manifests")).hasSize(3);
        assertThat(policy.store.names("pending")).hasSize(1);
        assertThat(policy.store.names("packs"))
                .hasSize(Inventory.of(policy.series(), newest).packs().size());
        policy.assertRestores(10);
    }

    @Test
    void aPinKeepsABackupUntilItExpires() {
        backUp(2);
        policy.series().pins().add(1, policy.now);
        backUp(5);
        assertThat(policy.retained()).containsExactly(1L, 6L, 7L);
        policy.assertAllRestore();

        backUp(3);
        assertThat(policy.retained()).containsExactly(9L, 10L);
    }

    @Test
    void verificationFindsACorruptPackAndTheNextRunHealsIt() {
        backUp(1);
        for (String pack : policy.store.names("packs")) {
            PolicyModel copy = policy.copy();
            copy.store.flipBit(pack, copy.store.objects.get(pack).length / 2);
            Series series = copy.series();
            Manifest newest = series.history().publish(copy.committed).manifest();
            List<Boolean> results =
                    newest.packs().entrySet().stream()
                            .map(each ->
                                    new Verifier(series).verify(each.getKey(), each.getValue()))
                            .toList();
            assertThat(results).containsOnlyOnce(false);
            assertThat(Inventory.of(series, newest).damagedRuns()).containsExactly(1L);
            assertThatThrownBy(() -> copy.assertRestores(1)).isInstanceOf(StorageException.class);

            copy.backUp(volumes.stream().map(volume -> volume.next(random, 0)).toList());
            copy.assertRestores(2);
            assertThat(copy.damagedRuns).containsExactly(1L);
        }
    }

    @Test
    void theNextRunReplacesLostPacksWithoutAVerification() {
        backUp(1);
        policy.store.names("packs").forEach(policy.store.objects::remove);
        backUp(1);

        policy.assertRestores(2);
        assertThat(policy.damagedRuns).containsExactly(1L);
    }

    @Test
    void samplesRevealChangesThatTheClusterDidNotReport() {
        backUp(1);
        SparseSnapshot next = volumes.getFirst().next(random, 0);
        next.blocks().replaceAll((_, seed) -> seed + 1);
        policy.backUp(
                List.of(
                        new SparseSnapshot(
                                next.settings(),
                                next.blocks(),
                                Map.of(volumes.getFirst().settings().snapshot(), next.blocks()),
                                next.readBytes())));

        policy.assertRestores(2);
    }

    @Test
    void anUnreadableManifestKeepsItsPacksAndStopsNoOtherDeletion() {
        policy.retention = new Retention(4, 0, 0, 0, Duration.ZERO);
        backUp(6);
        String name = policy.series().runName(5, "");
        policy.store.flipBit(name, 40);
        backUp(2);
        assertThat(policy.store.objects).doesNotContainKey(policy.series().runName(2, ""));
        assertThat(policy.damagedRuns).containsExactly(5L);
        policy.store.flipBit(name, 40);
        policy.assertAllRestore();
    }

    @Test
    void aWrongKeyAndAMissingMarkerAreRefused() {
        backUp(1);
        RepositoryKey other = RepositoryKey.generate(Nonces.system());
        assertThatThrownBy(() -> Repository.openOrCreate(policy.store, other))
                .hasMessageContaining("another key");

        policy.store.objects.remove(ObjectStore.MARKER);
        Set<String> before = Set.copyOf(policy.store.objects.keySet());
        assertThatThrownBy(() -> backUp(1)).hasMessageContaining("mounted");
        assertThatThrownBy(() -> Repository.openOrCreate(policy.store, other))
                .hasMessageContaining("has backups");
        assertThat(policy.store.objects.keySet()).isEqualTo(before);
    }
}
