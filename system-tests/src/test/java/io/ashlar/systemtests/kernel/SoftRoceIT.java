package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.guest.Guest;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.Machine;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * UCX's verbs path: the transports' contract test runs in a guest, on the kernel's software RoCE
 * device. The guest runs this machine's JDK and UCX, from a read-only mount.
 */
@Tag("kernel")
@Tag("needs.root")
@Isolated // the contract test runs in an emulated guest, and must end within six minutes
final class SoftRoceIT {
    private static final String PACKAGE = "io.ashlar.replication.transport.";
    private static final String ADDRESS = "198.51.100.1";
    private static final Duration TIMEOUT = Duration.ofMinutes(6);

    /** The most payload in a RoCE packet, on an interface with an MTU of 1500. */
    private static final int PACKET_BYTES = 1024;

    /** Less than the contract test sends, and far more than connecting takes. */
    private static final int CARRIED_BYTES_MIN = 4 << 20;

    private static Guest guest;

    @BeforeAll
    static void boot() throws Exception {
        guest =
                new Guest(
                        Machine.withHostFiles(GuestImage.get()),
                        KernelLab.TARGET.resolve("roce-run"));
        run(
                """
                set -e
                %s
                modprobe -a dummy crc32_generic rdma_rxe
                ip addr add %s/24 dev dummy0
                ip link set dummy0 up
                chroot /mnt rdma link add rxe0 type rxe netdev dummy0
                """
                        .formatted(Machine.MOUNT_HOST_FILES, ADDRESS));
    }

    @AfterAll
    static void powerOff() throws Exception {
        if (guest != null) {
            guest.close();
        }
    }

    @Test
    void theContractHoldsOverRdma() throws Exception {
        long before = receivedPackets();
        String report = run("ulimit -l unlimited; chroot /mnt " + quoted(contractTest()));
        long packets = receivedPackets() - before;
        System.out.printf("%s%nrxe0 received %,d packets%n", report, packets);
        assertThat(report).contains(" 0 tests aborted");
        assertThat(packets).isGreaterThan(CARRIED_BYTES_MIN / PACKET_BYTES);
    }

    private static List<String> contractTest() {
        String classPath =
                String.join(
                        File.pathSeparator,
                        KernelLab.HOME.resolve("replication/target/test-classes").toString(),
                        KernelLab.HOME.resolve("cli/target/dist/lib/*").toString(),
                        System.getProperty("java.class.path"));
        return List.of(
                "env",
                // UCX takes rxe's IPv4 datagrams for IPv6, and would drop them as misaddressed.
                "UCX_UD_VERBS_ETH_DGID_CHECK=n",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx400m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED",
                "-Dio.netty.noUnsafe=true",
                "-Djava.io.tmpdir=/run",
                "-Dashlar.test.address=" + ADDRESS,
                "-Dashlar.test.ucx.device=rxe0:1",
                "-Dashlar.test.timeoutSeconds=60",
                "-cp",
                classPath,
                "org.junit.platform.console.ConsoleLauncher",
                "execute",
                "--disable-banner",
                "--disable-ansi-colors",
                "--fail-if-no-tests",
                "--details=testfeed",
                "--select-class=" + PACKAGE + "UcxWorkerTest",
                "--select-class=" + PACKAGE + "LinkContractTest");
    }

    private static String quoted(List<String> words) {
        return words.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    private static long receivedPackets() throws Exception {
        return Long.parseLong(
                run("cat /sys/class/infiniband/rxe0/ports/1/hw_counters/rcvd_pkts").strip());
    }

    private static String run(String script) throws Exception {
        Program.Result result = guest.run(TIMEOUT, script);
        assertThat(result.exitCode()).as(() -> result.output() + guest.logs()).isZero();
        return result.output();
    }
}
