package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Protects hosts from a copy of the NVMe options with which Linux would delete their paths. */
class HostSettingsTest {
    private static final Pattern LIMIT = Pattern.compile("ctrl[-_]loss[-_]tmo=(-?\\d+)");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../deploy/ansible/roles/ashlar_host/vars/main.yml",
                "../cli/src/main/java/io/ashlar/cli/libvirt/Recipe.java",
                "../cli/src/main/java/io/ashlar/cli/dev/DevCluster.java",
                "../console/src/main/resources/io/ashlar/console/core/attach.js",
                "../integrations/csi/src/main/java/io/ashlar/csi/initiator/NvmeFabric.java",
                "../docs/hosts.md",
                "../docs/nvme-rdma.md",
                "../docs/upgrade.md"
            })
    void controllersReconnectWithoutALimit(String file) throws IOException {
        assertThat(LIMIT.matcher(Files.readString(Path.of(file))).results())
                .extracting(match -> match.group(1))
                .containsOnly("-1");
    }
}
