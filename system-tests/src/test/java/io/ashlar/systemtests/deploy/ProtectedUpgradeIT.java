package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;

/** {@link ProtectedUpgrade} from release 0.4.0. */
@Tag("upgrade-old")
@Tag("needs.root")
final class ProtectedUpgradeIT extends ProtectedUpgrade {
    ProtectedUpgradeIT() {
        super("612d197b5d3e315f7ba1ed6b4cff946851247711", "0.4.0", "pool latency default 3ms");
    }

    @Override
    void assertAt(String stage) throws Exception {
        if (stage.equals("mixed")) {
            assertThat(cluster.ashlar("top --slowest").path("silentNodes")).hasSize(2);
        }
    }
}
