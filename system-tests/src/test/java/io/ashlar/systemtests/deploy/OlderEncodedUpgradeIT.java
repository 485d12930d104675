package io.ashlar.systemtests.deploy;

import io.ashlar.systemtests.packages.ReleasedVersion;
import org.junit.jupiter.api.Tag;

/** {@link EncodedUpgrade} from release 0.5.0. */
@Tag("upgrade-old")
@Tag("needs.root")
final class OlderEncodedUpgradeIT extends EncodedUpgrade {
    OlderEncodedUpgradeIT() {
        super(ReleasedVersion.V0_5, "0.5.0", "cluster set --failover standard");
    }
}
