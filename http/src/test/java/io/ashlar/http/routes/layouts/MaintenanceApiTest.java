package io.ashlar.http.routes.layouts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.testsupport.Fixtures;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nodes 1 to 3 vote and hold a pool of three replicas, of which writes need two. */
class MaintenanceApiTest extends ApiFixture {
    private static final String OF_TWO = "/v1/nodes/2/maintenance";

    private void connect(int node, String... hosts) {
        var paths =
                Stream.of(hosts)
                        .map(host ->
                                new Schemas.HostPath(host, node, "iscsi", host + ",i,0x1", "tcp"))
                        .toList();
        peerPaths.put(new NodeId(node), new Schemas.HostPaths(paths, List.of(), true, null));
    }

    @BeforeEach
    void connectNobody() {
        connect(2);
        connect(3);
    }

    private void begin(String body) {
        succeed("POST", "nodes/2/maintenance", body);
    }

    private List<String> alarms() {
        return get("/v1/health", Schemas.HealthReport.class).conditions().stream()
                .filter(each -> each.mutedUntil() == null && !each.severity().equals("INFO"))
                .map(each -> each.code() + " " + each.subject())
                .toList();
    }

    private List<String> waitsFor() {
        return get(OF_TWO, Schemas.MaintenanceStatus.class).waitsFor();
    }

    @Test
    void theStopIsReservedUntilTheEnd() {
        begin("{}");
        assertThat(get("/v1/nodes/2", Schemas.Node.class).maintenanceUntil()).isNotNull();
        assertThat(failure(send("POST", "/v1/nodes/3/maintenance", "{}"), 409).remedy())
                .endsWith("maintenance of these nodes: 2");
        assertThat(succeed("GET", "ok-to-stop?nodes=3", "").path("ok").asBoolean()).isFalse();
        assertThat(failure(send("POST", OF_TWO, "{}"), 409).code()).isEqualTo("exists");

        succeed("DELETE", "nodes/2/maintenance", "");
        succeed("DELETE", "nodes/2/maintenance", "");
        succeed("POST", "nodes/3/maintenance", "{}");
    }

    @Test
    void onlyAPresentMaintenanceIsExtendedAndOnlyUpToADay() {
        failure(send("POST", OF_TWO, "{\"extend\": true}"), 409);
        failure(send("POST", OF_TWO, "{\"seconds\": 86401}"), 400);
        begin("{'seconds': 60}");
        begin("{'seconds': 7200, 'extend': true}");
        assertThat(Instant.parse(get(OF_TWO, Schemas.MaintenanceStatus.class).until()))
                .isAfter(Instant.now().plusSeconds(3600));
    }

    @Test
    void onlyTheConditionsThatTheStopExplainsAreMuted() {
        List<String> before = alarms();
        begin("{}");
        down.add(2);
        assertThat(raised(HealthCode.NODE_IN_MAINTENANCE)).containsExactly("node/2");
        assertThat(raised(HealthCode.NODE_DOWN)).containsExactly("node/2");
        // No secondary takes over in this fixture.
        assertThat(alarms())
                .filteredOn(each -> !before.contains(each))
                .containsExactly("GROUPS_UNAVAILABLE pool/default");

        down.add(3);
        assertThat(alarms())
                .contains("NODE_DOWN node/3", "QUORUM_AT_RISK node/3")
                .doesNotContain("NODE_DOWN node/2");
    }

    @Test
    void theEndWaitsForTheNodeAndItsCatchUpUnlessForced() {
        begin("{}");
        down.add(2);
        assertThat(failure(send("DELETE", OF_TWO, ""), 409).message()).contains("it is down");
        down.clear();
        metadata.apply(new ClusterCommand.ReturnNode(Fixtures.node(2, 202)));
        assertThat(waitsFor()).containsExactly("64 of its replicas are not in sync");
        succeed("DELETE", "nodes/2/maintenance?force=true", "");
        assertThat(get(OF_TWO, Schemas.MaintenanceStatus.class).until()).isNull();
    }

    @Test
    void theEndWaitsForTheHostsThatHadAPathAndStillRun() {
        connect(2, "db", "off");
        connect(3, "db", "off", "elsewhere");
        begin("{}");
        connect(2);
        connect(3, "db", "elsewhere");
        assertThat(waitsFor()).containsExactly("it has no path from host db");
        failure(send("DELETE", OF_TWO, ""), 409);
        connect(2, "db");
        succeed("DELETE", "nodes/2/maintenance", "");
    }

    @Test
    void aHostsLastPathPreventsTheStopUnlessThePauseIsAccepted() {
        connect(2, "db", "web");
        connect(3, "web");
        assertThat(
                        succeed("GET", "ok-to-stop?nodes=2", "")
                                .path("reasons")
                                .findValuesAsString("message"))
                .containsExactly("host db would have no path left");
        assertThat(failure(send("POST", OF_TWO, "{}"), 409).message()).contains("host db");
        begin("{'allowPause': true}");
    }

    @Test
    void aNodeWhosePathsAreUnknownIsNotStopped() {
        peerPaths.clear();
        assertThat(failure(send("POST", OF_TWO, "{}"), 409).message()).contains("has not reported");
    }
}
