package io.ashlar.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.systemtests.cluster.FailingDisk;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.security.Machines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Each procedure of docs/recovery.md as printed there, after the failure that it is for. */
@Tag("recovery")
final class RecoveryIT {
    private static final Path ROOT = Path.of(System.getProperty("ashlar.target"), "recovery");

    private static final String BACKUPS = "State exports";
    private static final String LOST_LOG = "A node has lost its Raft log";
    private static final String REINSTALLED = "A server was reinstalled";
    private static final String REINSTALLED_OPEN = "In an open cluster";
    static final String LOST_MAJORITY = "A majority of the voters is lost";
    private static final String SYSTEM_DISKS = "Every system disk is lost";
    private static final String LAST_COPY = "A failed disk has the last copy";
    static final String HELD = "Volumes are held";

    private static final String FROM_BACKUP = "--backup state.backup --accept-old-state";

    private final List<Integer> mounted = new ArrayList<>();
    private Site site;

    @BeforeEach
    void prepare(TestInfo test) throws IOException {
        Path root =
                Files.createDirectories(ROOT.resolve(test.getTestMethod().orElseThrow().getName()));
        Site.delete(root);
        site = new Site(root);
    }

    /** The logs stay. */
    @AfterEach
    void end() throws Exception {
        site.machines.killAll();
        for (int node : mounted) {
            site.run(node, "umount --lazy disk").orThrow();
        }
        for (int node = 1; node <= 3; node++) {
            if (Files.exists(site.machines.file(node, "disk"))) {
                site.erase(node, "disk");
            }
        }
    }

    @Test
    void everyProcedureIsFollowedHere() throws IOException {
        assertThat(site.procedures().keySet())
                .containsExactlyInAnyOrder(
                        BACKUPS,
                        LOST_LOG,
                        REINSTALLED,
                        REINSTALLED_OPEN,
                        LOST_MAJORITY,
                        SYSTEM_DISKS,
                        LAST_COPY,
                        HELD,
                        Site.WIPE,
                        RestoredImageIT.KEEP);
    }

    @Test
    @Tag("needs.curl")
    void votersOfASecureClusterRejoinWithAndWithoutTheirDisks() throws Exception {
        site.found(true);
        byte[] db = site.create("db", 32, "--encrypted");
        site.write("db", db);

        site.kill(3);
        site.erase(3, "metadata");
        site.write("db", db);
        assertThat(site.standby(3)).contains("has no Raft log", "ashlar node rejoin");
        site.follow(LOST_LOG);
        site.awaitHealthy();
        assertThat(site.run(3, "ashlar node rejoin").errors()).contains("is running");

        String device = site.deviceOf(2);
        site.kill(2);
        site.erase(2, "metadata", "etc");
        site.write("db", db);
        site.follow(REINSTALLED, 2);
        site.awaitHealthy();
        assertThat(site.deviceOf(2)).isEqualTo(device);

        site.kill(3);
        site.erase(3, "metadata", "etc", "disk");
        assertThatThrownBy(() -> site.follow(REINSTALLED)).hasMessageContaining("--new-disks");
        assertThat(site.machines.file(3, "disk")).isEmptyDirectory();
        site.follow(REINSTALLED, "--data", "--new-disks --data");
        site.awaitHealthy();
        assertTokenTakesNoStep();

        // The two that have rejoined are a majority, and have all the data.
        site.kill(1);
        site.verify("db", db);
        site.write("db", db);
        site.verify("db", db);
    }

    /** With a node's certificate, this step would stop node 1. */
    private void assertTokenTakesNoStep() throws Exception {
        String token =
                site.machines
                        .json(1, "token", "create", "alice", "--role=admin")
                        .path("secret")
                        .asString();
        String step =
                """
                {"step": "inventory", "cluster": "%s", "run": "%s", "stopCluster": true}\
                """
                        .formatted(
                                site.get("/v1/status").path("cluster").asString(), new UUID(0, 1));
        String curl =
                "curl -sS --noproxy '*' --cacert etc/tls/ca.crt -w '%%{http_code}' -H 'Authorization: Bearer %s'"
                        + " -H 'Content-Type: application/json' -d '%s' https://%s/v1/local/recovery";
        assertThat(
                        site.run(1, curl.formatted(token, step, site.machines.api(1)))
                                .orThrow()
                                .output())
                .contains("only a node may send this")
                .endsWith("403");
        assertThat(site.machines.log(1)).doesNotContain("is in standby");
    }

    @Test
    void oneSurvivorBecomesAClusterAgainAndFormerVotersRejoinIt() throws Exception {
        site.found(false);
        byte[] db = site.create("db", 32);
        site.write("db", db);
        site.machines.asRoot(1, "snapshot", "create", "db", "monday").orThrow();
        site.write("db", db);
        assertThat(site.refusedRecovery("")).contains("has a Raft leader", "--stop-cluster");
        site.kill(2, 3);

        // It is killed while it waits for the missing nodes.
        Process interrupted = site.spawn(1, "ashlar recovery start --yes");
        try {
            Waiting.until(
                    "node 1 has stopped for the recovery",
                    Machines.TIMEOUT,
                    () -> site.standbyReason(1).orElse("").contains("repeat it"));
        } finally {
            Program.end(interrupted);
        }
        assertThat(site.follow(LOST_MAJORITY))
                .contains(
                        "the Raft log of node 1",
                        "64 of 64",
                        "Lost: node 2",
                        "Lost: node 3",
                        "Volumes served at once: 1 of 1");
        site.verify("db", db);

        // Node 3 halts when it hears of the recovery, and then forms no majority with node 2.
        site.kill(1);
        site.start(3);
        site.start(1);
        assertThat(site.awaitExit(3)).contains("was recovered");
        site.kill(1);
        site.start(2);
        assertThat(site.standby(3)).contains("was recovered", "finds no leader");
        site.start(1);
        assertThat(site.awaitExit(2)).contains("was recovered");
        site.start(2);
        site.wipe(2, 3);
        site.awaitHealthy();
        site.write("db", db);

        site.kill(3);
        site.erase(3, "metadata", "etc");
        site.follow(REINSTALLED_OPEN);
        site.awaitHealthy();

        // The empty directory may be the mount point of the node's only disk.
        site.kill(3);
        site.erase(3, "metadata", "disk");
        site.follow(LOST_LOG);
        site.awaitCondition("DEVICE_FAILED");
        assertThat(site.machines.file(3, "disk")).isEmptyDirectory();
        site.follow(LOST_LOG, "node rejoin", "node rejoin --new-disks");
        site.awaitHealthy();

        site.kill(1);
        site.verify("db", db);
        assertThat(site.machines.json(2, "snapshot", "list", "db")).hasSize(1);
    }

    @Test
    void anOldBackupKeepsEverythingThatWasWrittenAfterIt() throws Exception {
        site.found(false);
        byte[] db = site.create("db", 32);
        site.write("db", db);
        site.follow(BACKUPS);
        assertThat(
                        PosixFilePermissions.toString(
                                Files.getPosixFilePermissions(
                                        site.machines.file(1, "state.backup"))))
                .isEqualTo("rw-------");

        // The backup calls node 1 in sync, and knows neither the snapshot nor the second volume.
        site.kill(1);
        site.write("db", db);
        site.machines.asRoot(2, "snapshot", "create", "db", "later").orThrow();
        byte[] later = db.clone();
        site.write("db", db);
        byte[] unknown = site.create("unknown", 16);
        site.write("unknown", unknown);
        site.kill(2, 3);
        startWithoutAState();

        assertThat(site.refusedRecovery("")).contains("neither a Raft log nor a state export");
        assertThat(site.refusedRecovery("--backup state.backup")).contains("--accept-old-state");
        assertThat(site.recover(FROM_BACKUP))
                .contains(
                        "the supplied state export",
                        "Volume db is held",
                        "Volume recovered-2 is held");
        site.awaitHealthy();
        assertThat(site.isServed("db")).isFalse();
        assertThat(site.run(1, "ashlar status").output()).contains("volume db is held");
        assertThat(site.run(1, "ashlar recovery finish --yes").errors()).contains("still held");
        assertThat(site.follow(HELD))
                .contains("layers that the state does not know", "the recovery is finished");

        byte[] fresh = site.create("fresh", 16);
        site.verify("fresh", fresh);
        site.write("fresh", fresh);
        site.verify("db", db);
        site.write("db", db);
        site.machines.asRoot(1, "volume", "map", "recovered-2", "--any-host").orThrow();
        site.machines
                .asRoot(1, "volume", "clone", "db@recovered-1", "later", "--any-host")
                .orThrow();
        site.verify("recovered-2", unknown);
        site.verify("later", later);
        site.verify("db", db);
    }

    @Test
    void encodedDataSurvivesAStateThatIsOlderThanItsCodeAndALostNode() throws Exception {
        site.found(false);
        byte[] db = site.create("db", 32);
        site.write("db", db);
        site.follow(BACKUPS);
        encode();
        site.kill(1, 2, 3);
        startWithoutAState();
        site.recover(FROM_BACKUP);
        site.awaitHealthy();
        site.follow(HELD);
        site.verify("db", db);

        encode();
        site.create("empty", 16);
        site.kill(2, 3);
        site.erase(3, "metadata", "etc", "disk");
        assertThat(site.refusedRecovery("--lost 2,3").lines())
                .anyMatch(line -> line.contains("volume db: encoded blocks"))
                .anyMatch(line -> line.endsWith("--accept-loss db"))
                .noneMatch(line -> line.contains("volume empty"));

        site.erase(2, "metadata");
        site.standby(2);
        assertThat(site.recover("--lost 3")).doesNotContain("encoded blocks");
        site.verify("db", db);
    }

    private void startWithoutAState() throws Exception {
        for (int node = 1; node <= 3; node++) {
            site.erase(node, "metadata", "disk/control-state");
        }
        site.launch(1, 2, 3);
    }

    private void encode() throws Exception {
        site.run(1, "ashlar pool set default --code 2+1 --cold-after 1s --force").orThrow();
        Waiting.until(
                "the data is encoded",
                Duration.ofMinutes(2),
                () ->
                        site.machines
                                        .json(1, "capacity")
                                        .path("pools")
                                        .path(0)
                                        .path("encoded")
                                        .path("liveBytes")
                                        .asLong()
                                > 3 << 20);
    }

    @Test
    void theDataDisksAloneRestoreASecureCluster() throws Exception {
        site.found(true);
        byte[] db = site.create("db", 32);
        site.write("db", db);
        site.machines.asRoot(1, "snapshot", "create", "db", "monday").orThrow();
        site.write("db", db);
        site.kill(1, 2, 3);
        for (int node = 1; node <= 3; node++) {
            site.erase(node, "metadata", "etc");
        }

        assertThat(site.follow(SYSTEM_DISKS))
                .contains("a state export on node", "Volumes served at once: 1 of 1");
        site.awaitHealthy();
        site.verify("db", db);
        site.write("db", db);

        // Once more, so from a later generation, and with one Raft log left.
        site.kill(1, 2);
        site.erase(1, "metadata");
        site.erase(2, "metadata");
        Files.createFile(site.machines.file(1, "metadata/bootstrap"));
        assertThat(site.standby(1)).contains("has no Raft log", "ashlar recovery start");
        site.standby(2);
        assertThat(site.recover("")).contains("the Raft log of node 3", "Surveyed: nodes 1, 2, 3");
        site.awaitHealthy();
        site.verify("db", db);
    }

    @Test
    @Tag("needs.root")
    @Tag("needs.gcc")
    @Tag("needs.libc6-dev")
    void aFailedDiskWithTheLastCopyIsUsedAgain() throws Exception {
        var disk = new FailingDisk(Path.of(System.getProperty("ashlar.home")), ROOT, "io-errors");
        site.machines.addEnvironment(disk.environment());
        site.found(false);
        byte[] db = site.create("db", 32);
        site.write("db", db);
        site.kill(2, 3);
        site.erase(2, "disk");
        site.erase(3, "disk");
        disk.fail(site.machines.file(1, "disk").toString());
        site.start(2, 3);
        site.run(1, "ashlar volume create more --size 8MiB").orThrow();
        Waiting.until(
                "the disk has failed",
                Duration.ofMinutes(2),
                () -> Files.exists(site.machines.file(1, "metadata/failed-devices")));
        site.kill(1);
        disk.repair();
        site.start(1);
        Waiting.until(
                "health names the procedure",
                Duration.ofMinutes(2),
                () -> site.get("/v1/health").toString().contains(LAST_COPY));
        site.kill(1);

        site.follow(LAST_COPY);

        site.verify("db", db);
        replaceDisk(2);
        replaceDisk(3);
        site.awaitHealthy();
        site.kill(1);
        site.verify("db", db);
    }

    /** A drain is impossible there; see "Swap a node's only disk" in docs/disks.md. */
    @Test
    @Tag("needs.root")
    void theOnlyDiskOfANodeIsSwapped() throws Exception {
        site.found(false);
        byte[] db = site.create("db", 32);
        site.write("db", db);
        site.run(1, "ashlar node ok-to-stop 2").orThrow();
        site.kill(2);
        site.erase(2, "disk");
        site.start(2);
        site.awaitCondition("DEVICE_FAILED");

        replaceDisk(2);

        site.awaitHealthy();
        site.kill(1);
        site.verify("db", db);
    }

    /**
     * A bind mount stands for the new disk, since a directory that is no mount point is refused.
     */
    private void replaceDisk(int node) throws Exception {
        String replace = "ashlar device replace " + node + " $PWD/disk";
        site.run(node, "mount --bind disk disk").orThrow();
        mounted.add(node);
        Waiting.until(
                "the disk can be replaced",
                Duration.ofMinutes(2),
                () -> site.run(node, replace + " --dry-run").exitCode() == 0,
                () -> site.run(node, replace + " --dry-run").errors());
        site.run(node, replace + " --yes").orThrow();
    }

    @Test
    void aRecoveryThatLeftOutNodesCanBeRepeatedFromTheirSide() throws Exception {
        site.found(false);
        byte[] db = site.create("db", 16);
        site.write("db", db);
        site.kill(1);
        byte[] later = site.create("later", 16);
        site.write("later", later);
        site.write("db", db);
        site.kill(2, 3);
        List<String> late = List.of(site.diskContents(2), site.diskContents(3));

        site.start(1);
        site.follow(LOST_MAJORITY);
        site.start(2, 3);
        site.awaitForeign(2);
        site.awaitForeign(3);
        assertThat(site.run(1, "ashlar device replace 2 --wipe --accept-loss db --yes").errors())
                .contains("--accept-loss db,later");
        assertThat(site.refusedRecovery("--stop-cluster")).contains("several histories", "--keep");
        site.awaitLeader();
        assertThat(List.of(site.diskContents(2), site.diskContents(3))).isEqualTo(late);

        // It fails at its last step, after nodes 1 and 3 have stamped their devices.
        Path obstacle = site.machines.file(2, "metadata/bootstrap");
        Files.createDirectories(obstacle.resolve("full"));
        assertThatThrownBy(() -> site.follow(RestoredImageIT.KEEP))
                .hasMessageContaining("cannot be used");
        Site.delete(obstacle);
        site.kill(1, 2, 3);
        site.launch(1, 2, 3);
        assertThat(site.standbyReason(3).orElseThrow()).contains("repeat 'ashlar recovery start'");

        assertThat(site.follow(RestoredImageIT.KEEP))
                .contains("Foreign, and left unchanged: node 1", "Volumes served at once: 2 of 2");
        site.wipe(1);
        site.awaitHealthy();
        site.kill(2);
        site.verify("later", later);
        site.verify("db", db);
    }

    @Test
    void newerDataOnADiskThatWasUnmountedDuringTheRecoveryIsNotOverwritten() throws Exception {
        site.found(false);
        byte[] db = site.create("db", 16);
        byte[] old = stopAllWithNode1Stale(db);
        String device = site.deviceOf(2);
        String late = site.diskContents(2);
        site.run(2, "mv disk unmounted && mkdir disk").orThrow();
        site.start(1, 2);
        site.awaitLeader();

        assertThat(site.refusedRecovery("--stop-cluster --lost 3"))
                .contains("device " + device + " of node 2", "--lost " + device);
        String options = "--stop-cluster --lost 3," + device;
        assertThat(site.refusedRecovery(options)).contains("--accept-loss db");

        // The operator gives the disk up, and mounts it later after all.
        site.recover(options + " --accept-loss db");
        site.follow(HELD);
        site.awaitCondition("DEVICE_FAILED");
        site.kill(2);
        site.run(2, "rmdir disk && mv unmounted disk").orThrow();
        site.start(2);
        site.awaitForeign(2);
        site.verify("db", old);
        assertThat(site.diskContents(2)).isEqualTo(late);

        site.start(3);
        site.wipe(2, 3);
        site.awaitHealthy();
        site.kill(2);
        site.start(2);
        site.awaitHealthy();
        site.kill(1);
        site.verify("db", old);
    }

    @Test
    void aStaleSurvivorNeverOverwritesNewerData() throws Exception {
        site.found(false);
        byte[] db = site.create("db", 32);
        byte[] old = stopAllWithNode1Stale(db);

        // Node 1 has the state in which it is no member, but not the data.
        site.run(1, "cp ../machine2/disk/control-state/*.backup disk/control-state").orThrow();
        site.launch(1);
        assertThat(site.refusedRecovery("--lost 2,3"))
                .contains("volume db: writes that no surveyed replica has", "--accept-loss db");
        assertThat(site.recover("--lost 2,3 --accept-loss db"))
                .contains("Volume db is held", "may be old or zeros");
        assertThat(site.isServed("db")).isFalse();
        site.follow(HELD);
        site.verify("db", old);

        site.start(2, 3);
        site.awaitForeign(2);
        site.awaitForeign(3);
        site.follow(RestoredImageIT.KEEP);
        site.wipe(1);
        site.awaitHealthy();
        site.verify("db", db);
        site.kill(2);
        site.verify("db", db);
    }

    /** Writes the volume twice, and returns the first contents, which node 1 still has. */
    private byte[] stopAllWithNode1Stale(byte[] db) throws Exception {
        site.write("db", db);
        byte[] old = db.clone();
        site.kill(1);
        site.write("db", db);
        site.kill(2, 3);
        return old;
    }
}
