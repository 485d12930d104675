package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.NvmeHost;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The Linux guest acts as a hypervisor, and runs the commands of {@code ashlar volume show}. It has
 * no libvirt: its {@code virsh} prints the size of the device that the disk XML names.
 */
@Tag("integrations")
@Tag("needs.root")
final class LibvirtDevicesIT {
    private static final String NQN = "nqn.2001-04.org.example:guest";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String VIRSH =
            """
            set -e
            virsh() {
                echo "bytes: $(blockdev --getsize64 "$(sed -n "s/.*source dev='\\(.*\\)'.*/\\1/p")")"
            }
            """;

    @Test
    void theCommandsProduceTheDeviceThatTheXmlNames() throws Exception {
        try (KernelLab lab = new KernelLab(GuestImage.get())) {
            DevCluster cluster = lab.cluster();
            lab.guest().run(TIMEOUT, "multipathd").orThrow();
            new NvmeHost(lab.guest(), NQN);
            long bytes = 0;
            for (String host : List.of(KernelLab.INITIATOR, NQN)) {
                cluster.ashlar(1, "host", "create", host).orThrow();
                // The second volume finds the host already connected.
                for (int i = 0; i < 2; i++) {
                    bytes += 4 << 20;
                    attach(lab, host, bytes);
                }
            }
            assertThat(lab.guest().run(TIMEOUT, "iscsiadm -m node -o show").orThrow().output())
                    .contains("node.startup = automatic")
                    .doesNotContain("node.startup = manual");
        }
    }

    private static void attach(KernelLab lab, String host, long bytes) throws Exception {
        DevCluster cluster = lab.cluster();
        String volume = "v" + bytes;
        String via = host.equals(NQN) ? "nvme" : "multipath";
        cluster.ashlar(1, "volume", "create", volume, "--size", Long.toString(bytes)).orThrow();
        cluster.ashlar(1, "volume", "map", volume, host).orThrow();
        String commands =
                cluster.ashlar(1, "volume", "show", volume, "--commands", "--via", via)
                        .orThrow()
                        .output();
        assertThat(lab.guest().run(TIMEOUT, VIRSH + commands).orThrow().output())
                .contains("bytes: " + bytes + "\n");
    }
}
