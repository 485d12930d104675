package io.ashlar.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.systemtests.cluster.FailingDisk;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
    private static final String SEVERAL_NODES = "Several nodes have their disks";
    private static final String SYSTEM_DISKS = "Every system disk is lost";
    private static final String LAST_COPY = "A failed disk has the last copy";
    private static final String NO_BACKUP = "The disks have no state export";
    private static final String NO_REPLICA = "No replica is up to date";
    private static final String HELD = "Volumes are held";
    private static final String FORMER_VOTER = "A former voter returns";
    private static final String NEWER_DATA = "A returning node has newer data";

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
                        SEVERAL_NODES,
                        SYSTEM_DISKS,
                        LAST_COPY,
                        NO_BACKUP,
                        NO_REPLICA,
                        HELD,
                        FORMER_VOTER,
                        NEWER_DATA,
                        RestoredImageIT.KEEP_NODE,
                        RestoredImageIT.KEEP_CLUSTER);
    }

    @Test
    void votersOfASecureClusterRejoinWithAndWithoutTheirDisks() throws Exception {
        site.found(true);
        byte[] db = site.create("db", 32, "--encrypted");
        site.write("db", db);

        site.kill(3);
        site.erase(3, "metadata");
        site.write("db", db);
        assertThat(site.refusal(3)).contains("ashlar node rejoin");
        site.follow(LOST_LOG);
        site.awaitHealthy();
        assertThat(site.run(3, "ashlar node rejoin").errors()).contains("is running");

        String device = deviceOf(2);
        site.kill(2);
        site.erase(2, "metadata", "etc");
        site.write("db", db);
        site.follow(REINSTALLED, 2);
        site.awaitHealthy();
        assertThat(deviceOf(2)).isEqualTo(device);

        site.kill(3);
        site.erase(3, "metadata", "etc", "disk");
        site.follow(REINSTALLED);
        site.awaitHealthy();

        // The two that have rejoined are a majority, and have all the data.
        site.kill(1);
        site.verify("db", db);
        site.write("db", db);
        site.verify("db", db);
    }

    private String deviceOf(int node) throws IOException {
        return Files.readString(site.machines.file(node, "disk/ashlar-device"));
    }

    @Test
    void oneSurvivorBecomesAClusterAgainAndFormerVotersAreRefused() throws Exception {
        site.found(false);
        byte[] db = site.create("db", 32);
        site.write("db", db);
        site.machines.asRoot(1, "snapshot", "create", "db", "monday").orThrow();
        site.write("db", db);
        assertThat(site.run(1, "ashlar recovery start --yes").errors())
                .contains("in use by another process");
        site.kill(2, 3);

        assertThat(site.follow(LOST_MAJORITY))
                .contains(
                        "the Raft log of node 1",
                        "64 of 64",
                        "only nodes 2, 3",
                        "Volumes served at once: 1 of 1");
        site.verify("db", db);
        assertThat(site.refusal(2)).contains("was recovered", "ashlar node rejoin");

        // Node 3 has not heard of it, and node 2 must remember it.
        site.kill(1);
        site.start(3);
        assertThat(site.refusal(2)).contains("was recovered", "ashlar node rejoin");
        site.start(1);
        assertThat(site.awaitExit(3)).contains("was recovered", "ashlar node rejoin");

        site.follow(FORMER_VOTER);
        site.awaitHealthy();
        site.write("db", db);

        site.kill(3);
        site.erase(3, "metadata", "etc");
        site.follow(REINSTALLED_OPEN);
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
        for (int node = 1; node <= 3; node++) {
            site.erase(node, "metadata", "disk/control-state");
        }

        assertThat(site.run(1, "ashlar recovery start --yes").errors())
                .contains("neither a Raft log nor a state export");
        surveyWithoutAState();
        assertThat(site.follow(NO_BACKUP))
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
        for (int node = 1; node <= 3; node++) {
            site.erase(node, "metadata", "disk/control-state");
        }
        surveyWithoutAState();
        site.follow(NO_BACKUP);
        site.awaitHealthy();
        site.follow(HELD);
        site.verify("db", db);

        encode();
        site.kill(2, 3);
        site.erase(3, "metadata", "etc", "disk");
        site.follow(LOST_MAJORITY);
        site.run(2, "ashlar node rejoin").orThrow();
        site.start(2);
        site.verify("db", db);
    }

    /** The refusal that leads a reader to {@link #NO_BACKUP}. */
    private void surveyWithoutAState() {
        assertThatThrownBy(() -> site.follow(SEVERAL_NODES))
                .hasMessageContaining("neither a Raft log nor a state export");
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
        assertThat(site.refusal(1)).contains("belong to an existing cluster");
        assertThat(site.run(1, "ashlar recovery start --yes").errors()).contains("running: node 3");
        site.follow(SEVERAL_NODES);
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
    void aRecoveryWithoutTheSurveysCanBeRepeatedWithThem() throws Exception {
        site.found(false);
        byte[] db = site.create("db", 16);
        site.write("db", db);
        site.kill(1);
        byte[] later = site.create("later", 16);
        site.write("later", later);
        site.write("db", db);
        site.kill(2, 3);

        site.follow(LOST_MAJORITY);
        site.run(2, "ashlar node rejoin").orThrow();
        assertThat(site.refusal(2)).contains("newer data");

        assertThat(site.follow(SEVERAL_NODES))
                .contains("is abandoned", "Volumes served at once: 2 of 2");
        site.awaitHealthy();
        site.kill(2);
        site.verify("later", later);
        site.verify("db", db);
    }

    @Test
    void newerDataOnADiskThatWasUnmountedDuringTheRejoinIsNotOverwritten() throws Exception {
        site.found(false);
        byte[] db = site.create("db", 16);
        byte[] old = stopAllWithNode1Stale(db);
        site.follow(LOST_MAJORITY);
        site.run(2, "mv disk unmounted && mkdir disk").orThrow();

        site.run(2, "ashlar node rejoin").orThrow();
        assertThat(site.refusal(2)).contains("may have newer data", "mount its disk");

        // The operator gives the disk up, and mounts it later after all.
        site.run(2, "ashlar node rejoin --discard-newer-data").orThrow();
        site.start(2);
        Waiting.until(
                "node 2 has rejoined",
                Duration.ofMinutes(2),
                () -> Files.notExists(site.machines.file(2, "metadata/rejoin")));
        site.awaitCondition("DEVICE_FAILED");
        site.kill(2);
        site.run(2, "rm -r disk && mv unmounted disk").orThrow();
        assertThat(site.refusal(2)).contains("has newer data", "--discard-newer-data");

        site.follow(RestoredImageIT.KEEP_CLUSTER);
        site.run(3, "ashlar node rejoin --discard-newer-data").orThrow();
        site.start(3);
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
        assertThat(site.run(1, "ashlar recovery start --yes").errors())
                .contains("up-to-date replica", "--accept-data-loss");
        assertThat(site.follow(NO_REPLICA)).contains("Volume db is held", "may be old or zeros");
        assertThat(site.isServed("db")).isFalse();
        site.follow(HELD);
        site.verify("db", old);

        site.run(2, "ashlar node rejoin").orThrow();
        assertThat(site.refusal(2)).contains("newer data", "--discard-newer-data");
        site.follow(NEWER_DATA);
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
