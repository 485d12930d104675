package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.StopCheck;
import io.ashlar.api.Schemas.StopObstacle;
import io.ashlar.common.NodeId;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.testsupport.Fixtures;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes 1 to 3 vote and hold a pool of three replicas, of which writes need two. */
class StopCheckApiTest extends ApiFixture {
    @BeforeEach
    void reportNoPaths() {
        var none = new Schemas.HostPaths(List.of(), List.of(), true, null);
        IntStream.of(2, 3, 4).forEach(node -> peerPaths.put(new NodeId(node), none));
    }

    private ApiResponse ask(String nodes) {
        return query("GET", "/v1/ok-to-stop", "nodes=" + nodes, "");
    }

    private StopCheck check(String nodes) {
        ApiResponse response = ask(nodes);
        assertThat(response.status()).isEqualTo(200);
        StopCheck check = Json.MAPPER.readValue(response.body(), StopCheck.class);
        assertThat(check.ok()).isEqualTo(check.reasons().isEmpty());
        return check;
    }

    private List<String> codes(String nodes) {
        return check(nodes).reasons().stream().map(StopObstacle::code).toList();
    }

    @Test
    void oneOfThreeMayStopButNotTwo() {
        assertThat(check("2,2")).isEqualTo(new StopCheck(true, List.of(2), List.of()));
        assertThat(check("3,1").reasons())
                .extracting(StopObstacle::message)
                .containsExactly(
                        "1 of the 3 voters (1, 2, 3) would be left, and Raft needs 2",
                        "pool default: 64 of 64 placement groups would have fewer than 2 replicas"
                                + " in sync");
    }

    @Test
    void aNodeThatIsDownCountsAsStopped() {
        down.add(2);
        assertThat(codes("3")).containsExactly("NO_QUORUM", "GROUPS_UNAVAILABLE");
        assertThat(check("3").reasons()).allMatch(reason -> reason.remedy().endsWith(": 2"));
        assertThat(codes("2")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"inTouch\": false}", "{\"stalled\": [\"data loop 0\"]}"})
    void aNodeThatCannotTakeOverCountsAsStopped(String report) {
        nodeTwoReports = report;
        assertThat(codes("3")).containsExactly("NO_QUORUM", "GROUPS_UNAVAILABLE");
    }

    @Test
    void aVoterThatCannotVoteYetDoesNotCount() {
        nodeTwoReports = "{\"canVote\": false}";
        assertThat(codes("3")).containsExactly("NO_QUORUM");
    }

    /** The next step of a rolling restart must wait for the catch-up. */
    @Test
    void aRestartedNodeCountsOnlyWhenItIsInSync() {
        metadata.apply(new ClusterCommand.ReturnNode(Fixtures.node(2, 202)));
        assertThat(codes("3")).containsExactly("GROUPS_UNAVAILABLE");
    }

    @Test
    void aPoolCountsOnlyIfItHasReplicasOnTheNodes() {
        metadata.apply(new ClusterCommand.RegisterNode(Fixtures.node(4, 104)));
        var fourth = List.of(metadata.state().nodes().get(new NodeId(4)));
        metadata.apply(new ClusterCommand.CreatePool("single", 1, 1, Planner.place(8, 1, fourth)));
        assertThat(check("3,4").reasons())
                .singleElement()
                .matches(reason -> reason.message().startsWith("pool single: 8 of 8"));
        down.add(4);
        assertThat(codes("3")).isEmpty();
    }

    @Test
    void aNodeWithoutALeaderGivesNoAnswer() {
        metadata.inTouch = false;
        failure(ask("2"), 503);
    }

    @Test
    void badListsAreRefused() {
        failure(send("GET", "/v1/ok-to-stop", ""), 400);
        failure(ask(""), 400);
        failure(ask("two"), 400);
        failure(ask("2,"), 404);
        failure(ask("2,9"), 404);
    }
}
