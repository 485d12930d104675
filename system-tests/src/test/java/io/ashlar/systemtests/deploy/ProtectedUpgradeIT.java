package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.packages.ReleasedVersion;
import org.junit.jupiter.api.Tag;

/** {@link ProtectedUpgrade} from release 0.4.0. */
@Tag("upgrade-old")
@Tag("needs.root")
final class ProtectedUpgradeIT extends ProtectedUpgrade {
    ProtectedUpgradeIT() {
        super(ReleasedVersion.V0_4, "0.4.0", "pool latency default 3ms");
    }

    @Override
    void assertAt(String stage) throws Exception {
        if (stage.equals("mixed")) {
            assertThat(cluster.ashlar("top --slowest").path("silentNodes")).hasSize(2);
        }
    }
}
