package io.ashlar.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short recovery test: one survivor serves all data again, as documented. */
@Tag("recovery")
final class LostMajorityIT {
    @Test
    void oneSurvivorServesItsVolumeAndAFormerVoterIsRefused(@TempDir Path root) throws Exception {
        Site site = new Site(root);
        try {
            site.found(false);
            byte[] db = site.create("db", 16);
            site.write("db", db);
            site.kill(2, 3);

            assertThat(site.follow(RecoveryIT.LOST_MAJORITY))
                    .contains("Volumes served at once: 1 of 1");
            site.verify("db", db);
            assertThat(site.refusal(2)).contains("was recovered", "ashlar node rejoin");
        } finally {
            site.machines.killAll();
        }
    }
}
