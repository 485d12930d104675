package io.ashlar.systemtests.deploy;

import io.ashlar.systemtests.packages.ReleasedVersion;
import org.junit.jupiter.api.Tag;

/** {@link EncodedUpgrade} from release 0.6.0. */
@Tag("upgrade")
@Tag("needs.root")
final class EncodedUpgradeIT extends EncodedUpgrade {
    EncodedUpgradeIT() {
        super(ReleasedVersion.V0_6, "0.6.0", "cluster set --name north");
    }
}
