package io.ashlar.http.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.control.checks.conditions.HealthCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Each change in health reaches a webhook once, whatever happens to leaders and to the webhook. */
class NotifierTest {
    private static final Condition STALLED =
            HealthCode.RESTORE_STALLED.about("volume/db", "volume db waits", "check");

    @TempDir private Path directory;
    private final Webhook webhook = new Webhook();
    private NotifyingCluster cluster;

    @AfterEach
    void stop() {
        webhook.close();
    }

    @BeforeEach
    void start() {
        cluster = new NotifyingCluster(directory, 3);
        cluster.setChannel("ops", webhook.url(), "");
        cluster.pass(6);
    }

    @Test
    void aStoppedNodeGivesOneMessageAndOneMoreWhenItIsBack() {
        cluster.stop(2);
        cluster.pass(100);
        assertThat(webhook.received).hasSize(1);
        assertThat(webhook.codes(0, "raised")).contains("NODE_DOWN").hasSizeGreaterThan(1);
        assertThat(webhook.received.getFirst().findValuesAsString("remedy"))
                .isNotEmpty()
                .doesNotContain("");
        cluster.start(2);
        cluster.pass(100);
        assertThat(webhook.received).hasSize(2);
        assertThat(webhook.codes(1, "resolved"))
                .containsExactlyInAnyOrderElementsOf(webhook.codes(0, "raised"));
    }

    @Test
    void theCauseComesFirstInMessagesAndInHealth() {
        cluster.stop(2);
        cluster.pass(6);
        JsonNode message = webhook.received.getFirst();
        assertThat(message.path("summary").asString())
                .endsWith("node 2 does not answer at 127.0.0.2:7480");
        assertThat(webhook.codes(0, "raised")).startsWith("NODE_DOWN");
        assertThat(message.findValuesAsString("cause"))
                .filteredOn("NODE_DOWN node/2"::equals)
                .hasSize(message.path("raised").size() - 1);
        assertThat(cluster.operations().monitoring.health.report().conditions().getFirst().code())
                .isEqualTo("NODE_DOWN");
    }

    @Test
    void aLateConsequenceGivesNoSecondMessage() {
        cluster.stop(2);
        cluster.pass(20);
        cluster.conditions.add(HealthCode.NODE_SLOW.about("node/2", "node 2 is slow", "check"));
        cluster.pass(200);
        assertThat(webhook.received).hasSize(1);
    }

    @Test
    void theRepairAfterAnOutageIsSentOnlyIfItTakesLong() {
        cluster.stop(2);
        cluster.pass(20);
        cluster.start(2);
        cluster.conditions.add(
                HealthCode.FRAGMENTS_UNVERIFIED.about(
                        "pool/default", "they are being verified", "wait"));
        cluster.pass(50);
        assertThat(webhook.history("FRAGMENTS_UNVERIFIED")).isEmpty();
        cluster.pass(20);
        assertThat(webhook.history("FRAGMENTS_UNVERIFIED")).containsExactly("raised");
    }

    @Test
    void anUnrelatedConditionIsSentDuringAnOutage() {
        cluster.stop(2);
        cluster.pass(20);
        cluster.conditions.add(HealthCode.NODE_SLOW.about("node/3", "node 3 is slow", "check"));
        cluster.pass(6);
        assertThat(webhook.codes(1, "raised")).containsExactly("NODE_SLOW");
    }

    @Test
    void aLaterLossOfRedundancyIsSentAlthoughAnOutageExplainsIt() {
        cluster.stop(2);
        cluster.pass(12);
        cluster.conditions.add(
                HealthCode.LAST_REPLICA.about("pool/default", "one is left", "check"));
        cluster.pass(70);
        assertThat(webhook.history("LAST_REPLICA")).containsExactly("raised");
        cluster.conditions.add(
                HealthCode.SITE_REDUNDANCY_LOST.about("pool/default", "one site is left", "check"));
        cluster.pass(6);
        assertThat(webhook.history("SITE_REDUNDANCY_LOST")).containsExactly("raised");
    }

    @Test
    void theDisksAndLinksOfASilentNodeAreNotResolved() {
        cluster.conditions.add(
                HealthCode.DEVICE_FAILED.about(
                        "device/" + new UUID(7, 7), "node 2: its device has failed", "check"));
        cluster.conditions.add(
                HealthCode.DISK_FAILING.about(
                        "device/" + new UUID(7, 7) + "/S1", "node 2: a disk is failing", "check"));
        cluster.conditions.add(HealthCode.LINK_SLOW.about("link/2-3", "it is slow", "check"));
        cluster.conditions.add(
                HealthCode.DEVICE_FAILED.about(
                        "device/" + new UUID(8, 8), "node 3: its device has failed", "check"));
        cluster.pass(6);
        assertThat(webhook.received.getFirst().findValuesAsString("cause"))
                .contains("DEVICE_FAILED device/" + new UUID(7, 7));
        cluster.stop(2);
        cluster.conditions.clear();
        cluster.pass(80);
        assertThat(
                        webhook.received.stream()
                                .flatMap(each ->
                                        each
                                                .path("resolved")
                                                .findValuesAsString("message")
                                                .stream()))
                .containsExactly("node 3: its device has failed");
        assertThat(cluster.operations().monitoring.health.events())
                .filteredOn(event -> event.ended() != null)
                .hasSize(1);
    }

    @Test
    void mutedConditionsLeaveRoomForOthersOfTheirCode() {
        IntStream.range(0, 25)
                .forEach(i ->
                        cluster.conditions.add(
                                HealthCode.JOB_FAILED.about("job/" + i, "it has failed", "check")));
        cluster.pass(6);
        assertThat(webhook.history("JOB_FAILED")).hasSize(24);
        cluster.send("PUT", "/v1/health/mutes/JOB_FAILED", "{'seconds': 3600, 'subject': 'job/0'}");
        cluster.pass(6);
        assertThat(webhook.history("JOB_FAILED")).hasSize(25);
    }

    @Test
    @Tag("long")
    void anUnconfirmedCriticalMessageIsRepeatedAtLeastEveryFortyMinutes() {
        webhook.hangsUp = true;
        cluster.conditions.add(STALLED);
        cluster.pass(6 * 115);
        assertThat(webhook.received).hasSize(5);
    }

    @Test
    void theStatusHasTheVerdictOfTheHealthChecks() {
        cluster.conditions.add(STALLED);
        assertThat(
                        NotifyingCluster.text(cluster.send("GET", "/v1/status", ""))
                                .replace(" ", "")
                                .replace("\n", ""))
                .contains(
                        "\"health\":\"HEALTHY\"",
                        "\"healthStatus\":\"CRITICAL\"",
                        "\"healthCodes\":[\"RESTORE_STALLED\"]");
    }

    @Test
    void aConditionThatReturnsAtOnceIsNotSentAgain() {
        cluster.stop(2);
        while (webhook.received.isEmpty()) {
            cluster.pass(1);
        }
        cluster.start(2);
        cluster.pass(1);
        cluster.stop(2);
        cluster.pass(10);
        assertThat(webhook.received).hasSize(1);
    }

    @Test
    void aSingleBriefConditionIsNotSent() {
        flap(2, 100, 300);
        assertThat(webhook.received).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "1, 1", "1, 4", "3, 3"})
    void aConditionThatFlapsQuicklyIsSentOnce(int on, int off) {
        flap(on, off, 120);
        assertThat(webhook.history(STALLED.code())).containsExactly("raised");
        cluster.pass(10);
        assertThat(webhook.history(STALLED.code())).containsExactly("raised", "resolved");
    }

    @ParameterizedTest
    @CsvSource({"6, 12", "6, 84"})
    @Tag("long")
    void aConditionThatFlapsSlowlyGivesFewMessagesWhoeverLeads(int on, int off) {
        for (int part = 0; part < 8; part++) {
            cluster.start(1 + part % 3);
            cluster.elect(1 + part % 3);
            flap(on, off, 180);
        }
        assertThat(webhook.received).hasSizeBetween(2, 14);
    }

    private void flap(int on, int off, int rounds) {
        for (int passed = 0; passed < rounds; passed += on + off) {
            cluster.conditions.add(STALLED);
            cluster.pass(on);
            cluster.conditions.clear();
            cluster.pass(off);
        }
    }

    @Test
    void aFailingWebhookShowsInHealthWithoutItsSecret() {
        webhook.status = 503;
        cluster.stop(2);
        cluster.pass(6);
        assertThat(cluster.health())
                .contains("NOTIFICATION_FAILED", "HTTP 503")
                .doesNotContain("secret-path");
        webhook.status = 204;
        cluster.pass(12);
        assertThat(webhook.received).hasSize(1);
        assertThat(cluster.health()).doesNotContain("NOTIFICATION_FAILED");
    }

    @Test
    void aFaultThatEndsWhileTheWebhookIsDownIsSentLaterByTheNextLeader() {
        webhook.status = 503;
        flap(6, 100, 1);
        cluster.start(1);
        cluster.elect(2);
        webhook.status = 204;
        cluster.pass(20);
        assertThat(webhook.history(STALLED.code())).containsExactly("raised", "resolved");
        assertThat(cluster.health()).doesNotContain("NOTIFICATION_FAILED");
    }

    @Test
    void aMessageWithoutAnAnswerIsRepeatedRarelyAndDelaysNoOther() {
        webhook.hangsUp = true;
        cluster.conditions.add(STALLED);
        cluster.pass(200);
        assertThat(webhook.received).hasSizeBetween(2, 3);
        assertThat(cluster.health()).contains("may have arrived");
        cluster.stop(2);
        cluster.pass(6);
        assertThat(webhook.history("NODE_DOWN")).containsExactly("raised");
    }

    @Test
    void aSlowWebhookGetsOneMessageAndDelaysNoOther() {
        webhook.gate = new CountDownLatch(1);
        cluster.patience = Duration.ofMillis(20);
        try (var other = new Webhook()) {
            cluster.setChannel("pager", other.url(), "");
            cluster.conditions.add(STALLED);
            cluster.pass(12);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> other.received.size() == 1 && !webhook.received.isEmpty());
            webhook.gate.countDown();
            cluster.patience = Duration.ofMinutes(1);
            cluster.pass(100);
            assertThat(webhook.received).hasSize(1);
            assertThat(other.received).hasSize(1);
        }
    }

    @Test
    void manyConditionsLeaveRoomForAStoppedNode() {
        for (HealthCode code :
                List.of(
                        HealthCode.DISK_HOT,
                        HealthCode.DISK_WORN,
                        HealthCode.DEVICE_NEARLY_FULL,
                        HealthCode.JOB_FAILED,
                        HealthCode.SCHEDULE_LATE,
                        HealthCode.MIRROR_FAILED)) {
            IntStream.range(0, 100)
                    .forEach(i ->
                            cluster.conditions.add(
                                    code.about("volume/v" + i, "x".repeat(5000), "check")));
        }
        cluster.pass(20);
        cluster.stop(2);
        cluster.pass(6);
        assertThat(webhook.history("NODE_DOWN")).containsExactly("raised");
        assertThat(webhook.received)
                .allSatisfy(each -> assertThat(each.toString().length()).isLessThan(256 << 10));
    }
}
