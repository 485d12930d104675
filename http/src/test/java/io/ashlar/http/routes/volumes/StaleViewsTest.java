package io.ashlar.http.routes.volumes;

import static io.ashlar.metadata.hosts.ViewReport.Event.LOGGED_OUT;
import static io.ashlar.metadata.hosts.ViewReport.Event.LOST;
import static io.ashlar.metadata.hosts.ViewReport.Event.OPENED;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.http.contract.Json;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.testsupport.ReportedHost;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** No request exposes other contents to a view that a host may still have, without the flag. */
class StaleViewsTest extends ApiFixture {
    private static final String HOST = "iqn.2027-01.test:a";
    private static final String STANDBY = "iqn.2027-01.test:b";
    private static final String NQN = "nqn.2027-01.test:a";
    private static final String MAPPING = "hosts/" + HOST + "/volumes/db";
    private static final String ROLLBACK = "volumes/db/snapshots/monday/rollback";
    private static final String CONFIRMED = "reduceProtection=true";

    private final ReportedHost host = ReportedHost.ofIscsi(metadata, HOST);
    private final ReportedHost standby = ReportedHost.ofIscsi(metadata, STANDBY);
    private final ReportedHost nvme = new ReportedHost(metadata, new ViewerId(NQN, ViewerId.NVME));

    @BeforeEach
    void mapVolume() {
        succeed("POST", "hosts", "{'name': '" + HOST + "'}");
        succeed("POST", "hosts", "{'name': '" + STANDBY + "'}");
        succeed("PUT", "hosts/" + HOST + "/nqns/" + NQN, "");
        succeed("POST", "volumes", "{'name': 'db', 'size': '1MiB'}");
        succeed("POST", "snapshots", "{'name': 'monday', 'volumes': ['db']}");
        map("{}");
    }

    private ReportedHost qemu(String isid) {
        return new ReportedHost(metadata, new ViewerId(HOST, isid));
    }

    private void standbyWrites() {
        succeed("PUT", "hosts/" + STANDBY + "/volumes/db", "{}");
        standby.writes(2, "db");
    }

    private Schemas.Failure refused(String method, String path, String body) {
        Schemas.Failure failure =
                failure(send(method, "/v1/" + path, body.replace('\'', '"')), 409);
        assertThat(failure.code()).isEqualTo("stale_view");
        assertThat(failure.message()).containsAnyOf(HOST, NQN);
        return failure;
    }

    /** Confirms a second writer, which {@link SecondWriterTest} covers. */
    private JsonNode map(String body) {
        var response = query("PUT", "/v1/" + MAPPING, CONFIRMED, body.replace('\'', '"'));
        assertThat(response.status()).isEqualTo(200);
        return Json.MAPPER.readTree(response.body());
    }

    private void succeedWith(String parameter, String method, String path, String body) {
        String parameters = parameter + "=true&" + CONFIRMED;
        var response = query(method, "/v1/" + path, parameters, body.replace('\'', '"'));
        assertThat(response.status()).isBetween(200, 204);
    }

    private void needsFlag(String method, String path, String body) {
        refused(method, path, body);
        succeedWith("assumeDetached", method, path, body);
    }

    @Test
    void aVolumeThatAStandbyHasWrittenDoesNotReturn() {
        host.writes(1, "db");
        succeed("DELETE", MAPPING, "");
        standbyWrites();
        succeed("DELETE", "hosts/" + STANDBY + "/volumes/db", "");

        assertThat(refused("PUT", MAPPING, "{}").remedy())
                .contains("multipath -f", "--assume-detached");
        refused("PUT", MAPPING, "{'lun': 7}");
        refused("PUT", "volumes/db/any-host", "{}");
        succeedWith("assumeDetached", "PUT", MAPPING, "{}");
        assertThat(host.sees("db")).isTrue();
    }

    @Test
    void aVolumeThatWasOnlyReadReturns() {
        host.writes(1, "db");
        succeed("DELETE", MAPPING, "");
        succeed("PUT", "hosts/" + STANDBY + "/volumes/db", "{}");
        standby.reads(2, "db");

        assertThat(map("{}").path("lun").asInt()).isZero();
        assertThat(host.sees("db")).isTrue();
    }

    @Test
    void aWriterThatKeepsItsAccessCounts() {
        standbyWrites();
        host.reads(1, "db");
        succeed("DELETE", MAPPING, "");

        refused("PUT", MAPPING, "{}");
    }

    @Test
    void aHostMustLogOutOfEverySession() {
        host.writes(1, "db");
        host.session(2, OPENED);
        host.session(2, LOST);
        host.session(1, LOGGED_OUT);
        refused("POST", ROLLBACK, "{}");

        host.session(2, OPENED);
        host.session(2, LOGGED_OUT);
        succeed("POST", ROLLBACK, "{}");
        assertThat(metadata.state().mappingBook().viewers()).isEmpty();
    }

    @Test
    void aSessionThatWasLostBeforeTheFirstUseDoesNotCount() {
        succeed("POST", "volumes", "{'name': 'old', 'size': '1MiB', 'anyHost': true}");
        host.reads(2, "old");
        host.session(2, LOST);
        host.writes(1, "db");
        host.session(1, LOGGED_OUT);

        succeed("POST", ROLLBACK, "{}");
    }

    @Test
    void aHostThatIsQuietOnAllItsNodesGetsTheVolumeButNoOtherAtItsLun() {
        host.writes(1, "db");
        host.session(2, OPENED);
        succeed("DELETE", MAPPING, "");
        standbyWrites();
        host.isQuiet(1, "db");
        refused("PUT", MAPPING, "{}");

        host.isQuiet(2, "db");
        succeed("POST", "volumes", "{'name': 'other', 'size': '1MiB'}");
        refused("PUT", "hosts/" + HOST + "/volumes/other", "{'lun': 0}");
        assertThat(map("{}").path("lun").asInt()).isZero();
    }

    @Test
    void anNvmeHostMustAlsoReconnectItsLostControllers() {
        nvme.writes(1, "db");
        nvme.session(2, OPENED);
        nvme.session(2, LOST);
        succeed("DELETE", MAPPING, "");
        standbyWrites();
        nvme.isQuiet(1, "db");
        refused("PUT", MAPPING, "{}");

        nvme.session(2, OPENED);
        nvme.isQuiet(2, "db");
        map("{}");
    }

    @Test
    void anotherProgramOfTheSameInitiatorProvesNothing() {
        qemu("800000000001").writes(1, "db");
        qemu("800000000001").session(1, LOST);
        qemu("800000000002").reads(1, "db");
        qemu("800000000002").session(1, LOGGED_OUT);

        needsFlag("POST", ROLLBACK, "{}");
        succeed("POST", ROLLBACK, "{'discard': true}");
    }

    @Test
    void aProgramThatKeepsReconnectingLeavesOneRecord() {
        for (int i = 0; i < 5; i++) {
            qemu("80000000000" + i).writes(1, "db");
            qemu("80000000000" + i).session(1, LOST);
        }
        qemu("800000000004").session(1, LOGGED_OUT);

        assertThat(metadata.state().mappingBook().viewers()).hasSize(1);
        refused("POST", ROLLBACK, "{}");
    }

    @Test
    void aHostDoesNotChangeGroupsOntoItsOldLun() {
        succeed("DELETE", MAPPING, "");
        succeed("POST", "volumes", "{'name': 'orders', 'size': '1MiB'}");
        for (String group : new String[] {"test", "prod"}) {
            succeed("POST", "host-groups", "{'name': '" + group + "'}");
        }
        succeed("PUT", "host-groups/test/volumes/db", "{}");
        succeed("PUT", "host-groups/prod/volumes/orders", "{}");
        succeed("PUT", "host-groups/test/hosts/" + HOST, "");
        host.writes(1, "db");
        succeed("DELETE", "host-groups/test/hosts/" + HOST, "");

        assertThat(refused("PUT", "host-groups/prod/hosts/" + HOST, "").message())
                .contains("LUN 0");
        succeedWith("assumeDetached", "PUT", "host-groups/prod/hosts/" + HOST, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{'discard': true}"})
    void everyRollbackUnderAHostThatHasUsedTheVolumeNeedsTheFlag(String body) {
        succeed("POST", ROLLBACK, body);
        host.reads(1, "db");

        needsFlag("POST", ROLLBACK, body.replace("{}", "{'keep': 'second'}"));
        refused("POST", ROLLBACK, body);
        assertThat(host.sees("db")).isTrue();
    }

    @Test
    void aRewindNeedsTheFlag() {
        host.reads(1, "db");

        needsFlag("POST", "volumes/db/rewind", "{'to': '2100-01-01T00:00:00Z'}");
    }

    @Test
    void aVolumeThatWasRolledBackWhileUnmappedDoesNotReturn() {
        host.writes(1, "db");
        succeed("DELETE", MAPPING, "");
        succeed("POST", ROLLBACK, "{}");

        needsFlag("PUT", MAPPING, "{}");
    }

    @Test
    void anIncrementalImportNeedsTheFlag() {
        host.reads(1, "db");
        String base = succeed("GET", "volumes/db/snapshots/monday", "").path("id").asString();

        needsFlag(
                "POST",
                "volumes/db/import",
                "{'stream': '%s', 'bytes': 1048576, 'base': '%s', 'snapshot': 'tuesday'}"
                        .formatted(new UUID(1, 2), base));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFencedHostIsNotDeleted(boolean isWrittenFirst) {
        succeed("DELETE", MAPPING, "");
        succeed("PUT", "volumes/db/any-host", "{}");
        host.writes(1, "db");
        succeed("PUT", "hosts/" + HOST + "/fence", "");
        if (isWrittenFirst) {
            standby.writes(2, "db");
        }

        needsFlag("DELETE", "hosts/" + HOST, "");
    }

    @Test
    void aFenceEndsOnlyWhileNothingWasWritten() {
        nvme.writes(1, "db");
        succeed("PUT", "hosts/" + HOST + "/fence", "");
        succeed("DELETE", "hosts/" + HOST + "/fence", "");
        succeed("PUT", "hosts/" + HOST + "/fence", "");
        standbyWrites();

        needsFlag("DELETE", "hosts/" + HOST + "/fence", "");
    }

    @Test
    void anNqnDoesNotReturnThroughAnotherHost() {
        nvme.writes(1, "db");
        succeed("DELETE", "hosts/" + HOST + "/nqns/" + NQN, "");
        standbyWrites();

        needsFlag("PUT", "hosts/" + STANDBY + "/nqns/" + NQN, "");
    }

    @Test
    void aDriversReportIsNoEvidence() {
        host.writes(1, "db");
        succeedWith("detached", "DELETE", MAPPING, "");
        standbyWrites();

        refused("PUT", MAPPING, "{}");
        host.isQuiet(1, "db");
        assertThat(metadata.state().mappingBook().viewersOf(HOST)).isEmpty();
    }

    @Test
    void aReportForAHostThatIsKeptOutDoesNotFreeItsLun() {
        host.writes(1, "db");
        succeed("DELETE", MAPPING, "");
        standbyWrites();
        succeedWith("keepOut", "PUT", MAPPING, "{}");
        succeedWith("detached", "DELETE", MAPPING, "");

        refused("PUT", MAPPING, "{}");
        host.isQuiet(1, "db");
        assertThat(metadata.state().mappingBook().viewersOf(HOST)).isNotEmpty();
    }

    @Test
    void aReadOnlyMappingDoesNotHideTheWritesOfOthers() {
        host.writes(1, "db");
        succeed("DELETE", MAPPING, "");
        map("{'readOnly': true}");
        standbyWrites();
        host.reads(2, "db");
        assertThat(host.sees("db")).isTrue();
        succeed("DELETE", "hosts/" + STANDBY + "/volumes/db", "");
        succeed("DELETE", MAPPING, "");

        refused("PUT", MAPPING, "{}");
        succeed("PUT", "hosts/" + STANDBY + "/volumes/db", "{}");
    }

    @Test
    void aSessionThatNeverHadTheDeviceProvesNothing() {
        host.writes(1, "db");
        host.session(1, LOST);
        succeed("DELETE", MAPPING, "");
        standbyWrites();
        host.session(2, OPENED);
        host.isQuiet(2, "db");
        refused("PUT", MAPPING, "{}");

        host.session(1, OPENED);
        host.isQuiet(1, "db");
        map("{}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShrinkUnderAHostThatHasUsedTheVolumeNeedsTheFlag(boolean discards) {
        host.writes(1, "db");
        succeed("PATCH", "volumes/db", "{'size': '2MiB'}");

        needsFlag(
                "PATCH",
                "volumes/db",
                "{'size': '1MiB', 'shrink': true, 'discardData': %s}".formatted(discards));
        assertThat(host.sees("db")).isTrue();
        assertThat(succeed("GET", "snapshots", "")).hasSize(1);
    }

    @Test
    void aVolumeThatWasShrunkWhileUnmappedDoesNotReturn() {
        succeed("PATCH", "volumes/db", "{'size': '2MiB'}");
        host.writes(1, "db");
        succeed("DELETE", MAPPING, "");
        succeed("PATCH", "volumes/db", "{'size': '1MiB', 'shrink': true}");

        needsFlag("PUT", MAPPING, "{}");
    }

    @ParameterizedTest
    @ValueSource(strings = {MAPPING, "volumes/db", "hosts/" + HOST})
    void theFlagReleasesTheRecordsOfAnEarlierUnmap(String path) {
        host.writes(1, "db");
        host.session(1, LOST);
        succeed("DELETE", MAPPING, "");

        succeedWith("assumeDetached", "DELETE", path, "");
        assertThat(metadata.state().mappingBook().viewers()).isEmpty();
    }

    @Test
    void theFlagReleasesTheRecordsOfAFencedHost() {
        host.writes(1, "db");
        succeed("PUT", "hosts/" + HOST + "/fence", "");

        succeedWith("assumeDetached", "DELETE", MAPPING, "");
        assertThat(metadata.state().mappingBook().viewers()).isEmpty();
    }

    @Test
    void theRemedyForAHostThatIsKeptOutRepeatsItsMapping() {
        host.writes(1, "db");
        succeed("DELETE", MAPPING, "");
        succeed("POST", ROLLBACK, "{}");
        succeedWith("keepOut", "PUT", MAPPING, "{'exclusive': true}");

        assertThat(succeed("GET", "health", "").toString())
                .contains("ashlar volume map db " + HOST + " --exclusive --assume-detached");
    }

    @Test
    void aHostThatIsKeptOutIsReportedUntilItIsQuiet() {
        host.writes(1, "db");
        succeed("DELETE", MAPPING, "");
        standbyWrites();
        succeedWith("keepOut", "PUT", MAPPING, "{}");
        succeedWith("keepOut", "PUT", MAPPING, "{}");
        succeed("POST", "snapshots", "{'name': 'tuesday', 'volumes': ['db']}");

        assertThat(host.sees("db")).isFalse();
        assertThat(raised(HealthCode.HOST_KEPT_OUT)).hasSize(1);
        refused("PUT", MAPPING, "{}");
        host.isQuiet(1, "db");
        assertThat(host.sees("db")).isTrue();
        assertThat(raised(HealthCode.HOST_KEPT_OUT)).isEmpty();
    }

    @Test
    void theFlagLetsInAHostThatIsKeptOut() {
        host.writes(1, "db");
        succeed("DELETE", MAPPING, "");
        standbyWrites();
        succeedWith("keepOut", "PUT", MAPPING, "{}");

        needsFlag("PUT", MAPPING, "{}");
        assertThat(host.sees("db")).isTrue();
    }
}
