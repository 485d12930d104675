package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.NvmeHost;
import io.ashlar.systemtests.guest.WithLab;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** Linux discards a large, almost empty namespace. */
@ExtendWith(WithLab.class)
@Tag("kernel")
@Tag("needs.root")
@Isolated // the emulated guest must send 32,768 commands within three minutes
final class NvmeDiscardIT {
    private static final String NQN = "nqn.2014-08.org.example:uuid:7c1d9b02-3a5e-4f61-8b27";
    private static final String VOLUME = "nvme-discard";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void blkdiscardOf256GiBCompletes(KernelLab lab) throws Exception {
        DevCluster cluster = lab.cluster();
        String subsystem = cluster.targetName().replaceFirst("^iqn", "nqn");
        cluster.volume(VOLUME, "256GiB");
        long namespace = cluster.api(1).volume(VOLUME).path("id").asLong();
        NvmeHost host = new NvmeHost(lab.guest(), NQN);
        host.connect(cluster.nvmePort(1), subsystem);
        try {
            Waiting.until("a device", TIMEOUT, () -> !host.device(namespace).isEmpty());
            String device = host.device(namespace);
            String count =
                    "dd if=%s bs=1M skip=200000 count=1 iflag=direct status=none | tr -d '\\0' | wc -c"
                            .formatted(device);
            host.run(
                    "yes | dd of=%s bs=1M seek=200000 count=1 iflag=fullblock oflag=direct"
                            .formatted(device));
            assertThat(host.run(count)).isEqualToIgnoringWhitespace("1048576");

            long start = System.nanoTime();
            lab.guest().run(TIMEOUT, "blkdiscard " + device).orThrow();
            System.out.println("blkdiscard took " + Duration.ofNanos(System.nanoTime() - start));

            assertThat(host.run(count)).isEqualToIgnoringWhitespace("0");
        } finally {
            host.disconnect(subsystem);
            cluster.deleteVolumes();
        }
    }
}
