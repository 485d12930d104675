package io.ashlar.csi.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** A detach counts as clean only if a ready node no longer lists the volume. */
class NodeVolumesTest {
    @ParameterizedTest
    @CsvSource({"True, other, true", "True, db, false", "Unknown, other, false"})
    void onlyAReadyNodeWithoutTheVolumeHasUnstagedIt(String ready, String inUse, boolean expected) {
        String node =
                """
                {"status": {"conditions": [{"type": "Ready", "status": "%s"}],
                            "volumesInUse": ["kubernetes.io/csi/csi.ashlar.io^%s"]}}
                """
                        .formatted(ready, inUse);

        assertThat(
                        NodeVolumes.hasUnstaged(
                                JsonMapper.shared().readTree(node), "csi.ashlar.io", "db"))
                .isEqualTo(expected);
    }
}
