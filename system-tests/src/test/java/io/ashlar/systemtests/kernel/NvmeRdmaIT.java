package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.NvmeHost;
import io.ashlar.systemtests.guest.RdmaNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Linux 6.12 as an NVMe/RDMA host of an {@link RdmaNode}, over Soft-RoCE. The other three nodes
 * serve only TCP. Like {@link NvmeLinux612IT}, it must run before the shared lab is made.
 */
@Tag("rdma")
@Tag("needs.root")
@Isolated // a node runs in an emulated guest, and Linux waits only 10 s for its first answer
final class NvmeRdmaIT {
    private static final String NQN = "nqn.2014-08.org.example:rdma";
    private static final String VOLUME = "rdma";
    private static final int OWNER = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The keep-alive timeout is long, so that a delayed write still finds its controller. */
    private static final String OPTIONS =
            "--keep-alive-tmo=30 --reconnect-delay=2 --nr-io-queues=2";

    /** Long enough for an idle path to get a fresh ticket. */
    private static final Duration DELAY = Duration.ofSeconds(4);

    /** A capsule with 4 KiB of data, in RoCE packets of 1 KiB. */
    private static final int WRITE_PACKETS = 5;

    private static final int LOAD_MIB = 1;

    private static KernelLab lab;
    private static RdmaNode node;
    private static DevCluster cluster;
    private static NvmeHost host;
    private static String subsystem;
    private static long namespace;
    private static String device;

    @RegisterExtension
    static final TestExecutionExceptionHandler SHOW_STATE =
            (_, failure) -> {
                System.out.println(failure);
                System.out.println(lab.guest().logs());
                throw failure;
            };

    @BeforeAll
    static void start() throws Throwable {
        lab = new KernelLab(GuestImage.debian13());
        cluster = lab.cluster();
        subsystem = cluster.targetName().replaceFirst("^iqn", "nqn");
        cluster.volume(VOLUME, "128MiB");
        namespace = cluster.api(1).volume(VOLUME).path("id").asLong();
        host = new NvmeHost(lab.guest(), NQN);
        run(
                """
                modprobe -a crc32_generic rdma_rxe nvme-rdma
                rdma link add rxe0 type rxe netdev eth0
                setsid udevadm monitor --kernel --property --subsystem-match=nvme > /tmp/events 2>&1 &
                nvme discover -t tcp -a %s -s 8009 --persistent
                """
                        .formatted(lab.address(1)));
        node = new RdmaNode(lab);
        assertThat(run("cat /tmp/events")).doesNotContain("NVME_AEN");
        node.join(NvmeRdmaIT::train);
        node.moveToGuest();
        node.start();
        Waiting.until(
                "an RDMA portal",
                TIMEOUT,
                () -> lab.guest().run(TIMEOUT, discover()).output().contains("\"rdma\""));
    }

    /** Uses the node over TCP, as an ingress and as the owner. */
    private static void train() throws Exception {
        Waiting.until(
                "a path",
                TIMEOUT,
                () -> lab.guest().run(TIMEOUT, connect("tcp", "")).exitCode() == 0);
        awaitPaths(1);
        for (int owner : new int[] {RdmaNode.ID, OWNER}) {
            cluster.api(1).move(VOLUME, owner);
            run(write("AOT"));
            run("dd if=%1$s of=%1$s bs=1M count=1 iflag=direct oflag=direct".formatted(device));
        }
        host.disconnect(subsystem);
        setNodeState("CORDONED"); // or the volume would follow its host there
    }

    @AfterAll
    static void stop() throws Exception {
        try (KernelLab closedLast = lab) {
            if (node != null) {
                node.close();
            }
        }
    }

    @BeforeEach
    void placeVolume(TestInfo test) throws Exception {
        cluster.own(OWNER, VOLUME);
        lab.say(test.getDisplayName());
    }

    @AfterEach
    void disconnect() throws Exception {
        lab.fabric().separateGuests(false);
        run("nvme disconnect-all");
    }

    /** The discovery controller has been connected, over TCP, since before the node joined. */
    @Test
    @Order(1)
    void aNewNodeRaisesTheDiscoveryChangeEvent() throws Exception {
        Waiting.until(
                "the event", TIMEOUT, () -> run("cat /tmp/events").contains("NVME_AEN=0x70f002"));
        assertThat(host.discover(lab.address(1), 8009))
                .contains(node.address())
                .doesNotContainPattern("trtype:\\s*rdma");
    }

    @Test
    @Order(2)
    void connectAllFindsThePathsOfBothTransports() throws Exception {
        String log = run(discover());
        assertThat(JsonMapper.shared().readTree(log).findValuesAsString("trtype"))
                .containsExactly("rdma", "tcp", "tcp", "tcp", "tcp");
        // nvme-cli connects only to the portals of the transport that it was given.
        for (String transport : List.of("rdma", "tcp")) {
            run(
                    "nvme connect-all -t %s -a %s -s 4420 %s"
                            .formatted(transport, node.address(), OPTIONS));
        }
        awaitPaths(RdmaNode.ID);
        assertThat(
                        run("cat $(grep -lx io /sys/class/nvme/*/cntrltype | sed s/cntrltype/transport/)")
                                .lines())
                .containsExactlyInAnyOrder("rdma", "tcp", "tcp", "tcp", "tcp");
        // An owner gives up the volume if its link to the emulated node is late in coming up.
        cluster.own(OWNER, VOLUME);
        Waiting.until(
                "the owner's path is optimized",
                TIMEOUT,
                () -> "live optimized".equals(host.anaStates(namespace).get(lab.address(OWNER))));
        assertThat(host.anaStates(namespace)).containsEntry(node.address(), "live non-optimized");
        assertThat(node.queues()).isNotEmpty();
        disconnect();
        Waiting.until("no queues", TIMEOUT, () -> node.queues().isEmpty(), node::queues);
    }

    /** The sizes lie on both sides of the limit for in-capsule data. */
    @Test
    @Order(3)
    void fioVerifiesEveryBlockSize() throws Exception {
        String fio =
                """
                fio --filename=%s --direct=1 --ioengine=libaio --rw=randwrite --iodepth=8 --stonewall \\
                    --verify=crc32c --verify_fatal=1 --do_verify=1 \\
                    --name=512 --bs=512 --offset=0 --size=128k \\
                    --name=4k --bs=4k --offset=1m --size=2m --iodepth=256 \\
                    --name=8k --bs=8k --offset=3m --size=1m \\
                    --name=8704 --bs=8704 --offset=4m --size=544k \\
                    --name=64k --bs=64k --offset=5m --size=3m \\
                    --name=1m --bs=1m --offset=8m --size=8m --iodepth=4 \\
                    --name=mixed --bsrange=512-1m --rw=write --offset=16m --size=8m --iodepth=4
                """;
        connectRdma("");
        run("dmesg -c");
        run(fio.formatted(device))
                .lines()
                .filter(line -> line.contains("IOPS="))
                .forEach(System.out::println);
        assertThat(run("dmesg"))
                .as("Linux would hide a reset by retrying")
                .doesNotContain("error recovery");
        String checksum = "dd if=%s bs=1M count=24 iflag=direct status=none | md5sum";
        String overRdma = run(checksum.formatted(device));
        disconnect();
        host.connect(cluster.nvmePort(OWNER), subsystem);
        awaitPaths(1);
        assertThat(run(checksum.formatted(device))).isEqualTo(overRdma);
    }

    @Test
    @Order(4)
    void aFileSystemSurvivesAControllerReset() throws Exception {
        connectRdma("");
        String script =
                """
                mkfs.ext4 -q -F %1$s
                mount -t ext4 %1$s /mnt
                cp -r /usr/bin/{bash,fio,nvme} /usr/lib/udev /mnt
                echo 1 > %2$s/reset_controller
                umount /mnt
                e2fsck -fn %1$s
                mount -t ext4 %1$s /mnt
                for file in bash fio nvme; do cmp /usr/bin/$file /mnt/$file; done
                diff -r /usr/lib/udev /mnt/udev
                fstrim /mnt
                umount /mnt
                """;
        run(script.formatted(device, rdmaController()));
    }

    /** Linux has no interface for fused commands: its passthrough refuses the FUSE flags. */
    @Test
    @Order(5)
    void compareWorksButLinuxCannotFuseIt() throws Exception {
        connectRdma("");
        run(write("ONE"));
        String compare =
                """
                yes %s | head -c 512 > /tmp/block
                nvme io-passthru %s -n %d --opcode=5 --flags=%d --write --data-len=512 -i /tmp/block
                """;
        run(compare.formatted("ONE", device, namespace, 0));
        assertFails(compare.formatted("TWO", device, namespace, 0), "Compare Failure");
        assertFails(compare.formatted("ONE", device, namespace, 1), "Invalid argument");
    }

    @Test
    @Order(6)
    void aReservationOverRdmaBindsAnIscsiHost() throws Exception {
        connectRdma("");
        String url = cluster.url(1, cluster.api(1).volume(VOLUME).path("anyHostLun").asInt());
        String[] iscsiWrite = {"qemu-io", "-f", "raw", "-c", "write -P 10 0 4k", url};
        run("nvme resv-register --nrkey=0xa --rrega=0 " + device);
        run("nvme resv-acquire --crkey=0xa --rtype=1 --racqa=0 " + device);
        run(write("OWN"));
        assertThat(Program.run(TIMEOUT, iscsiWrite).exitCode()).isNotZero();
        assertThat(read()).isEqualTo("OWN");
        JsonNode report =
                JsonMapper.shared().readTree(run("nvme resv-report --eds -o json " + device));
        assertThat(report.findValues("rkey")).map(JsonNode::asInt).containsExactly(0xa);
        run("nvme resv-register --crkey=0xa --rrega=1 " + device);
        Program.run(TIMEOUT, iscsiWrite).orThrow();
        assertThat(read()).isEmpty();
    }

    @Test
    @Order(7)
    void dhHmacChapWorksAndAHostThatRequiresTlsIsRefused() throws Exception {
        cluster.ashlar(1, "host", "create", NQN).orThrow();
        try {
            JsonNode keys = cluster.ashlarJson(1, "host", "dhchap", NQN, "--generate", "--mutual");
            String key = keys.path("key").asString();
            String controllerKey = keys.path("controllerKey").asString();
            String both = "-S %s -C %s".formatted(key, controllerKey);
            assertRefused("");
            assertRefused("-S " + controllerKey);
            connectRdma(both);
            run(write("KEY"));
            assertThat(read()).isEqualTo("KEY");
            disconnect();

            cluster.ashlar(1, "host", "tls", NQN, "--generate").orThrow();
            assertRefused(both);
            assertThat(node.logs()).containsPattern("refused to connect: .*TLS");
        } finally {
            cluster.ashlar(1, "host", "delete", NQN).orThrow();
        }
    }

    /** The owner's refusal shows that the write was delivered. */
    @Test
    @Order(8)
    void aWriteDelayedInTheNetworkIsDropped() throws Exception {
        connectBothTransports();
        double before = refusals();
        try (AutoCloseable held = node.holdPackets()) {
            abandonAWrite();
            assertThat(refusals()).isEqualTo(before);
        }
        Waiting.until(
                "the write's outcome", TIMEOUT, () -> refusals() > before || !read().equals("NEW"));
        assertNewerDataRemains();
    }

    /**
     * The device's counters show that the write was delivered. The owner may never see it, since
     * the pause also ends the streams between the nodes.
     */
    @Test
    @Order(9)
    void aWriteDelayedInACompletionQueueIsDropped() throws Exception {
        connectBothTransports();
        long sent;
        try (AutoCloseable paused = node.pause()) {
            long packets = node.counter("rcvd_pkts");
            long receives = node.counter("rdma_recvs");
            abandonAWrite();
            assertThat(node.counter("rcvd_pkts")).isGreaterThanOrEqualTo(packets + WRITE_PACKETS);
            assertThat(node.counter("rdma_recvs")).isGreaterThan(receives);
            sent = node.counter("sent_pkts");
        }
        Waiting.until("a response", TIMEOUT, () -> node.counter("sent_pkts") > sent);
        cluster.awaitHealthy();
        assertNewerDataRemains();
    }

    /** Both paths are non-optimized, so Linux keeps to the one that it has used first: RDMA. */
    private static void connectBothTransports() throws Exception {
        connectRdma("");
        run(write("ONE"));
        host.connect(cluster.nvmePort(1), subsystem);
        awaitPaths(2);
        run(write("TWO"));
        run("udevadm settle"); // udev reads a device after each write
    }

    /**
     * Sends a write over RDMA, makes Linux retry it over TCP, and overwrites it there. The guests
     * are separated first, so the node does not learn that the path is abandoned.
     */
    private static void abandonAWrite() throws Exception {
        String controller = rdmaController();
        String start =
                """
                rm -f /tmp/written
                (%1$s && touch /tmp/written) > /dev/null 2>&1 &
                until grep -q '[1-9]$' %2$s/nvme*c*n*/inflight; do sleep 0.1; done
                sleep 0.5
                cat %2$s/nvme*c*n*/inflight
                """;
        assertThat(run(start.formatted(write("OLD"), controller)))
                .as("reads and writes in flight")
                .matches("0 +1");
        lab.fabric().separateGuests(true);
        run("(echo 1 > %s/reset_controller) > /dev/null 2>&1 &".formatted(controller));
        run("until [ -e /tmp/written ]; do sleep 0.1; done");
        run(write("NEW"));
        Thread.sleep(DELAY);
    }

    private static void assertNewerDataRemains() throws Exception {
        lab.fabric().separateGuests(false);
        awaitRdmaPath();
        assertThat(read()).isEqualTo("NEW");
    }

    private static double refusals() throws Exception {
        return cluster.api(OWNER).metrics().entrySet().stream()
                .filter(metric -> metric.getKey().startsWith("ashlar_volumes_refused_total"))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }

    @Test
    @Order(10)
    void writesOverRdmaSurviveAKillOfTheOwner() throws Exception {
        connectRdma("");
        host.startLoad(device, LOAD_MIB);
        host.awaitRounds(1);
        assertThat(cluster.owner(1, VOLUME)).isEqualTo(OWNER);
        cluster.killNode(OWNER);
        Waiting.until("another owner", TIMEOUT, () -> cluster.owner(1, VOLUME) != OWNER);
        host.awaitRounds(2);
        host.finishLoad();
        cluster.startNode(OWNER);
        cluster.awaitHealthy();
    }

    @Test
    @Order(11)
    void writesFailOverFromRdmaToTcpAndThePathReturns() throws Exception {
        connectBothTransports();
        setNodeState("ACTIVE");
        moveToRdmaNode();
        host.startLoad(device, LOAD_MIB);
        awaitLoadOverRdma();
        assertThat(cluster.owner(1, VOLUME)).isEqualTo(RdmaNode.ID);
        node.end("KILL");
        host.awaitRounds(2);
        host.finishLoad();

        node.start();
        awaitRdmaPath();
        node.end("TERM");
        cluster.assertReplicasEqual();
        assertThat(node.logs()).contains("stopped within").doesNotContain("bug in", "fatal error");
    }

    private static void moveToRdmaNode() throws Exception {
        Waiting.until(
                "the node no longer counts as slow, and takes the volume",
                TIMEOUT,
                () -> {
                    Thread.sleep(DELAY); // it must be idle to recover
                    cluster.api(1).move(VOLUME, RdmaNode.ID);
                    return cluster.owner(1, VOLUME) == RdmaNode.ID;
                });
        Waiting.until(
                "an optimized RDMA path",
                TIMEOUT,
                () -> "live optimized".equals(host.anaStates(namespace).get(node.address())));
    }

    private static void awaitLoadOverRdma() throws Exception {
        long enough = node.counter("rcvd_pkts") + 100 * WRITE_PACKETS;
        Waiting.until("writes over RDMA", TIMEOUT, () -> node.counter("rcvd_pkts") > enough);
    }

    private static void setNodeState(String state) throws Exception {
        String path = "/v1/nodes/" + RdmaNode.ID + "/state";
        cluster.api(1).change("PUT", path, "{\"state\": \"" + state + "\"}");
    }

    private static String discover() {
        return "nvme discover -t rdma -s 4420 -o json -a " + node.address();
    }

    private static String connect(String transport, String options) {
        return "nvme connect -t %s -a %s -s 4420 -n %s %s %s"
                .formatted(transport, node.address(), subsystem, OPTIONS, options);
    }

    private static void connectRdma(String options) throws Exception {
        run(connect("rdma", options));
        awaitPaths(1);
    }

    private static void awaitPaths(int nodes) throws Exception {
        Waiting.until(
                "a device with paths to " + nodes + " nodes",
                TIMEOUT,
                () ->
                        host.anaStates(namespace).size() == nodes
                                && !host.device(namespace).isEmpty());
        run("udevadm settle");
        device = host.device(namespace);
    }

    private static void awaitRdmaPath() throws Exception {
        run("until grep -qx live %s/state; do sleep 0.5; done".formatted(rdmaController()));
    }

    /** Its directory in sysfs. */
    private static String rdmaController() throws Exception {
        return run("dirname $(grep -lx rdma /sys/class/nvme/nvme*/transport)");
    }

    /** A command that fills the first block, which is small enough to travel in the capsule. */
    private static String write(String word) {
        return "yes %s | dd of=%s bs=4k count=1 iflag=fullblock oflag=direct"
                .formatted(word, device);
    }

    private static String read() throws Exception {
        return run("dd if=%s bs=4k count=1 iflag=direct status=none | uniq".formatted(device));
    }

    private static void assertRefused(String options) throws Exception {
        assertFails(connect("rdma", options), "could not add new controller");
    }

    private static void assertFails(String script, String message) throws Exception {
        Program.Result result = lab.guest().run(TIMEOUT, script);
        System.out.print(result.output());
        assertThat(result.output()).contains(message);
        assertThat(result.exitCode()).isNotZero();
    }

    private static String run(String script) throws Exception {
        return lab.guest().run(TIMEOUT, "set -e\n" + script).orThrow().output().strip();
    }
}
