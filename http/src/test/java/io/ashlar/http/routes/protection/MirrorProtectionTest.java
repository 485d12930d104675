package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.health.MirrorMetrics;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoResult;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A mirror keeps protecting its volumes, or health says that it does not. */
class MirrorProtectionTest extends MirrorPair {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @Test
    void whateverCopiesLessNeedsAConfirmation() {
        mirror("db", "logs");
        north.ok("PUT", SHOP, "{'snapshots': true}");
        north.refuses(
                "PUT",
                SHOP,
                "{'volumes': ['db'], 'rpoSeconds': 600, 'snapshots': false}",
                "this would stop the copying of logs by mirror shop, and update the copies of mirror shop every 10min instead of every 1min, and stop the copying of snapshots by mirror shop");
        String all = "this would stop the copying of db, logs by mirror shop";
        north.refuses("DELETE", "mirror-peers/south?force=true", "", all);
        for (MirrorSide side : List.of(north, south)) {
            side.refuses("PUT", SHOP, "{'paused': true}", all);
            side.refuses("DELETE", SHOP + "?force=true", "", all);
        }
        failOver(north);
        assertThat(isVisible(north, "db")).isFalse();
    }

    @Test
    void theCopyOfAVolumeThatWasTakenOutLosesItsMappings() {
        mirror("db", "logs");
        south.ok("POST", "hosts", "{'name': 'iqn.2026-11.test:a'}");
        south.ok("PUT", "hosts/iqn.2026-11.test:a/volumes/logs", "{}");
        north.ok("PUT", SHOP + "?reduceProtection=true", "{'volumes': ['db']}");
        settle();
        sync(north);
        assertThat(isVisible(south, "logs")).isFalse();
        assertThat(south.health("MIRROR_INCOMPLETE")).singleElement().asString().contains("logs");

        south.ok("PUT", "volumes/logs/any-host", "{}");
        assertThat(isVisible(south, "logs")).isTrue();
        assertThat(south.health("MIRROR")).isEmpty();
    }

    private void loseCacheInAForcedFailover() {
        mirror("db");
        create("cache");
        north.ok("PUT", "volumes/cache/any-host", "{}");
        north.ok("PUT", SHOP, "{'volumes': ['db', 'cache']}");
        south.ok("POST", SHOP + "/promote?force=true", "");
        settle();
        north.ok("POST", SHOP + "/resync", "");
        settle();
    }

    @Test
    void aVolumeWithoutACompleteCopyIsMirroredAgainAfterTheFailback() {
        loseCacheInAForcedFailover();
        List<String> reported = south.health("MIRROR_INCOMPLETE");
        failOver(south);
        assertThat(north.status().path("volumes").toString()).contains("cache");
        assertThat(key(south, "cache")).isEqualTo(key(north, "cache"));
        assertThat(isVisible(north, "cache")).isTrue();
        assertThat(reported).singleElement().asString().contains("cache");
        assertThat(north.health("MIRROR")).isEmpty();
    }

    @Test
    void suchAVolumeCanBeTakenOutOnTheDestination() {
        loseCacheInAForcedFailover();
        assertThat(north.health("MIRROR_INCOMPLETE")).singleElement().asString().contains("cache");
        assertThat(isVisible(north, "cache")).isFalse();
        north.refuses("PUT", SHOP, "{'volumes': ['cache']}", "role is destination");
        north.ok("PUT", SHOP, "{'volumes': ['db']}");
        assertThat(isVisible(north, "cache")).isTrue();
        assertThat(north.health("MIRROR")).isEmpty();
    }

    private static void addRepository(MirrorSide side) {
        side.metadata.apply(
                new BackupCommand.SetBackupRepository(
                        new BackupRepository(
                                "nas",
                                "/nas",
                                "",
                                "",
                                "",
                                "",
                                ApiFixture.KEYS.keys().seal("", new byte[1]),
                                BackupRepository.Options.NONE),
                        Optional.empty()));
    }

    private static void protect(MirrorSide side) {
        addRepository(side);
        side.ok(
                "PUT",
                "backup-policies/daily",
                "{'repository': 'nas', 'volumes': ['db'], 'everySeconds': 86400}");
        side.ok(
                "PUT",
                "schedules/hourly",
                "{'volumes': ['logs'], 'everySeconds': 3600, 'keep': 3}");
    }

    @Test
    void backupsAndSchedulesThatAFailoverHasStoppedAreReported() {
        protect(north);
        mirror("db", "logs");
        assertThat(north.health("MIRROR")).isEmpty();
        assertThat(south.health("MIRROR")).isEmpty();

        south.ok("POST", SHOP + "/promote?force=true", "");
        assertThat(south.health("MIRROR_NO_BACKUP"))
                .singleElement()
                .asString()
                .contains("db")
                .doesNotContain("logs");
        assertThat(south.health("SCHEDULE_SKIPS_VOLUME"))
                .singleElement()
                .asString()
                .contains("logs");
        north.ok("POST", SHOP + "/resync", "");
        settle();
        assertThat(north.health("MIRROR_NO_BACKUP")).hasSize(1);

        protect(south);
        settle();
        assertThat(
                        south.metadata
                                .state()
                                .backups()
                                .policies()
                                .get("daily")
                                .availableVolumes(south.metadata.state()))
                .containsExactly(south.volume("db").id());
        for (MirrorSide side : List.of(north, south)) {
            assertThat(side.health("MIRROR")).isEmpty();
            assertThat(side.health("SCHEDULE_SKIPS_VOLUME")).isEmpty();
        }
    }

    private void failAVerification() {
        mirror("db");
        north.isChanged = true;
        south.ok("POST", SHOP + "/verify", "");
        settle();
        assertThat(south.health("MIRROR_MISMATCH")).hasSize(1);
    }

    @Test
    void aMismatchOutlastsAForcedPromotionUntilItIsAccepted() {
        failAVerification();
        assertThat(south.ok("POST", SHOP + "/promote?force=true", "").path("mismatch").asString(""))
                .contains("db");
        settle();
        assertThat(north.health("MIRROR_INCOMPLETE"))
                .singleElement()
                .asString()
                .contains("verification");
        north.ok("POST", SHOP + "/resync", "");
        settle();
        assertThat(south.health("MIRROR_MISMATCH")).hasSize(1);

        south.ok("POST", SHOP + "/accept", "");
        settle();
        assertThat(south.health("MIRROR")).isEmpty();
        assertThat(north.health("MIRROR")).isEmpty();
    }

    @Test
    void aMismatchOutlastsAResyncUntilTheNewCopyIsComplete() {
        failAVerification();
        south.ok("POST", SHOP + "/resync", "");
        assertThat(south.health("MIRROR_MISMATCH")).hasSize(1);
        south.refuses("POST", SHOP + "/accept", "", "role is destination");
        settle();
        assertThat(south.health("MIRROR")).isEmpty();
    }

    @Test
    void aTransferThatCannotFinishGivesWayToNewerPoints() {
        mirror("db");
        north.isChanged = true;
        south.writeResult = () -> new IoResult.Failed(IoError.OUT_OF_SPACE);
        Set<UUID> tried = new HashSet<>();
        for (int minute = 0; minute < 2 * Limits.MIRROR_POINTS_MAX + 4; minute++) {
            pass(MINUTE);
            tried.add(south.mirror().transfer().orElseThrow().point());
            assertThat(north.mirror().points()).hasSizeLessThan(5);
            assertThat(minute < 2 || !south.health("MIRROR_FAILED").isEmpty()).isTrue();
        }
        assertThat(tried).hasSizeGreaterThan(Limits.MIRROR_POINTS_MAX);

        north.isChanged = false; // the hosts have discarded what did not fit
        pass(MINUTE);
        assertThat(north.status().path("pendingPoints")).isEmpty();
        assertThat(south.health("MIRROR_FAILED")).isEmpty();
    }

    @Test
    void theLagExistsBeforeTheFirstPoint() {
        north.ok("PUT", SHOP, "{'volumes': ['db'], 'paused': true}");
        settle();
        for (MirrorSide side : List.of(north, south)) {
            assertThat(
                            MirrorMetrics.of(
                                    side.metadata.state().mirrors(),
                                    System.currentTimeMillis() + 3_600_500))
                    .containsPattern("ashlar_mirror_lag_seconds\\{mirror=\"shop\"} 36..\n");
        }
    }

    @Test
    void aPoolForAnExistingMirrorWorksOrIsRefused() {
        south.ok("POST", "pools", "{'name': 'hdd', 'placementGroups': 8}");
        north.ok("PUT", SHOP, "{'volumes': ['db']}");
        north.refuses("PUT", SHOP, "{'pool': 'hdd'}", "pool default");
        settle();
        north.refuses("PUT", SHOP, "{'pool': 'hdd', 'rpoSeconds': 99}", "pool default");
        assertThat(north.ok("PUT", SHOP, "{'pool': 'default'}").path("rpoSeconds").asInt())
                .isEqualTo(60);
        south.refuses("PUT", SHOP, "{'pool': 'hdd'}", "volume move-pool");

        ControlState state = south.metadata.state();
        int hdd = state.poolNamed("hdd").orElseThrow().id();
        south.metadata.replaceState(
                state.withVolume(south.volume("db").movedTo(hdd, 0, 1, state.index())));
        south.ok("PUT", SHOP, "{'pool': 'hdd'}");
        north.ok("PUT", SHOP, "{'pool': 'hdd', 'volumes': ['db', 'logs']}");
        settle();
        assertThat(south.volume("logs").pool()).isEqualTo(hdd);
    }

    @Test
    void noErrorEndsTheWorker() {
        mirror("db");
        north.isChanged = true;
        south.beforeBarrier =
                () -> {
                    throw new StackOverflowError();
                };
        pass(MINUTE);
        pass(MINUTE);
        assertThat(south.health("MIRROR_FAILED"))
                .singleElement()
                .asString()
                .contains("StackOverflowError");

        south.beforeBarrier = () -> {};
        south.writeResult =
                () -> {
                    throw new UnsatisfiedLinkError("failed to map segment");
                };
        settle();
        pass(MINUTE);
        assertThat(north.health("MIRROR_FAILED"))
                .singleElement()
                .asString()
                .contains("failed to map segment");

        south.writeResult = () -> IoResult.DONE;
        pass(MINUTE);
        assertThat(south.health("MIRROR_FAILED")).isEmpty();
    }

    @Test
    void aRequestedPointThatWasSupersededIsStillPending() {
        mirror("db");
        north.isChanged = true;
        south.writeResult = () -> new IoResult.Failed(IoError.OUT_OF_SPACE);
        String point = north.ok("POST", SHOP + "/sync", "").at("/pendingPoints/0").asString();
        for (int minute = 0; minute < 4; minute++) {
            pass(MINUTE);
        }
        assertThat(north.mirror().point(UUID.fromString(point))).isEmpty();
        assertThat(north.status().path("pendingPoints").toString()).contains(point);
    }

    @Test
    void aPolicyThatSelectsByLabelContinuesAfterAFailover() {
        north.ok("PATCH", "volumes/db/labels", "{'labels': {'backup': 'daily'}}");
        for (MirrorSide side : List.of(north, south)) {
            addRepository(side);
            side.ok(
                    "PUT",
                    "backup-policies/daily",
                    "{'repository': 'nas', 'labels': ['backup=daily'], 'everySeconds': 86400}");
        }
        mirror("db", "logs");
        failOver(north);
        ControlState state = south.metadata.state();
        assertThat(state.backups().policies().get("daily").availableVolumes(state))
                .containsExactly(south.volume("db").id());
        assertThat(north.health("MIRROR")).isEmpty();
        assertThat(south.health("MIRROR")).isEmpty();
    }

    @Test
    void aSnapshotQuotaBlocksNoStepOfAMirror() {
        for (MirrorSide side : List.of(north, south)) {
            side.ok("POST", "projects", "{'name': 'acme', 'quotas': {'snapshots': 0}}");
        }
        create("acme:db");
        mirror("acme:db");
        assertThat(south.status().path("state").asString()).isEqualTo("ok");
        String kept = north.volume("acme:db").layers().snapshots().lastEntry().getValue().name();
        north.ok("PATCH", "volumes/acme:db/snapshots/" + kept, "{'isProtected': true}");
        south.ok("POST", SHOP + "/promote?force=true", "");
        north.ok("POST", SHOP + "/resync", "");
        for (int point = 0; point < 4; point++) {
            sync(south);
            assertThat(south.status().path("pendingPoints")).isEmpty();
        }
        failOver(south);
        assertThat(north.status().path("role").asString()).isEqualTo("source");
    }
}
