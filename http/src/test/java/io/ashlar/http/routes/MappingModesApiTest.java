package io.ashlar.http.routes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.model.Command;
import io.ashlar.testsupport.Fixtures;
import io.ashlar.volume.VolumeInfo;
import io.ashlar.volume.rules.Visibility;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Exclusive, read-only and snapshot mappings, fences and LUN choice, through the API and the state
 * machine.
 */
class MappingModesApiTest extends ApiFixture {
    private static final String A = "/v1/hosts/a";
    private static final String B = "/v1/hosts/b";
    private static final String GROUP = "/v1/host-groups/g";
    private static final String EXCLUSIVE = "{\"exclusive\":true}";
    private static final String READ_ONLY = "{\"readOnly\":true}";
    private static final String NO_REUSE = "{\"avoidLunReuse\":true}";
    private static final List<String> TARGETS =
            List.of(
                    A + "/volumes/db",
                    B + "/volumes/db",
                    GROUP + "/volumes/db",
                    "/v1/volumes/db/any-host");

    private VolumeId db;

    @BeforeEach
    void createVolumeAndHosts() {
        db = volume("db");
        for (String host : List.of("a", "b", "c")) {
            ok("POST", "/v1/hosts", "{\"name\":\"" + host + "\"}");
        }
        ok("POST", "/v1/host-groups", "{\"name\":\"g\"}");
        ok("PUT", GROUP + "/hosts/c", "");
    }

    private VolumeId volume(String name) {
        return new VolumeId(create("{\"name\":\"" + name + "\",\"size\":\"1GiB\"}").id());
    }

    private JsonNode ok(String method, String path, String body) {
        ApiResponse response = send(method, path, body);
        assertThat(response.status())
                .as("%s %s: %s", method, path, new String(response.body(), UTF_8))
                .isBetween(200, 204);
        return Json.MAPPER.readTree(response.body());
    }

    private int lun(String path, String body) {
        return ok("PUT", path, body).path("lun").asInt();
    }

    private SortedMap<Integer, VolumeInfo> seenBy(String host) {
        return Visibility.volumes(metadata.state(), host);
    }

    static Stream<String> targets() {
        return TARGETS.stream();
    }

    static Stream<String> namedTargets() {
        return targets().limit(3);
    }

    @ParameterizedTest
    @MethodSource("namedTargets")
    void anExclusiveMappingIsTheOnlyOneInEitherOrder(String holder) {
        for (String other : targets().filter(target -> !target.equals(holder)).toList()) {
            ok("PUT", other, "{}");
            failure(send("PUT", holder, EXCLUSIVE), 409);
            ok("DELETE", other, "");

            assertThat(ok("PUT", holder, EXCLUSIVE)).isEqualTo(ok("PUT", holder, EXCLUSIVE));
            for (String body : List.of("{}", READ_ONLY)) {
                failure(send("PUT", other, body), 409);
            }
            ok("DELETE", holder, "");
        }
        assertThat(metadata.state().mappingBook().modes()).isEmpty();
    }

    @Test
    void theCommandsOfVersion1RespectAnExclusiveMapping() {
        ok("PUT", A + "/volumes/db", EXCLUSIVE);
        for (Command command :
                List.of(
                        new HostCommand.MapVolume(new Mapping("b", db, -1)),
                        new HostCommand.MapVolumeToGroup("g", db, -1))) {
            var result =
                    ControlStateMachine.apply(metadata.state(), metadata.state().index(), command);
            assertThat(result.outcome().toString())
                    .contains("IN_USE", "mapped exclusively to host a");
            assertThat(result.state()).isEqualTo(metadata.state());
        }
    }

    @Test
    void anExclusiveMappingIsAnsweredOnlyWhenFormerHostsAreFenced() {
        unavailable.add(db);
        assertThat(failure(send("PUT", A + "/volumes/db", EXCLUSIVE), 504).code())
                .isEqualTo("not_fenced");
        unavailable.clear();
        ok("PUT", A + "/volumes/db", EXCLUSIVE);
    }

    @ParameterizedTest
    @MethodSource("targets")
    void aReadOnlyMappingKeepsItsModeThroughTheTrashButNotThroughAnUnmap(String target) {
        String host = target.startsWith(A) ? "a" : target.startsWith(B) ? "b" : "c";
        ok("PUT", target, READ_ONLY);
        assertThat(failure(send("PUT", target, "{}"), 409).message()).contains("read-only");
        ok("DELETE", "/v1/volumes/db", "");
        assertThat(ok("POST", "/v1/trash/db/restore", "{}").toString())
                .containsIgnoringCase("readOnly\":true");
        assertThat(seenBy(host).get(0).isReadOnly()).isTrue();

        ok("DELETE", target, "");
        ok("PUT", target, "{}");
        assertThat(seenBy(host).get(0).isReadOnly()).isFalse();
    }

    @Test
    void aFenceCoversEveryNameAndVolumeOfAHost() {
        VolumeId shared = volume("shared");
        volume("unrelated");
        ok("PUT", "/v1/volumes/shared/any-host", "{}");
        ok("PUT", A + "/volumes/db", "{}");
        ok("PUT", A + "/nqns/nqn.2026-01.org.example:a", "");
        unavailable.add(db);
        assertThat(failure(send("PUT", A + "/fence", ""), 504).code()).isEqualTo("not_fenced");
        unavailable.clear();
        fenced.clear();

        assertThat(ok("PUT", A + "/fence", "").path("fenced").asBoolean()).isTrue();
        assertThat(fenced).containsExactly(db, shared);
        assertThat(seenBy("a")).isEmpty();
        assertThat(seenBy("nqn.2026-01.org.example:a")).isEmpty();
        assertThat(seenBy("b")).hasSize(1);

        assertThat(ok("DELETE", A + "/fence", "")).isEqualTo(ok("DELETE", A + "/fence", ""));
        assertThat(seenBy("a")).hasSize(2);
    }

    @ParameterizedTest
    @MethodSource("targets")
    void freedLunsAreSkippedOnRequestUntil128MoreWereFreed(String target) {
        for (int round = 0; round < 140; round++) {
            assertThat(lun(target, NO_REUSE))
                    .isEqualTo(round % 129)
                    .isEqualTo(lun(target, NO_REUSE));
            ok("DELETE", target, "");
        }
        assertThat(lun(target, "{}")).isZero();
    }

    @Test
    void theLunOfADeletedVolumeIsSkippedToo() {
        volume("next");
        ok("PUT", A + "/volumes/db", "{}");
        assertThat(query("DELETE", "/v1/volumes/db", "now=true", "").status()).isEqualTo(204);
        assertThat(lun(A + "/volumes/next", NO_REUSE)).isEqualTo(1);
        assertThat(lun(B + "/volumes/next", NO_REUSE)).isZero();
    }

    @ParameterizedTest
    @MethodSource("targets")
    void aMappedVolumeIsKeptOnRequest(String target) {
        ok("PUT", target, "{}");
        for (String now : List.of("true", "false")) {
            var request =
                    new ApiRequest(
                            "DELETE",
                            "/v1/volumes/db",
                            Map.of("ifUnmapped", "true", "now", now),
                            new byte[0]);
            assertThat(failure(api.handle(request), 409).code()).isEqualTo("in_use");
        }
        ok("DELETE", target, "");
        assertThat(query("DELETE", "/v1/volumes/db", "ifUnmapped=true", "").status())
                .isEqualTo(204);
    }

    @Test
    void aMappingThatRacesWithTheDeletionWins() {
        metadata.interpose(new HostCommand.MapVolume(new Mapping("a", db, -1)));
        failure(query("DELETE", "/v1/volumes/db", "ifUnmapped=true", ""), 409);
        assertThat(seenBy("a")).hasSize(1);
    }

    private void mapSnapshot() {
        ok("POST", "/v1/snapshots", "{\"volumes\":[\"db\"],\"name\":\"s\"}");
        assertThat(ok("PUT", A + "/volumes/db@s", "{}"))
                .isEqualTo(ok("PUT", A + "/volumes/db@s", READ_ONLY));
    }

    @Test
    void aSnapshotHasOneViewWhileItIsMapped() {
        mapSnapshot();
        ok("PUT", GROUP + "/volumes/db@s", "{}");
        assertThat(seenBy("a").get(0))
                .isEqualTo(seenBy("c").get(0))
                .matches(VolumeInfo::isReadOnly);
        assertThat(ok("GET", "/v1/volumes/db@s", "").path("identity").asString())
                .isEqualTo(seenBy("a").get(0).identity().toString());
        assertThat(ok("GET", "/v1/volumes", "")).hasSize(1);

        ok("PUT", "/v1/volumes/db/name", "{\"name\":\"new\"}");
        ok("PATCH", "/v1/volumes/new/snapshots/s", "{\"name\":\"t\"}");
        ok("DELETE", A + "/volumes/new@t", "");
        assertThat(failure(send("DELETE", "/v1/volumes/new/snapshots/t", ""), 409).remedy())
                .contains("unmap");
        failure(send("DELETE", "/v1/volumes/new", ""), 409);
        ok("DELETE", GROUP + "/volumes/new@t", "");

        assertThat(metadata.state().volumes().keySet()).containsExactly(db);
        assertThat(metadata.state().mappingBook().snapshotViews()).isEmpty();
        ok("DELETE", "/v1/volumes/new/snapshots/t", "");
    }

    @Test
    void aViewOutlivesAnUnconfirmedUnmap() {
        mapSnapshot();
        unavailable.add(seenBy("a").get(0).id());
        failure(send("DELETE", A + "/volumes/db@s", ""), 504);
        assertThat(metadata.state().volumes()).hasSize(2);
        unavailable.clear();
        failure(send("DELETE", A + "/volumes/db@s", ""), 404);
        assertThat(metadata.state().volumes()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    PUT | /v1/hosts/b/volumes/db@s | {"readOnly":false}
                    PATCH | /v1/volumes/db@s | {"size":"2GiB"}
                    PUT | /v1/volumes/db@s/name | {"name":"mine"}
                    DELETE | /v1/volumes/db@s | {}
                    POST | /v1/snapshots | {"volumes":["db@s"],"name":"x"}
                    POST | /v1/jobs | {"kind":"FLATTEN","volume":"db@s"}
                    PUT | /v1/schedules/h | {"volumes":["db@s"],"everySeconds":60,"keep":1}
                    """)
    void aViewIsNoVolume(String method, String path, String body) {
        mapSnapshot();
        assertThat(failure(send(method, path, body), 400).remedy()).contains("clone");
    }

    @Test
    void theStatusNamesTheNvmeSubsystem() {
        assertThat(ok("GET", "/v1/status", "").hasNonNull("subsystemNqn")).isFalse();
        metadata.apply(
                new ClusterCommand.RegisterNode(Fixtures.node(4, 104).withNvme("127.0.0.4:4420")));
        assertThat(ok("GET", "/v1/status", "").path("subsystemNqn").asString())
                .isEqualTo("nqn.2026-11.io.ashlar:" + Fixtures.CLUSTER);
    }
}
