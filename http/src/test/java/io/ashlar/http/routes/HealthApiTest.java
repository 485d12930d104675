package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.api.Schemas.HealthReport;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.HealthMute;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Mutes, and the views that the conditions feed. */
class HealthApiTest extends ApiFixture {
    private static final String MUTE = "/v1/health/mutes/NODE_OUT_OF_TOUCH";

    private HealthReport report() {
        return get("/v1/health", HealthReport.class);
    }

    private List<String> warnings() {
        return get("/v1/status", Schemas.Status.class).warnings();
    }

    private String metrics() {
        return new String(send("GET", "/metrics", "").body(), StandardCharsets.UTF_8);
    }

    @Test
    void aMutedConditionStaysListedButDoesNotCount() {
        nodeTwoReports = "{\"inTouch\": false}";
        send("PUT", MUTE, "{\"subject\": \"node/3\", \"seconds\": 3600}");
        assertThat(report().status()).isEqualTo("WARNING");
        assertThat(warnings()).hasSize(1);
        assertThat(metrics()).contains("ashlar_health_status 1\n");

        send("PUT", MUTE, "{\"subject\": \"node/2\", \"seconds\": 3600}");
        assertThat(report().status()).isEqualTo("OK");
        assertThat(report().conditions().getFirst().mutedUntil())
                .isEqualTo(report().mutes().getLast().until());
        assertThat(warnings()).isEmpty();
        assertThat(metrics()).contains("ashlar_health_status 0\n", "\"node/2\",muted=\"true\"} 1");

        assertThat(query("DELETE", MUTE, "subject=node/2", "").status()).isEqualTo(204);
        assertThat(report().status()).isEqualTo("WARNING");
        send("PUT", "/v1/health/mutes/node-out-of-touch", "{\"seconds\": 3600}");
        assertThat(report().status()).isEqualTo("OK");
    }

    @Test
    void aMuteExpires() {
        nodeTwoReports = "{\"inTouch\": false}";
        long past = System.currentTimeMillis() - 1;
        metadata.apply(
                new HealthCommand.MuteHealth(new HealthMute("NODE_OUT_OF_TOUCH", "", past), 0));
        assertThat(report().status()).isEqualTo("WARNING");
        assertThat(report().mutes()).isEmpty();
    }

    @Test
    void badMutesAreRefusedWithARemedy() {
        assertThat(failure(send("PUT", "/v1/health/mutes/NODE", "{\"seconds\": 1}"), 404).remedy())
                .contains("NODE_DOWN");
        assertThat(failure(send("PUT", MUTE, "{\"subject\": \"2\", \"seconds\": 1}"), 400).remedy())
                .contains("node/2");
        for (String body : List.of("{}", "{\"seconds\": 0}", "{\"seconds\": 31536001}")) {
            assertThat(failure(send("PUT", MUTE, body), 400).message()).contains("365 days");
        }
        failure(send("DELETE", MUTE, ""), 404);
        assertThat(report().mutes()).isEmpty();
    }

    @Test
    void aNodeWithoutALeaderDoesNotJudgeThePlacementGroups() {
        metadata.inTouch = false;
        down.addAll(List.of(2, 3));
        assertThat(report().status()).isEqualTo("CRITICAL");
        assertThat(report().conditions())
                .extracting(Condition::code)
                .containsExactly("NO_QUORUM", "NODE_DOWN", "NODE_DOWN", "UCX_FALLBACK");
    }

    @Test
    void metricsCountGroupsVolumesAndJobs() {
        create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        send("POST", "/v1/jobs", "{\"kind\": \"SCRUB\"}");
        down.add(3);
        var groups = get("/v1/status", Schemas.Status.class).placementGroups();
        assertThat(metrics().lines())
                .contains(
                        "ashlar_health_status 2",
                        "ashlar_cluster_node_up{node=\"2\"} 1",
                        "ashlar_cluster_node_up{node=\"3\"} 0",
                        "ashlar_pool_groups{pool=\"default\",state=\"degraded\"} "
                                + groups.degraded(),
                        "ashlar_pool_volumes{pool=\"default\"} 1",
                        "ashlar_pool_provisioned_bytes{pool=\"default\"} 1073741824",
                        "ashlar_jobs{state=\"running\"} 1",
                        "ashlar_job_groups_left{kind=\"scrub\"} 64");
    }
}
