package io.ashlar.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import tools.jackson.databind.JsonNode;

/** Two servers and a witness, of which one machine is put back to an earlier image. */
@Tag("recovery")
final class RestoredImageIT {
    static final String KEEP = "Keep one side";

    private static final Path ROOT = Path.of(System.getProperty("ashlar.target"), "restored");

    private Site site;
    private byte[] db;

    @BeforeEach
    void found(TestInfo test) throws Exception {
        Path root =
                Files.createDirectories(ROOT.resolve(test.getTestMethod().orElseThrow().getName()));
        Site.delete(root);
        site = new Site(root);
        site.foundWithWitness(false);
        db = site.create("db", 32);
        site.write("db", db);
    }

    /** The logs stay. */
    @AfterEach
    void end() throws Exception {
        site.machines.killAll();
        for (int node : List.of(1, 2)) {
            site.run(node, "rm -rf disk disk.image").orThrow();
        }
    }

    @Test
    void aRestoredWitnessCostsNoWrite() throws Exception {
        byte[] old = db.clone();
        takeImage(3, "metadata");
        site.kill(1);
        site.write("db", db);
        site.kill(2, 3);

        // Only the witness knows that node 1 is stale.
        takeImage(1, "metadata");
        takeImage(1, "disk");
        site.start(1);
        assertThat(site.refusedRecovery("--lost 2,3")).contains("--accept-loss db");
        site.start(3);
        site.awaitLeader();
        assertThat(site.refusedRecovery("--stop-cluster --lost 2"))
                .contains("Surveyed: nodes 1, 3", "--accept-loss db")
                .doesNotContain("64 of 64");
        site.kill(1, 3);
        restore(1, "metadata");
        restore(1, "disk");

        restore(3, "metadata");
        site.start(1, 3);
        site.verify("db", old);
        site.write("db", old);
        assertThat(site.standbyAfterRestart(2)).contains("newer data", "--keep 2");
        JsonNode condition = site.awaitCondition("NEWER_DATA_KEPT");
        assertThat(condition.path("severity").asString()).isEqualTo("CRITICAL");
        assertThat(condition.path("message").asString()).contains("node 2");

        assertThat(site.refusedRecovery("--stop-cluster")).contains("several histories", "--keep");
        assertThat(site.refusedRecovery("--stop-cluster --keep 2")).contains("--accept-loss db");
        site.follow(KEEP, "--keep 2", "--keep 2 --accept-loss db");
        site.follow(RecoveryIT.HELD);
        site.wipe(1);
        site.awaitHealthy();
        site.verify("db", db);
        site.kill(2);
        site.verify("db", db);
    }

    @Test
    void aWitnessThatIsKnownToHaveGoneBackDoesNotVoteUntilItHasCaughtUp() throws Exception {
        takeImage(3, "metadata");
        site.kill(2);
        site.write("db", db);
        site.kill(3);
        restore(3, "metadata");

        assertThat(site.standby(3)).contains("restored from an earlier image", "finds no leader");

        site.start(2);
        site.awaitHealthy();
        site.verify("db", db);
    }

    @Test
    void aRestoredDiskOverwritesNoNewerReplica() throws Exception {
        byte[] old = db.clone();
        site.kill(1, 2);
        takeImage(1, "disk");
        site.start(1, 2);
        site.awaitHealthy();
        for (int round = 0; round < 4; round++) {
            site.write("db", db);
        }
        site.kill(1, 2);
        restore(1, "disk");
        site.start(1);
        site.verify("db", old);

        site.start(2);
        assertThat(site.awaitCondition("NEWER_DATA_KEPT").path("message").asString())
                .contains("node 2", "placement groups");

        assertThat(site.refusedRecovery("--stop-cluster --keep 1")).contains("--accept-loss db");
        site.follow(KEEP, "--keep 2", "--keep 1 --accept-loss db");
        site.follow(RecoveryIT.HELD);
        site.awaitHealthy();
        site.kill(1);
        site.verify("db", old);
    }

    private void takeImage(int node, String directory) throws Exception {
        site.run(node, "cp -a --sparse=always %s %s.image".formatted(directory, directory))
                .orThrow();
    }

    private void restore(int node, String directory) throws Exception {
        site.run(node, "rm -r %s && mv %s.image %s".formatted(directory, directory, directory))
                .orThrow();
    }
}
