package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Quotas, names and membership of projects. {@link ProjectIsolationTest} covers what tokens see.
 */
class ProjectsApiTest extends ProjectFixture {

    private void setQuotas(String quotas) throws Exception {
        ok(ROOT, "PUT", "/v1/projects/acme/quotas", quotas);
    }

    private List<String> names(String token, String path) throws Exception {
        return ok(token, "GET", path, "")
                .valueStream()
                .map(each -> each.path("name").asString())
                .toList();
    }

    @Test
    void aProjectAmendsOnlyItsOwnSchedulesAndIsToldOnlyItsOwnNames(@TempDir Path repository)
            throws Exception {
        String token = project("acme", "{}");
        volume(token, "a");
        volume(token, "b");
        String create = "{'addVolumes':['%s'],'everySeconds':3600,'keep':2}";
        ok(token, "PUT", "/v1/schedules/own", create.formatted("a"));
        String swap = "{'addVolumes':['b'],'removeVolumes':['a']}";
        assertRefused(
                call(token, "PUT", "/v1/schedules/own", swap),
                409,
                "snapshots of a by schedule own\"");
        assertThat(
                        ok(token, "PUT", "/v1/schedules/own?reduceProtection=true", swap)
                                .path("volumes"))
                .hasToString("[\"b\"]");

        ok(ROOT, "PUT", "/v1/schedules/acme:admin", create.formatted("acme:a"));
        assertRefused(
                call(token, "PUT", "/v1/schedules/admin?reduceProtection=true", swap),
                403,
                "an administrator has set");

        String key = "ashlar-backup-key-1:" + "ab".repeat(32);
        ok(
                ROOT,
                "PUT",
                "/v1/backup-repositories/nas",
                "{'url':'%s','keySecret':'%s'}".formatted(repository, key));
        ok(ROOT, "PUT", "/v1/backup-policies/hidden", "{'repository':'nas','labels':['tier']}");
        ok(token, "PATCH", "/v1/volumes/a/labels", "{'labels':{'tier':'1'}}");
        assertRefused(
                call(token, "PATCH", "/v1/volumes/a/labels", "{'labels':{'tier':null}}"),
                409,
                "stop the backups of a by a backup policy");
    }

    /** The project has 1 MiB in one volume with two snapshots, the older of 2 MiB, and one host. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {'volumes':1}     | POST  | /v1/volumes | {'name':'x','size':'4KiB'}
                    {'bytes':1048576} | POST  | /v1/volumes | {'name':'x','size':'4KiB'}
                    {'bytes':1048576} | PATCH | /v1/volumes/db | {'size':'3MiB'}
                    {'volumes':1}     | POST  | /v1/volumes/db/snapshots/large/clone | {'name':'x'}
                    {'bytes':2097152} | POST  | /v1/volumes/db/snapshots/large/clone | {'name':'x'}
                    {'snapshots':2}   | POST  | /v1/volumes/db/snapshots/small/rollback | {}
                    {'snapshots':2}   | POST  | /v1/snapshots | {'volumes':['db'],'name':'x'}
                    {'volumes':1}     | POST  | /v1/trash/old/restore | {}
                    {'bytes':1048576} | POST  | /v1/volumes/x/import | {'stream':'6ba7b810-9dad-41d1-80b4-00c04fd430c8','bytes':4096}
                    {'hosts':1}       | POST  | /v1/hosts | {'name':'x'}
                    """)
    void everyWayToGrowStopsAtTheQuota(String quotas, String method, String path, String body)
            throws Exception {
        String token = project("acme", "{}");
        ok(token, "POST", "/v1/volumes", "{'name':'db','size':'2MiB'}");
        snapshot(token, "db", "large");
        VolumeRecord db = fixture.metadata.state().volumeNamed("acme:db").orElseThrow();
        fixture.metadata.apply(
                new VolumeCommand.ShrinkVolume(
                        db.id(), db.accessEpoch(), db.bytes(), 1 << 20, "", 0));
        snapshot(token, "db", "small");
        volume(token, "old");
        ok(token, "DELETE", "/v1/volumes/old", "");
        ok(token, "POST", "/v1/hosts", "{'name':'h'}");
        setQuotas(quotas);
        var volumes = fixture.metadata.state().volumes();

        assertRefused(call(token, method, path + "?dryRun=true", body), 409, "quota_exceeded");
        assertRefused(call(token, method, path, body), 409, "quota_exceeded");
        assertThat(fixture.metadata.state().volumes()).isEqualTo(volumes);
        setQuotas("{}");
        ok(token, method, path, body);
    }

    @Test
    void quotasAlsoBindAdminsAndSchedules() throws Exception {
        String token = project("acme", "{'volumes':1,'snapshots':0,'hosts':0}");
        VolumeId db = new VolumeId(volume(token, "db").path("id").asLong());
        volume(ROOT, "plain");
        ok(ROOT, "POST", "/v1/hosts", "{'name':'h'}");
        assertRefused(
                call(ROOT, "POST", "/v1/volumes", "{'name':'acme:x','size':'1MiB'}"),
                409,
                "quota_exceeded");
        assertRefused(
                call(ROOT, "PUT", "/v1/volumes/plain/name", "{'name':'acme:x'}"),
                409,
                "quota_exceeded");
        assertRefused(call(ROOT, "PUT", "/v1/projects/acme/hosts/h", ""), 409, "quota_exceeded");

        ok(token, "PUT", "/v1/schedules/hourly", "{'volumes':['db'],'everySeconds':3600,'keep':1}");
        SnapshotSchedule schedule = fixture.metadata.state().schedules().get("acme:hourly");
        Command take =
                SnapshotCommand.TakeSnapshots.at(
                        new TreeMap<>(Map.of(db, 1L)), schedule.snapshotName(0), 0);
        assertThat(
                        ControlStateMachine.apply(fixture.metadata.state(), Long.MAX_VALUE, take)
                                .outcome()
                                .toString())
                .contains("QUOTA");
        setQuotas("{}");
        fixture.metadata.apply(take);
        assertThat(schedule.taken(fixture.metadata.state().volumes().get(db)))
                .extracting(SnapshotRecord::name)
                .containsExactly("hourly-19700101-0000");
        assertRefused(
                call(
                        ROOT,
                        "PUT",
                        "/v1/schedules/all",
                        "{'volumes':['plain','acme:db'],'everySeconds':60,'keep':1}"),
                400,
                "same project");
    }

    @Test
    void aProjectAboveItsQuotaCanShrinkAndTheTrashIsBounded() throws Exception {
        String token = project("acme", "{}");
        volume(token, "a");
        volume(token, "b");
        setQuotas("{'volumes':1}");
        ok(token, "PATCH", "/v1/volumes/a", "{'size':'2MiB'}");
        ok(token, "DELETE", "/v1/volumes/a", "");
        ok(token, "DELETE", "/v1/volumes/b", "");
        assertRefused(
                call(token, "POST", "/v1/volumes", "{'name':'c','size':'1MiB'}"), 409, "purge");
        ok(token, "DELETE", "/v1/trash/a", "");
        volume(token, "c");
        assertThat(send(token, "GET", "/metrics", null).body())
                .contains(
                        "ashlar_project_used{project=\"acme\",resource=\"volumes\"} 1",
                        "ashlar_project_quota{project=\"acme\",resource=\"volumes\"} 1");
    }

    @Test
    void namesAndIdempotencyKeysAreLocalToAProject() throws Exception {
        List<String> tokens = List.of(project("acme", "{}"), project("beta", "{}"), ROOT);
        for (String token : tokens) {
            String body = "{'name':'db','size':'1MiB'}";
            JsonNode first = json(call(token, "POST", "/v1/volumes", body, "Idempotency-Key", "k"));
            assertThat(json(call(token, "POST", "/v1/volumes", body, "Idempotency-Key", "k")))
                    .isEqualTo(first);
        }
        assertThat(names(ROOT, "/v1/volumes")).containsExactly("acme:db", "beta:db", "db");
        assertThat(names(tokens.getFirst(), "/v1/volumes")).containsExactly("db");
        assertRefused(
                call(ROOT, "POST", "/v1/volumes", "{'name':'absent:db','size':'1MiB'}"),
                400,
                "not allowed");
    }

    @Test
    void initiatorNamesAndLunsOfOthersAreRefusedWithoutNamingTheirOwner() throws Exception {
        String acme = project("acme", "{}");
        String beta = project("beta", "{}");
        ok(beta, "POST", "/v1/hosts", "{'name':'theirs'}");
        ok(beta, "PUT", "/v1/hosts/theirs/nqns/nqn.2026-01.x", "");
        ok(ROOT, "POST", "/v1/volumes", "{'name':'boot','size':'1MiB','anyHost':true}");
        ok(acme, "POST", "/v1/hosts", "{'name':'h'}");
        volume(acme, "db");
        for (var response :
                List.of(
                        call(acme, "POST", "/v1/hosts", "{'name':'theirs'}"),
                        call(acme, "POST", "/v1/hosts", "{'name':'nqn.2026-01.x'}"),
                        call(acme, "PUT", "/v1/hosts/h/nqns/nqn.2026-01.x", ""),
                        call(acme, "PUT", "/v1/hosts/h/volumes/db", "{'lun':0}"))) {
            assertRefused(response, 409, "outside the project");
            assertThat(response.body()).doesNotContain("beta", "theirs", "boot");
        }
        assertThat(ok(acme, "PUT", "/v1/hosts/h/volumes/db", "{}").path("lun").asInt())
                .isEqualTo(1);
    }

    @Test
    void aProjectCannotAffectTheCluster() throws Exception {
        String token = project("acme", "{}");
        assertRefused(
                call(token, "POST", "/v1/volumes", "{'name':'db','size':'1MiB','anyHost':true}"),
                403,
                "forbidden");
        for (String kind : List.of("REBALANCE", "SCRUB")) {
            assertRefused(
                    call(token, "POST", "/v1/jobs", "{'kind':'" + kind + "'}"), 403, "forbidden");
        }
        assertRefused(
                call(ROOT, "POST", "/v1/tokens", "{'name':'a','role':'admin','project':'acme'}"),
                400,
                "cannot be an admin");
        String viewer =
                ok(ROOT, "POST", "/v1/tokens", "{'name':'v','role':'viewer','project':'acme'}")
                        .path("secret")
                        .asString();
        assertRefused(
                call(viewer, "POST", "/v1/hosts", "{'name':'h'}"), 403, "needs the role operator");
        assertThat(ok(viewer, "GET", "/v1/identity", "").path("project").asString())
                .isEqualTo("acme");
    }

    @Test
    void aRestoreDoesNotMapToAHostThatAnotherProjectHasRegisteredSince() throws Exception {
        String acme = project("acme", "{}");
        String beta = project("beta", "{}");
        volume(acme, "db");
        ok(acme, "POST", "/v1/hosts", "{'name':'h'}");
        ok(acme, "PUT", "/v1/hosts/h/volumes/db", "{}");
        ok(acme, "DELETE", "/v1/volumes/db", "");
        ok(acme, "DELETE", "/v1/hosts/h", "");
        ok(beta, "POST", "/v1/hosts", "{'name':'h'}");
        ok(acme, "POST", "/v1/trash/db/restore", "{}");
        assertThat(fixture.metadata.state().mappings()).isEmpty();
    }

    @Test
    void anAdminMovesMappedVolumesInAndSharesAnImage() throws Exception {
        String token = project("acme", "{}");
        volume(ROOT, "db");
        volume(ROOT, "image");
        snapshot(ROOT, "image", "s");
        ok(ROOT, "POST", "/v1/hosts", "{'name':'h'}");
        ok(ROOT, "PUT", "/v1/hosts/h/volumes/db", "{}");
        ok(ROOT, "PUT", "/v1/volumes/db/name", "{'name':'acme:db'}");
        assertThat(ok(token, "GET", "/v1/volumes/db", "").path("mappings")).isEmpty();
        assertRefused(
                call(token, "DELETE", "/v1/volumes/db?ifUnmapped=true", ""),
                409,
                "outside the project");
        ok(ROOT, "PUT", "/v1/projects/acme/hosts/h", "");
        assertThat(ok(token, "GET", "/v1/mappings", "")).hasSize(1);

        ok(ROOT, "POST", "/v1/volumes/image/snapshots/s/clone", "{'name':'acme:vm'}");
        snapshot(token, "vm", "t");
        ok(token, "PUT", "/v1/hosts/h/volumes/vm@t", "{}");
        assertThat(fixture.metadata.state().volumeNamed("acme:vm@t")).isPresent();
        assertThat(ok(token, "GET", "/v1/projects/acme", "").at("/used/volumes").asInt())
                .isEqualTo(2);
        ok(token, "DELETE", "/v1/hosts/h/volumes/vm@t", "");
        ok(token, "DELETE", "/v1/volumes/vm/snapshots/t", "");
        ok(token, "DELETE", "/v1/volumes/vm?now=true", "");
    }

    /** Project acme has a volume db, which its host h sees directly or through its group g. */
    private void mapInAcme(String mapping) throws Exception {
        String acme = project("acme", "{}");
        project("beta", "{}");
        volume(acme, "db");
        ok(acme, "POST", "/v1/hosts", "{'name':'h'}");
        ok(acme, "POST", "/v1/host-groups", "{'name':'g'}");
        ok(acme, "PUT", "/v1/" + mapping + "/volumes/db", "{}");
    }

    @ParameterizedTest
    @CsvSource({
        "hosts/h, hosts/h, beta:db",
        "hosts/h, hosts/h, db",
        "host-groups/g, host-groups/acme:g, beta:db"
    })
    void aVolumeDoesNotLeaveAProjectThatStillHasAccess(String own, String qualified, String name)
            throws Exception {
        mapInAcme(own);
        String rename = "{'name':'%s'}".formatted(name);

        assertRefused(call(ROOT, "PUT", "/v1/volumes/acme:db/name", rename), 409, "project acme");
        ok(ROOT, "DELETE", "/v1/" + qualified + "/volumes/acme:db", "");
        ok(ROOT, "PUT", "/v1/volumes/acme:db/name", rename);
    }

    @Test
    void aMappedSnapshotDoesNotLeaveItsProjectEither() throws Exception {
        mapInAcme("hosts/h");
        ok(ROOT, "DELETE", "/v1/hosts/h/volumes/acme:db", "");
        snapshot(ROOT, "acme:db", "s");
        ok(ROOT, "PUT", "/v1/hosts/h/volumes/acme:db@s", "{}");

        assertRefused(
                call(ROOT, "PUT", "/v1/volumes/acme:db/name", "{'name':'beta:db'}"), 409, "db@s");
    }

    @Test
    void aRestoreDoesNotTakeMappingsIntoAnotherProject() throws Exception {
        mapInAcme("hosts/h");
        ok(ROOT, "DELETE", "/v1/volumes/acme:db", "");

        assertRefused(
                call(ROOT, "POST", "/v1/trash/acme:db/restore", "{'name':'beta:db'}"),
                409,
                "project acme");
        ok(ROOT, "POST", "/v1/trash/acme:db/restore", "{}");
    }

    @Test
    void aHostDoesNotTakeItsAccessIntoAnotherProject() throws Exception {
        mapInAcme("hosts/h");
        ok(ROOT, "POST", "/v1/host-groups", "{'name':'acme:empty'}");
        ok(ROOT, "PUT", "/v1/host-groups/acme:empty/hosts/h", "");
        ok(ROOT, "DELETE", "/v1/projects/acme/hosts/h", "");

        assertRefused(call(ROOT, "PUT", "/v1/projects/beta/hosts/h", ""), 409, "volume acme:db");
        ok(ROOT, "DELETE", "/v1/hosts/h/volumes/acme:db", "");
        assertRefused(call(ROOT, "PUT", "/v1/projects/beta/hosts/h", ""), 409, "acme:empty");
        ok(ROOT, "DELETE", "/v1/host-groups/acme:empty/hosts/h", "");
        ok(ROOT, "PUT", "/v1/projects/beta/hosts/h", "");
    }

    @Test
    void anAdminStillMapsAcrossProjects() throws Exception {
        mapInAcme("hosts/h");
        volume(ROOT, "beta:shared");
        snapshot(ROOT, "beta:shared", "s");

        ok(ROOT, "PUT", "/v1/hosts/h/volumes/beta:shared", "{}");
        ok(ROOT, "PUT", "/v1/hosts/h/volumes/beta:shared@s", "{}");
        ok(ROOT, "PUT", "/v1/volumes/beta:shared/name", "{'name':'beta:renamed'}");
    }

    @Test
    void aProjectOpensOnlyItsOwnStreamKeys() throws Exception {
        String acme = project("acme", "{}");
        String beta = project("beta", "{}");
        for (String maker : List.of(acme, ROOT)) {
            JsonNode key = ok(maker, "POST", "/v1/stream-keys", "");
            String body =
                    "{'key':'%s','sealed':'%s'}"
                            .formatted(key.path("key").asString(), key.path("sealed").asString());
            assertRefused(call(beta, "POST", "/v1/stream-keys/open", body), 403, "forbidden");
            assertThat(ok(maker, "POST", "/v1/stream-keys/open", body))
                    .isEqualTo(key)
                    .isEqualTo(ok(ROOT, "POST", "/v1/stream-keys/open", body));
        }
    }

    @Test
    void aProjectIsDeletedWhenEmptyAndItsSuccessorInheritsNothing() throws Exception {
        String first = project("acme", "{}");
        json(
                call(
                        first,
                        "POST",
                        "/v1/volumes",
                        "{'name':'db','size':'1MiB'}",
                        "Idempotency-Key",
                        "k"));
        ok(first, "DELETE", "/v1/volumes/db", "");
        assertThat(ok(first, "GET", "/v1/audit", "")).hasSize(2);
        assertRefused(call(ROOT, "DELETE", "/v1/projects/acme", ""), 409, "token acme:ci");
        ok(ROOT, "DELETE", "/v1/tokens/acme:ci", "");
        assertRefused(call(ROOT, "DELETE", "/v1/projects/acme", ""), 409, "deleted volume acme:db");
        ok(ROOT, "DELETE", "/v1/trash/acme:db", "");
        ok(ROOT, "DELETE", "/v1/projects/acme", "");

        String second = project("acme", "{}");
        assertThat(ok(second, "GET", "/v1/audit", "")).isEmpty();
        json(call(second, "POST", "/v1/hosts", "{'name':'h'}", "Idempotency-Key", "k"));
    }

    @Test
    void chapNeedsForceIfTheHostUsesOnlyVolumesFromOutsideItsProject() throws Exception {
        String acme = project("acme", "{}");
        ok(acme, "POST", "/v1/hosts", "{'name':'nqn.2026-01.x'}");
        volume(ROOT, "boot");
        ok(ROOT, "PUT", "/v1/hosts/nqn.2026-01.x/volumes/boot", "{}");
        assertRefused(
                call(acme, "PUT", "/v1/hosts/nqn.2026-01.x/chap", "{'secret':'tell-nobody-1'}"),
                409,
                "locks_out");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "iqn.2026-11.io.ashlar:csi:%s:w1",
                "IQN.2026-11.IO.ASHLAR:CSI:%s:w2",
                "nqn.2026-11.io.ashlar:csi:%s:w1"
            })
    void aTenantCannotTakeTheHostNamesOfAnothersCsiDriver(String pattern) throws Exception {
        String token = project("acme", "{}");
        ok(token, "POST", "/v1/hosts", "{'name':'h'}");
        for (String other : List.of("beta", "acme2")) {
            String name = pattern.formatted(other);
            assertRefused(
                    call(token, "POST", "/v1/hosts", "{'name':'" + name + "'}"), 400, "reserved");
            if (name.startsWith("nqn")) {
                assertRefused(call(token, "PUT", "/v1/hosts/h/nqns/" + name, ""), 400, "reserved");
            }
        }
        ok(token, "POST", "/v1/hosts", "{'name':'" + pattern.formatted("acme") + "'}");
        ok(ROOT, "POST", "/v1/hosts", "{'name':'" + pattern.formatted("beta") + "'}");
    }
}
