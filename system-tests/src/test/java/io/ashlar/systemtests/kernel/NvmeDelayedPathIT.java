package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.NvmeHost;
import io.ashlar.systemtests.guest.WithLab;
import io.ashlar.systemtests.multipath.StallingLink;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Linux's NVMe multipathing with two paths, of which the first goes through a relay. */
@ExtendWith(WithLab.class)
@Tag("kernel")
@Tag("needs.root")
final class NvmeDelayedPathIT {
    private static final String NQN = "nqn.2014-08.org.example:uuid:2f0a1c5e-6f0b-4a43-9d55";
    private static final String VOLUME = "nvme-delayed";
    private static final int OWNER = 1;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Long enough for the idle path to get a fresh ticket. */
    private static final Duration DELAY = Duration.ofSeconds(4);

    private static final Duration DELIVERY = Duration.ofSeconds(4);

    private DevCluster cluster;
    private NvmeHost host;
    private StallingLink relay;
    private String subsystem;
    private long namespace;

    @BeforeEach
    void start(KernelLab lab) throws Exception {
        cluster = lab.cluster();
        subsystem = cluster.targetName().replaceFirst("^iqn", "nqn");
        cluster.volume(VOLUME, "16MiB");
        cluster.own(OWNER, VOLUME);
        namespace = cluster.api(1).volume(VOLUME).path("id").asLong();
        host = new NvmeHost(lab.guest(), NQN);
        relay = new StallingLink(cluster.nvmePort(OWNER), lab.fabric().testAddress());
        host.connect(relay.address(), subsystem);
    }

    @AfterEach
    void stop() throws Exception {
        try (StallingLink closed = relay) {
            relay.resume();
            host.disconnect(subsystem);
        }
        cluster.deleteVolumes();
    }

    /** Connects the second path; returns the device of both. */
    private String addPath(int node) throws Exception {
        Waiting.until("a device", TIMEOUT, () -> !host.device(namespace).isEmpty());
        write(host.device(namespace), "ONE"); // Linux keeps to the path that it has chosen
        host.connect(cluster.nvmePort(node), subsystem);
        Waiting.until("two paths", TIMEOUT, () -> host.anaStates(namespace).size() == 2);
        return host.device(namespace);
    }

    private void write(String device, String word) throws Exception {
        host.run(
                "yes "
                        + word
                        + " | dd of="
                        + device
                        + " bs=4k count=1 iflag=fullblock oflag=direct");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, OWNER})
    void aWriteThatArrivesAfterTheFailoverIsDropped(int secondNode) throws Exception {
        String device = addPath(secondNode);
        write(device, "TWO");
        relay.stall();
        // The reset takes the path away as soon as the write is on it. A keep-alive timeout might
        // come so late that the target has ended the controller too, and the write finds nobody.
        host.run(
                """
                for controller in /sys/class/nvme/nvme*; do
                    grep -q 'trsvcid=%d' $controller/address || continue
                    (until grep -q '[1-9]$' $controller/nvme*c*n*/inflight; do sleep 0.1; done
                        sleep 0.2; echo 1 > $controller/reset_controller) > /dev/null 2>&1 &
                done
                """
                        .formatted(relay.address().getPort()));
        write(device, "OLD");
        write(device, "NEW");
        Thread.sleep(DELAY);
        relay.resume();
        Thread.sleep(DELIVERY); // nothing tells a host what became of a write that it abandoned
        assertThat(
                        host.run(
                                "dd if="
                                        + device
                                        + " bs=4k count=1 iflag=direct status=none | head -1"))
                .isEqualToIgnoringWhitespace("NEW");
    }

    /** Each write overlaps the one before on the other path, and needs a ping. */
    @Test
    void roundRobinOverTwoPathsToOneNodeGetsNoErrors() throws Exception {
        String device = addPath(OWNER);
        String policy = "echo %s | tee /sys/class/nvme-subsystem/*/iopolicy";
        double before = refusals();
        host.run(policy.formatted("round-robin"));
        try {
            host.run(
                    "fio --name=hot --filename="
                            + device
                            + " --size=28k --loops=30 --direct=1 --ioengine=libaio --rw=write --bs=4k"
                            + " --iodepth=4 --verify=crc32c --verify_fatal=1 --do_verify=1");
        } finally {
            host.run(policy.formatted("numa"));
        }
        assertThat(refusals()).isEqualTo(before);
    }

    private double refusals() throws Exception {
        return cluster.api(OWNER).metrics().entrySet().stream()
                .filter(metric -> metric.getKey().startsWith("ashlar_volumes_refused_total"))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }
}
