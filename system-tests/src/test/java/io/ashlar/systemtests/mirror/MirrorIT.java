package io.ashlar.systemtests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Each test begins and ends with north as the source of mirror shop. The first MiB of its volumes
 * belongs to {@link OrderedWrites}.
 */
@Tag("mirror")
@Tag("needs.qemu-utils")
@Tag("needs.qemu-block-extra")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MirrorIT {
    private static final int MIB = MirrorSite.MIB;
    private static final String[] VOLUMES = {"db", "logs"};
    private static final String SYNC = "ashlar mirror sync shop";
    private static final WideAreaLink LINK = new WideAreaLink();
    private static final OrderedWrites WRITES = new OrderedWrites();

    @TempDir private static Path files;
    private static MirrorSite north;
    private static MirrorSite south;

    @BeforeAll
    static void setUpAsPrinted() throws Exception {
        north = new MirrorSite("north", files, 360);
        south = new MirrorSite("south", files, 370);
        for (MirrorSite site : List.of(north, south)) {
            site.cluster.destroy();
            site.start();
        }
        north.run(
                "ashlar volume create db --size 64MiB --encrypted; ashlar volume create logs --size 16MiB --durability replicated");
        north.writeRandom("db", MIB, 32 * MIB);
        north.writeRandom("logs", 16 * MIB - 512, 512);
        runManual("Set up");
        for (String volume : VOLUMES) {
            south.run("ashlar volume unmap " + volume + " iqn.2026-11.com.example:standby");
            assertThat(south.io(volume, "read 0 4k").exitCode()).isNotZero();
        }
        north.reach(south, LINK);
        south.reach(north, LINK);
        north.run("ashlar mirror set shop --rpo 10s");
    }

    @BeforeEach
    void checkRoles() throws Exception {
        assertThat(north.mirror().path("role").asString()).isEqualTo("source");
        assertThat(south.mirror().path("role").asString()).isEqualTo("destination");
    }

    @AfterEach
    void repair() throws Exception {
        WRITES.stop();
        repairLink();
    }

    private static void repairLink() {
        LINK.isCut = false;
        LINK.bytesPerSecond = WideAreaLink.FAST;
    }

    @AfterAll
    static void destroy() throws Exception {
        LINK.close();
        for (MirrorSite site : List.of(north, south)) {
            site.cluster.keepLogs(site.cluster.directory().resolveSibling("logs-" + site.name));
            site.cluster.destroy();
        }
    }

    /** Returns what the commands of a section print. */
    private static String runManual(String section) throws Exception {
        List<String> lines =
                Files.readAllLines(MirrorSite.HOME.resolve("docs/mirroring.md")).stream()
                        .dropWhile(line -> !line.equals("## " + section))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("#"))
                        .filter(line -> line.startsWith("    "))
                        .toList();
        assertThat(lines).isNotEmpty();
        StringBuilder output = new StringBuilder();
        for (String line : lines) {
            String[] parts = line.strip().split("\\$ ", 2);
            output.append(Map.of("north", north, "south", south).get(parts[0]).run(parts[1]));
        }
        return output.toString();
    }

    private static void assertOnlyServedBy(MirrorSite site, List<String> checksums)
            throws Exception {
        assertThat(site.checksums(VOLUMES)).isEqualTo(checksums);
        assertThat((site == north ? south : north).io("db", "write 2M 4k").exitCode()).isNotZero();
    }

    private static void assertCopiesEqual(String... volumes) throws Exception {
        north.run(SYNC);
        south.run("ashlar mirror rehearse shop --suffix .copy");
        for (String volume : volumes) {
            assertThat(south.checksums(volume + ".copy")).isEqualTo(north.checksums(volume));
            south.run("ashlar volume delete " + volume + ".copy --now --yes");
        }
    }

    @Test
    @Order(1)
    void theManualRunsAsPrinted() throws Exception {
        runManual("Rehearse and verify");
        assertThat(south.checksums("db-rehearsal", "logs-rehearsal"))
                .isEqualTo(north.checksums(VOLUMES));
        assertThat(south.api().volume("db").path("encrypted").asBoolean()).isTrue();
        south.writeRandom("db-rehearsal", MIB, MIB);

        north.writeRandom("db", 40 * MIB + 512, MIB);
        north.io("db", "write -z -u 3M 5M").orThrow();
        List<String> sums = north.checksums(VOLUMES);
        runManual("Planned failover");
        assertOnlyServedBy(south, sums);

        south.writeRandom("logs", MIB, 8192);
        sums = south.checksums(VOLUMES);
        runManual("Return after a planned failover");
        assertOnlyServedBy(north, sums);

        LINK.isCut = true;
        north.writeRandom("db", 10 * MIB, MIB);
        List<String> divergent = north.checksums("db");
        south.assertRefuses("ashlar mirror promote shop", "--force");
        assertThat(runManual("Forced failover")).contains("writes up to 20");
        assertThat(south.checksums(VOLUMES)).isEqualTo(sums);
        south.writeRandom("db", 20 * MIB, MIB);
        sums = south.checksums(VOLUMES);

        repairLink();
        for (MirrorSite site : List.of(north, south)) {
            site.await("state", "split-brain");
            assertThat(site.healthCodes()).contains("MIRROR_SPLIT_BRAIN");
        }
        assertThat(north.checksums("db")).isEqualTo(divergent);
        long before = LINK.carriedBytes.get();
        runManual("Failback");
        assertThat(LINK.carriedBytes.get() - before).isBetween((long) MIB, 2L * MIB);
        assertOnlyServedBy(north, sums);
        north.run(
                "ashlar volume clone db@$(ashlar snapshot list db | grep -o 'before-resync-[0-9a-f]*') rescued");
        assertThat(north.checksums("rescued")).isEqualTo(divergent);
    }

    @Test
    @Order(2)
    void hostsWriteThroughAnOutageAndTheTransferResumes() throws Exception {
        north.run("ashlar mirror set shop --rpo 60s --yes; " + SYNC);
        WRITES.start(north);
        Set<String> points = new HashSet<>();
        Waiting.until(
                "two more points have arrived",
                MirrorSite.TIMEOUT,
                () -> {
                    JsonNode mirror = south.mirror();
                    assertThat(mirror.path("state").asString()).isEqualTo("ok");
                    points.add(mirror.path("recoveryPoint").asString());
                    return points.size() == 3;
                });

        north.run("ashlar mirror pause shop --yes; ashlar mirror set shop --rpo 10s --rate 2MiB");
        north.writeRandom("db", MIB, 32 * MIB);
        long before = LINK.carriedBytes.get();
        north.run("ashlar mirror resume shop");
        Waiting.until(
                "half is transferred",
                MirrorSite.TIMEOUT,
                () -> south.mirror().at("/transfer/doneBytes").asLong(0) > 16 * MIB);
        LINK.isCut = true;
        south.kill();
        south.start();
        for (MirrorSite site : List.of(north, south)) {
            site.await("error", "peer .* cannot be reached.*");
            assertThat(site.healthCodes()).contains("MIRROR_FAILED", "MIRROR_LAGGING");
            assertThat(site.api().metric("ashlar_mirror_lag_seconds")).isGreaterThan(10);
        }
        assertThat(north.mirror().path("pendingPoints")).hasSize(1);
        WRITES.awaitMore();
        WRITES.stop();

        repairLink();
        north.run("ashlar mirror set shop --rate 0");
        assertCopiesEqual(VOLUMES);
        assertThat(LINK.carriedBytes.get() - before).isLessThan(44L * MIB);
    }

    /** MirrorModelTest promotes at the other steps of a cycle. */
    @Test
    @Order(3)
    void aPromotionKeepsWriteOrderAfterBothSidesWereKilledDuringATransfer() throws Exception {
        WRITES.start(north);
        long synced = WRITES.acknowledged();
        north.run(SYNC);
        LINK.isCut = true;
        north.writeRandom("db", MIB, 8 * MIB);
        north.api().change("POST", "/v1/mirrors/shop/sync", "");
        LINK.bytesPerSecond = MIB;
        LINK.isCut = false;
        south.await("transfer/doneBytes", "[0-9]{7}");
        LINK.isCut = true;
        north.kill();
        long acknowledged = WRITES.stop();
        south.kill();
        south.start();

        south.run("ashlar mirror promote shop --force");
        assertThat(OrderedWrites.prefixAt(south)).isBetween(synced, acknowledged + 1);

        repairLink();
        north.start();
        south.run("ashlar mirror resync shop --yes");
        north.run(SYNC);
    }

    @Test
    @Order(4)
    void interruptedFailoversLoseNothing() throws Exception {
        long acknowledged = demoteUnderLoad(north);
        north.run("ashlar mirror promote shop");
        assertThat(OrderedWrites.prefixAt(north)).isGreaterThanOrEqualTo(acknowledged);
        repairLink();

        // North is killed first as the source, then as the destination.
        for (MirrorSite from : List.of(north, south)) {
            MirrorSite to = from == north ? south : north;
            acknowledged = demoteUnderLoad(from);
            north.kill();
            repairLink();
            north.start();
            from.await("role", "destination");
            assertThat(OrderedWrites.prefixAt(to)).isGreaterThanOrEqualTo(acknowledged);
        }
    }

    private static long demoteUnderLoad(MirrorSite source) throws Exception {
        source.run(SYNC);
        source.await("state", "ok");
        WRITES.start(source);
        LINK.bytesPerSecond = MIB;
        source.writeRandom("db", MIB, 4 * MIB);
        source.api().change("POST", "/v1/mirrors/shop/failover", "");
        LINK.isCut = true;
        for (MirrorSite site : List.of(north, south)) {
            assertThat(site.io("db", "write 2M 4k").exitCode()).isNotZero();
        }
        return WRITES.stop();
    }

    @Test
    @Order(5)
    void aSourceMayChangeItsVolumes() throws Exception {
        north.run(
                "ashlar snapshot create db before; ashlar volume resize logs --size 24MiB; ashlar volume clone db@before cache; ashlar mirror set shop db logs cache");
        north.writeRandom("logs", 20 * MIB, MIB);
        north.writeRandom("db", 30 * MIB, 24 * MIB);
        assertCopiesEqual("db", "logs", "cache");
        south.lun("cache");

        north.run(
                "ashlar snapshot rollback db@before --yes --assume-detached; ashlar mirror set shop db logs --yes");
        south.run("ashlar volume delete logs-rehearsal --now --yes || true");
        for (MirrorSite site : List.of(north, south)) {
            site.run("ashlar pool create other --groups 8");
            Waiting.until(
                    "the move starts",
                    MirrorSite.TIMEOUT,
                    () -> site.tryTo("ashlar volume move-pool logs other").exitCode() == 0);
            Waiting.until(
                    "the volume has moved",
                    MirrorSite.TIMEOUT,
                    () -> {
                        north.writeRandom("logs", MIB + 4096L * new Random().nextInt(4096), 4096);
                        return site.api().volume("logs").path("pool").asString().equals("other");
                    });
        }
        assertCopiesEqual(VOLUMES);
        assertThat(south.healthCodes()).contains("MIRROR_INCOMPLETE");
        assertThat(south.api().volume("cache").path("anyHostLun").isNumber()).isFalse();
        List<String> cache = north.checksums("cache");
        north.run("ashlar volume delete cache --now --yes");
        assertThat(south.checksums("cache")).isEqualTo(cache);
    }

    @Test
    @Order(6)
    void theMirrorContinuesWithoutAnyOneNode() throws Exception {
        for (int node = 1; node <= DevCluster.NODES; node++) {
            north.writeRandom("db", node * (long) MIB, MIB);
            north.cluster.killAtOnce(node);
            south.cluster.killAtOnce(node);
            north.run(SYNC);
            north.start();
            south.start();
        }
        south.run("ashlar mirror verify shop");
    }

    @Test
    @Order(7)
    void aFullDestinationAndARevokedTokenAreReportedAndRecover() throws Exception {
        south.run("ashlar volume create filler --size 1GiB");
        assertThat(south.io("filler", "write 0 1G").output()).contains("No space");
        north.writeRandom("db", MIB, 60 * MIB);
        north.await("error", "on peer south, .*no free space.*");
        north.assertRefuses("ashlar mirror failover shop", "the peer reports a failure");

        north.run("ashlar mirror peer delete south --force --yes");
        south.run("ashlar volume delete filler --now --yes");
        south.await("error", ".*the token was revoked.*");
        north.run("ashlar mirror peer invite south > invitation");
        south.run("ashlar mirror peer add north invitation");
        north.reach(south, LINK);
        south.reach(north, LINK);
        north.await("state", "ok");
        assertCopiesEqual(VOLUMES);
    }

    @Test
    @Order(8)
    @Tag("needs.ansible")
    void ansibleDeclaresAMirrorOnce() throws Exception {
        north.run("ashlar volume create web --size 4MiB");
        north.writeRandom("web", 0, MIB);
        assertThat(play(north, "5min")).contains("changed=1");
        assertThat(play(north, "5min")).contains("changed=0");
        assertThat(north.run("ashlar mirror sync www")).contains("5min", "MiB/s", "snapshots");
        assertThat(play(south, "1h")).contains("changed=0");

        north.run("ashlar mirror delete www --yes");
        south.run("ashlar mirror delete www --force --yes");
        assertThat(south.checksums("web")).isEqualTo(north.checksums("web"));
        assertThat(north.api().get("/v1/snapshots?volume=web")).isEmpty();
    }

    @Test
    @Order(9)
    void snapshotsAndNamesArriveAndAllMirrorsOfAPeerChangeRolesTogether() throws Exception {
        north.run("ashlar volume create a --size 8MiB; ashlar volume create b --size 4MiB");
        Map<String, List<String>> sums = new LinkedHashMap<>();
        for (String snapshot : List.of("first", "second", "third", "fourth")) {
            if (snapshot.equals("third")) {
                north.run(
                        "ashlar mirror set pair a b; ashlar mirror sync pair; ashlar snapshot rollback a@first --yes");
                north.run(
                        "ashlar volume resize a --size 12MiB; ashlar mirror set pair --snapshots");
            }
            north.writeRandom("a", (long) sums.size() * MIB, 2 * MIB);
            north.io("a", "write -z -u " + sums.size() + "M 512k").orThrow();
            north.run("ashlar snapshot create a " + snapshot);
            sums.put(snapshot, north.checksums("a"));
        }
        north.writeRandom("a", 7 * MIB, MIB);
        north.run(
                "ashlar volume rename a spare; ashlar volume rename b a; ashlar volume rename spare b");
        List<String> served = north.checksums("a", "b", "db");
        assertThat(north.run("ashlar mirror failover --peer south"))
                .contains("mirror pair", "mirror shop");
        assertThat(south.checksums("a", "b", "db")).isEqualTo(served);
        for (var snapshot : sums.entrySet()) {
            south.run("ashlar volume clone b@%1$s %1$s".formatted(snapshot.getKey()));
            assertThat(south.checksums(snapshot.getKey())).isEqualTo(snapshot.getValue());
        }

        north.assertRefuses("ashlar mirror promote --peer south", "--force");
        north.run("ashlar mirror promote --peer south --force");
        south.await("state", "split-brain");
        Waiting.until(
                "both have diverged",
                MirrorSite.TIMEOUT,
                () ->
                        south.api()
                                .get("/v1/mirrors/pair")
                                .path("state")
                                .asString()
                                .equals("split-brain"));
        south.run("ashlar mirror resync --peer north --yes");
        north.run(SYNC + "; ashlar mirror sync pair");
        south.run("ashlar mirror verify pair");
    }

    @Test
    @Order(10)
    void aPointThatDoesNotFitGivesWayToOneThatDoes() throws Exception {
        south.run("ashlar volume create ballast --size 1GiB");
        assertThat(south.io("ballast", "write 0 1G").output()).contains("No space");
        south.io("ballast", "write -z -u 0 24M").orThrow();
        north.run("ashlar mirror pause shop --yes");
        north.writeRandom("db", MIB, 63 * MIB);
        north.run("ashlar mirror resume shop");
        north.await("error", "on peer south, .*no free space.*");
        north.io("db", "write -z -u 1M 63M").orThrow();
        north.await("state", "ok");
        south.run("ashlar volume delete ballast --now --yes");
        assertCopiesEqual(VOLUMES);
    }

    @Test
    @Order(11)
    void erasureCodedAndCompressedDataIsMirrored() throws Exception {
        for (MirrorSite site : List.of(north, south)) {
            site.run(
                    "ashlar pool set default --compression lz4 --code 2+1 --cold-after 2s --force");
        }
        north.run("ashlar mirror pause shop --yes");
        north.writeRandom("db", MIB, 24 * MIB);
        north.io("logs", "write -P 7 4M 8M").orThrow();
        awaitEncoded(north, 32 * MIB);

        north.run("ashlar mirror resume shop");

        assertCopiesEqual(VOLUMES);
        awaitEncoded(south, 32 * MIB);
        north.writeRandom("db", 5 * MIB + 512, MIB); // into the stripes of both
        assertCopiesEqual(VOLUMES);
    }

    private static void awaitEncoded(MirrorSite site, long bytes) throws Exception {
        Waiting.until(
                "the data is encoded",
                MirrorSite.TIMEOUT,
                () ->
                        site.api().get("/v1/capacity").at("/pools/0/encoded/liveBytes").asLong()
                                >= bytes);
    }

    /** A development node has no /etc/ashlar, so the play supplies the connection. */
    private static String play(MirrorSite site, String rpo) throws Exception {
        JsonNode login = JsonMapper.shared().readTree(site.loginFile());
        Path ca = Files.writeString(files.resolve("ca.crt"), login.path("ca").asString());
        Files.writeString(
                files.resolve("play.yml"),
                """
                - hosts: localhost
                  gather_facts: false
                  module_defaults:
                    uri: {use_proxy: false, body_format: json, ca_path: %s, headers: {Authorization: Bearer %s}}
                  vars:
                    ashlar_volumes_api: %s/v1
                    mirror: {name: www, volumes: [web], pool: default, rpo: %s, rate: 20MiB, snapshots: true}
                    ashlar_mirrors: ["{{ mirror }}"]
                  tasks:
                    - include_role: {name: ashlar_volumes, tasks_from: "{{ item }}"}
                      loop: [check_variables.yml, mirror.yml]
                """
                        .formatted(
                                ca, login.path("token").asString(), site.cluster.apiUrl(1), rpo));
        return site.run(
                "LC_ALL=C.UTF-8 ANSIBLE_ROLES_PATH="
                        + MirrorSite.HOME
                        + "/deploy/ansible/roles ansible-playbook play.yml");
    }
}
