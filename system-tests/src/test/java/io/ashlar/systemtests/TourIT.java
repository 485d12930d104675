package io.ashlar.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.csi.v1.Volume;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.console.Browser;
import io.ashlar.systemtests.csi.ControllerProcess;
import io.ashlar.systemtests.csi.Sidecars;
import io.ashlar.systemtests.mirror.MirrorSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Every feature once, on two secure clusters. The named suites test each in depth. */
@Tag("needs.libiscsi-bin")
@Tag("needs.qemu-utils")
@Tag("needs.qemu-block-extra")
@Tag("needs.chromium-driver")
@Isolated // beside a third cluster, its second one takes more than two minutes to start
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TourIT {
    private static final int MIB = MirrorSite.MIB;

    @TempDir private static Path files;
    private static MirrorSite north;
    private static MirrorSite south;
    private static List<String> archived;

    @BeforeAll
    static void start() throws Exception {
        north = new MirrorSite("north", files, 380);
        south = new MirrorSite("south", files, 390).withWitness();
        north.cluster.destroy();
        north.start();
        north.run("ashlar volume create db --size 16MiB --encrypted --any-host");
        north.writeRandom("db", MIB, 4 * MIB);

        north.run("ashlar volume create archive --size 16MiB --any-host");
        north.writeRandom("archive", 0, 4 * MIB);
        archived = north.checksums("archive");
        north.run("ashlar pool set default --code 2+1 --cold-after 2s --force");
        Waiting.until(
                "both volumes are encoded",
                MirrorSite.TIMEOUT,
                TourIT::isEncoded,
                () -> north.api().get("/v1/capacity").toString());
    }

    @AfterAll
    static void destroy() throws Exception {
        for (MirrorSite site : List.of(north, south)) {
            site.cluster.keepLogs(site.cluster.directory().resolveSibling("logs-tour"));
            site.cluster.destroy();
        }
    }

    private static JsonNode json(String command) throws Exception {
        return JsonMapper.shared().readTree(north.run(command + " -o json"));
    }

    @Test
    @Order(1)
    void libiscsiReadsAndWritesThroughEveryNode() throws Exception {
        north.run("ashlar volume create scratch --size 16MiB --any-host");
        int lun = north.lun("scratch");
        for (int node = 1; node <= DevCluster.NODES; node++) {
            String url = north.cluster.url(node, lun);
            assertThat(north.run("iscsi-inq " + url)).contains("DIRECT_ACCESS");
            // QEMU uses libiscsi. It reads what was written through the node before, which is zeros
            // at first.
            north.run(
                    "qemu-io -f raw -c 'read -P %s 0 1M' -c 'write -P %s 0 1M' %s"
                            .formatted(node - 1, node, url));
        }
    }

    @Test
    @Order(2)
    void anIncrementalBackupIsRestored() throws Exception {
        Path repository = Files.createDirectory(files.resolve("repository"));
        north.run("ashlar backup repository add offsite " + repository + " --key-file offsite.key");
        north.run("ashlar backup policy set nightly db --repository offsite --wait");
        north.writeRandom("db", 3 * MIB + 512, MIB);
        north.run("ashlar backup run nightly --wait");
        List<String> saved = north.checksums("db");
        north.writeRandom("db", 0, MIB);

        north.run("ashlar backup restore offsite nightly --suffix .restored");
        assertThat(north.checksums("db.restored"))
                .isEqualTo(saved)
                .isNotEqualTo(north.checksums("db"));
    }

    @Test
    @Order(3)
    void theCsiDriverWorksWithinItsProject() throws Exception {
        north.run("ashlar project create acme --volumes 1");
        Files.writeString(
                files.resolve("token"),
                json("ashlar token create csi --role operator --project acme")
                        .path("secret")
                        .asString());
        Files.copy(north.cluster.directory().resolve("node1/tls/ca.crt"), files.resolve("ca.crt"));
        List<String> nodes =
                IntStream.rangeClosed(1, DevCluster.NODES)
                        .mapToObj(node -> north.cluster.apiUrl(node).replace("http:", "https:"))
                        .toList();
        try (var controller = new ControllerProcess(files, "controller", nodes)) {
            Sidecars csi = controller.sidecars();
            Volume volume = csi.create(Sidecars.claim("claim", MIB));
            assertThat(csi.publish(volume, "node:a", Sidecars.readWriteOnce("ext4")))
                    .containsKey("lun");
            assertThat(north.api().volume("acme:claim").path("mappings")).hasSize(1);

            String tenant = "ASHLAR_TOKEN=$(cat token) ";
            assertThat(json(tenant + "ashlar volume list").findValuesAsString("name"))
                    .containsExactly("claim");
            north.assertRefuses(tenant + "ashlar volume create more --size 1MiB", "quota");

            csi.unpublish(volume, "node:a");
            csi.delete(volume);
            assertThat(north.api().get("/v1/projects/acme").at("/used/volumes").asInt()).isZero();
        }
    }

    @Test
    @Order(4)
    void theConsoleShowsTheVolumes() throws Exception {
        try (var browser = new Browser("127.0.0.", files)) {
            browser.open(north.cluster.apiUrl(1).replace("http:", "https:") + "/");
            browser.type(
                    "API token",
                    JsonMapper.shared().readTree(north.loginFile()).path("token").asString());
            browser.click("Log in");
            browser.awaitText(".tiles", "Nodes up 3 of 3");
            browser.go("Storage", "Volumes");
            browser.awaitText("tbody", "db");
            assertThat(browser.takeErrors()).isEmpty();
        }
    }

    @Test
    @Order(5)
    void aMirrorFailsOverWithEveryWrite() throws Exception {
        south.cluster.destroy();
        south.start();
        north.run("ashlar mirror peer invite south > invitation");
        south.run("ashlar mirror peer add north invitation");
        north.run("ashlar mirror set shop db; ashlar mirror sync shop");
        north.writeRandom("db", 8 * MIB, MIB);
        List<String> written = north.checksums("db");

        north.run("ashlar mirror failover shop");
        south.await("role", "source");
        assertThat(south.checksums("db")).isEqualTo(written);
        assertThat(north.io("db", "write 0 4k").exitCode()).isNotZero();
    }

    @Test
    @Order(6)
    void aLockedSnapshotCannotBeDeleted() throws Exception {
        north.run(
                "ashlar snapshot create archive kept; ashlar snapshot lock archive@kept --for 1h");

        north.assertRefuses("ashlar snapshot delete archive@kept --yes", "locked");
    }

    @Test
    @Order(7)
    void encodedDataIsReadWithANodeDown() throws Exception {
        north.cluster.killNode(3);

        assertThat(north.checksums("archive")).isEqualTo(archived);
    }

    private static boolean isEncoded() throws Exception {
        return north.api().get("/v1/capacity").at("/pools/0/encoded/liveBytes").asLong() >= 8 * MIB;
    }

    @Test
    @Order(8)
    void oneServerAndTheWitnessKeepServing() throws Exception {
        List<String> written = south.checksums("db");

        south.cluster.killNode(2);

        assertThat(south.checksums("db")).isEqualTo(written);
        south.io("db", "write -P 7 0 4k").orThrow();
        south.io("db", "read -P 7 0 4k").orThrow();
    }
}
