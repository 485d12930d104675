package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.testsupport.Fixtures;
import io.ashlar.volume.MoveResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds for every request, whatever it is about. */
class AdminApiTest extends ApiFixture {
    /**
     * Protects who asks another node for what one has just answered, perhaps one that restarted.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/jobs/1",
                "/v1/pools/fast",
                "/v1/nodes/4",
                "/v1/volumes/db",
                "/v1/volumes/db/statistics"
            })
    void whatTheClusterKnowsIsNotDeniedByANodeThatLags(String path) {
        JobStamp stamp = new JobStamp(new NodeId(1), 0, true);
        var place = Planner.place(1, 3, metadata.state().nodes().values());
        metadata.lag(
                new JobCommand.StartJob(new JobKind.Rebalance(0), stamp),
                new ClusterCommand.CreatePool("fast", 3, 2, place),
                new ClusterCommand.RegisterNode(Fixtures.node(4, 104)),
                new VolumeCommand.CreateVolume(
                        "db",
                        "default",
                        4096,
                        1 << 22,
                        512,
                        0,
                        Fixtures.node(2, 102).process(),
                        -1));
        assertThat(send("GET", path, "").status()).isEqualTo(200);
    }

    /** Protects operators from a node that has just started and shows what was whole long ago. */
    @Test
    void aNodeThatLagsShowsTheClusterAsItIs() {
        JobStamp stamp = new JobStamp(new NodeId(1), 0, true);
        metadata.lag(
                new ClusterCommand.RegisterNode(Fixtures.node(4, 104)),
                new ClusterCommand.SetAdminState(
                        new NodeId(4), NodeRecord.AdminState.CORDONED, stamp));
        assertThat(get("/v1/status", Schemas.Status.class).nodes()).hasSize(4);
        metadata.lag(new ClusterCommand.RemoveNode(new NodeId(4)));
        assertThat(get("/v1/nodes", Schemas.Node[].class)).hasSize(3);
        var place = Planner.place(1, 3, metadata.state().nodes().values());
        metadata.lag(new ClusterCommand.CreatePool("fast", 3, 2, place));
        assertThat(get("/v1/placement-groups", Schemas.Group[].class)).hasSize(65);
    }

    /** Node 2 reports no links. */
    @Test
    void aNodeShowsWhatCarriesItsLinks() {
        assertThat(get("/v1/nodes/1", Schemas.Node.class).links())
                .containsExactly(
                        new Schemas.DataLink(2, "ucx", "shm", null, 0, 1, 2),
                        new Schemas.DataLink(3, "tcp", null, "refused", 1, 3, 4));
        assertThat(get("/v1/nodes/2", Schemas.Node.class).links()).isNull();
    }

    /** Protects operators from a network that is broken in one place, which no node can tell. */
    @Test
    void statusNamesLinksThatAreBroken() {
        NodeId one = new NodeId(1);
        NodeId three = new NodeId(3);
        down.add(3); // it does not answer this node, and others say that it lives
        links = new Links(List.of(new Links.Link(one, three)), List.of());
        Schemas.Status status = get("/v1/status", Schemas.Status.class);
        assertThat(status.lostLinks()).containsExactly(new Schemas.LostLink(1, 3));
        assertThat(status.nodes()).allMatch(Schemas.Node::up);
        assertThat(status.health()).isEqualTo(Schemas.Health.HEALTHY);
        assertThat(status.warnings())
                .singleElement()
                .asString()
                .startsWith("node 3 receives nothing from node 1, although other nodes reach both");
        links = Links.INTACT;
        assertThat(get("/v1/status", Schemas.Status.class).lostLinks()).isNull();
    }

    /** Whoever sees three voters may stop one of them, so the third must be able to vote. */
    @Test
    void aNewVoterIsShownOnlyWhenItCanVote() {
        nodeTwoReports = "{\"canVote\": false}";
        assertThat(get("/v1/status", Schemas.Status.class).nodes())
                .extracting(node -> node.voter())
                .containsExactly(true, false, true);
        nodeTwoReports = "{\"canVote\": true}";
        assertThat(get("/v1/status", Schemas.Status.class).nodes()).allMatch(node -> node.voter());
    }

    /** A node that answers but is stalled must not pass for healthy. */
    @Test
    void statusNamesStalledNodes() {
        for (int node : List.of(1, 2)) {
            stalled.put(node, List.of("data loop 0"));
            Schemas.Status status = get("/v1/status", Schemas.Status.class);
            assertThat(status.health()).isNotEqualTo(Schemas.Health.HEALTHY);
            assertThat(status.nodes().get(node - 1).inTouch()).isFalse();
            assertThat(status.warnings())
                    .singleElement()
                    .asString()
                    .startsWith("node " + node + " is stalled (data loop 0)");
            stalled.clear();
        }
        assertThat(get("/v1/status", Schemas.Status.class).health())
                .isEqualTo(Schemas.Health.HEALTHY);
    }

    /** Protects callers from taking a change of unknown outcome for one that was refused. */
    @Test
    void saysWhenNobodyKnows() {
        metadata.inTouch = false;
        assertThat(failure(send("GET", "/v1/volumes", ""), 503).code()).isEqualTo("out_of_touch");
        assertThat(failure(send("DELETE", "/v1/hosts/x", ""), 503).code())
                .isEqualTo("unknown_outcome");
        assertThat(get("/v1/status", Schemas.Status.class).inTouch()).isFalse();
    }

    /** Protects callers who are lost. */
    @Test
    void refusesWhatIsNotThere() {
        failure(send("GET", "/v1/nothing", ""), 404);
        failure(send("GET", "/v1/nodes/9", ""), 404);
        failure(send("GET", "/v1/placement-groups/x/digest", ""), 400);
        assertThat(failure(send("POST", "/v1/status", ""), 405).remedy()).isEqualTo("use GET");
    }

    /** Protects callers who heard no answer: they may ask again, and hear what was said first. */
    @Test
    void aRepeatWithAKeyHasTheFirstAnswerAndDoesNothing() {
        String body = "{\"name\": \"once\", \"size\": \"1GiB\"}";
        ApiResponse first = send("POST", "/v1/volumes", body, "k1");
        assertThat(first.status()).isEqualTo(201);
        send("PATCH", "/v1/volumes/once", "{\"size\": \"2GiB\"}");
        ApiResponse second = send("POST", "/v1/volumes", body, "k1");
        assertThat(second.status()).isEqualTo(201);
        assertThat(second.body()).isEqualTo(first.body());
        assertThat(send("DELETE", "/v1/volumes/once", "", "k2").status()).isEqualTo(204);
        assertThat(send("DELETE", "/v1/volumes/once", "", "k2").status()).isEqualTo(204);
        failure(send("DELETE", "/v1/volumes/once", "", "k3"), 404);
        assertThat(failure(send("DELETE", "/v1/volumes/x", "", "k2"), 422).code())
                .isEqualTo("key_reused");
        failure(send("POST", "/v1/volumes", body, "not a key"), 400);
    }

    /** Protects callers whose node ended between the change and its answer. */
    @Test
    void aRepeatFindsWhatWasDoneWhenItsAnswerIsLost() {
        String host = "{\"name\": \"iqn.x:h\"}";
        send("POST", "/v1/hosts", host);
        metadata.losesConclusions = true;
        assertThat(send("DELETE", "/v1/hosts/iqn.x:h", "", "k1").status()).isEqualTo(204);
        assertThat(send("POST", "/v1/volumes", "{\"name\": \"v\", \"bytes\": 4096}", "k2").status())
                .isEqualTo(201);
        assertThat(send("DELETE", "/v1/hosts/iqn.x:h", "", "k1").status()).isEqualTo(204);
        assertThat(send("POST", "/v1/volumes", "{\"name\": \"v\", \"bytes\": 4096}", "k2").status())
                .isEqualTo(201);
        assertThat(metadata.state().volumes()).hasSize(1);
    }

    /** Protects who has to find out later: each change is there once, and no secret. */
    @Test
    void theAuditLogTellsWhoChangedWhat() {
        send("POST", "/v1/hosts", "{\"name\": \"iqn.x:h\"}", "k1");
        send("PUT", "/v1/hosts/iqn.x:h/chap", "{\"secret\": \"tell-nobody-1\"}", "");
        create("{\"name\": \"mover\", \"size\": \"1GiB\"}");
        MOVES.result = new MoveResult(MoveResult.Code.MOVED, 2, "");
        send("POST", "/v1/volumes/mover/move", "{\"node\": 2}", "");
        failure(send("DELETE", "/v1/hosts/nobody", ""), 404);
        Schemas.Audit[] audit = get("/v1/audit", Schemas.Audit[].class);
        assertThat(audit)
                .extracting(Schemas.Audit::action)
                .containsExactly(
                        "POST /v1/hosts",
                        "PUT /v1/hosts/iqn.x:h/chap",
                        "POST /v1/volumes",
                        "POST /v1/volumes/mover/move");
        assertThat(audit[0].user()).isEqualTo("ann");
        assertThat(audit[0].address()).isEqualTo("192.0.2.7");
        assertThat(audit[0].detail()).isEqualTo("{\"name\":\"iqn.x:h\"}");
        assertThat(audit[1].detail()).isEqualTo("{\"secret\":\"***\"}");
        assertThat(audit[2].user()).isNull();
    }

    /** Protects who only wants to know: the answer is the true one, and nothing has changed. */
    @Test
    void aDryRunTellsWhatWouldBe() {
        create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        var before = metadata.state();
        assertThat(query("DELETE", "/v1/volumes/db", "dryRun=true", "").status()).isEqualTo(204);
        ApiResponse grown = query("PATCH", "/v1/volumes/db", "dryRun=true", "{\"size\": \"2GiB\"}");
        assertThat(Json.MAPPER.readValue(grown.body(), Schemas.Volume.class).bytes())
                .isEqualTo(2L << 30);
        failure(query("DELETE", "/v1/volumes/none", "dryRun=true", ""), 404);
        failure(query("PATCH", "/v1/volumes/db", "dryRun=true", "{\"size\": \"1MiB\"}"), 400);
        failure(query("POST", "/v1/volumes/db/move", "dryRun=true", "{\"node\": 2}"), 400);
        failure(query("DELETE", "/v1/volumes/db", "dryRun=perhaps", ""), 400);
        assertThat(metadata.state()).isEqualTo(before);
    }

    /** Protects data from a slip of the finger: what has no effect is refused, on every route. */
    @Test
    void anUnknownQueryParameterIsRefusedEverywhere() {
        create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        var before = metadata.state();
        for (String route : api.routes()) {
            String[] words = route.split(" ");
            String path = words[1].replaceAll("\\{volume}", "db").replaceAll("\\{[^}]*}", "1");
            if (words[0].equals("GET")) {
                assertThat(query("GET", path, "_=1", "").status())
                        .as(route)
                        .isEqualTo(send("GET", path, "").status());
                continue;
            }
            Schemas.Failure failure = failure(query(words[0], path, "dryrun=true", "{}"), 400);
            assertThat(failure.message()).as(route).contains("'dryrun'");
        }
        assertThat(metadata.state()).isEqualTo(before);
        assertThat(failure(query("DELETE", "/v1/volumes/db", "dryrun=true", ""), 400).remedy())
                .contains("dryRun", "now");
    }

    /** Protects data from an option in the wrong place: no change ignores what its body says. */
    @Test
    void refusesABodyThatAnOperationDoesNotRead() {
        create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        var before = metadata.state();
        for (String route : api.routes()) {
            String[] words = route.split(" ");
            String path = words[1].replaceAll("\\{volume}", "db").replaceAll("\\{[^}]*}", "1");
            if (!words[0].equals("GET") && !api.isDirect(words[0], path)) {
                assertThat(send(words[0], path, "{\"dryRun\": true}").status())
                        .as(route)
                        .isEqualTo(400);
            }
        }
        assertThat(metadata.state()).isEqualTo(before);
        assertThat(send("DELETE", "/v1/volumes/db", "{ }").status()).isLessThan(300);
    }

    /** Protects who writes a program from reading about ours. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "{\"name\": \"v\", \"sise\": \"1GiB\"} | a field 'sise'         | size",
                "{\"name\": \"v\", \"bytes\": \"x\"}   | 'bytes' is not a whole | openapi",
                "{\"name\": [1], \"bytes\": 4096}   | 'name' is not a text   | openapi",
                "{\"name\": \"v\", \"bytes\": 1e99} | number is out of its range | openapi",
                "{\"name\": \"v\", \"anyHost\": \"x\"}   | 'anyHost' is not true  | openapi",
                "{\"name\": \"v\"                     | is not JSON            | JSON",
                "[]                                | is not what            | JSON"
            })
    void aWrongBodyIsToldWithoutNamesOfClasses(String body, String message, String remedy) {
        Schemas.Failure failure = failure(send("POST", "/v1/volumes", body), 400);
        assertThat(failure.message())
                .contains(message)
                .doesNotContainPattern("java|ashlar|Exception|Schemas");
        assertThat(failure.remedy()).contains(remedy);
    }

    /** Protects who has many of something: parts have all of it, also when some goes meanwhile. */
    @Test
    void listsComeInPartsIfThatIsWanted() {
        for (int i = 0; i < 12; i++) {
            create("{\"name\": \"v%s\", \"size\": \"1MiB\"}".formatted(i));
            send("POST", "/v1/hosts", "{\"name\": \"iqn.x:h%s\"}".formatted(i));
        }
        List<String> seen = new ArrayList<>();
        String next = "limit=5";
        while (next != null) {
            Map<String, String> query = new HashMap<>();
            for (String each : next.split("&")) {
                query.put(each.split("=")[0], each.split("=")[1]);
            }
            ApiResponse part = api.handle(new ApiRequest("GET", "/v1/volumes", query, new byte[0]));
            for (var volume : Json.MAPPER.readValue(part.body(), Schemas.Volume[].class)) {
                seen.add(volume.name());
            }
            send("DELETE", "/v1/volumes/" + seen.getLast(), ""); // where the next part begins
            String link = part.headers().get("Link");
            next =
                    link == null
                            ? null
                            : link.replaceAll("</v1/volumes\\?(.*)>; rel=\"next\"", "$1");
        }
        assertThat(seen).hasSize(12).doesNotHaveDuplicates();
        assertThat(get("/v1/volumes", Schemas.Volume[].class)).hasSize(9);
        assertThat(query("GET", "/v1/hosts", "limit=5", "").headers().get("Link"))
                .isEqualTo("</v1/hosts?after=iqn.x%3Ah2&limit=5>; rel=\"next\"");
        failure(query("GET", "/v1/volumes", "limit=0", ""), 400);
        failure(query("GET", "/v1/volumes", "after=x", ""), 400);
    }
}
