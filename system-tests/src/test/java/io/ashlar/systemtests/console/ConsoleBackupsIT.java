package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.backup.S3Server;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Each choice in the forms for repositories, policies and restores, and a damaged backup. */
@Tag("console")
@Tag("needs.chromium-driver")
final class ConsoleBackupsIT extends ConsoleFixture {

    @BeforeAll
    static void start() throws Exception {
        startClusterAndBrowser("backups", "--devices=1");
        logInAsAdmin();
    }

    @AfterEach
    void theBrowserHasLoggedOnlyRefusals() {
        assertOnlyRefusalsWereLogged();
    }

    private static Path addRepository(String name) throws Exception {
        Path location = Files.createDirectory(directory.resolve(name));
        openRepositoryForm();
        browser.complete("Name", name, "Location", location.toString());
        return location;
    }

    private static void openRepositoryForm() throws Exception {
        showAnew("backups", "Add repository");
        browser.openForm("Add repository");
        browser.type("Encryption key", "ashlar-backup-key-1:" + "5a".repeat(32));
        assertThat(browser.isFormIncomplete()).isTrue();
        browser.toggle("I have a copy");
    }

    /** Returns the backup's id. */
    private static String backUp(String repository, String volumes) throws Exception {
        String policy = "backup-policies/" + repository;
        cluster.change(
                "PUT",
                policy,
                "{'repository': '%s', 'volumes': [%s], 'everySeconds': 0}"
                        .formatted(repository, volumes));
        cluster.change("POST", policy + "/run", "");
        browser.await(
                "the backup",
                () ->
                        cluster.get(policy).hasNonNull("last")
                                && !cluster.get(policy).hasNonNull("task"));
        return cluster.get(policy).at("/last/id").asString();
    }

    @Test
    @Tag("needs.micromamba")
    void addsAnS3RepositoryWithEachKindOfCredentials() throws Exception {
        int port = Integer.getInteger("ashlar.portOffset", 0) + 8640;
        try (var s3 = new S3Server(Files.createDirectory(directory.resolve("s3")), port)) {
            openRepositoryForm();
            browser.toggle("Address the bucket as a virtual host");
            browser.refuse(
                    "A virtual host needs the server's name",
                    "Name",
                    "keyed",
                    "Location",
                    "s3://backups/keyed",
                    "S3 endpoint",
                    s3.httpsUrl(),
                    "Region",
                    "us-east-1",
                    "Access key ID",
                    S3Server.KEY_ID,
                    "Secret access key",
                    S3Server.SECRET,
                    "CA certificate",
                    Files.readString(s3.certificate()));
            browser.toggle("Address the bucket as a virtual host");
            browser.complete();
            JsonNode keyed = named("backup-repositories", "keyed");
            assertThat(
                            Stream.of("endpoint", "region", "accessKeyId")
                                    .map(field -> keyed.path(field).asString()))
                    .containsExactly(s3.httpsUrl(), "us-east-1", S3Server.KEY_ID);

            openRepositoryForm();
            browser.toggle("Use each node");
            browser.refuse(
                    "Object Lock",
                    "Name",
                    "chained",
                    "Location",
                    "s3://backups/chained",
                    "S3 endpoint",
                    s3.url(),
                    "Object Lock",
                    "1 d");
            browser.complete("Object Lock", "");
            assertThat(named("backup-repositories", "chained").path("credentialChain").asBoolean())
                    .isTrue();
        }
    }

    @Test
    void savesEachFieldOfAPolicyAndExplainsOneThatSelectsNothing() throws Exception {
        addRepository("first");
        addRepository("second");
        cluster.change("POST", "projects", "{'name': 'acme'}");
        browser.openForm("Create policy");
        browser.choose("Repository", "first");
        browser.refuse("No volume is selected", "Name", "gold");
        assertThat(names("backup-policies")).doesNotContain("gold");
        browser.complete(
                "And those with labels",
                "tier=gold",
                "Of project",
                "acme",
                "Every",
                "2 d",
                "At",
                "03:00",
                "Keep last",
                "11",
                "Daily",
                "12",
                "Weekly",
                "13",
                "Monthly",
                "14",
                "Throughput limit",
                "2 MiB/s");
        browser.awaitText(".toast", "It protects nothing yet");
        browser.awaitText("[aria-label=Policies]", "Selects no volume");
        browser.screenshots("policy-empty");
        browser.click("Dismiss");
        assertOnlyRefusalsWereLogged();
        JsonNode policy = cluster.get("backup-policies/gold");
        assertThat(
                        Stream.of(
                                        "/labels/0",
                                        "/project",
                                        "/everySeconds",
                                        "/atSeconds",
                                        "/keepLast",
                                        "/keepDaily",
                                        "/keepWeekly",
                                        "/keepMonthly",
                                        "/bytesPerSecond")
                                .map(field -> policy.at(field).asString()))
                .containsExactly(
                        "tier=gold", "acme", "172800", "10800", "11", "12", "13", "14", "2097152");

        browser.openForm("Edit gold");
        browser.choose("Repository", "second");
        browser.confirmReduction("stop the backups of policy gold to repository first");
        assertThat(cluster.get("backup-policies/gold").path("repository").asString())
                .isEqualTo("second");
    }

    @Test
    void restoresUnderANewNameIntoAnotherPoolAndDeletesABackup() throws Exception {
        addRepository("pair");
        createVolume("data");
        createVolume("log");
        cluster.change("POST", "pools", "{'name': 'spare', 'placementGroups': 4}");
        String backup = backUp("pair", "'data', 'log'");
        show("backups/pair", backup);
        browser.openForm("Restore");
        browser.refuse("A new name is for a single volume", "New name", "yesterday");
        browser.toggle("log");
        browser.refuse("Restore with another \"New name\" or \"Suffix\"", "New name", "log");
        browser.choose("Pool", "spare");
        browser.complete("New name", "yesterday");
        assertThat(cluster.get("volumes/yesterday").path("pool").asString()).isEqualTo("spare");

        show("backups/pair", backup);
        browser.perform("Restore", "Suffix", "-2");
        assertThat(names("volumes")).contains("data-2", "log-2").doesNotContain("data.restored");
        browser.await("the restores", () -> !cluster.get("restores").toString().contains(backup));
        cluster.change("POST", "backup-policies/pair/run", "");
        browser.await(
                "a second backup",
                () -> cluster.get("backup-repositories/pair/backups").size() == 2);
        show("backups/pair", backup);
        browser.openForm("Delete " + backup);
        browser.refuse("confirm \"Force\"", "Type " + backup + " to confirm", backup);
        browser.toggle("Force");
        browser.complete();
        browser.await(
                "the deletion",
                () ->
                        !cluster.get("backup-repositories/pair/backups")
                                .findValuesAsString("id")
                                .contains(backup));
    }

    private static void damageLargestPack(Path repository) throws Exception {
        try (Stream<Path> files = Files.walk(repository)) {
            Path pack =
                    files.filter(Files::isRegularFile)
                            .max(Comparator.comparingLong(file -> file.toFile().length()))
                            .orElseThrow();
            try (var file = new RandomAccessFile(pack.toFile(), "rw")) {
                file.seek(WRITE_BYTES / 2);
                file.writeBytes("damaged");
            }
        }
    }

    @Test
    void warnsOfADamagedBackupAndShowsItsRestoreAsStalled() throws Exception {
        Path location = addRepository("rotten");
        createVolume("ledger");
        writeRandomData("ledger", 1);
        String backup = backUp("rotten", "'ledger'");
        show("backups/rotten", backup);
        damageLargestPack(location);
        cluster.change("POST", "backup-policies/rotten/verify", "");
        browser.await(
                "the verification",
                () -> !cluster.get("backup-policies/rotten").path("damaged").isEmpty());

        browser.openForm("Restore");
        assertThat(browser.text("dialog")).contains("This backup is damaged");
        assertThat(browser.isFormIncomplete()).isTrue();
        browser.screenshots("restore-damaged");
        browser.toggle("Restore what is readable");
        browser.complete();
        browser.awaitText("[aria-label=Restores]", "Stalled");
        browser.click("Dismiss");
        browser.screenshots("restore-stalled");

        assertThat(cluster.get("volumes/ledger.restored").path("health").asString())
                .isEqualTo("UNAVAILABLE");
        assertThat(cluster.get("volumes/ledger").path("health").asString()).isEqualTo("HEALTHY");
        assertThat(cluster.get("status").path("jobs").findValuesAsString("note"))
                .anyMatch(note -> note.contains("are lost"));
        show("volumes/ledger.restored", "Health Stalled");
        assertThat(browser.text(".notice")).contains("overwrite or discard");
        browser.screenshots("volume-stalled");
        show("jobs", "ledger.restored Stalled");
        browser.screenshots("jobs-stalled");
    }
}
