package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Each choice in the forms for pools, tokens, channels, mutes and the cluster's settings. */
@Tag("console")
@Tag("needs.chromium-driver")
final class ConsoleSettingsIT extends ConsoleFixture {
    private static final List<String> CLASSES = List.of("nvme", "ssd", "hdd");

    @BeforeAll
    static void start() throws Exception {
        startClusterAndBrowser("settings", "--devices=3");
        logInAsAdmin();
    }

    @AfterEach
    void theBrowserHasLoggedOnlyRefusals() {
        assertOnlyRefusalsWereLogged();
    }

    private static void editPool(String label, String option) throws Exception {
        browser.openForm("Edit tiered");
        browser.choose(label, option);
    }

    private static String pool(String field) throws Exception {
        return cluster.get("pools/tiered").at(field).asString("");
    }

    @Test
    void createsAndEditsAPoolWithEachChoice() throws Exception {
        for (JsonNode node : cluster.get("nodes")) {
            for (int i = 0; i < CLASSES.size(); i++) {
                cluster.change(
                        "PUT",
                        "nodes/%s/devices/%s/settings"
                                .formatted(
                                        node.path("id"),
                                        node.path("devices").get(i).path("id").asString()),
                        "{'deviceClass': '%s'}".formatted(CLASSES.get(i)));
            }
        }
        showAnew("pools", "Minimum in sync");
        for (String deviceClass : CLASSES) {
            browser.openForm("Create pool");
            browser.choose("Disk class", deviceClass);
            browser.choose("Compression", "lz4");
            browser.complete(
                    "Name",
                    deviceClass,
                    "Placement groups",
                    "1",
                    "Replicas",
                    "3",
                    "Minimum in sync",
                    "3");
            JsonNode pool = cluster.get("pools/" + deviceClass);
            assertThat(pool.at("/layout/deviceClass").asString()).isEqualTo(deviceClass);
            assertThat(pool.path("compression").asString()).isEqualTo("lz4");
            assertThat(pool.path("inSyncMin").asInt()).isEqualTo(3);
        }

        browser.perform("Create pool", "Name", "tiered", "Placement groups", "1");
        for (String deviceClass : List.of("hdd", "ssd", "nvme", "any")) {
            editPool("Disk class", deviceClass);
            browser.complete();
            assertThat(pool("/layout/deviceClass")).isEqualTo(deviceClass.replace("any", ""));
        }
        for (String compression : List.of("lz4", "none")) {
            editPool("Compression", compression);
            browser.complete();
            assertThat(pool("/compression")).isEqualTo(compression);
        }

        editPool("Erasure code for cold data", "4+2");
        browser.refuse("4+2");
        browser.choose("Erasure code for cold data", "2+2");
        browser.refuse("2+2");
        assertThat(pool("/coding/code")).as("three nodes are too few").isEmpty();
        browser.choose("Erasure code for cold data", "2+1");
        browser.refuse("or confirm \"Allow a code and replicas\"", "Cold after", "2 h");
        browser.toggle("Allow a code");
        browser.complete();
        assertThat(pool("/coding/code") + " " + pool("/coding/coldSeconds")).isEqualTo("2+1 7200");
        for (String fragmentClass : List.of("nvme", "ssd", "hdd", "same")) {
            editPool("Class for fragments", fragmentClass);
            browser.complete();
            assertThat(pool("/layout/fragmentClass")).isEqualTo(fragmentClass.replace("same", ""));
        }
        editPool("Erasure code for cold data", "none");
        browser.complete();
        assertThat(pool("/coding/code")).isEmpty();

        browser.perform("Latency tiered", "Target", "3 ms");
        browser.perform("Latency tiered", "Target", "");
        assertThat(pool("/latencyTargetMicros")).isEmpty();
    }

    @Test
    void createsATokenWithEachRoleAndRevokesIt() throws Exception {
        showAnew("access", "Create token");
        for (String role : List.of("viewer", "operator", "admin")) {
            browser.openForm("Create token");
            browser.type("Name", "an-" + role);
            browser.choose("Role", role);
            browser.type("Expires after", role.equals("viewer") ? "" : "1 d");
            browser.submitForSecret("Create");
            JsonNode token = named("tokens", "an-" + role);
            assertThat(token.path("role").asString()).isEqualTo(role);
            assertThat(token.hasNonNull("project")).isFalse();
            assertThat(token.hasNonNull("expires")).isEqualTo(!role.equals("viewer"));
        }
        browser.perform("Revoke an-admin");
        assertThat(names("tokens")).doesNotContain("an-admin");
    }

    @Test
    void setsAndRemovesEachQuota() throws Exception {
        showAnew("access", "Create project");
        browser.perform(
                "Create project",
                "Name",
                "acme",
                "Capacity",
                "1 KiB",
                "Volumes",
                "2",
                "Snapshots",
                "3",
                "Hosts",
                "4",
                "Snapshot capacity",
                "5 KiB",
                "Longest lock",
                "1 h");
        JsonNode quotas = cluster.get("projects/acme").path("quotas");
        assertThat(
                        List.of(
                                        "bytes",
                                        "volumes",
                                        "snapshots",
                                        "hosts",
                                        "snapshotBytes",
                                        "lockSeconds")
                                .stream()
                                .map(name -> quotas.path(name).asInt()))
                .containsExactly(1024, 2, 3, 4, 5120, 3600);
        browser.perform("Quotas acme", "Hosts", "");
        assertThat(cluster.get("projects/acme").path("quotas").hasNonNull("hosts")).isFalse();
    }

    @Test
    void addsAChannelOfEachKind() throws Exception {
        showAnew("settings", "Notifications");
        Map<String, String> summaries =
                Map.of(
                        "JSON", "JSON webhook",
                        "Slack", "Slack webhook",
                        "Microsoft Teams", "Teams webhook",
                        "Discord", "Discord webhook",
                        "Heartbeat: a request every minute, and no messages", "heartbeat");
        for (var kind : summaries.entrySet()) {
            browser.openForm("Add webhook");
            assertThat(browser.options("Kind")).hasSameElementsAs(summaries.keySet());
            browser.choose("Kind", kind.getKey());
            browser.complete("Name", "hook", "URL", "http://127.0.0.1:1/hook");
            assertThat(named("channels", "hook").path("summary").asString())
                    .startsWith(kind.getValue());
            browser.perform("Delete hook");
            browser.awaitText("main", "No channels");
            assertThat(cluster.get("channels")).isEmpty();
        }

        browser.openForm("Add e-mail");
        browser.toggle("A relay without TLS");
        browser.refuse(
                "A login needs a user, a password and TLS",
                "Name",
                "relay",
                "Server",
                "smtp://127.0.0.1:1",
                "From",
                "a@example.com",
                "To",
                "b@example.com",
                "User",
                "a",
                "Password",
                "b");
        browser.complete("User", "", "Password", "");
        assertThat(cluster.get("audit").findValuesAsString("detail"))
                .anyMatch(detail -> detail.contains("\"noTls\":true"));
        browser.perform("Delete relay");
    }

    @Test
    void mutesForEachDurationAndForAllSubjects() throws Exception {
        String job =
                "jobs/"
                        + cluster.change("POST", "jobs", "{'kind': 'SCRUB', 'deep': true}")
                                .path("id");
        cluster.change("POST", job + "/pause", "");
        showAnew("overview", "JOB_WAITING");
        for (var span : Map.of("1 hour", 1, "8 hours", 8, "1 day", 24, "7 days", 168).entrySet()) {
            boolean isForAll = span.getValue() > 8;
            Instant end = Instant.now().plus(Duration.ofHours(span.getValue()));
            browser.openForm("Mute JOB_WAITING");
            browser.choose("Duration", span.getKey());
            if (isForAll) {
                browser.toggle("Mute every condition");
            }
            browser.complete();
            JsonNode mute = cluster.get("health").at("/mutes/0");
            assertThat(Instant.parse(mute.path("until").asString()))
                    .isBetween(end.minusSeconds(1), end.plus(Duration.ofMinutes(30)));
            assertThat(mute.hasNonNull("subject")).isNotEqualTo(isForAll);
            browser.perform("Unmute JOB_WAITING");
            assertThat(cluster.get("health").path("mutes")).isEmpty();
        }
        assertThat(browser.text("[aria-label=Health]"))
                .contains("with \"Resume\" on the Jobs page");
        cluster.change("POST", job + "/cancel", "");

        show("jobs", "Progress");
        browser.perform("Scrub");
        assertThat(
                        cluster.get("jobs")
                                .valueStream()
                                .filter(each -> each.path("kind").asString().equals("SCRUB")))
                .anyMatch(scrub -> !scrub.path("deep").asBoolean());
    }

    @Test
    void explainsSettingsThatWouldHaveNoEffect() throws Exception {
        showAnew("settings", "Cluster lock");
        browser.openForm("Edit lock");
        browser.refuse("applies only with a delay", "Least time in the trash", "3 d");
        browser.complete("Least time in the trash", "0", "Longest lock", "20 d");
        assertThat(cluster.get("locks").path("lockSecondsMax").asInt()).isEqualTo(20 * 86_400);

        browser.openForm("Prefer a site");
        browser.refuse("east", "Site", "east");
        browser.complete("Site", "");
        assertThat(cluster.get("settings").path("preferredSite").asString("")).isEmpty();
    }
}
