package io.ashlar.http.notify;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.http.contract.Json;
import io.ashlar.http.routes.ApiFixture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Each change in health reaches a webhook once, whatever happens to leaders and to the webhook. */
class NotifierTest {
    private final ApiFixture cluster = new ApiFixture();
    private final List<JsonNode> received = new CopyOnWriteArrayList<>();
    private Operations node = cluster.api.operations();
    private HttpServer webhook;
    private volatile boolean isBroken;
    private long nanos;

    @BeforeEach
    void start() throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext(
                "/",
                exchange -> {
                    if (!isBroken) {
                        received.add(Json.MAPPER.readTree(exchange.getRequestBody()));
                    }
                    exchange.sendResponseHeaders(isBroken ? 503 : 204, -1);
                    exchange.close();
                });
        webhook.start();
        setChannel(false);
        pass(6);
        received.clear();
    }

    private void setChannel(boolean isSlack) {
        node.channels.set(
                "ops",
                new Schemas.SetChannel(
                        "http://127.0.0.1:" + webhook.getAddress().getPort() + "/secret-path",
                        isSlack,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null));
    }

    @AfterEach
    void stop() {
        webhook.stop(0);
    }

    /** Rounds of ten seconds. */
    private void pass(int rounds) {
        for (int i = 0; i < rounds; i++) {
            nanos += 10_000_000_000L;
            if (cluster.metadata.inTouch) {
                node.eventRecorder.record();
            }
            try {
                node.notifier.run(nanos);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    private List<String> codes(int message, String part) {
        return received.get(message).path(part).findValuesAsString("code");
    }

    @Test
    void aStoppedNodeGivesOneMessageAndOneMoreWhenItIsBack() {
        cluster.down.add(2);
        pass(100);
        assertThat(received).hasSize(1);
        assertThat(codes(0, "raised")).contains("NODE_DOWN").hasSizeGreaterThan(1);
        assertThat(received.getFirst().findValuesAsString("remedy"))
                .isNotEmpty()
                .doesNotContain("");
        cluster.down.clear();
        pass(100);
        assertThat(received).hasSize(2);
        assertThat(codes(1, "resolved")).containsExactlyInAnyOrderElementsOf(codes(0, "raised"));
    }

    @Test
    void aConditionThatReturnsAtOnceIsNotSentAgain() {
        cluster.down.add(2);
        while (received.isEmpty()) {
            pass(1);
        }
        cluster.down.clear();
        pass(1);
        cluster.down.add(2);
        pass(10);
        assertThat(received).hasSize(1);
    }

    @Test
    void raisedAndResolvedAlternateUnderRandomFaults() {
        var random = new Random(74);
        for (int step = 0; step < 150; step++) {
            switch (random.nextInt(4)) {
                case 0 -> {
                    if (!cluster.down.remove(2)) {
                        cluster.down.add(2);
                    }
                }
                case 1 -> node = cluster.api(Optional.empty()).operations(); // a new leader
                case 2 -> isBroken = random.nextInt(3) == 0;
                default -> pass(random.nextInt(12));
            }
        }
        isBroken = false;
        cluster.down.clear();
        pass(20);
        Set<String> open = new HashSet<>();
        for (JsonNode message : received) {
            message.path("raised")
                    .forEach(each ->
                            assertThat(open.add(each.path("code") + " " + each.path("subject")))
                                    .isTrue());
            message.path("resolved")
                    .forEach(each ->
                            assertThat(open.remove(each.path("code") + " " + each.path("subject")))
                                    .isTrue());
        }
        assertThat(open).isEmpty();
        assertThat(received).hasSizeGreaterThan(5);
    }

    @Test
    void aFailingWebhookShowsInHealthWithoutItsSecret() {
        isBroken = true;
        cluster.down.add(2);
        pass(6);
        assertThat(node.health.report().toString())
                .contains("NOTIFICATION_FAILED", "HTTP 503")
                .doesNotContain("secret-path");
        isBroken = false;
        pass(12);
        assertThat(received).hasSize(1);
        assertThat(node.health.report().toString()).doesNotContain("NOTIFICATION_FAILED");
    }

    @Test
    void aLostQuorumIsReportedWithoutALeader() {
        cluster.metadata.inTouch = false;
        pass(30);
        cluster.metadata.inTouch = true;
        pass(30);
        assertThat(received).hasSize(2);
        assertThat(List.of(codes(0, "raised"), codes(1, "resolved")))
                .containsOnly(List.of("NO_QUORUM"));
    }

    @Test
    void slackGetsText() {
        setChannel(true);
        node.channels.test("ops");
        assertThat(received.getFirst().path("text").asString()).contains("test of channel ops");
    }
}
