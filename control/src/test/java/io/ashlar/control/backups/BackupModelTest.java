package io.ashlar.control.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.backup.Backup;
import io.ashlar.backup.store.StorageException;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every backup that is listed as good restores to its snapshot's bytes, under random operations and
 * faults. {@code -Dbackup.seeds=N} runs more seeds, and {@code -Dbackup.seed=N} one.
 */
class BackupModelTest {
    private static final int STEPS = 50;

    private ModelSite site;
    private FaultyStore store;
    private Random random;
    private final List<ModelCluster> clusters = new ArrayList<>();
    private final List<ModelCluster> olderDisks = new ArrayList<>();
    private final List<String> log = new ArrayList<>();

    /** The objects that the test has lost, corrupted or archived. */
    private final Set<String> harmed = new HashSet<>();

    /** The series in which a deletion was interrupted, which leaves its backup damaged. */
    private final Set<UUID> interrupted = new HashSet<>();

    private final Map<UUID, Long> newestRuns = new HashMap<>();
    private boolean hasLostBlocks;

    /** The objects from which each backup was restored. While they stay, so does the result. */
    private final Map<String, Map<String, byte[]>> restoredFrom = new HashMap<>();

    static LongStream seeds() {
        Long one = Long.getLong("backup.seed");
        return one != null
                ? LongStream.of(one)
                : LongStream.range(0, Long.getLong("backup.seeds", 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void whatIsListedAsGoodRestores(long seed) {
        site = new ModelSite(seed);
        store = site.store;
        random = site.random;
        clusters.add(ModelCluster.create(site, "nightly", 1 + random.nextInt(4)));
        // Without damage, every backup must be intact, which is the stricter check.
        boolean harms = seed % 2 == 1;
        try {
            for (int step = 0; step < STEPS; step++) {
                change(harms);
                work(pick(clusters));
                check();
            }
            recover();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "-Dbackup.seed="
                            + seed
                            + ", newest step first:\n"
                            + String.join("\n", log.reversed()),
                    e);
        }
    }

    private <T> T pick(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    /** What happens to the clusters and the repository between two tasks. */
    private void change(boolean harms) {
        ModelCluster cluster = pick(clusters);
        site.millis += random.nextLong(ModelSite.DAY / 2);
        cluster.write(random.nextInt(3));
        int choice = random.nextInt(30);
        log.add("change " + choice + " of cluster " + clusters.indexOf(cluster));
        switch (choice) {
            case 0, 1, 2 -> olderDisks.add(cluster.copy());
            case 3 -> {
                if (!olderDisks.isEmpty()) {
                    clusters.set(clusters.indexOf(cluster), pick(olderDisks).copy());
                }
            }
            case 4, 5 -> {
                if (clusters.size() == 3) {
                    clusters.removeFirst();
                }
                clusters.add(cluster.copy());
            }
            case 6 ->
                    cluster.slices.remove(
                            ModelSnapshot.SLICES[random.nextInt(ModelSnapshot.SLICES.length)]);
            case 7 -> cluster.setPolicy("nightly", 1 + random.nextInt(4));
            case 8 -> store.capacity = store.usedBytes() + random.nextInt(6000);
            case 9 -> store.deniesDeletion = true;
            case 10, 11 -> store.delaysListings = true;
            case 12, 13, 14, 15, 16 -> healStore();
            case 17 ->
                    cluster.status()
                            .running()
                            .ifPresent(run ->
                                    run.layers()
                                            .forEach((volume, layer) ->
                                                    cluster.metadata.submit(
                                                            new SnapshotCommand.DeleteSnapshot(
                                                                    volume, layer),
                                                            Runnable::run,
                                                            _ -> {})));
            case 18, 19, 20 -> {
                if (harms) {
                    harm();
                }
            }
            case 21 -> {
                if (harms) {
                    cluster.slices.put(1L, ModelSnapshot.LOST);
                    hasLostBlocks = true;
                }
            }
            case 22 -> store.archived.clear();
            default -> {}
        }
    }

    private void healStore() {
        store.capacity = Long.MAX_VALUE;
        store.deniesDeletion = false;
        store.catchUp();
    }

    private void harm() {
        List<String> names = store.names("^(series|names)/");
        if (names.isEmpty()) {
            return;
        }
        String name = pick(names);
        // Sometimes its whole directory.
        List<String> victims =
                random.nextInt(5) == 0
                        ? store.names(name.substring(0, name.lastIndexOf('/')))
                        : List.of(name);
        int kind = random.nextInt(3);
        log.add("harm " + kind + " to " + victims);
        victims.forEach(
                List.<Consumer<String>>of(
                                store.objects::remove, store::corrupt, store.archived::add)
                        .get(kind));
        harmed.addAll(victims);
    }

    /** One operation, which may fail, crash, or wait while another cluster works. */
    private void work(ModelCluster cluster) {
        int fault = random.nextInt(6);
        int request = random.nextInt(random.nextBoolean() ? 25 : 70);
        ModelCluster other = pick(clusters);
        if (fault < 2) {
            cluster.client.failAfter(
                    request, pick(List.of(FaultyStore.Effect.values())), fault == 0);
        } else if (fault < 4 && !other.equals(cluster)) {
            cluster.client.pauseAfter(
                    request,
                    () -> {
                        log.add("meanwhile");
                        operate(other);
                        operate(other);
                    });
        }
        log.add("fault " + fault + " at request " + request);
        operate(cluster);
        cluster.client.heal();
    }

    private void operate(ModelCluster cluster) {
        int choice = random.nextInt(20);
        log.add(
                "operation "
                        + choice
                        + " of cluster "
                        + clusters.indexOf(cluster)
                        + " before "
                        + Backup.id(cluster.status().series(), cluster.status().nextRun()));
        try {
            switch (choice) {
                case 0 -> deleting(cluster.status().series(), () -> cluster.cleanup().prune());
                case 1, 2 -> delete(cluster, choice == 2);
                case 3, 4 -> {
                    cluster.request(next -> next.verification(next.verification().opened()));
                    cluster.step();
                }
                default -> {
                    if (cluster.isIdle()) {
                        cluster.request(next -> next.isRequested(true));
                    }
                    IntStream.range(0, 1 + random.nextInt(3)).forEach(_ -> cluster.step());
                }
            }
        } catch (StorageException | FaultyStore.Crash | ControlException e) {
            log.add("refused: " + e.getMessage());
        }
        assertThat(cluster.status().error()).doesNotContain("unexpected");
    }

    private void deleting(UUID series, Supplier<Schemas.BackupCleanup> work) {
        boolean isFirst = interrupted.add(series);
        if (work.get().problems().isEmpty() && isFirst) {
            interrupted.remove(series);
        }
    }

    private void delete(ModelCluster cluster, boolean isSeries) {
        List<Backup> backups = site.backups();
        if (backups.isEmpty()) {
            return;
        }
        Backup backup = pick(backups);
        UUID series = backup.series();
        if (isSeries
                || backups.stream().filter(each -> each.series().equals(series)).count() == 1) {
            // An operator deletes only a series that no cluster writes any more.
            if (store.delaysListings
                    || !store.delayed.isEmpty()
                    || Stream.concat(clusters.stream(), olderDisks.stream())
                            .anyMatch(each -> each.status().series().equals(series))) {
                return;
            }
            newestRuns.remove(series);
        }
        log.add("delete " + backup.id());
        deleting(
                series,
                () ->
                        isSeries
                                ? cluster.cleanup().deleteSeries(Backup.id(series), false)
                                : cluster.cleanup().deleteBackup(backup.id(), false));
    }

    private boolean isHarmed(UUID series) {
        return harmed.stream().anyMatch(name -> name.contains(series.toString()));
    }

    private void check() {
        Set<String> unlisted = Set.copyOf(store.unlisted);
        if (!unlisted.isEmpty()) {
            site.backups().stream()
                    .filter(backup -> !backup.isDamaged())
                    .forEach(this::checkLateListing);
            store.unlisted.clear();
        }
        Map<UUID, Long> newest = new HashMap<>();
        for (Backup backup : site.backups()) {
            newest.merge(backup.series(), backup.run(), Math::max);
            if (!backup.isDamaged()) {
                checkRestore(backup);
            } else if (!hasLostBlocks && !isHarmed(backup.series())) {
                assertThat(interrupted).as("%s is damaged", backup.id()).contains(backup.series());
            }
        }
        newestRuns.forEach((series, run) -> {
            if (!isHarmed(series)) {
                assertThat(newest.getOrDefault(series, 0L))
                        .as("the newest run of %s", series)
                        .isGreaterThanOrEqualTo(run);
            }
        });
        newestRuns.putAll(newest);
        store.unlisted.addAll(unlisted);
    }

    /** An incomplete listing may lack the marks of damage, but gives no wrong data. */
    private void checkLateListing(Backup backup) {
        tryToRestore(backup)
                .ifPresent(e ->
                        assertThat(hasLostBlocks || isHarmed(backup.series()))
                                .as("%s: %s", backup.id(), e)
                                .isTrue());
    }

    /**
     * It may fail only if the test has harmed an object of it, or its mark; {@link #recover} allows
     * not even that.
     */
    private void checkRestore(Backup backup) {
        String mark = "series/%s/manifests/%010d.damaged".formatted(backup.series(), backup.run());
        tryToRestore(backup)
                .ifPresent(e ->
                        assertThat(
                                        harmed.contains(mark)
                                                || !Collections.disjoint(site.reader.read, harmed))
                                .as("%s: %s", backup.id(), e)
                                .isTrue());
    }

    private Optional<StorageException> tryToRestore(Backup backup) {
        Map<String, byte[]> former = restoredFrom.get(backup.id());
        if (former != null && former.equals(readable(former.keySet()))) {
            return Optional.empty();
        }
        site.reader.read.clear();
        try {
            site.assertRestores(backup);
        } catch (StorageException e) {
            return Optional.of(e);
        }
        restoredFrom.put(backup.id(), readable(site.reader.read));
        return Optional.empty();
    }

    private Map<String, byte[]> readable(Set<String> names) {
        Map<String, byte[]> objects = new HashMap<>();
        names.forEach(name ->
                objects.put(name, store.archived.contains(name) ? null : store.objects.get(name)));
        return objects;
    }

    /**
     * Without faults, each cluster gets a backup, and its verification leaves no damage unmarked.
     */
    private void recover() {
        healStore();
        for (ModelCluster cluster : clusters) {
            log.add("recover cluster " + clusters.indexOf(cluster));
            cluster.slices.put(1L, 1L);
            cluster.backUp();
            cluster.verify();
            site.assertRestores(site.find(cluster.lastId()));
            site.backups().stream()
                    .filter(backup -> !backup.isDamaged())
                    .forEach(site::assertRestores);
            check();
        }
    }
}
