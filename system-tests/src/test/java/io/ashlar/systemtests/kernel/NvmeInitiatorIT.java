package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.NvmeHost;
import io.ashlar.systemtests.guest.WithLab;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Debian's kernel attaches a volume by NVMe over TCP from all nodes, with its own multipath, while
 * another host has the same volume by iSCSI.
 */
@ExtendWith(WithLab.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("needs.root")
@Tag("kernel")
final class NvmeInitiatorIT {
    private static final String HOST = "iqn.2001-04.org.example:with-nvme";
    private static final String NQN = "nqn.2014-08.org.example:uuid:2f0a1c5e-6f0b-4a43-9d55";
    private static final String MAPPED = "nvme-mapped";
    private static final String SHARED = "nvme-shared";
    private static final int DISCOVERY_PORT = 8009;
    private static final int PORT = 4420;
    private static final int BLOCKS = 64;
    private static final Duration FOLLOWS = Duration.ofSeconds(60);

    private static KernelLab lab;
    private static DevCluster cluster;
    private static NvmeHost host;
    private static String subsystem;
    private static int lun;

    @BeforeAll
    static void start(KernelLab shared) throws Exception {
        lab = shared;
        cluster = lab.cluster();
        subsystem = cluster.targetName().replaceFirst("^iqn", "nqn");
        lun = cluster.volume(SHARED, "64MiB");
        cluster.ashlar(1, "volume", "create", MAPPED, "--size", "16MiB").orThrow();
        cluster.ashlar(1, "volume", "create", "nvme-hidden", "--size", "16MiB").orThrow();
        cluster.ashlar(1, "host", "create", HOST).orThrow();
        cluster.ashlar(1, "host", "nqn", HOST, NQN).orThrow();
        cluster.ashlar(1, "volume", "map", MAPPED, HOST).orThrow();
        host = new NvmeHost(lab.guest(), NQN);
    }

    @AfterAll
    static void stop() throws Exception {
        host.disconnect(subsystem);
        cluster.deleteVolumes();
    }

    @Test
    @Order(1)
    void theKernelFindsAllPathsThroughOneAndKnowsTheOwners() throws Exception {
        // Protects what a host learns without configuration: ports, namespaces, ANA states.
        withState(NvmeInitiatorIT::attach);
    }

    @Test
    @Order(2)
    void oneVolumeIsANamespaceAndALogicalUnit() throws Exception {
        // Protects data that hosts of both kinds share.
        withState(NvmeInitiatorIT::share);
    }

    @Test
    @Order(3)
    void verifiedWritesNoticeNeitherAMoveNorTheOwnersDeath() throws Exception {
        // Protects a host's data when its path changes: no error, and nothing older than it wrote.
        withState(NvmeInitiatorIT::loseTheOwner);
    }

    private interface Body {
        void run() throws Exception;
    }

    private static void withState(Body body) throws Exception {
        try {
            body.run();
        } catch (Exception | AssertionError e) {
            System.out.println(host.state());
            throw e;
        }
    }

    private static void attach() throws Exception {
        for (int port : new int[] {DISCOVERY_PORT, PORT}) {
            String found = host.discover(lab.address(2), port);
            assertThat(found).contains(subsystem, "trsvcid: " + PORT);
            for (int node = 1; node <= DevCluster.NODES; node++) {
                assertThat(found).contains("traddr:  " + lab.address(node));
            }
        }
        host.connectAll(lab.address(2), DISCOVERY_PORT);
        awaitOptimized(SHARED, cluster.owner(1, SHARED));
        awaitOptimized(MAPPED, cluster.owner(1, MAPPED));
        assertThat(host.device(id("nvme-hidden"))).as("not mapped").isEmpty();
        String identity = cluster.api(1).volume(SHARED).path("identity").asString();
        String told = host.identify(host.device(id(SHARED)));
        System.out.print(told);
        assertThat(told).contains(identity);
    }

    private static void share() throws Exception {
        String device = host.device(id(SHARED));
        try (MultipathClient other =
                cluster.host("beside-nvme", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            int bytes = BLOCKS * other.blockBytes();
            String write = "yes nvme | head -c %d | dd of=%s bs=%d iflag=fullblock oflag=direct";
            host.run(write.formatted(bytes, device, bytes));
            assertThat(
                            new String(
                                    other.read(0, BLOCKS),
                                    0,
                                    10,
                                    java.nio.charset.StandardCharsets.US_ASCII))
                    .isEqualTo("nvme\nnvme\n");
            lab.say("written by NVMe, read by iSCSI");

            byte[] data = new byte[bytes];
            Arrays.fill(data, (byte) 'i');
            other.write(BLOCKS, data);
            String read =
                    "dd if=%s bs=%d skip=1 count=1 iflag=direct status=none | tr -d i | wc -c";
            assertThat(host.run(read.formatted(device, bytes)).strip()).isEqualTo("0");
            lab.say("written by iSCSI, read by NVMe");
        }
    }

    private static void loseTheOwner() throws Exception {
        host.startLoad(host.device(id(SHARED)));
        lab.say(host.awaitRounds(1) + " rounds of verified writes");
        int first = cluster.owner(1, SHARED) % DevCluster.NODES + 1;
        cluster.own(first, SHARED);
        awaitOptimized(SHARED, first);
        lab.say(host.awaitRounds(2) + " rounds after a move to node " + first);

        cluster.killNode(first);
        int other = first % DevCluster.NODES + 1;
        Waiting.until("another owner", FOLLOWS, () -> cluster.owner(other, SHARED) != first);
        lab.say(host.awaitRounds(2) + " rounds after the death of node " + first);

        cluster.startNode(first);
        cluster.awaitHealthy();
        awaitOptimized(SHARED, cluster.owner(1, SHARED));
        host.finishLoad();
        cluster.assertReplicasEqual();
    }

    private static long id(String volume) throws Exception {
        return cluster.api(1).volume(volume).path("id").asLong();
    }

    /** By every node there is a live path, and the owner's is the one to be used. */
    private static void awaitOptimized(String volume, int owner) throws Exception {
        Map<String, String> wanted = new TreeMap<>();
        for (int node = 1; node <= DevCluster.NODES; node++) {
            wanted.put(
                    lab.address(node), "live " + (node == owner ? "optimized" : "non-optimized"));
        }
        long id = id(volume);
        Waiting.until("paths " + wanted, FOLLOWS, () -> host.anaStates(id).equals(wanted));
        lab.say(volume + ": " + wanted);
    }
}
