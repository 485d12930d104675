package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A form that was opened before its object was deleted or replaced elsewhere changes nothing. */
@Tag("console")
@Tag("needs.chromium-driver")
final class ConsoleStaleFormsIT extends ConsoleFixture {
    private static final String HOST = "iqn.2001-04.org.example:stale";

    @BeforeAll
    static void start() throws Exception {
        startClusterAndBrowser("stale", "--devices=1");
        logInAsAdmin();
    }

    @AfterEach
    void theBrowserHasLoggedOnlyRefusals() {
        assertOnlyRefusalsWereLogged();
    }

    /** A button, and what to type into its form. */
    private record Form(String button, String... labelsAndTexts) {}

    private static void createDb() throws Exception {
        createVolume("db");
        cluster.change("POST", "snapshots", "{'name': 'monday', 'volumes': ['db']}");
    }

    private static JsonNode newestChange() throws Exception {
        return cluster.get("audit")
                .valueStream()
                .filter(entry -> entry.hasNonNull("token"))
                .toList()
                .getLast();
    }

    /** Submits the open form, which must be refused without a change. */
    private static void assertRefused(String error, String... labelsAndTexts) throws Exception {
        JsonNode before = newestChange();
        browser.refuse(error, labelsAndTexts);
        assertThat(newestChange()).isEqualTo(before);
    }

    @Test
    void noFormActsOnTheVolumeThatHasTakenTheName() throws Exception {
        createDb();
        int round = 0;
        for (Form form :
                List.of(
                        new Form("Delete", "Type db to confirm", "db"),
                        new Form("Resize", "New size", "1 GiB"),
                        new Form("Rename", "New name", "other"),
                        new Form("QoS", "IOPS limit", "100"),
                        new Form("Priority"),
                        new Form("Snapshot"),
                        new Form("Clone", "Name of the clone", "copy"),
                        new Form("Map"),
                        new Form("Roll back monday", "Type db to confirm", "db"),
                        new Form("Clone monday", "Name of the clone", "copy"),
                        new Form("Lock monday"),
                        new Form("Delete monday"))) {
            showAnew("volumes/db", "Roll back");
            browser.openForm(form.button);
            if (form.button.equals("Map")) {
                browser.choose("Map to", "Any host");
            }
            cluster.change("PUT", "volumes/db/name", "{'name': 'former-%s'}".formatted(round++));
            createDb();
            assertRefused("replaced meanwhile", form.labelsAndTexts);
        }
        browser.screenshots("stale-form");
    }

    /** Creates an object by a PUT, and deletes it while its form is open. */
    private static void assertStaysDeleted(String page, String path, String body, String button)
            throws Exception {
        cluster.change("PUT", path, body);
        showAnew(page, "gone");
        browser.openForm(button);
        cluster.change("DELETE", path + "?reduceProtection=true", "");
        assertRefused("gone was deleted meanwhile");
    }

    @Test
    void noFormRecreatesOrOverwritesAPolicyOrSchedule() throws Exception {
        createVolume("kept");
        cluster.ashlar(
                "backup",
                "repository",
                "add",
                "disk",
                Files.createDirectory(directory.resolve("disk")).toString(),
                "--key-file",
                directory.resolve("key").toString());
        String policy = "{'repository': 'disk', 'volumes': ['kept'], 'everySeconds': 0}";
        String schedule = "{'volumes': ['kept'], 'everySeconds': 86400, 'keep': 5}";
        assertStaysDeleted("backups", "backup-policies/gone", policy, "Edit gone");
        assertStaysDeleted("schedules", "schedules/gone", schedule, "Edit gone");

        cluster.change("PUT", "backup-policies/twin", policy);
        showAnew("backups", "twin");
        browser.openForm("Delete twin");
        cluster.change("DELETE", "backup-policies/twin?reduceProtection=true", "");
        cluster.change("PUT", "backup-policies/twin", policy);
        assertRefused("Policy twin was changed or replaced meanwhile");

        showAnew("schedules", "Create schedule");
        browser.openForm("Create schedule");
        browser.toggle("kept");
        cluster.change("PUT", "schedules/twin", schedule);
        assertRefused("Schedule twin exists already", "Name", "twin");
        showAnew("schedules", "twin");
        browser.openForm("Edit twin");
        cluster.change("PUT", "schedules/twin", "{'keep': 9}");
        assertRefused("Schedule twin was changed or replaced meanwhile");
    }

    @Test
    void aListOfVolumesDoesNotSelectTheOneThatHasTakenAName() throws Exception {
        createVolume("listed");
        showAnew("schedules", "Create schedule");
        browser.openForm("Create schedule");
        browser.toggle("listed");
        cluster.change("PUT", "volumes/listed/name", "{'name': 'moved'}");
        createVolume("listed");
        browser.complete("Name", "by-id");
        assertThat(named("schedules", "by-id").path("volumes").toString()).isEqualTo("[\"moved\"]");
    }

    @Test
    void noFormRecreatesAHost() throws Exception {
        createVolume("unmapped");
        cluster.change("POST", "hosts", "{'name': '%s'}".formatted(HOST));
        showAnew("hosts", HOST);
        browser.openForm("Add host");
        assertRefused(HOST + " exists already", "IQN or NQN", "InitiatorName=" + HOST);

        showAnew("volumes/unmapped", "Mappings");
        browser.openForm("Map");
        browser.choose("Map to", HOST);
        cluster.change("DELETE", "hosts/" + HOST, "");
        assertRefused(HOST + " was deleted meanwhile");
    }

    @Test
    void noFormActsOnThePoolOrProjectThatHasTakenTheName() throws Exception {
        String pool = "{'name': 'reused', 'placementGroups': 4}";
        cluster.change("POST", "pools", pool);
        for (String button : List.of("Edit", "QoS", "Latency", "Delete")) {
            showAnew("pools", "reused");
            browser.openForm(button + " reused");
            cluster.change("DELETE", "pools/reused", "");
            cluster.change("POST", "pools", pool);
            assertRefused("Pool reused was changed or replaced meanwhile");
        }

        cluster.change("POST", "projects", "{'name': 'reused'}");
        showAnew("access", "reused");
        browser.openForm("Create project");
        assertRefused("Project reused exists already", "Name", "reused");
        browser.submit("Cancel");
        browser.openForm("Quotas reused");
        cluster.change("DELETE", "projects/reused", "");
        cluster.change("POST", "projects", "{'name': 'reused', 'quotas': {'volumes': 3}}");
        assertRefused("Project reused was changed or replaced meanwhile");
    }
}
