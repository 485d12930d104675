package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.ClientJson;
import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Phase;
import io.ashlar.common.version.Build;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Versions in the API, and JSON between nodes of different builds. */
class UpgradeApiTest extends ApiFixture {
    private static final Build OLD = new Build("1.0", 1, 1);
    private static final Build NEW = new Build("2.0", 1, 2);

    @BeforeEach
    void beginAtTheFirstFormatVersion() {
        metadata.activate(1);
    }

    private String conditions() {
        ApiResponse health = send("GET", "/v1/health", "");
        assertThat(health.status()).isEqualTo(200);
        return new String(health.body(), StandardCharsets.UTF_8);
    }

    private Schemas.Upgrade upgrade() {
        return get("/v1/upgrade", Schemas.Upgrade.class);
    }

    /** Protects a node that is down during an upgrade from being left behind. */
    @Test
    void finalizingWaitsForEveryNode() {
        run(OLD, 1, 2, 3);
        assertThat(upgrade().phase()).isEqualTo(Phase.CURRENT);
        run(NEW, 1, 2);
        down.add(3);
        assertThat(upgrade().phase()).isEqualTo(Phase.MIXED);
        assertThat(upgrade().lacking()).containsExactly(3);
        Schemas.Failure refused = failure(send("POST", "/v1/upgrade/finalize", ""), 409);
        assertThat(refused.code()).isEqualTo("format_version");
        assertThat(refused.message()).endsWith("not supported by node 3");

        Schemas.Status status = get("/v1/status", Schemas.Status.class);
        assertThat(status.formats().version()).isEqualTo(1);
        assertThat(status.nodes())
                .extracting(node -> node.build().software())
                .containsExactly("2.0", "2.0", "1.0");

        run(NEW, 3);
        assertThat(upgrade().phase()).isEqualTo(Phase.READY_TO_FINALIZE);
        assertThat(conditions()).contains("UPGRADE_INCOMPLETE", "ashlar upgrade finalize");
        assertThat(query("POST", "/v1/upgrade/finalize", "dryRun=true", "").status())
                .isEqualTo(200);
        assertThat(metadata.state().versions().active()).isEqualTo(1);
        ApiResponse done = send("POST", "/v1/upgrade/finalize", "");
        assertThat(Json.MAPPER.readValue(done.body(), Schemas.Finalized.class))
                .isEqualTo(new Schemas.Finalized(1, 2));
        assertThat(conditions()).doesNotContain("UPGRADE_INCOMPLETE");
    }

    /** Protects scripts that always finalize: a release without new formats needs nothing. */
    @Test
    void aReleaseWithTheSameFormatsIsMixedUntilAllNodesRunIt() {
        run(OLD, 1, 2, 3);
        run(new Build("1.1", 1, 1), 1);
        assertThat(upgrade().phase()).isEqualTo(Phase.MIXED);
        assertThat(upgrade().lacking()).isEmpty();
        assertThat(send("POST", "/v1/upgrade/finalize", "").status()).isEqualTo(200);
        assertThat(metadata.state().versions().active()).isEqualTo(1);
    }

    /** Protects a node of another build from counting as down. */
    @Test
    void aPeersResponseMayHaveMoreFieldsOrFewer() {
        String json =
                "{\"cluster\": \"%s\", \"node\": 2, \"newer\": {\"a\": 1}}"
                        .formatted(new UUID(1, 2));
        assertThat(ClientJson.MAPPER.readValue(json, Schemas.Local.class).node()).isEqualTo(2);
    }

    /**
     * Protects a forwarded request from an older node's refusal of a field that it does not use.
     */
    @Test
    void aRequestToAPeerLeavesOutUnusedFields() {
        assertThat(ClientJson.MAPPER.writeValueAsString(new Schemas.ReplaceDevice(null, null)))
                .isEqualTo("{}");
    }
}
