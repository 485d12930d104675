package io.ashlar.systemtests.packages;

import static org.assertj.core.api.Assertions.assertThatNoException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** {@code UpgradeIT} runs rarely; a change that breaks its patch is found here. */
class NewerFormatsTest {
    @Test
    void thePatchApplies() {
        for (NewerFormats.Source source : NewerFormats.SOURCES) {
            assertThatNoException().isThrownBy(() -> source.patched(Path.of("..")));
        }
    }
}
