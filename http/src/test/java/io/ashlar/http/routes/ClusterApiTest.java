package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.testsupport.Fixtures;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes, pools, jobs, settings and capacity. */
class ClusterApiTest extends ApiFixture {
    private Schemas.Job job(ApiResponse response, int status) {
        assertThat(response.status())
                .as(new String(response.body(), StandardCharsets.UTF_8))
                .isEqualTo(status);
        return Json.MAPPER.readValue(response.body(), Schemas.Job.class);
    }

    /** Protects operators from a scrub of which nobody knows whether it goes on. */
    @Test
    void aScrubIsAJobOfAllGroups() {
        Schemas.Job job =
                job(send("POST", "/v1/jobs", "{\"kind\": \"scrub\", \"deep\": true}"), 201);
        assertThat(job.kind()).isEqualTo("SCRUB");
        assertThat(job.deep()).isTrue();
        assertThat(job.total()).isEqualTo(64);
        assertThat(job.startedBy()).isEqualTo("operator at node 1");
        failure(send("POST", "/v1/jobs", "{\"kind\": \"SCRUB\", \"volume\": \"nosuch\"}"), 404);
        Schemas.ScrubState state = get("/v1/scrub", Schemas.ScrubState.class);
        assertThat(state.running()).isTrue();
        assertThat(state.groups()).isEqualTo(64);
        for (int i = 0; i < 3; i++) {
            metadata.apply(new JobCommand.FinishGroup(job.id(), new PgId(1, i)));
        }
        assertThat(get("/v1/jobs/" + job.id(), Schemas.Job.class).done()).isEqualTo(3);
    }

    /** Protects whoever waits for a drain: it can be seen, held, and called off. */
    @Test
    void jobsArePausedResumedAndCancelled() {
        Schemas.Job job = job(send("POST", "/v1/jobs", "{\"kind\": \"DRAIN\", \"node\": 2}"), 201);
        String path = "/v1/jobs/" + job.id();
        assertThat(job.node()).isEqualTo(2);
        assertThat(get("/v1/nodes/2", Schemas.Node.class).adminState()).isEqualTo("DRAINING");
        assertThat(job(send("POST", path + "/pause", ""), 200).state()).isEqualTo("PAUSED");
        assertThat(job(send("POST", path + "/resume", ""), 200).state()).isEqualTo("RUNNING");
        Schemas.Job cancelled = job(send("POST", path + "/cancel", ""), 200);
        assertThat(cancelled.state()).isEqualTo("CANCELLED");
        assertThat(cancelled.endedBy()).isEqualTo("operator at node 1");
        assertThat(get("/v1/nodes/2", Schemas.Node.class).adminState()).isEqualTo("ACTIVE");
        assertThat(failure(send("POST", path + "/pause", ""), 409).remedy())
                .contains("start another");
        assertThat(get("/v1/jobs", Schemas.Job[].class)).hasSize(1);
        failure(send("GET", "/v1/jobs/77", ""), 404);
        failure(send("GET", "/v1/jobs/x", ""), 404);
        failure(send("POST", "/v1/jobs", "{\"kind\": \"DANCE\"}"), 400);
        failure(send("POST", "/v1/jobs", "{\"kind\": \"DRAIN\"}"), 400);
        failure(send("POST", "/v1/jobs", "{\"kind\": \"DRAIN\", \"node\": 9}"), 404);
    }

    /** Protects a node that runs from being given up; one that is gone need not be waited for. */
    @Test
    void onlyASilentNodeIsRebuilt() {
        String request = "{\"kind\": \"REBUILD\", \"node\": 3}";
        assertThat(failure(send("POST", "/v1/jobs", request), 409).message()).contains("is up");
        down.add(3);
        assertThat(job(send("POST", "/v1/jobs", request), 201).node()).isEqualTo(3);
        failure(send("POST", "/v1/jobs", request), 409);
    }

    /**
     * Protects the cluster from settings that make no sense, and what was not named from change.
     */
    @Test
    void settingsChangeOneByOne() {
        Schemas.Settings before = get("/v1/settings", Schemas.Settings.class);
        assertThat(before.awaySeconds()).isEqualTo(600);
        ApiResponse response = send("PATCH", "/v1/settings", "{\"awaySeconds\": 120}");
        Schemas.Settings after = Json.MAPPER.readValue(response.body(), Schemas.Settings.class);
        assertThat(after.awaySeconds()).isEqualTo(120);
        assertThat(after.movesPerNode()).isEqualTo(before.movesPerNode());
        assertThat(after.explicitAlua()).as("hosts move nothing by default").isFalse();
        response = send("PATCH", "/v1/settings", "{\"explicitAlua\": true}");
        after = Json.MAPPER.readValue(response.body(), Schemas.Settings.class);
        assertThat(after.explicitAlua()).isTrue();
        assertThat(after.awaySeconds()).isEqualTo(120);
        assertThat(after.failover()).isEqualTo("auto");
        send("PATCH", "/v1/settings", "{\"failover\": \"fast\"}");
        assertThat(get("/v1/settings", Schemas.Settings.class).failover()).isEqualTo("fast");
        assertThat(failure(send("PATCH", "/v1/settings", "{\"failover\": \"slow\"}"), 400).remedy())
                .contains("auto, fast or standard");
        assertThat(failure(send("PATCH", "/v1/settings", "{\"awaySeconds\": 0}"), 400).remedy())
                .contains("use 1 to");
        failure(send("PATCH", "/v1/settings", "{\"awaySeconds\": 99999999999}"), 400);
        failure(send("PATCH", "/v1/settings", "{\"movesPerNode\": 0}"), 400);
        failure(send("PATCH", "/v1/settings", "{\"copyBytesPerSecondMin\": 1}"), 400);
    }

    @Test
    void aRequestForSeveralSettingsChangesAllOrNone() {
        int before = metadata.submitted.size();
        failure(send("PATCH", "/v1/settings", "{\"failover\": \"fast\", \"voters\": 4}"), 400);
        assertThat(get("/v1/settings", Schemas.Settings.class).failover()).isEqualTo("auto");
        assertThat(metadata.submitted).hasSize(before + 1);

        succeed("PATCH", "settings", "{'failover': 'fast', 'name': 'north', 'awaySeconds': 120}");
        assertThat(get("/v1/settings", Schemas.Settings.class))
                .extracting(
                        Schemas.Settings::failover,
                        Schemas.Settings::name,
                        Schemas.Settings::awaySeconds)
                .containsExactly("fast", "north", 120L);
        assertThat(metadata.submitted).hasSize(before + 2);
    }

    /** Protects what people look at first: health follows from who is up. */
    @Test
    void statusTellsHealthAndItsReasons() {
        Schemas.Status status = get("/v1/status", Schemas.Status.class);
        assertThat(status.health()).isEqualTo(Schemas.Health.HEALTHY);
        assertThat(status.cluster()).isEqualTo(Fixtures.CLUSTER);
        assertThat(status.leader()).isEqualTo(1);
        assertThat(status.placementGroups().healthy()).isEqualTo(64);

        down.add(2);
        status = get("/v1/status", Schemas.Status.class);
        assertThat(status.health()).isEqualTo(Schemas.Health.UNAVAILABLE);
        assertThat(status.nodes().get(1).up()).isFalse();
        Schemas.Groups groups = status.placementGroups();
        assertThat(groups.reasons())
                .containsOnlyKeys("primary node 2 is down", "2 of 3 replicas in sync");
        assertThat(groups.degraded() + groups.unavailable()).isEqualTo(64);
        assertThat(groups.reasons()).containsEntry("primary node 2 is down", groups.unavailable());
    }

    /** Protects against taking a restarted process for the member that it was. */
    @Test
    void aMemberOfAnOldIncarnationIsNotInSync() {
        metadata.apply(
                new io.ashlar.metadata.cluster.ClusterCommand.RegisterNode(Fixtures.node(3, 999)));
        Schemas.Status status = get("/v1/status", Schemas.Status.class);
        assertThat(status.nodes()).allMatch(Schemas.Node::up);
        assertThat(status.placementGroups().healthy()).isZero();
    }

    /** Protects pools from what cannot be: groups, copies and their least number are looked at. */
    @Test
    void createsListsAndShowsPools() {
        ApiResponse made = send("POST", "/v1/pools", "{\"name\": \"two\", \"replicas\": 2}");
        assertThat(made.status()).isEqualTo(201);
        Schemas.Pool pool = get("/v1/pools/two", Schemas.Pool.class);
        assertThat(Json.MAPPER.readValue(made.body(), Schemas.Pool.class)).isEqualTo(pool);
        assertThat(pool.placementGroups()).isEqualTo(64);
        assertThat(pool.replicas()).isEqualTo(2);
        assertThat(pool.inSyncMin()).isEqualTo(1);
        assertThat(metadata.state().groupsOf(pool.id()))
                .hasSize(64)
                .allMatch(group -> group.targets().size() == 2);
        assertThat(pool.compression()).isEqualTo("none");
        assertThat(get("/v1/pools", Schemas.Pool[].class)).hasSize(2);
        failure(send("POST", "/v1/pools", "{\"name\": \"two\"}"), 409);
        failure(send("POST", "/v1/pools", "{}"), 400);
        for (String wrong :
                List.of(
                        "\"placementGroups\": 3",
                        "\"placementGroups\": 0",
                        "\"replicas\": 0",
                        "\"replicas\": 1000000",
                        "\"replicas\": 2, \"inSyncMin\": 3",
                        "\"inSyncMin\": 0",
                        "\"compression\": \"LZ4\"")) {
            failure(send("POST", "/v1/pools", "{\"name\": \"wrong\", " + wrong + "}"), 400);
        }
        failure(send("GET", "/v1/pools/none", ""), 404);
    }

    /** Protects the choice of a pool that is there already; it may change at any time. */
    @Test
    void poolsCompressWhenTheyAreTold() {
        String path = "/v1/pools/small";
        send("POST", "/v1/pools", "{\"name\": \"small\", \"compression\": \"lz4\"}");
        assertThat(get(path, Schemas.Pool.class).compression()).isEqualTo("lz4");
        ApiResponse set = send("PUT", path + "/settings", "{\"compression\": \"none\"}");
        assertThat(set.status()).isEqualTo(200);
        assertThat(Json.MAPPER.readValue(set.body(), Schemas.Pool.class))
                .isEqualTo(get(path, Schemas.Pool.class));
        assertThat(get(path, Schemas.Pool.class).compression()).isEqualTo("none");
        failure(send("PUT", path + "/settings", "{}"), 400);
        failure(send("PUT", path + "/settings", "{\"compression\": \"zip\"}"), 400);
        failure(send("PUT", "/v1/pools/no/settings", "{\"compression\": \"lz4\"}"), 404);
    }

    @Test
    void poolsAreSplitAndGetOtherReplicasOrStayAsTheyAre() {
        String path = "/v1/pools/p";
        send("POST", "/v1/pools", "{\"name\": \"p\", \"replicas\": 1, \"placementGroups\": 2}");
        Schemas.Pool before = get(path, Schemas.Pool.class);
        for (String wrong :
                List.of(
                        "\"placementGroups\": 1",
                        "\"placementGroups\": 6, \"compression\": \"lz4\"",
                        "\"placementGroups\": 8, \"replicas\": 0",
                        "\"placementGroups\": 8, \"inSyncMin\": 2",
                        "\"replicas\": 4")) {
            failure(send("PUT", path + "/settings", "{" + wrong + "}"), 400);
            assertThat(get(path, Schemas.Pool.class)).as(wrong).isEqualTo(before);
        }
        send("PUT", path + "/settings", "{\"placementGroups\": 8, \"replicas\": 3}");
        Schemas.Pool after = get(path, Schemas.Pool.class);
        assertThat(after.placementGroups()).isEqualTo(8);
        assertThat(after.replicas()).isEqualTo(3);
        assertThat(after.inSyncMin()).isEqualTo(1);
        assertThat(after.inSyncMinWanted()).isEqualTo(2);

        Schemas.Failure refusal =
                failure(send("PUT", path + "/settings", "{\"replicas\": 2}"), 409);
        assertThat(refusal.code()).isEqualTo("reduces_protection");
        send("PUT", path + "/settings?reduceProtection=true", "{\"replicas\": 2}");
        Schemas.Pool reduced = get(path, Schemas.Pool.class);
        assertThat(reduced.replicas()).isEqualTo(2);
        assertThat(reduced.inSyncMin()).isEqualTo(1);
        assertThat(reduced.inSyncMinWanted()).as("a higher minimum to come").isNull();
    }

    /**
     * Protects an operator from a drain that never ends without a word, and from a hasty removal.
     */
    @Test
    void drainsSayWhatStandsInTheirWayAndOnlyEmptyStoppedNodesAreRemoved() {
        ApiResponse drained = send("PUT", "/v1/nodes/2/state", "{\"state\": \"DRAINING\"}");
        Schemas.Node node = Json.MAPPER.readValue(drained.body(), Schemas.Node.class);
        assertThat(node.adminState()).isEqualTo("DRAINING");
        assertThat(node.planned()).isEqualTo(64);
        assertThat(node.obstacle()).contains("only 2 failure domains").contains("uncordon");
        failure(send("PUT", "/v1/nodes/2/state", "{\"state\": \"GONE\"}"), 400);
        failure(send("PUT", "/v1/nodes/9/state", "{\"state\": \"ACTIVE\"}"), 404);
        assertThat(failure(send("DELETE", "/v1/nodes/2", ""), 409).message())
                .contains("64 placement groups");
        metadata.apply(new ClusterCommand.RegisterNode(Fixtures.node(4, 104)));
        assertThat(failure(send("DELETE", "/v1/nodes/4", ""), 409).message())
                .contains("still runs");
        down.add(4);
        assertThat(send("DELETE", "/v1/nodes/4", "").status()).isEqualTo(204);
        failure(send("DELETE", "/v1/nodes/4", ""), 404);
        assertThat(get("/v1/status", Schemas.Status.class).highestNodeId()).isEqualTo(4);
    }

    /** Protects the control plane: a voter is not forgotten while nobody can take its vote. */
    @Test
    void aNodeWhoseVoteNobodyTakesIsNotRemoved() {
        metadata.apply(new ClusterCommand.RegisterNode(Fixtures.node(5, 105)));
        down.add(5);
        assertThat(failure(send("DELETE", "/v1/nodes/5", ""), 409).message()).contains("no heir");
        assertThat(metadata.state().nodes()).containsKey(new NodeId(5));
    }

    /** Protects an operator's wish from a typing error, and shows what was set. */
    @Test
    void weightAndFailureDomainOfANodeAreSetAndShown() {
        ApiResponse set =
                send(
                        "PUT",
                        "/v1/nodes/2/settings",
                        "{\"weight\": 77, \"failureDomain\": \"row-b\"}");
        Schemas.Node node = Json.MAPPER.readValue(set.body(), Schemas.Node.class);
        assertThat(node.weight()).isEqualTo(77);
        assertThat(node.failureDomain()).isEqualTo("row-b");
        assertThat(node.voter()).isTrue();
        failure(send("PUT", "/v1/nodes/2/settings", "{}"), 400);
        ApiResponse replaced = send("POST", "/v1/nodes/2/replace", "{\"by\": 3}");
        assertThat(Json.MAPPER.readValue(replaced.body(), Schemas.Node.class).heir()).isEqualTo(3);
        failure(send("POST", "/v1/nodes/2/replace", "{}"), 400);
        failure(send("POST", "/v1/nodes/2/replace", "{\"by\": 9}"), 404);
        failure(send("PUT", "/v1/nodes/2/settings", "{\"weight\": -1}"), 400);
        failure(send("PUT", "/v1/nodes/9/settings", "{\"weight\": 1}"), 404);
    }

    /** Protects who still has something in a pool, if only in the trash. */
    @Test
    void aPoolIsDeletedWhenNothingLiesThere() {
        send("POST", "/v1/pools", "{\"name\": \"old\", \"replicas\": 1, \"placementGroups\": 2}");
        create("{\"name\": \"db\", \"size\": \"1GiB\", \"pool\": \"old\"}");
        assertThat(failure(send("DELETE", "/v1/pools/old", ""), 409).message()).contains("db");
        send("DELETE", "/v1/volumes/db", "");
        assertThat(failure(send("DELETE", "/v1/pools/old", ""), 409).message()).contains("trash");
        send("DELETE", "/v1/trash/db", "");
        assertThat(query("DELETE", "/v1/pools/old", "dryRun=true", "").status()).isEqualTo(204);
        assertThat(send("DELETE", "/v1/pools/old", "").status()).isEqualTo(204);
        failure(send("DELETE", "/v1/pools/old", ""), 404);
        failure(send("DELETE", "/v1/pools/default", ""), 409);
    }

    /** Protects who plans: what is promised counts all copies, and a loss names its troubles. */
    @Test
    void capacityTellsWhatIsPromisedAndWhatALossLeaves() {
        create("{\"name\": \"a\", \"size\": \"1GiB\"}");
        create("{\"name\": \"b\", \"size\": \"1GiB\"}");
        send("DELETE", "/v1/volumes/b", "");
        Schemas.Capacity capacity = get("/v1/capacity", Schemas.Capacity.class);
        assertThat(capacity.promisedBytes()).isEqualTo(6L << 30);
        assertThat(capacity.pools().getFirst().trashBytes()).isEqualTo(3L << 30);
        assertThat(capacity.failureDomains()).hasSize(3);
        assertThat(capacity.failureDomains())
                .allMatch(domain -> domain.promisedBytes() == 2L << 30);
        assertThat(capacity.silent()).as("the fake peers say nothing").containsExactly(2, 3);
        assertThat(capacity.filling().bytesPerDay()).isNull();
        assertThat(capacity.loss()).isNull();
        ApiResponse response = query("GET", "/v1/capacity", "lose=2", "");
        Schemas.Loss loss = Json.MAPPER.readValue(response.body(), Schemas.Capacity.class).loss();
        assertThat(loss.unavailableGroups()).isZero();
        assertThat(loss.problems().getFirst()).contains("3 replicas, and 2 failure domains");
        failure(query("GET", "/v1/capacity", "lose=9", ""), 404);
    }

    @Test
    void theNumberOfVotersIsOddAndFitsTheCluster() {
        assertThat(get("/v1/settings", Schemas.Settings.class).voters()).isZero();
        for (int refused : new int[] {-1, 2, 5, 9}) {
            failure(send("PATCH", "/v1/settings", "{\"voters\": " + refused + "}"), 400);
        }
        send("PATCH", "/v1/settings", "{\"voters\": 3, \"awaySeconds\": 90}", "a-key");
        send("PATCH", "/v1/settings", "{\"rebalance\": false}");
        assertThat(get("/v1/settings", Schemas.Settings.class))
                .returns(3, Schemas.Settings::voters)
                .returns(90L, Schemas.Settings::awaySeconds);
    }
}
