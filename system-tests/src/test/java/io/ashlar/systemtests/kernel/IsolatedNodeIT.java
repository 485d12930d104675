package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.Initiators;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.LinuxHost;
import io.ashlar.systemtests.guest.NvmeHost;
import io.ashlar.systemtests.guest.SteadyLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A Linux host writes over iSCSI and NVMe/TCP while its node loses Raft, or all its peers, and
 * still answers the host. It has a network and a guest of its own.
 */
@Tag("kernel")
@Tag("needs.root")
final class IsolatedNodeIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String NQN = "nqn.2014-08.org.example:uuid:2f0a1c5e-6f0b-4a43-9d55";
    private static final String VOLUME = "isolated";
    private static final int DATA_PORT = 7460;
    private static final int LIVENESS_PORT = 7461;
    private static final int RAFT_PORT = 7462;
    private static final int GOAL_SECONDS = 3;

    /** Linux's default for both protocols. */
    private static final int COMMAND_TIMEOUT_SECONDS = 30;

    private static KernelLab lab;
    private static DevCluster cluster;
    private static NvmeHost nvme;
    private static long namespace;

    @BeforeAll
    static void start() throws Exception {
        lab = new KernelLab(GuestImage.get());
        cluster = lab.cluster();
        cluster.volume(VOLUME, "16MiB");
        namespace = cluster.api(1).volume(VOLUME).path("id").asLong();
        nvme = new NvmeHost(lab.guest(), NQN);
    }

    @AfterAll
    static void stop() throws Exception {
        try (KernelLab closed = lab) {
            System.out.println(lab.guest().logs());
        }
    }

    private static AutoCloseable isolate(int node, boolean onlyRaft) throws Exception {
        return onlyRaft
                ? lab.fabric().block(node, RAFT_PORT)
                : lab.fabric().block(node, DATA_PORT, LIVENESS_PORT, RAFT_PORT);
    }

    private static int leader() throws Exception {
        return cluster.api(1).status().path("leader").asInt();
    }

    private static List<SteadyLoad> startLoads(String scsiDevice) throws Exception {
        return List.of(
                new SteadyLoad(lab.guest(), scsiDevice, 0),
                new SteadyLoad(lab.guest(), nvme.device(namespace), 8));
    }

    private static void awaitWrites(List<SteadyLoad> loads) throws Exception {
        for (SteadyLoad load : loads) {
            load.awaitWrites();
        }
    }

    private static long liveNvmePaths() throws Exception {
        return nvme.anaStates(namespace).values().stream()
                .filter(state -> state.startsWith("live"))
                .count();
    }

    @Test
    @Order(1)
    void aHostWithOnePathWaitsWithoutErrors() throws Exception {
        int node = leader() % DevCluster.NODES + 1;
        String subsystem = cluster.targetName().replaceFirst("^iqn", "nqn");
        var iscsi = new Initiators(lab);
        iscsi.login("single", KernelLab.INITIATOR, node);
        nvme.connect(cluster.nvmePort(node), subsystem);
        Waiting.until("a namespace", TIMEOUT, () -> !nvme.device(namespace).isEmpty());
        List<SteadyLoad> loads = startLoads("/dev/sda");

        for (boolean onlyRaft : List.of(true, false)) {
            try (AutoCloseable _ = isolate(node, onlyRaft)) {
                Waiting.until("the path is closed", TIMEOUT, () -> liveNvmePaths() == 0);
                Thread.sleep(Duration.ofSeconds(COMMAND_TIMEOUT_SECONDS + 5));
            }
            awaitWrites(loads);
            cluster.awaitHealthy();
        }

        for (SteadyLoad load : loads) {
            assertThat(load.finish()).isGreaterThan(COMMAND_TIMEOUT_SECONDS);
        }
        iscsi.logout();
        nvme.disconnect(subsystem);
    }

    @Test
    @Order(2)
    void aMultipathHostContinuesThroughTheOtherNodes() throws Exception {
        var iscsi = new LinuxHost(lab.guest());
        iscsi.discover(lab.portal(1));
        iscsi.login();
        nvme.connectAll(lab.address(1), 8009);
        for (boolean onlyRaft : List.of(true, false)) {
            for (boolean leads : List.of(false, true)) {
                isolateOwner(iscsi, onlyRaft, leads);
            }
        }
        assertThat(iscsi.errors()).isEmpty();
        cluster.assertReplicasEqual();
    }

    /** A move is refused until the links of the former fault are established again. */
    private static boolean takesVolume(int node) throws IOException, InterruptedException {
        try {
            cluster.own(node, VOLUME);
            return true;
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains("not linked with")) {
                return false;
            }
            throw e;
        }
    }

    private static void isolateOwner(LinuxHost iscsi, boolean onlyRaft, boolean leads)
            throws Exception {
        int node = leads ? leader() : leader() % DevCluster.NODES + 1;
        String fault =
                (leads ? "the leader" : "a follower") + " without " + (onlyRaft ? "Raft" : "peers");
        Waiting.until("the node takes the volume", TIMEOUT, () -> takesVolume(node));
        Waiting.until(
                "all paths are up, and the owner's are preferred",
                TIMEOUT,
                () ->
                        liveNvmePaths() == DevCluster.NODES
                                && iscsi.multipath().readyPaths() == DevCluster.NODES
                                && iscsi.multipath().isOptimized(lab.address(node)),
                iscsi::multipathText);
        List<SteadyLoad> loads = startLoads("/dev/mapper/mpatha");

        try (AutoCloseable _ = isolate(node, onlyRaft)) {
            // Writes after a snapshot need a newer view than the isolated node has.
            cluster.api(node % DevCluster.NODES + 1)
                    .change(
                            "POST",
                            "/v1/snapshots",
                            "{\"volumes\": [\"%s\"], \"name\": \"%s\"}"
                                    .formatted(
                                            VOLUME,
                                            fault.replace(' ', '-').toLowerCase(Locale.ROOT)));
            Waiting.until("the path is closed", TIMEOUT, () -> liveNvmePaths() < DevCluster.NODES);
            awaitWrites(loads);
            for (SteadyLoad load : loads) {
                double longest = load.finish();
                assertThat(longest).as(fault).isLessThan(COMMAND_TIMEOUT_SECONDS);
                String protocol = load.equals(loads.getFirst()) ? "iSCSI" : "NVMe/TCP";
                Goal.atMost(
                        "longest " + protocol + " command with " + fault,
                        longest,
                        GOAL_SECONDS,
                        "s");
            }
        }
        cluster.awaitHealthy();
    }
}
