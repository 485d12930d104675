package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What drivers need: deletion in any order, labels, lookup by identity and repeatable creation. */
class PlatformApiTest extends ApiFixture {
    private static final String DB = "/v1/volumes/db";
    private static final String CREATE =
            "{'name':'db','size':'1GiB','labels':{'a':'b'},'existOk':true}";
    private static final String SNAPSHOT =
            "{'volumes':['db'],'name':'s','labels':{'k':'v'},'existOk':true}";

    private String identity;
    private String snapshotId;

    @BeforeEach
    void createVolumeAndSnapshot() {
        identity = expect(201, "POST", "/v1/volumes", CREATE).path("identity").asString();
        snapshotId = expect(201, "POST", "/v1/snapshots", SNAPSHOT).path(0).path("id").asString();
    }

    private JsonNode expect(int status, String method, String path, String body) {
        String[] parts = path.split("\\?");
        Map<String, String> query = new TreeMap<>();
        for (String each : parts.length > 1 ? parts[1].split("&") : new String[0]) {
            query.put(each.split("=", 2)[0], each.split("=", 2)[1]);
        }
        byte[] bytes = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        ApiResponse response = api.handle(new ApiRequest(method, parts[0], query, bytes));
        JsonNode json = Json.MAPPER.readTree(response.body());
        assertThat(response.status()).as("%s %s: %s", method, path, json).isEqualTo(status);
        return json;
    }

    private JsonNode read(String path) {
        return expect(200, "GET", path, "");
    }

    @Test
    void aRepeatedCreationGivesTheSameObjectUnlessTheRequestDiffers() {
        assertThat(expect(200, "POST", "/v1/volumes", CREATE).path("identity").asString())
                .isEqualTo(identity);
        assertThat(expect(409, "POST", "/v1/volumes", CREATE.replace("1GiB", "2GiB")).toString())
                .contains("exists", "differs in size");
        expect(409, "POST", "/v1/volumes", CREATE.replace("true", "false"));
        assertThat(expect(200, "POST", "/v1/snapshots", SNAPSHOT).path(0).path("id").asString())
                .isEqualTo(snapshotId);
        expect(409, "POST", "/v1/snapshots", SNAPSHOT.replace("'v'", "'w'"));

        String clone = "{'name':'c','size':'2GiB','existOk':true}";
        expect(201, "POST", DB + "/snapshots/s/clone", clone);
        expect(200, "POST", DB + "/snapshots/s/clone", clone);
        assertThat(expect(409, "POST", DB + "/clone", clone).toString()).contains("its source");
        expect(204, "DELETE", DB + "/snapshots/s?defer=true", "");
        expect(200, "POST", DB + "/snapshots/id:" + snapshotId + "/clone", clone);
    }

    @Test
    void aDirectCloneHasItsSizeAndLabelsAndLeavesNoSnapshot() {
        JsonNode clone =
                expect(201, "POST", DB + "/clone", "{'name':'c','size':'2GiB','labels':{'x':'y'}}");
        assertThat(clone.path("bytes").asLong()).isEqualTo(2L << 30);
        assertThat(clone.path("origin").asString()).isEqualTo(identity);
        assertThat(read("/v1/volumes?label=x=y")).hasSize(1);
        assertThat(read("/v1/snapshots")).hasSize(1);
        assertThat(expect(400, "POST", DB + "/clone", "{'name':'d','size':'4KiB'}").toString())
                .contains("at least");
    }

    @Test
    void theSnapshotOfADeletedVolumeCanBeFoundClonedAndDeleted() {
        expect(409, "DELETE", DB + "?now=true", "");
        expect(204, "DELETE", DB + "?defer=true", "");
        expect(404, "GET", "/v1/volumes/id:" + identity, "");
        assertThat(read("/v1/trash")).isEmpty();
        expect(201, "POST", "/v1/volumes", CREATE);

        String volume = read("/v1/snapshots?id=" + snapshotId).path(0).path("volume").asString();
        assertThat(volume).isEqualTo("id:" + identity);
        String path = "/v1/volumes/" + volume + "/snapshots/s";
        expect(404, "POST", path + "/rollback", "{}");
        expect(201, "POST", path + "/clone", "{'name':'c'}");
        expect(409, "DELETE", path, "");
        expect(204, "DELETE", path + "?defer=true", "");
        JsonNode kept = read("/v1/deleted-volumes").path(0);
        assertThat(kept.path("snapshots")).isEmpty();
        assertThat(kept.path("clones").path(0).asString()).isEqualTo("c");
    }

    @Test
    void aRollbackCanKeepNoSnapshot() {
        expect(400, "POST", DB + "/snapshots/s/rollback", "{'discard':true,'keep':'k'}");
        expect(200, "POST", DB + "/snapshots/s/rollback", "{'discard':true}");
        assertThat(read("/v1/snapshots")).hasSize(1);
        assertThat(metadata.state().volumeNamed("db").orElseThrow().layers().since()).isEqualTo(3);
    }

    @Test
    void identitiesSurviveRenamesAndLabelsSelectSnapshots() {
        String volume = "/v1/volumes/id:" + identity;
        expect(200, "PUT", volume + "/name", "{'name':'other'}");
        String snapshot = volume + "/snapshots/id:" + snapshotId;
        expect(200, "PATCH", snapshot, "{'name':'t'}");
        expect(200, "PATCH", snapshot + "/labels", "{'labels':{'k':null,'m':'n'}}");
        assertThat(read(volume).path("name").asString()).isEqualTo("other");
        assertThat(read("/v1/snapshots?label=k")).isEmpty();
        assertThat(read("/v1/snapshots?label=m=n&name=t")).hasSize(1);
        expect(204, "DELETE", volume, "");
        expect(404, "DELETE", volume, "");
    }
}
