package io.ashlar.csi.initiator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Protects nodes whose kernel always uses native multipathing, such as RHEL 10's. */
class NvmeFabricTest {
    @Test
    void multipathIsOnUnlessItsParameterSaysOtherwise(@TempDir Path parameters) throws IOException {
        assertThat(NvmeFabric.hasMultipath(parameters)).as("built without it").isFalse();

        Files.writeString(parameters.resolve("iopolicy"), "numa\n");
        assertThat(NvmeFabric.hasMultipath(parameters)).as("no switch").isTrue();

        Files.writeString(parameters.resolve("multipath"), "N\n");
        assertThat(NvmeFabric.hasMultipath(parameters)).isFalse();
        Files.writeString(parameters.resolve("multipath"), "Y\n");
        assertThat(NvmeFabric.hasMultipath(parameters)).isTrue();
    }
}
