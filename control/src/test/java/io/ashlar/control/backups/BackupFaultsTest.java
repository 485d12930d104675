package io.ashlar.control.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.backup.Backup;
import io.ashlar.backup.Deletion;
import io.ashlar.backup.SalvagingImage;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What is listed as a good backup restores, and what is not is reported, after each single fault.
 */
class BackupFaultsTest {
    private final ModelSite site = new ModelSite(1);
    private final FaultyStore store = site.store;
    private final ModelCluster cluster = ModelCluster.create(site, "nightly", 3);

    private List<String> backUp(ModelCluster which, int count) {
        return Stream.generate(which::backUp).limit(count).toList();
    }

    private String manifest(long run) {
        return "series/%s/manifests/%010d".formatted(cluster.status().series(), run);
    }

    /** As release 0.4 leaves a repository. */
    private void removeClaimsAndIndex() {
        store.names("claim$|^names/").forEach(store.objects::remove);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClusterThatIsPutBackInTimeHarmsNoBackup(boolean isFromRelease) {
        List<String> ids = new ArrayList<>(backUp(cluster, 1));
        ModelCluster older = cluster.copy();
        ids.addAll(backUp(cluster, 2));
        if (isFromRelease) {
            removeClaimsAndIndex();
        }
        ids.addAll(backUp(older, 2));
        assertThat(site.assertAllRestore()).isEqualTo(ids);
        assertThat(older.status().ledger().lostBackups()).isEmpty();
    }

    @Test
    void twoCopiesThatBackUpAtOnceBothGetIntactBackups() {
        backUp(cluster, 1);
        Map<String, byte[]> before = Map.copyOf(store.objects);
        AtomicBoolean hasPaused = new AtomicBoolean(true);
        for (int request = 0; hasPaused.getAndSet(false); request += 7) {
            store.objects.clear();
            store.objects.putAll(before);
            ModelCluster one = cluster.copy();
            ModelCluster other = cluster.copy();
            other.request(next -> next.nextRun(next.nextRun() + site.random.nextInt(2)));
            one.client.pauseAfter(request, () -> hasPaused.set(!other.backUp().isEmpty()));
            String id = one.backUp();
            assertThat(site.assertAllRestore()).contains(id, other.lastId());
        }
    }

    @Test
    void aVerificationMissesEveryBackupOfAnEmptiedRepositoryUntilTheyAreBack() {
        List<String> ids = backUp(cluster, 3);
        Map<String, byte[]> saved = Map.copyOf(store.objects);
        store.names("^series/").forEach(store.objects::remove);
        cluster.verify();
        assertThat(cluster.status().ledger().lostBackups()).containsExactlyElementsOf(ids);
        assertThat(site.assertAllRestore()).containsExactly(cluster.lastId());
        cluster.verify();
        assertThat(cluster.status().ledger().lostBackups()).hasSize(3);
        store.objects.putAll(saved);
        cluster.verify();
        assertThat(cluster.status().ledger().lostBackups()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anArchivedOrDeniedSeriesAffectsNoOther(boolean isDenied) {
        String id = cluster.backUp();
        ModelCluster other = ModelCluster.create(site, "weekly", 1);
        other.backUp();
        String prefix = "series/" + other.status().series();
        if (isDenied) {
            store.deniedPrefix = prefix;
        } else {
            store.archived.addAll(store.names(prefix));
        }
        assertThat(site.assertAllRestore()).containsExactly(id);
        assertThat(site.series()).filteredOn(series -> series.problem() != null).hasSize(1);
        assertThat(site.find("nightly").id()).isEqualTo(id);
        assertThatThrownBy(() -> site.find("weekly"))
                .hasMessageContaining(isDenied ? "denied" : "archived");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aRestoreNeverTakesAnOlderBackupForTheNewest(boolean isFromRelease, boolean isDeleted) {
        List<String> ids = backUp(cluster, 2);
        if (isFromRelease) {
            removeClaimsAndIndex();
        }
        Consumer<String> harm = isDeleted ? store.objects::remove : store::corrupt;
        harm.accept(manifest(2));
        assertThat(site.find("nightly").id()).isEqualTo(ids.get(1));
        site.assertRestores(site.find("nightly"));
        if (!isFromRelease || !isDeleted) { // Otherwise only the cluster knows of it.
            store.names("/pending/").forEach(harm);
            assertThatThrownBy(() -> site.find("nightly"))
                    .hasMessageContainingAll(ids.get(0), ids.get(1));
            site.assertRestores(site.find(ids.get(0)));
        }
    }

    @Test
    void aFailingExtensionOfLocksHidesNoDamage() {
        backUp(cluster, 2);
        store.corrupt(manifest(1));
        store.deniesExtensions = true;

        cluster.request(next -> next.isRequested(true));

        assertThat(cluster.settle()).isFalse();
        assertThat(cluster.status().error()).contains("denied");
        assertThat(cluster.status().damagedRuns()).containsExactly(1L);
    }

    @Test
    void aDamagedManifestIsReportedAndStopsNoPruning() {
        backUp(cluster, 5);
        store.corrupt(manifest(4));
        backUp(cluster, 1);
        assertThat(store.objects.keySet()).doesNotContain(manifest(2));
        assertThat(site.backups())
                .filteredOn(Backup::isDamaged)
                .extracting(Backup::run)
                .containsExactly(4L);
    }

    @Test
    void archivedPacksAreReplacedAndTheirBackupsAreIntactOnceTheyAreBack() {
        backUp(cluster, 1);
        store.archived.addAll(store.names("/packs/"));
        site.assertRestores(site.find(cluster.backUp()));
        assertThat(cluster.status().damagedRuns()).containsExactly(1L);
        store.archived.clear();
        cluster.verify();
        assertThat(site.backups()).hasSize(2).noneMatch(Backup::isDamaged);
    }

    @Test
    void anUnreadableBlockCostsOnlyItsSliceAndIsReportedUntilItIsOverwritten() {
        cluster.slices.put(1L, ModelSnapshot.LOST);
        assertThat(cluster.settle()).isTrue();
        assertThat(cluster.status().ledger().unreadable()).isEqualTo("64 KiB of volume db");
        Backup backup = site.find("nightly");
        assertThat(backup.isDamaged()).isTrue();
        assertThatThrownBy(() -> site.assertRestores(backup)).hasMessageContaining("byte 65536");

        SalvagingImage salvaged = new SalvagingImage(site.image(backup));
        byte[] data = salvaged.read(0, 3 * ModelSnapshot.SLICE);
        assertThat(Arrays.copyOfRange(data, 2 * ModelSnapshot.SLICE, data.length))
                .isEqualTo(ModelSnapshot.slice(cluster.slices.get(2L)));
        assertThat(salvaged.damage())
                .containsExactly(
                        new SalvagingImage.Range(ModelSnapshot.SLICE, ModelSnapshot.SLICE));

        cluster.slices.put(1L, 7L);
        site.assertRestores(site.find(cluster.backUp()));
        assertThat(cluster.status().ledger().unreadable()).isEmpty();
        assertThat(cluster.status().damagedRuns()).containsExactly(1L);
    }

    @Test
    void theRequestsOfARestoreDoNotGrowWithTheRepository() {
        String id = cluster.backUp();
        ToIntFunction<String> requests =
                name -> {
                    int before = site.reader.requests.get();
                    assertThat(site.find(name).id()).isEqualTo(id);
                    return site.reader.requests.get() - before;
                };
        List<Integer> alone = List.of(requests.applyAsInt(id), requests.applyAsInt("nightly"));
        IntStream.range(0, 5).forEach(i -> ModelCluster.create(site, "other" + i, 1).backUp());
        assertThat(List.of(requests.applyAsInt(id), requests.applyAsInt("nightly")))
                .isEqualTo(alone);
        store.names("^names/").forEach(store.objects::remove);
        site.find("nightly");
        assertThat(requests.applyAsInt("nightly")).isEqualTo(alone.getLast());
    }

    @Test
    void aFullRepositoryFreesRetiredBackupsByItself() {
        cluster.setPolicy("nightly", 1);
        for (int i = 0; i < 5; i++) {
            site.millis -= ModelSite.DAY; // They are all retired within the grace period.
            cluster.write(20);
            cluster.backUp();
        }
        store.capacity = store.usedBytes();
        site.assertRestores(site.find(cluster.backUp()));
    }

    @Test
    void failedAttemptsDoNotFillTheRepository() {
        backUp(cluster, 1);
        long used = store.usedBytes();
        store.capacity = used + 2600;
        cluster.slices.replaceAll((_, seed) -> seed + 1);
        cluster.request(next -> next.isRequested(true));
        assertThat(cluster.settle()).isFalse();
        assertThat(store.usedBytes()).isEqualTo(used);
    }

    @Test
    void pruningAndDeletionNeedNoFreeSpaceAndAreNoDamage() {
        List<String> ids = backUp(cluster, 3);
        store.capacity = store.usedBytes();
        assertThat(cluster.cleanup().deleteBackup(ids.get(1), false).freedBytes()).isPositive();
        assertThat(site.assertAllRestore()).containsExactly(ids.get(0), ids.get(2));
        store.capacity = store.usedBytes();
        cluster.setPolicy("nightly", 1);
        assertThat(cluster.cleanup().prune().deleted()).containsExactly(ids.get(0));
        cluster.verify();
        assertThat(cluster.status().damagedRuns()).isEmpty();
        assertThat(site.assertAllRestore()).containsExactly(ids.get(2));
    }

    @Test
    void aVerificationReportsDamageInAFormerSeriesOnce() {
        ModelCluster older = cluster.copy();
        String former = cluster.backUp();
        String pack = store.names("/packs/").getFirst();
        byte[] intact = store.objects.get(pack);
        older.backUp();
        store.corrupt(pack);

        older.verify();
        assertThat(site.find(former).isDamaged()).isTrue();
        assertThat(older.status().ledger().lostBackups()).containsExactly(former);

        ModelCluster forgetful = older.copy();
        forgetful.request(next -> next.ledger(next.ledger().withLost(new TreeSet<>())));
        forgetful.verify();
        assertThat(forgetful.status().ledger().lostBackups()).isEmpty();

        store.objects.put(pack, intact);
        older.verify();
        assertThat(older.status().ledger().lostBackups()).isEmpty();
        assertThat(site.find(former).isDamaged()).isFalse();
    }

    @Test
    void aVerificationContinuesInAFormerSeriesAfterItsCursor() {
        ModelCluster older = cluster.copy();
        cluster.backUp();
        List<String> packs = store.names("/packs/");
        older.backUp();
        String cursor =
                Backup.id(cluster.status().series()) + "/" + packs.getFirst().replaceAll(".*/", "");
        older.request(next -> next.verification(new BackupStatus.Verification(true, cursor, 0)));
        older.client.read.clear();

        assertThat(older.settle()).isTrue();

        assertThat(older.client.read.stream().filter(name -> name.contains("/packs/")))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(packs.subList(1, packs.size()));
    }

    @Test
    void whatIsInUseIsNotDeleted() {
        List<String> ids = backUp(cluster, 2);
        UUID series = cluster.status().series();
        site.repository().series(series).pins().add(1, site.millis);
        assertThatThrownBy(() -> cluster.cleanup().deleteBackup(ids.get(0), false))
                .hasMessageContaining("a restore");
        assertThatThrownBy(() -> cluster.cleanup().deleteBackup(ids.get(1), true))
                .hasMessageContaining("the newest");
        assertThatThrownBy(() -> cluster.cleanup().deleteBackup(Backup.id(series), true))
                .hasMessageContaining("not the id");
        assertThatThrownBy(() -> cluster.cleanup().deleteSeries(Backup.id(series), true))
                .hasMessageContaining("policy nightly");
        cluster.metadata.apply(new BackupCommand.DeleteBackupPolicy("nightly"));
        assertThatThrownBy(() -> cluster.cleanup().deleteSeries(Backup.id(series), false))
                .hasMessageContaining("a restore");
        assertThat(site.assertAllRestore()).isEqualTo(ids);
        assertThat(cluster.cleanup().deleteSeries(Backup.id(series), true).deleted())
                .isEqualTo(ids);
        assertThat(store.objects).containsOnlyKeys(ObjectStore.MARKER);
    }

    @Test
    void credentialsThatMayNotDeleteFailNoBackup() {
        store.deniesDeletion = true;
        List<String> ids = backUp(cluster, 6);
        assertThat(site.assertAllRestore()).isEqualTo(ids.subList(3, 6));
        assertThat(cluster.status().ledger().isDeletionDenied()).isTrue();
        assertThat(site.repository().checkWritable(1)).isEqualTo(Deletion.DENIED);
    }

    @Test
    void aBackupThatLacksASliceIsMarkedEvenIfItsPruningFails() {
        cluster.slices.put(1L, ModelSnapshot.LOST);
        cluster.step();
        store.deniedPrefix = "series/" + cluster.status().series() + "/packs";
        cluster.step();
        assertThat(store.objects.keySet()).contains(manifest(1), manifest(1) + ".damaged");
    }
}
