package io.ashlar.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The short recovery test: one survivor serves all data again, as documented. */
@Tag("recovery")
final class LostMajorityIT {
    @Test
    void oneCommandRecoversFromOneSurvivorAndALateDiskIsLeftUnchanged(@TempDir Path root)
            throws Exception {
        Site site = new Site(root);
        try {
            site.found(false);
            byte[] db = site.create("db", 16);
            site.write("db", db);
            String cluster = site.get("/v1/status").path("cluster").asString();
            site.kill(1, 2, 3);
            String late = site.diskContents(2);

            site.start(1);
            JsonNode status = site.machines.json(1, "status");
            assertThat(status.path("inTouch").asBoolean()).isFalse();
            assertThat(status.path("cluster").asString()).isEqualTo(cluster);
            assertThat(status.path("nodes")).hasSize(3);
            assertThat(status.at("/volumes/0/name").asString()).isEqualTo("db");
            assertThat(site.refusedRecovery("")).contains("does not answer", "--lost 2,3");

            assertThat(site.procedures().get(RecoveryIT.LOST_MAJORITY)).hasSize(1);
            assertThat(site.follow(RecoveryIT.LOST_MAJORITY))
                    .contains("64 of 64", "Volumes served at once: 1 of 1");
            site.verify("db", db);

            site.start(2);
            site.awaitForeign(2);
            site.verify("db", db);
            assertThat(
                            site.run(
                                            1,
                                            "ashlar device replace 2 "
                                                    + site.deviceOf(2)
                                                    + " --force --yes")
                                    .errors())
                    .contains("is foreign", "--wipe");
            assertThat(site.diskContents(2)).isEqualTo(late);

            site.follow(Site.WIPE);
            site.write("db", db);
            site.verify("db", db);
        } finally {
            site.machines.killAll();
        }
    }
}
