package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.crypt.Secret;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A volume's page, the lists of volumes and snapshots, and each choice in their forms. */
@Tag("console")
@Tag("needs.chromium-driver")
final class ConsoleVolumesIT extends ConsoleFixture {

    @BeforeAll
    static void start() throws Exception {
        startClusterAndBrowser("volumes", "--devices=1");
        logInAsAdmin();
    }

    @AfterEach
    void theBrowserHasLoggedOnlyRefusals() {
        assertOnlyRefusalsWereLogged();
    }

    private static void snapshot(String volume, String name) throws Exception {
        cluster.change(
                "POST", "snapshots", "{'name': '%s', 'volumes': ['%s']}".formatted(name, volume));
    }

    private static String origin(String volume) throws Exception {
        return cluster.get("volumes/" + volume).path("origin").asString();
    }

    @Test
    void createsAVolumeInEachPoolWithAndWithoutEncryption() throws Exception {
        cluster.change("POST", "pools", "{'name': 'second', 'placementGroups': 4}");
        showAnew("volumes", "Create volume");
        browser.perform("Create volume", "Name", "plain", "Size", "16 MiB");
        show("volumes", "plain");
        browser.openForm("Create volume");
        browser.choose("Pool", "second");
        browser.toggle("Encrypt it");
        browser.complete("Name", "sealed", "Size", "16 MiB");

        assertThat(cluster.get("volumes/plain").path("pool").asString()).isEqualTo("default");
        assertThat(cluster.get("volumes/plain").hasNonNull("encrypted")).isFalse();
        assertThat(cluster.get("volumes/sealed").path("pool").asString()).isEqualTo("second");
        assertThat(cluster.get("volumes/sealed").path("encrypted").asBoolean()).isTrue();
    }

    @Test
    void clonesFromEachSourceRenamesAndShowsSourcesAndClones() throws Exception {
        String identity = createVolume("gold").path("identity").asString();
        showAnew("volumes/gold", "Mappings");
        browser.perform("Clone", "Name of the clone", "live");
        assertThat(origin("live")).isEqualTo(identity);
        browser.awaitText(".facts", "Cloned from gold");

        snapshot("gold", "v1");
        snapshot("gold", "v2");
        show("volumes/gold", "Roll back");
        browser.openForm("Clone");
        browser.choose("From", "Snapshot v1");
        browser.complete("Name of the clone", "first");
        assertThat(origin("first"))
                .isEqualTo(cluster.get("volumes/gold/snapshots/v1").path("id").asString());
        browser.awaitText(".facts", "Cloned from gold@v1");
        show("volumes/gold", "Roll back");
        browser.perform("Clone v2", "Name of the clone", "next");
        assertThat(origin("next"))
                .isEqualTo(cluster.get("volumes/gold/snapshots/v2").path("id").asString());

        show("volumes/gold", "Clones live first next");
        browser.openForm("Rename");
        browser.refuse("has this name already");
        browser.complete("New name", "silver");
        assertThat(cluster.get("volumes/silver").path("identity").asString()).isEqualTo(identity);
        browser.awaitText("h1", "silver");
        browser.awaitText("main", "Clones live first next");
        browser.screenshots("volume-clones");
        browser.click("first");
        browser.awaitText(".facts", "Cloned from silver@v1");
    }

    @Test
    void showsReadOnlyFencedAndEmptyMappingsAndKeepsThemReadOnly() throws Exception {
        String host = "iqn.2001-04.org.example:reader";
        createVolume("map-1");
        createVolume("map-2");
        cluster.change("POST", "host-groups", "{'name': 'nobody'}");
        cluster.change("PUT", "host-groups/nobody/volumes/map-1", "{'readOnly': true}");
        showAnew("volumes", "1 empty group");
        browser.type("Search volumes", "map-");
        browser.field("Select this page").click();
        browser.openForm("Map selected");
        browser.choose("Map to", "Host group nobody");
        browser.complete();
        assertThat(
                        cluster.get("host-groups/nobody")
                                .path("mappings")
                                .valueStream()
                                .map(each -> each.path("readOnly").asBoolean(false)))
                .containsExactly(true, false);

        cluster.change("POST", "hosts", "{'name': '%s'}".formatted(host));
        browser.openForm("Map selected");
        browser.choose("Map to", host);
        browser.complete();
        assertThat(named("hosts", host).path("mappings")).hasSize(2);
        cluster.change("PUT", "hosts/" + host + "/fence", "");
        show("volumes/map-1", "Host group nobody No hosts yet 0 Read-only");
        browser.awaitText("[aria-label=Mappings]", "Read and write Fenced");
        browser.awaitText("[aria-label=Attach]", "This host is fenced");
        browser.screenshots("volume-mappings");
        browser.openForm("Map");
        assertThat(browser.isFormIncomplete()).isTrue();
        browser.choose("Map to", "Host group nobody");
        browser.refuse("has this mapping already");
        browser.submit("Cancel");

        showAnew("volumes", "1 host, 1 empty group");
        browser.type("Search volumes", "map-");
        browser.field("Select this page").click();
        for (String target : List.of("Host group nobody", host)) {
            browser.openForm("Unmap selected");
            browser.choose("Unmap from", target);
            browser.complete("Type unmap 2 to confirm", "unmap 2");
        }
        assertThat(cluster.get("host-groups/nobody").path("mappings")).isEmpty();
        assertThat(named("hosts", host).path("mappings")).isEmpty();
    }

    private static String nvmeKey(NvmeKey.Kind kind, int value) {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) value);
        return new NvmeKey(kind, 1, Secret.of(key)).reveal();
    }

    private static String commandsFor(String host) throws Exception {
        showAnew("volumes/attached", "Commands for");
        browser.choose("Commands for", host);
        return browser.text("[aria-label=Attach]");
    }

    @Test
    void theAttachCommandsFollowTheSecretsOfTheChosenHost() throws Exception {
        String host = "iqn.2001-04.org.example:secured";
        createVolume("attached");
        cluster.change("POST", "hosts", "{'name': '%s'}".formatted(host));
        cluster.change("PUT", "hosts/" + host + "/nqns/nqn.2014-08.org.example:secured", "");
        showAnew("volumes/attached", "No host sees this volume");
        browser.openForm("Map");
        browser.choose("Map to", "Any host");
        browser.complete();
        assertThat(cluster.get("volumes/attached").hasNonNull("anyHostLun")).isTrue();
        String connectAll = "nvme connect-all -t tcp -a " + ConsoleCluster.NETWORK + "1 ";
        assertThat(commandsFor(host)).contains("--login", connectAll).doesNotContain("auth");

        show("hosts/" + host, "Authentication");
        browser.openForm("Set CHAP");
        browser.refuse("Confirm \"Force\"", "Secret", "tell-nobody-1");
        assertThat(browser.text("dialog")).doesNotContain("--force", "ashlar host");
        browser.toggle("Force");
        browser.complete();
        assertThat(named("hosts", host).path("chap").asString()).isEqualTo("ONE_WAY");
        assertThat(commandsFor(host))
                .contains(
                        "discovery.sendtargets.auth.authmethod -v CHAP",
                        "node.session.auth.username -v " + host,
                        "node.session.auth.password -v \"$(cat chap.secret)\"",
                        "needs a DH-HMAC-CHAP or TLS key")
                .doesNotContain("nvme connect", "password_in");
        assertThat(commandsFor("A host that was not added"))
                .contains(connectAll)
                .doesNotContain("auth");

        show("hosts/" + host, "Authentication");
        browser.perform("Set CHAP", "Secret", "tell-nobody-1", "Mutual secret", "tell-nobody-2");
        browser.perform("Set DH-HMAC-CHAP", "Secret", nvmeKey(NvmeKey.Kind.DHCHAP, 1));
        browser.perform("Set TLS", "Secret", nvmeKey(NvmeKey.Kind.TLS, 2));
        assertThat(named("hosts", host).path("dhchap").asString()).isEqualTo("ONE_WAY");
        assertThat(commandsFor(host))
                .contains(
                        "auth.username_in -v " + cluster.get("status").path("target").asString(),
                        "nvme check-tls-key --insert",
                        "nvme connect -t tcp -a " + ConsoleCluster.NETWORK + "3 ",
                        "--dhchap-secret \"$(cat dhchap.secret)\" --tls")
                .doesNotContain("connect-all", "--dhchap-ctrl-secret");
        browser.screenshots("volume-attach-secrets");
        browser.perform("Unmap Any host");
        assertThat(cluster.get("volumes/attached").hasNonNull("anyHostLun")).isFalse();
    }

    @Test
    void aBurstNeedsALimitAndLimitsAreRemovedOnlyOnRequest() throws Exception {
        createVolume("limited");
        showAnew("volumes/limited", "QoS limits");
        browser.openForm("QoS");
        browser.refuse("A burst applies only to a limit", "Burst", "10 s");
        browser.complete("IOPS limit", "500");
        assertThat(cluster.get("volumes/limited").at("/qos/burstSeconds").asInt()).isEqualTo(10);
        browser.openForm("Resize");
        browser.refuse("has this size already");
        browser.refuse("'ashlar volume resize --shrink'", "New size", "8 MiB");

        showAnew("volumes", "limited");
        browser.field("Select limited").click();
        browser.openForm("QoS selected");
        browser.toggle("Remove their limits");
        browser.complete();
        assertThat(cluster.get("volumes/limited").hasNonNull("qos")).isFalse();
    }

    @Test
    void comparesAndDeletesSnapshotsOfSeveralVolumesAndSortsOnAPhone() throws Exception {
        for (String volume : List.of("cmp-b", "cmp-c", "cmp-a")) {
            createVolume(volume);
            snapshot(volume, "daily");
        }
        showAnew("snapshots", "Deleting frees");
        browser.type("Search snapshots", "cmp-");
        browser.awaitText("tbody", "0 B");
        browser.screenshots("snapshots");
        assertThat(browser.text("[data-title=Volume]")).isEqualTo("cmp-a cmp-c cmp-b");
        browser.resize(Browser.PHONE_WIDTH, Browser.PHONE_HEIGHT);
        browser.choose("Sort snapshots", "Volume, descending");
        assertThat(browser.text("[data-title=Volume]")).isEqualTo("cmp-c cmp-b cmp-a");
        browser.choose("Sort snapshots", "Volume, ascending");
        assertThat(browser.text("[data-title=Volume]")).isEqualTo("cmp-a cmp-b cmp-c");
        browser.resize(Browser.WIDTH, Browser.HEIGHT);

        browser.field("Select cmp-a@daily").click();
        browser.field("Select cmp-c@daily").click();
        browser.perform("Delete selected", "Type delete 2 to confirm", "delete 2");
        assertThat(cluster.get("snapshots?name=daily").findValuesAsString("volume"))
                .containsExactly("cmp-b");
        browser.perform("Delete cmp-b@daily");
        assertThat(cluster.get("snapshots?name=daily")).isEmpty();
    }

    @Test
    void restoresFromTheTrashUnderANewName() throws Exception {
        String identity = createVolume("binned").path("identity").asString();
        cluster.change("DELETE", "volumes/binned", "");
        showAnew("trash", "binned");
        browser.perform("Restore binned", "Name", "rescued");
        assertThat(cluster.get("volumes/rescued").path("identity").asString()).isEqualTo(identity);
    }

    @Test
    void timesHaveTheirZoneAndTheTitleHasTheClustersName() throws Exception {
        createVolume("timed");
        snapshot("timed", "once");
        for (var zone :
                Map.of("Asia/Kolkata", " UTC+5:30", "America/Phoenix", " UTC-7", "UTC", " UTC")
                        .entrySet()) {
            browser.setTimeZone(zone.getKey());
            showAnew("volumes/timed", "Roll back");
            assertThat(browser.text("td.time")).endsWith(zone.getValue());
        }
        show("settings", "Name the cluster");
        browser.perform("Name the cluster", "Name", "north");
        assertThat(cluster.get("settings").path("name").asString()).isEqualTo("north");
        browser.awaitText("header", "north");
        assertThat(browser.evaluate("document.title")).isEqualTo("north · Settings · Ashlar");
    }

    @Test
    void notesNameTheConsolesButtons() throws Exception {
        createVolume("noted");
        cluster.change("PUT", "volumes/noted/qos", "{'iops': 100}");
        cluster.change(
                "PUT",
                "schedules/noting",
                "{'volumes': ['noted'], 'everySeconds': 86400, 'keep': 1}");
        showAnew("volumes/noted", "100 IOPS");
        browser.perform("Clone", "Name of the clone", "bare");
        browser.awaitText(".toast", "set them with \"QoS\" on the volume's page");
        assertThat(browser.text(".toast"))
                .contains("\"Edit\" on the Schedules page")
                .doesNotContain("ashlar", "--");
        browser.click("Dismiss");
    }
}
