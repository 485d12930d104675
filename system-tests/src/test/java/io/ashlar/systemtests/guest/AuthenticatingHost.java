package io.ashlar.systemtests.guest;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * A guest with Linux 6.12 that uses one volume over iSCSI with mutual CHAP, and over NVMe/TCP with
 * TLS and mutual DH-HMAC-CHAP.
 */
public final class AuthenticatingHost implements AutoCloseable {
    public static final String IQN = "iqn.2001-04.org.example:authenticating";
    public static final String NQN = "nqn.2014-08.org.example:authenticating";

    /** The LUN at which the volume must be mapped. */
    public static final int LUN = 7;

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int ISCSI_AUTHENTICATION_FAILED = 24;

    /** The secrets that the host shares with the cluster. */
    public record Keys(
            String chap, String targetChap, String dhchap, String controllerDhchap, String tls) {}

    private final Guest guest;
    private final LinuxHost iscsi;
    private final NvmeHost nvme;
    private String subsystem;
    private long namespace;
    private Keys keys;
    private boolean isLoadRunning;

    /**
     * @param prefix words before a command that runs in the network namespace of {@code tap}
     * @param address with its prefix length
     * @param directory for the guest's logs
     */
    public AuthenticatingHost(List<String> prefix, String tap, String address, Path directory)
            throws IOException, InterruptedException {
        guest =
                new Guest(
                        Machine.withInitiator(GuestImage.debian13(), prefix, tap, address, 1, IQN),
                        directory);
        iscsi = new LinuxHost(guest);
        nvme = new NvmeHost(guest, NQN);
        nvme.startTls();
    }

    /** Call it once, before the first login. */
    public void configure(String target, long volumeId, Keys keys)
            throws IOException, InterruptedException {
        this.subsystem = target.replaceFirst("^iqn", "nqn");
        this.namespace = volumeId;
        this.keys = keys;
        iscsi.authenticate(IQN, keys.chap(), target, keys.targetChap());
        nvme.useTlsKey(keys.tls(), 1, subsystem);
    }

    /**
     * Logs in to each node with both protocols, and checks that it is refused without each key.
     * Leaves a verifying load running over the NVMe paths, which the next call checks.
     */
    public void assertLoginsWork(List<String> nodes) throws IOException, InterruptedException {
        finishLoad();
        nvme.disconnect(subsystem);
        connectNvme(nodes);
        Waiting.until(
                "a path through each node",
                TIMEOUT,
                () ->
                        nvme.anaStates(namespace).size() == nodes.size()
                                && !nvme.device(namespace).isEmpty(),
                nvme::state);
        String device = nvme.device(namespace);
        String text = UUID.randomUUID().toString();
        nvme.run("echo %s | dd of=%s bs=4k conv=sync oflag=direct".formatted(text, device));
        for (String node : nodes) {
            assertThat(readOverIscsi(node)).as("read through %s", node).contains(text);
        }
        nvme.startLoad(device, 1);
        isLoadRunning = true;
    }

    private void connectNvme(List<String> nodes) throws IOException, InterruptedException {
        String connect =
                "nvme connect -t tcp -s 4420 -n %s --nr-io-queues=1 --reconnect-delay=2 -a "
                        .formatted(subsystem);
        String dhchap = " -S %s -C %s".formatted(keys.dhchap(), keys.controllerDhchap());
        // The refusals come first: nvme-cli takes a missing key from a connected controller.
        for (String node : nodes) {
            for (String incomplete : List.of(dhchap, " --tls")) {
                assertThat(guest.run(TIMEOUT, connect + node + incomplete).output())
                        .contains("could not add new controller");
            }
        }
        for (String node : nodes) {
            nvme.run(connect + node + dhchap + " --tls");
        }
    }

    private String readOverIscsi(String node) throws IOException, InterruptedException {
        iscsi.discover(node);
        String login =
                """
                set -e
                path="iscsiadm -m node -p %s"
                $path -o update -n node.session.auth.password -v %s
                $path --login
                until disk=$(ls /sys/class/scsi_device/*:%d/device/block) && dd if=/dev/$disk of=/tmp/block bs=4k count=1 iflag=direct; do
                    sleep 0.2
                done
                head -n 1 /tmp/block
                udevadm settle
                $path --logout
                """;
        Program.Result refused = guest.run(TIMEOUT, login.formatted(node, "a-wrong-secret", LUN));
        assertThat(refused.exitCode()).as(refused.output()).isEqualTo(ISCSI_AUTHENTICATION_FAILED);
        return guest.run(TIMEOUT, login.formatted(node, keys.chap(), LUN)).orThrow().output();
    }

    /** Stops the load, and checks that it saw no error and no wrong data. */
    public void finishLoad() throws IOException, InterruptedException {
        if (isLoadRunning) {
            isLoadRunning = false;
            nvme.finishLoad();
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        guest.close();
    }
}
