package io.ashlar.http.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.http.routes.ProjectFixture;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.HealthMute;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an administrator's token cannot do to locked data. */
class LocksApiTest extends ProjectFixture {
    private static final String SNAPSHOT = "/v1/volumes/db/snapshots/kept";
    private static final String SCHEDULE = "{'volumes':['db'],'everySeconds':3600,'keep':%d}";

    private String admin;

    @BeforeEach
    void lockASnapshot() throws Exception {
        admin = token("thief", "admin", null);
        volume(admin, "db");
        snapshot(admin, "db", "kept");
        ok(admin, "PUT", SNAPSHOT + "/lock", "{'seconds':600}");
    }

    private void refused(String code, String method, String path, String body) throws Exception {
        assertRefused(call(admin, method, path, body), 409, "\"" + code + "\"");
    }

    private void passMinutes(int minutes) {
        for (int i = 0; i < minutes; i++) {
            fixture.metadata.apply(
                    new LockCommand.AdvanceLockClock(
                            fixture.metadata.state().locks().clockMillis(), 60_000));
        }
    }

    @Test
    void noSideDoorIsOpenUntilTheLockEnds() throws Exception {
        for (String path :
                List.of(
                        SNAPSHOT,
                        SNAPSHOT + "?defer=true",
                        "/v1/volumes/db",
                        "/v1/volumes/db?now=true",
                        "/v1/volumes/db?defer=true")) {
            assertThat(call(admin, "DELETE", path, "").statusCode()).as(path).isEqualTo(409);
        }
        refused("locked", "DELETE", SNAPSHOT, "");
        refused("locked", "PATCH", SNAPSHOT, "{'name':'other'}");
        refused("locked", "PUT", SNAPSHOT + "/lock", "{'seconds':1}");
        refused("locked", "PUT", "/v1/pools/default/settings", "{'replicas':2,'force':true}");
        refused("locked", "POST", "/v1/join-tokens", "{}");
        assertRefused(
                call(admin, "PUT", SNAPSHOT + "/lock", "{'until':'2999-01-01T00:00:00Z'}"),
                400,
                "90 days");

        passMinutes(10);
        refused("locked", "DELETE", SNAPSHOT, "");
        passMinutes(1);
        ok(admin, "DELETE", SNAPSHOT, "");
    }

    @Test
    void aVolumeThatJoinsAScheduleByItsLabelDoesNotCancelADelayedChange() throws Exception {
        ok(admin, "PUT", "/v1/schedules/gold", "{'labels':['tier'],'everySeconds':3600,'keep':2}");
        ok(admin, "PATCH", "/v1/locks", "{'delaySeconds':600}");
        call(admin, "DELETE", "/v1/schedules/gold?reduceProtection=true", "");
        assertThat(fixture.metadata.state().locks().pending()).hasSize(1);

        ok(admin, "POST", "/v1/volumes", "{'name':'new','size':'4MiB','labels':{'tier':'gold'}}");

        assertThat(fixture.metadata.state().locks().pending()).hasSize(1);
    }

    @Test
    void aProjectCannotTakeAVolumeOutOfAnAdministratorsSchedule() throws Exception {
        String tenant = project("tenant", "{}");
        ok(
                admin,
                "PUT",
                "/v1/schedules/tenant:gold",
                "{'labels':['tier'],'everySeconds':3600,'keep':2}");
        ok(tenant, "POST", "/v1/volumes", "{'name':'new','size':'4MiB','labels':{'tier':'gold'}}");

        assertRefused(
                call(
                        tenant,
                        "PATCH",
                        "/v1/volumes/new/labels?reduceProtection=true",
                        "{'labels':{'tier':null}}"),
                403,
                "selects this volume");
    }

    @Test
    void onlyRootRaisesTheLongestLock() throws Exception {
        assertRefused(
                call(admin, "PATCH", "/v1/locks", "{'lockSecondsMax':315360000}"), 403, "--local");
        ok(admin, "PATCH", "/v1/locks", "{'lockSecondsMax':86400}");
        ok(ROOT, "PATCH", "/v1/locks", "{'lockSecondsMax':315360000}");
    }

    @Test
    void theClusterLockKeepsALateScheduleVisible() throws Exception {
        fixture.metadata.apply(
                new SnapshotCommand.SetSchedule(
                        new SnapshotSchedule(
                                "hourly",
                                new TreeSet<>(Set.of(new VolumeId(1))),
                                3600,
                                0,
                                24,
                                0,
                                3600)));
        ok(admin, "PUT", "/v1/health/mutes/SCHEDULE_LATE", "{'seconds':3600}");
        assertThat(ok(admin, "GET", "/v1/status", "").path("warnings").toString())
                .doesNotContain("are late");
        assertThat(ok(admin, "GET", "/v1/health", "").path("unmutable").toString())
                .contains("CHANGE_DELAYED", "LOCK_RELEASE_REQUESTED")
                .doesNotContain("SCHEDULE_LATE");
        ok(admin, "PATCH", "/v1/locks", "{'delaySeconds':60}");
        assertThat(ok(admin, "GET", "/v1/status", "").path("warnings").toString())
                .contains("are late");
        assertThat(ok(admin, "GET", "/v1/health", "").path("unmutable").toString())
                .contains("SCHEDULE_LATE");
        assertRefused(
                call(admin, "PUT", "/v1/health/mutes/schedule-late", "{'seconds':60}"),
                409,
                "SCHEDULE_LATE cannot be muted");
        ok(admin, "DELETE", "/v1/health/mutes/SCHEDULE_LATE", "");
    }

    @Test
    void aProjectHasQuotasForSnapshotSpaceAndLockTime() throws Exception {
        String tenant = project("web", "{}");
        long bytes = volume(tenant, "db").path("bytes").asLong();
        ok(
                admin,
                "PUT",
                "/v1/projects/web/quotas",
                "{'snapshotBytes':%d,'lockSeconds':7200}".formatted(5 * bytes));
        for (int i = 0; i < 5; i++) {
            snapshot(tenant, "db", "s" + i);
        }
        assertThat(ok(tenant, "GET", "/v1/projects/web", "").at("/used/snapshotBytes").asLong())
                .isEqualTo(5 * bytes);
        assertRefused(
                call(tenant, "POST", "/v1/snapshots", "{'volumes':['db'],'name':'more'}"),
                409,
                "bytes of snapshots");
        String lock = "/v1/volumes/db/snapshots/s0/lock";
        assertRefused(call(tenant, "PUT", lock, "{'seconds':7201}"), 409, "quota_exceeded");
        ok(tenant, "PUT", lock, "{'seconds':7200}");
        String schedule = "{'volumes':['db'],'everySeconds':3600,'keep':%d,'lockSeconds':%d}";
        assertRefused(
                call(tenant, "PUT", "/v1/schedules/h", schedule.formatted(1, 7260)),
                409,
                "quota_exceeded");
        assertRefused(
                call(tenant, "PUT", "/v1/schedules/h", schedule.formatted(24, 7200)),
                409,
                "quota_exceeded");
        ok(tenant, "PUT", "/v1/schedules/h", schedule.formatted(1, 7200));
    }

    @Test
    void aClockThatJumpsEndsNoLock() throws Exception {
        fixture.metadata.apply(
                new LockCommand.AdvanceLockClock(0, Duration.ofDays(3650).toMillis()));
        refused("locked", "DELETE", SNAPSHOT, "");
    }

    @Test
    void onlyRootOnAMajorityReleases() throws Exception {
        assertRefused(
                call(admin, "POST", "/v1/locks/release", "{'all':true}"), 403, "no API token");
        for (int i = 0; i < 2; i++) {
            assertThat(
                            ok(ROOT, "POST", "/v1/locks/release", "{'volume':'db'}")
                                    .path("missingVotes")
                                    .asInt())
                    .isOne();
        }
        refused("locked", "DELETE", SNAPSHOT, "");
        fixture.metadata.apply(
                new LockCommand.VoteRelease(new NodeId(2), Optional.of(new VolumeId(1)), 0));
        ok(admin, "DELETE", SNAPSHOT, "");
    }

    @Test
    void aWeakerScheduleWaitsAndCannotBeHidden() throws Exception {
        ok(admin, "PUT", "/v1/schedules/hourly", SCHEDULE.formatted(24));
        ok(admin, "PATCH", "/v1/locks", "{'delaySeconds':120}");
        ok(admin, "PUT", "/v1/schedules/hourly", SCHEDULE.formatted(48));
        ok(
                admin,
                "PUT",
                "/v1/schedules/hourly?dryRun=true&reduceProtection=true",
                SCHEDULE.formatted(1));
        assertThat(ok(admin, "GET", "/v1/locks", "").path("changes")).isEmpty();
        for (int i = 0; i < 3; i++) {
            assertRefused(
                    call(
                            admin,
                            "PUT",
                            "/v1/schedules/hourly?reduceProtection=true",
                            SCHEDULE.formatted(1),
                            "Idempotency-Key",
                            "k"),
                    409,
                    "\"delayed\"");
        }
        assertThat(ok(admin, "GET", "/v1/locks", "").path("changes")).hasSize(1);
        assertThat(ok(admin, "GET", "/v1/audit", "").toString())
                .contains("delayed by the cluster lock");
        assertRefused(
                call(admin, "PUT", "/v1/health/mutes/CHANGE_DELAYED", "{'seconds':3600}"),
                409,
                "CHANGE_DELAYED cannot be muted");
        fixture.metadata.apply(
                new HealthCommand.MuteHealth(
                        new HealthMute("CHANGE_DELAYED", "", Long.MAX_VALUE), 0));
        assertThat(ok(admin, "GET", "/v1/status", "").path("warnings").toString())
                .contains("schedule hourly (keep from 48 to 1) takes effect");

        passMinutes(2);
        assertThat(keep(admin)).isEqualTo(48);
        passMinutes(1);
        assertThat(keep(admin)).isOne();
    }

    @Test
    void repeatingASchedulesRequestSkipsNoSnapshot() throws Exception {
        fixture.metadata.apply(
                new SnapshotCommand.SetSchedule(
                        new SnapshotSchedule(
                                "hourly", new TreeSet<>(Set.of(new VolumeId(1))), 3600, 0, 24, 0)));
        assertThat(
                        ok(admin, "PUT", "/v1/schedules/hourly", SCHEDULE.formatted(24))
                                .path("done")
                                .asString())
                .startsWith("1970");
    }

    /** It is not delayed, so it could otherwise be repeated before each run. */
    @Test
    void aShorterPeriodPostponesNoLockedSnapshot() throws Exception {
        fixture.metadata.apply(
                new SnapshotCommand.SetSchedule(
                        new SnapshotSchedule(
                                "hourly",
                                new TreeSet<>(Set.of(new VolumeId(1))),
                                3600,
                                0,
                                24,
                                0,
                                3600)));
        ok(admin, "PATCH", "/v1/locks", "{'delaySeconds':60}");
        String shorter = "{'volumes':['db'],'everySeconds':3540,'keep':25}";
        assertThat(ok(admin, "PUT", "/v1/schedules/hourly", shorter).path("done").asString())
                .startsWith("1970");
    }

    @Test
    void theStepsAfterAnAttackRecoverAVolumeWhoseMoveIsPaused() throws Exception {
        ok(admin, "POST", "/v1/pools", "{'name':'spare','replicas':3}");
        long job =
                ok(admin, "POST", "/v1/jobs", "{'kind':'MOVE_POOL','volume':'db','pool':'spare'}")
                        .path("id")
                        .asLong();
        ok(admin, "POST", "/v1/jobs/" + job + "/pause", "");
        for (int node = 1; node <= 3; node++) {
            ok(admin, "PUT", "/v1/nodes/" + node + "/state", "{'state':'CORDONED'}");
        }
        String manual = Files.readString(Path.of("../docs/security.md"));
        for (String line :
                manual.split("## After an attack\n", -1)[1]
                        .split("\n## ", -1)[0]
                        .lines()
                        .toList()) {
            if (line.startsWith("    ashlar job cancel ")) {
                ok(ROOT, "POST", "/v1/jobs/" + job + "/cancel", "");
            } else if (line.startsWith("    ashlar node uncordon ")) {
                ok(ROOT, "PUT", "/v1/nodes/2/state", "{'state':'ACTIVE'}");
            } else if (line.startsWith("    ashlar volume clone ")) {
                ok(ROOT, "POST", SNAPSHOT + "/clone", "{'name':'recovered'}");
            }
        }
        ok(ROOT, "GET", "/v1/volumes/recovered", "");
    }

    private int keep(String token) throws Exception {
        return ok(token, "GET", "/v1/schedules", "").at("/0/keep").asInt();
    }

    @Test
    void aProjectsChangeWaitsToo() throws Exception {
        String tenant = project("web", "{}");
        volume(tenant, "db");
        ok(tenant, "PUT", "/v1/schedules/hourly", SCHEDULE.formatted(24));
        ok(admin, "PATCH", "/v1/locks", "{'delaySeconds':60}");
        assertRefused(
                call(
                        tenant,
                        "PUT",
                        "/v1/schedules/hourly?reduceProtection=true",
                        SCHEDULE.formatted(2)),
                409,
                "\"delayed\"");
        passMinutes(2);
        assertThat(keep(tenant)).isEqualTo(2);
    }

    @Test
    void aCancelledChangeNeverApplies() throws Exception {
        ok(admin, "PATCH", "/v1/locks", "{'delaySeconds':60}");
        refused("delayed", "PATCH", "/v1/locks", "{'delaySeconds':0}");
        ok(
                admin,
                "DELETE",
                "/v1/locks/changes/"
                        + ok(admin, "GET", "/v1/locks", "").at("/changes/0/id").asLong(),
                "");
        passMinutes(3);
        assertThat(ok(admin, "GET", "/v1/locks", "").path("delaySeconds").asInt()).isEqualTo(60);
    }

    @Test
    void aDeletedVolumeStaysInTheTrash() throws Exception {
        ok(admin, "PATCH", "/v1/locks", "{'delaySeconds':60,'trashSecondsMin':120}");
        volume(admin, "logs");
        refused("locked", "DELETE", "/v1/volumes/logs?now=true", "");
        refused("locked", "PATCH", "/v1/settings", "{'trashSeconds':0}");
        ok(admin, "DELETE", "/v1/volumes/logs?defer=true", "");
        passMinutes(2);
        refused("locked", "DELETE", "/v1/trash/logs", "");
        passMinutes(1);
        ok(admin, "DELETE", "/v1/trash/logs", "");
    }
}
