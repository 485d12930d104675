package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.crypt.Secret;
import io.ashlar.systemtests.iscsi.IscsiSession;
import io.ashlar.systemtests.iscsi.LoginRefused;
import io.ashlar.systemtests.iscsi.ScsiCommand;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/** The console's forms, each checked by its effect on the cluster or on a host. */
@Tag("console")
@Tag("needs.chromium-driver")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleActionsIT extends ConsoleFixture {
    private static final String HOST = "iqn.1991-05.com.microsoft:büro-pc";
    private static final int WRITTEN_BYTES = 256 << 10;

    private static String target;

    @BeforeAll
    static void start() throws Exception {
        startClusterAndBrowser("actions", "--devices=2");
        target = cluster.ashlar("status").path("target").asString();
        logInAsAdmin();
    }

    /** A page may ask for its object between the deletion and the next page. */
    @AfterEach
    void theBrowserHasLoggedNoError() {
        assertThat(browser.takeErrors())
                .allMatch(error -> error.matches(".*/v1/(volumes/|hosts/|snapshots\\?).* 404.*"));
    }

    private static SessionOptions session(String host) {
        return SessionOptions.of(cluster.nodes.portal(1), target).withInitiatorName(host);
    }

    private static MultipathClient connect(int lun) throws Exception {
        return MultipathClient.open(List.of(session(HOST)), lun, MultipathOptions.DEFAULT);
    }

    private static byte[] filled(int value) {
        byte[] data = new byte[WRITTEN_BYTES];
        Arrays.fill(data, (byte) value);
        return data;
    }

    private static void assertHolds(int lun, int value) throws Exception {
        try (MultipathClient host = connect(lun)) {
            assertThat(host.read(0, WRITTEN_BYTES / host.blockBytes())).isEqualTo(filled(value));
        }
    }

    @Test
    @Order(1)
    void aPastedInitiatorNameMatchesItsHostAndTheVolumePageSaysHowToAttach() throws Exception {
        show("hosts", "Host groups");
        browser.perform("Add host", "IQN or NQN", "## DO NOT EDIT\nInitiatorName=" + HOST + "\n");
        cluster.ashlar("volume", "create", "db", "--size", "64MiB");
        cluster.ashlar("volume", "map", "db", "InitiatorName=" + HOST, "--lun", "7");
        try (MultipathClient host = connect(7)) {
            host.write(0, filled(1));
            show("volumes/db", "Data 256 KiB");
            browser.awaitText("[aria-label=Attach]", "iscsiadm -m node -T " + target + " --login");
            String wwn =
                    browser.text("[aria-label=Attach]")
                            .replaceFirst(".*WWN naa\\.(\\w{32}) .*", "$1");
            assertThat(
                            HexFormat.of()
                                    .formatHex(
                                            host.execute(ScsiCommand.inquiryPage(7, 0x83, 1024))
                                                    .dataIn()))
                    .contains(wwn);
            assertThat(browser.text("pre"))
                    .contains("dm-uuid-mpath-3" + wwn)
                    .doesNotContain("nvme");
        }
    }

    @Test
    @Order(2)
    void warnsOfConnectedHostsAndRestoresFromTheTrash() throws Exception {
        cluster.ashlar("cluster", "set", "--trash", "2d", "--yes");
        try (var _ = connect(7);
                var _ = IscsiSession.login(session("iqn.2001-04.org.example:unrelated"))) {
            browser.openForm("Delete");
            assertThat(browser.text("dialog"))
                    .contains("1 host with access is connected", HOST, "trash for 2 d");
            browser.type("Type db to confirm", "bd");
            browser.click("Delete");
            browser.awaitText("dialog", "That is another name");
            browser.screenshots("delete");
        }
        browser.complete("Type db to confirm", "db");

        cluster.ashlar("volume", "create", "scratch", "--size", "64MiB");
        show("volumes/scratch", "No host sees this volume");
        browser.openForm("Delete");
        assertThat(browser.text("dialog")).contains("No host with access is connected");
        browser.complete("Type scratch to confirm", "scratch");

        show("trash", "Kept until");
        browser.screenshots("trash");
        browser.perform("Purge scratch", "Type scratch to confirm", "scratch");
        browser.perform("Restore db");
        assertThat(cluster.get("trash")).isEmpty();
        assertHolds(7, 1);
    }

    @Test
    @Order(3)
    void rollsBackAndLimitsAVolume() throws Exception {
        show("volumes/db", "Mappings");
        browser.perform("Snapshot", "Snapshot name", "monday");
        try (MultipathClient host = connect(7)) {
            host.write(0, filled(2));
            browser.openForm("Roll back monday");
            assertThat(browser.text("dialog")).contains(HOST, "Unmount the volume there first");
        }
        browser.complete("Type db to confirm", "db");
        assertHolds(7, 1);
        assertThat(cluster.get("snapshots?volume=db")).hasSize(2);

        browser.openForm("QoS");
        browser.type("Throughput limit", "100");
        browser.click("Save");
        browser.awaitText("dialog", "'100' is not a size. Write it like 100 MiB");
        browser.complete("IOPS limit", "2000", "Throughput limit", "1.5 GiB/s");
        browser.awaitText(".facts", "2,000 IOPS, 1.5 GiB/s");
        browser.screenshots("volume-attach");
        browser.perform("QoS", "IOPS limit", "");
        assertThat(cluster.get("volumes/db").at("/qos/bytesPerSecond").asLong())
                .isEqualTo(3L << 29);
        browser.awaitText(".facts", "QoS limits 1.5 GiB/s");
        browser.perform("QoS", "Throughput limit", "");
        browser.awaitText(".facts", "QoS limits None");
    }

    @Test
    @Order(4)
    void schedulesSnapshots() throws Exception {
        show("schedules", "No schedules");
        browser.openForm("Create schedule");
        browser.type("Filter", "b");
        assertThat(browser.text(".checklist")).isEqualTo("db");
        browser.toggle("db");
        browser.complete("Name", "nightly", "Every", "1 d", "At", "02:30", "Keep", "30");

        browser.openForm("Create schedule");
        browser.type("Name", "nightly");
        browser.toggle("db");
        browser.click("Save");
        browser.awaitText("dialog", "Schedule nightly exists already");
        browser.submit("Cancel");

        browser.openForm("Edit nightly");
        assertThat(browser.value("At")).isEqualTo("02:30");
        browser.type("Keep", "7");
        browser.click("Save");
        browser.awaitText("dialog", "keep the snapshots of schedule nightly for 7d instead of 30d");
        browser.screenshots("schedules");
        assertThat(browser.takeErrors()).singleElement().asString().contains("409");
        browser.toggle("Reduce the protection");
        browser.complete();
        browser.awaitText("tbody", "nightly db 1 d 7");
        assertThat(cluster.get("schedules").at("/0/atSeconds").asInt()).isEqualTo(9000);
        browser.openForm("Delete nightly");
        browser.confirmReduction("stop the snapshots of db by schedule nightly");
        assertThat(cluster.get("schedules")).isEmpty();
        browser.awaitText("main", "No schedules");

        browser.openForm("Create schedule");
        browser.complete("Name", "gold", "And those with labels", "tier=platinum");
        assertThat(cluster.get("schedules").at("/0/labels/0").asString())
                .isEqualTo("tier=platinum");
        browser.awaitText("body", "protects nothing yet");
        browser.openForm("Delete gold");
        browser.complete();
        assertThat(cluster.get("schedules")).isEmpty();
    }

    @Test
    @Order(5)
    void backsUpAndRestores() throws Exception {
        String location = Files.createDirectory(directory.resolve("repository")).toString();
        show("backups", "No repositories");
        browser.openForm("Add repository");
        browser.click("Generate and download a key");
        browser.toggle("I have a copy");
        browser.screenshots("repository-form");
        browser.complete("Name", "offsite", "Location", location);
        browser.openForm("Check offsite");
        assertThat(browser.text("dialog")).contains("Node 3: can read and write");
        browser.submit("Close");

        browser.openForm("Create policy");
        browser.toggle("db");
        browser.complete("Name", "manual", "Every", "0");
        browser.perform("Run manual");
        browser.awaitText("[aria-label=Policies]", "Backed up");
        browser.perform("Verify manual");
        browser.await(
                "the verification", () -> !browser.text("[aria-label=Policies]").contains("Never"));
        browser.screenshots("backups");
        show("volumes/db", "Backed up Policy manual, in offsite");
        show("backups", "Backed up");
        browser.openForm("Edit manual");
        browser.screenshots("policy-form");
        browser.complete("Monthly", "12");
        assertThat(cluster.get("backup-policies/manual").path("keepMonthly").asInt()).isEqualTo(12);

        browser.click("Browse and restore");
        browser.openForm("Restore");
        browser.screenshots("restore");
        browser.complete();
        cluster.ashlar("volume", "map", "db.restored", HOST, "--lun", "8");
        assertHolds(8, 1);
        browser.awaitText("main", "No restores in progress");
        browser.perform("Prune offsite");
        browser.openForm("Delete manual");
        browser.confirmReduction("stop the backups of db");
        browser.perform("Delete offsite", "Type offsite to confirm", "offsite");
        browser.awaitText("main", "No repositories");
        assertThat(cluster.get("backup-policies")).isEmpty();
        assertThat(cluster.get("backup-repositories")).isEmpty();

        Path key = directory.resolve("ashlar-backup.key");
        assertThat(key).exists();
        cluster.ashlar(
                "backup", "repository", "add", "again", location, "--key-file", key.toString());
        assertThat(cluster.get("backup-repositories/again/backups")).isNotEmpty();
    }

    @Test
    @Order(6)
    void groupsHosts() throws Exception {
        cluster.ashlar("volume", "create", "shared", "--size", "64MiB");
        show("hosts", "No host groups");
        browser.perform("Create host group", "Name", "office");
        browser.perform("Add member office");
        show("volumes/shared", "Mappings");
        browser.openForm("Map");
        browser.choose("Map to", "Host group office");
        browser.complete("LUN", "9");
        assertHolds(9, 0);
        show("hosts", "office " + HOST + " shared LUN 9");
        browser.screenshots("host-groups");

        browser.perform("Remove member office");
        assertThat(cluster.get("host-groups/office").path("hosts")).isEmpty();
        show("volumes/shared", "Mappings");
        browser.perform("Unmap Host group office");
        show("hosts", "Host groups");
        browser.perform("Delete office");
        assertThat(cluster.get("host-groups")).isEmpty();
        browser.awaitText("main", "No host groups");
    }

    private static String nvmeKey(NvmeKey.Kind kind, int value) {
        return new NvmeKey(kind, 1, Secret.of(Arrays.copyOf(filled(value), 32))).reveal();
    }

    @Test
    @Order(7)
    void securesFencesAndDeletesAHost() throws Exception {
        String nqn = "nqn.2014-08.org.example:büro-pc";
        show("hosts", "Host groups");
        browser.click(HOST);
        browser.perform("Set CHAP", "Secret", "tell-nobody-1", "Mutual secret", "tell-nobody-2");
        assertThatThrownBy(() -> IscsiSession.login(session(HOST)))
                .isInstanceOf(LoginRefused.class);
        browser.perform(
                "Set DH-HMAC-CHAP",
                "Secret",
                nvmeKey(NvmeKey.Kind.DHCHAP, 1),
                "Mutual secret",
                nvmeKey(NvmeKey.Kind.DHCHAP, 2));
        browser.perform("Set TLS", "Secret", nvmeKey(NvmeKey.Kind.TLS, 3));
        browser.perform("Add NQN", "NQN", nqn);
        browser.perform("Fence");
        browser.awaitText("main", "This host is fenced");
        assertThat(browser.text("main"))
                .contains("CHAP iSCSI Mutual", "CHAP NVMe Mutual", "TLS NVMe Required", nqn);
        browser.screenshots("host");
        JsonNode host = named("hosts", HOST);
        assertThat(
                        List.of("/chap", "/dhchap", "/tls", "/fenced", "/nqns/0").stream()
                                .map(field -> host.at(field).asString()))
                .containsExactly("MUTUAL", "MUTUAL", "true", "true", nqn);

        browser.perform("Unfence");
        browser.perform("Remove " + nqn);
        browser.openForm("Remove CHAP");
        browser.click("Remove");
        browser.awaitText("dialog", "lose its iSCSI disks");
        assertThat(browser.takeErrors()).singleElement().asString().contains("409");
        browser.toggle("Force");
        browser.complete();
        assertThat(named("hosts", HOST).path("chap").asString()).isEqualTo("NONE");
        browser.perform("Remove TLS");
        browser.perform("Remove DH-HMAC-CHAP");
        assertHolds(7, 1);
        assertThat(cluster.get("audit").toString())
                .doesNotContain("nobody", "DHHC", "NVMeTLSkey", "backup-key");

        browser.perform("Unmap db");
        browser.perform("Unmap db.restored");
        browser.perform("Delete");
        assertThat(cluster.get("hosts")).isEmpty();
    }

    @Test
    @Order(8)
    void changesPools() throws Exception {
        show("pools", "Minimum in sync");
        browser.perform("Create pool", "Name", "bulk", "Placement groups", "4");
        browser.openForm("Edit bulk");
        browser.type("Replicas", "2");
        browser.choose("Compression", "lz4");
        browser.confirmReduction("reduce pool bulk from 3 replicas to 2");
        browser.perform("QoS bulk", "IOPS limit", "500");
        browser.awaitText("tbody", "lz4 500 IOPS");
        assertThat(cluster.get("pools/bulk").path("replicas").asInt()).isEqualTo(2);
        browser.perform("Latency bulk", "Target", "2.5 ms");
        browser.awaitText("tbody", "target 2.5 ms");
        assertThat(cluster.get("pools/bulk").path("latencyTargetMicros").asInt()).isEqualTo(2_500);
        browser.screenshots("pools");
        browser.perform("Delete bulk");
        assertThat(cluster.get("pools")).hasSize(1);
    }

    @Test
    @Order(9)
    void drainsNodesAndDisksAndControlsJobs() throws Exception {
        show("nodes", "Disks");
        browser.perform("Cordon node 2");
        browser.awaitText("tbody", "Node 2 Up Cordoned");
        browser.perform("Uncordon node 2");
        assertThat(cluster.get("nodes/2").path("adminState").asString()).isEqualTo("ACTIVE");
        String disk =
                "disk "
                        + cluster.get("nodes/2").at("/devices/0/directory").asString()
                        + " of node 2";
        browser.perform("Drain " + disk);
        assertThat(cluster.get("nodes/2").at("/devices/0/draining").asBoolean()).isTrue();
        // Three replicas need all three nodes, so this job stays open.
        browser.perform("Drain node 3");
        browser.awaitText("tbody", "Node 3 Up Draining");
        browser.screenshots("drain");
        browser.perform("Uncordon " + disk);
        assertThat(cluster.get("nodes/2").at("/devices/0/draining").asBoolean(false)).isFalse();

        String job = "job " + jobs("DRAIN").getLast().path("id").asLong();
        show("jobs", "Progress");
        browser.perform("Pause " + job);
        browser.awaitText("tbody", "Node 3 Paused");
        browser.screenshots("jobs-paused");
        browser.perform("Resume " + job);
        browser.awaitText("tbody", "Node 3 Stalled");
        browser.perform("Cancel " + job);
        browser.awaitText("tbody", "Node 3 Cancelled");
        browser.perform("Rebalance");
        assertThat(cluster.get("audit").toString()).contains("started a REBALANCE job");
        browser.openForm("Scrub");
        browser.toggle("Deep");
        browser.complete();
        assertThat(jobs("SCRUB").getLast().path("deep").asBoolean()).isTrue();
    }

    private static List<JsonNode> jobs(String kind) throws Exception {
        return cluster.get("jobs")
                .valueStream()
                .filter(job -> job.path("kind").asString().equals(kind))
                .toList();
    }

    @Test
    @Order(10)
    void aProjectsTokenWorksWithinItsProjectUntilItIsRevoked() throws Exception {
        show("access", "No projects");
        browser.perform("Create project", "Name", "acme", "Capacity", "1 TiB");
        browser.awaitText(".toast", "can fill a pool with locked snapshots");
        browser.screenshots("warning");
        show("settings", "Notifications");
        browser.perform("Name the cluster", "Name", "north");
        browser.awaitText("header", "north");
        browser.screenshots("name");
        show("access", "acme");
        browser.perform("Quotas acme", "Volumes", "20");
        browser.awaitText("[aria-label=Projects]", "0 B of 1 TiB 0 of 20");
        browser.openForm("Create token");
        browser.type("Name", "dana");
        browser.choose("Role", "operator");
        browser.choose("Project", "acme");
        String secret = browser.submitForSecret("Create");
        browser.screenshots("access");

        browser.click("Log out");
        browser.type("API token", secret);
        browser.click("Log in");
        browser.awaitText("header", "Project acme");
        assertThat(browser.text("header nav"))
                .isEqualTo("Storage Hosts Protection Cluster Administration Manual");
        browser.click("Administration");
        browser.awaitText("main nav", "Access Audit log");
        show("volumes", "There are no volumes yet");
        browser.perform("Create volume", "Name", "db", "Size", "1 GiB");
        browser.awaitText("main", "iSCSI target");
        browser.screenshots("project");
        browser.perform("Delete", "Type db to confirm", "db");
        show("trash", "Kept until");
        browser.perform("Purge db", "Type db to confirm", "db");
        show("hosts", "No host groups");
        show("schedules", "No schedules");
        show("jobs", "No jobs");
        show("audit", "Created volume db");
        browser.awaitText("main", "Purged volume db from the trash");

        browser.click("Log out");
        cluster.logIn(browser, "bob", "admin");
        show("access", "acme:dana");
        browser.openForm("Revoke alice");
        assertThat(browser.text("dialog")).contains("revoked too: acme:dana");
        browser.toggle("Keep those tokens");
        browser.complete();
        browser.perform("Revoke acme:dana");
        assertThat(cluster.get("tokens").findValuesAsString("name"))
                .contains("bob")
                .doesNotContain("alice", "acme:dana");
        browser.perform("Delete acme");
        browser.awaitText("main", "No projects");
        assertThat(cluster.get("volumes/db").path("bytes").asLong()).isEqualTo(64 << 20);
        show("audit", "Deleted project acme");
        browser.screenshots("audit-actions");
    }

    @Test
    @Order(11)
    void showsSlowCommandsAndSetsAPriority() throws Exception {
        cluster.ashlar("volume", "create", "busy", "--size", "16MiB", "--any-host");
        assertHolds(cluster.get("volumes/busy").path("anyHostLun").asInt(), 0);
        show("slowest", "busy");
        assertThat(browser.text("tbody")).contains("read 256", "Node");
        browser.screenshots("slowest");
        show("volumes/busy", "QoS limits");
        browser.perform("Priority", "Weight", "300", "Reserved IOPS", "500");
        browser.awaitText("main", "Weight 300 Reserved IOPS 500");
        assertThat(cluster.get("pools/default").path("latencyTargetMicros").asInt()).isPositive();
    }

    @Test
    @Order(12)
    void changesSelectedVolumesAndNamesThoseThatFail() throws Exception {
        for (String name : List.of("vm-1", "vm-2", "vm-3", "spared")) {
            cluster.ashlar("volume", "create", name, "--size", "16MiB");
        }
        show("volumes", "spared");
        browser.field("Select spared").click();
        browser.type("Search volumes", "vm-");
        browser.field("Select this page").click();
        browser.awaitText(".table-tools", "3 selected");
        browser.screenshots("volumes-selected");

        browser.perform("Snapshot selected", "Snapshot name", "before");
        assertThat(cluster.get("snapshots?name=before")).hasSize(3);
        browser.openForm("QoS selected");
        browser.click("Limit");
        browser.awaitText("dialog", "No limit is given");
        browser.complete("IOPS limit", "700");
        assertThat(cluster.get("volumes/vm-3").at("/qos/iops").asInt()).isEqualTo(700);
        browser.openForm("Map selected");
        browser.choose("Map to", "Any host");
        browser.complete();
        browser.await("the mappings", () -> !browser.text("tbody").contains("No host"));
        browser.openForm("Unmap selected");
        browser.choose("Unmap from", "Any host");
        browser.complete("Type unmap 3 to confirm", "unmap 3");
        assertThat(cluster.get("volumes/vm-2").hasNonNull("anyHostLun")).isFalse();

        cluster.ashlar(
                "api",
                "PUT",
                "/v1/volumes/vm-2/snapshots/before/lock",
                "--body",
                "{\"seconds\": 86400}");
        browser.openForm("Delete selected");
        cluster.ashlar("volume", "rename", "vm-1", "renamed");
        cluster.ashlar("volume", "create", "vm-1", "--size", "16MiB");
        browser.refuse(
                "Volume vm-1 was replaced meanwhile", "Type delete 3 to confirm", "delete 3");
        assertThat(names("volumes")).contains("vm-1", "renamed", "vm-3");
        browser.submit("Cancel");
        browser.awaitText(".table-tools", "2 selected");
        browser.type("Search volumes", " ");
        browser.field("Select renamed").click();
        browser.openForm("Delete selected");
        browser.type("Type delete 3 to confirm", "delete 3");
        browser.click("Delete");
        browser.awaitText(
                "dialog", "Deleted 2 of 3 volumes. vm-2: Snapshot before of volume vm-2 is locked");
        browser.screenshots("bulk-failure");
        browser.submit("Close");
        assertThat(browser.takeErrors()).singleElement().asString().contains("409");
        assertThat(names("volumes"))
                .contains("vm-1", "vm-2", "spared")
                .doesNotContain("renamed", "vm-3");

        show("trash", "renamed");
        browser.field("Select vm-3").click();
        browser.perform("Restore selected");
        browser.field("Select renamed").click();
        browser.awaitText(".table-tools", "1 selected");
        browser.perform("Purge selected", "Type purge 1 to confirm", "purge 1");
        assertThat(names("trash")).doesNotContain("renamed", "vm-3");
    }

    @Test
    @Order(13)
    void aLockedSnapshotIsShownWholeAndOffersNoDeletion() throws Exception {
        cluster.ashlar("volume", "create", "ledger", "--size", "16MiB");
        show("volumes/ledger", "Last snapshot None");
        browser.perform("Snapshot", "Snapshot name", "kept");
        browser.perform("Snapshot", "Snapshot name", "old");
        browser.awaitText("[aria-label=Protection]", "old; 2 snapshots in all");
        browser.perform("Lock kept");
        browser.awaitText("[aria-label=Snapshots]", "Locked until");
        browser.screenshots("snapshot-locked");
        assertThat(browser.field("Delete kept").isEnabled()).isFalse();

        browser.field("Select old").click();
        browser.perform("Delete selected", "Type delete 1 to confirm", "delete 1");
        assertThat(names("snapshots?volume=ledger")).containsExactly("kept");

        // A retry with a longer span must not extend the locks that were set.
        browser.perform("Snapshot", "Snapshot name", "new");
        browser.field("Select new").click();
        browser.field("Select kept").click();
        browser.openForm("Lock selected");
        browser.type("Lock for", "1 d");
        browser.click("Lock");
        browser.awaitText("dialog", "Locked 1 of 2 snapshots");
        JsonNode until = cluster.get("volumes/ledger/snapshots/new").path("lockedUntil");
        browser.complete("Lock for", "20 d");
        assertThat(cluster.get("volumes/ledger/snapshots/new").path("lockedUntil"))
                .isEqualTo(until);
        assertThat(browser.takeErrors()).hasSize(1);
    }

    @Test
    @Order(14)
    void changesChannelsAndTheClusterLock() throws Exception {
        show("settings", "No channels");
        browser.perform(
                "Add e-mail",
                "Name",
                "ops",
                "Server",
                "smtp://127.0.0.1:1",
                "From",
                "a@example.com",
                "To",
                "b@example.com, c@example.com");
        browser.awaitText("tbody", "e-mail to b@example.com, c@example.com");
        browser.openForm("Test ops");
        browser.click("Test");
        browser.awaitText("dialog", "was not delivered");
        browser.click("Cancel");
        browser.perform("Delete ops");
        browser.perform("Add webhook", "Name", "chat", "URL", "http://127.0.0.1:1/hook");
        assertThat(cluster.get("channels").findValuesAsString("name")).containsExactly("chat");

        browser.perform("Edit lock", "Delay", "1 d");
        browser.awaitText("main", "On, with a delay of 1 d");
        assertThat(cluster.get("locks").path("delaySeconds").asInt()).isEqualTo(86_400);
        browser.openForm("Edit lock");
        browser.type("Delay", "0");
        browser.click("Save");
        browser.awaitText("dialog", "cluster lock delays");
        browser.click("Cancel");
        browser.awaitText("main", "Takes effect");
        browser.screenshots("settings");
        show("overview", "CHANGE_DELAYED");
        assertThat(browser.all("[aria-label='Mute CHANGE_DELAYED']")).isEmpty();
        assertThat(
                        browser.all(
                                "[aria-label=Health] a[href='/manual/health-codes.html#change_delayed']"))
                .singleElement()
                .satisfies(link -> assertThat(link.getText()).isEqualTo("CHANGE_DELAYED"));
        browser.screenshots("unmutable");
        show("settings", "Takes effect");
        browser.perform("Withdraw change " + cluster.get("locks").at("/changes/0/id").asLong());
        assertThat(cluster.get("locks").path("changes")).isEmpty();
        assertThat(browser.takeErrors()).hasSize(2).allMatch(error -> error.contains("409"));
    }
}
