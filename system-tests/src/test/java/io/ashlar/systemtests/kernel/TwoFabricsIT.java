package io.ashlar.systemtests.kernel;

import static io.ashlar.systemtests.guest.TwoFabricCluster.NODES;
import static io.ashlar.systemtests.guest.TwoFabricCluster.SECOND_IPV4;
import static io.ashlar.systemtests.guest.TwoFabricCluster.hostAddresses;
import static io.ashlar.systemtests.guest.TwoFabricCluster.ipv4;
import static io.ashlar.systemtests.guest.TwoFabricCluster.ipv6;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.Fabric;
import io.ashlar.systemtests.guest.Guest;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.LinuxHost;
import io.ashlar.systemtests.guest.Machine;
import io.ashlar.systemtests.guest.Multipath;
import io.ashlar.systemtests.guest.NvmeHost;
import io.ashlar.systemtests.guest.TwoFabricCluster;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * libiscsi, open-iscsi and Linux's NVMe host against a {@link TwoFabricCluster}. It has a network
 * and a guest of its own, so it runs before the classes that share the {@link KernelLab}.
 */
@Tag("kernel")
@Tag("needs.root")
@Tag("needs.libiscsi-bin")
@Tag("needs.qemu-utils")
@Tag("needs.qemu-block-extra")
final class TwoFabricsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String NQN = "nqn.2014-08.org.example:uuid:2f0a1c5e-6f0b-4a43-9d55";
    private static final String VOLUME = "fabrics";
    private static final int BYTES = 64 << 20;
    private static final int PORTALS = 7;
    private static final int OWNER = 1;

    /** Prints the exit code of a write through each of node 1's portals, after one has reserved. */
    private static final String RESERVE =
            """
            disks=$(for disk in /dev/sd?; do
                sg_vpd -p di $disk | grep -q 'Relative target port: 0x1$' && echo $disk; done)
            holder=${disks%%[[:space:]]*}
            sg_persist -n --out --register --param-sark=0xa $holder || exit
            sg_persist -n --out --reserve --param-rk=0xa --prout-type=1 $holder || exit
            for disk in $disks; do
                sg_raw -s 512 -i /dev/zero $disk 2a 00 00 00 00 00 00 00 01 00 > /dev/null 2>&1
                echo $?
            done
            sg_persist -n --out --clear --param-rk=0xa $holder
            """;

    private static final String RESERVATION_CONFLICT = "24";

    private static Fabric fabric;
    private static TwoFabricCluster cluster;
    private static Guest guest;
    private static String target;
    private static JsonNode volume;

    @BeforeAll
    static void start() throws Exception {
        GuestImage image = GuestImage.get();
        fabric = new Fabric();
        cluster = new TwoFabricCluster(fabric);
        cluster.start();
        target = cluster.json("status").path("target").asString();
        cluster.ashlar("volume", "create", VOLUME, "--size", "64MiB", "--any-host");
        volume = cluster.json("volume", "show", VOLUME);
        guest =
                new Guest(
                        Machine.withInitiator(image, fabric, KernelLab.INITIATOR),
                        KernelLab.TARGET.resolve("two-fabrics-guest"));
        String ipv6 =
                "echo 0 > /proc/sys/net/ipv6/conf/eth0/accept_dad && ip -6 addr add %s/64 dev eth0";
        guest.run(TIMEOUT, ipv6.formatted(ipv6(101))).orThrow();
    }

    @AfterAll
    static void stop() throws Exception {
        try (Fabric third = fabric;
                TwoFabricCluster second = cluster;
                Guest first = guest) {
            if (guest != null) {
                System.out.println(guest.logs());
            }
        }
    }

    private static void moveToOwner() throws Exception {
        if (cluster.json("volume", "show", VOLUME).path("owner").asInt() != OWNER) {
            cluster.ashlar("volume", "move", VOLUME, "" + OWNER);
        }
    }

    private static String portal(String address, int port) {
        return (address.contains(":") ? "[" + address + "]" : address) + ":" + port;
    }

    /** Each iSCSI portal with its portal group tag. */
    private static List<String> taggedPortals() {
        List<String> all = new ArrayList<>();
        for (int node : NODES) {
            hostAddresses(node).forEach(address -> all.add(portal(address, 3260) + "," + node));
        }
        return all;
    }

    private static String url(String address) {
        return "iscsi://%s/%s/%s"
                .formatted(portal(address, 3260), target, volume.path("anyHostLun"));
    }

    @Test
    @Order(1)
    void theApiListsAllPortalsAndEveryNodeAnswersOverIpv6() throws Exception {
        for (int node : NODES) {
            JsonNode shown = cluster.json("node", "show", "" + node);
            assertThat(shown.path("inTouch").asBoolean()).isTrue();
            assertThat(shown.at("/addresses/iscsi").asString()).isEqualTo(ipv4(node) + ":3260");
            assertThat(shown.at("/addresses/nvmePortals").valueStream().map(JsonNode::asString))
                    .containsExactlyElementsOf(
                            hostAddresses(node).stream()
                                    .map(address -> portal(address, 4420))
                                    .toList());
        }
        assertThat(cluster.ashlar("node", "show", "2"))
                .contains(portal(ipv6(2), 3260), portal(ipv4(2), 3260));
    }

    @Test
    @Order(2)
    void libiscsiWritesOverIpv6AndReadsThroughTheSecondIpv4Portal(@TempDir Path directory)
            throws Exception {
        assertThat(cluster.run(List.of("iscsi-ls", "iscsi://" + portal(ipv6(3), 3260))))
                .contains(taggedPortals());
        byte[] data = new byte[BYTES];
        new Random(1).nextBytes(data);
        Path image = Files.write(directory.resolve("image"), data);
        Path back = directory.resolve("back");
        cluster.run(
                List.of(
                        "qemu-img",
                        "convert",
                        "-n",
                        "-f",
                        "raw",
                        "-O",
                        "raw",
                        image.toString(),
                        url(ipv6(2))));
        cluster.run(
                List.of(
                        "qemu-img",
                        "convert",
                        "-f",
                        "raw",
                        "-O",
                        "raw",
                        url(SECOND_IPV4),
                        back.toString()));
        assertThat(Files.mismatch(image, back)).isEqualTo(-1);
    }

    @Test
    @Order(3)
    void nvmeMultipathingSurvivesTheLossOfTheIpv4Fabric() throws Exception {
        moveToOwner();
        long namespace = volume.path("id").asLong();
        NvmeHost host = new NvmeHost(guest, NQN);
        host.connectAll(ipv6(2), 8009);
        Map<String, String> expected = new TreeMap<>();
        for (int node : NODES) {
            String state = node == OWNER ? "live optimized" : "live non-optimized";
            hostAddresses(node).forEach(address -> expected.put(address, state));
        }
        Waiting.until(
                "a path through each portal",
                TIMEOUT,
                () -> host.anaStates(namespace).equals(expected),
                host::state);
        host.startLoad(host.device(namespace));
        host.awaitRounds(1);
        List<String> lost = List.of(ipv4(1), ipv4(2), ipv4(3), SECOND_IPV4);
        addresses("del", lost);
        try {
            host.awaitRounds(2);
        } finally {
            addresses("add", lost);
        }
        host.finishLoad();
        host.disconnect(target.replaceFirst("^iqn", "nqn"));
    }

    @Test
    @Order(4)
    void eachIscsiSessionIsAPathAndANexusOfItsOwn() throws Exception {
        moveToOwner();
        LinuxHost host = new LinuxHost(guest);
        assertThat(host.discover(portal(ipv6(2), 3260)).stream().map(line -> line.split(" ", 2)[0]))
                .containsExactlyInAnyOrderElementsOf(taggedPortals());
        host.login();
        awaitPaths(host, PORTALS);
        assertThat(
                        host.multipath().groups().stream()
                                .filter(group -> group.priority() >= Multipath.OPTIMIZED)
                                .flatMap(group -> group.paths().stream())
                                .map(path -> InetAddress.ofLiteral(path.address())))
                .containsExactlyInAnyOrderElementsOf(
                        hostAddresses(OWNER).stream().map(InetAddress::ofLiteral).toList());
        assertThat(guest.run(TIMEOUT, RESERVE).orThrow().output().lines())
                .containsExactly("0", RESERVATION_CONFLICT, RESERVATION_CONFLICT);
    }

    @Test
    @Order(5)
    void aFileSystemSurvivesTheLossOfTheIpv6Fabric() throws Exception {
        LinuxHost host = new LinuxHost(guest);
        host.makeFileSystem(LinuxHost.FileSystem.EXT4);
        host.startLoad();
        host.awaitRounds(1, TIMEOUT);
        List<String> lost = List.of(ipv6(1), ipv6(2), ipv6(3));
        addresses("del", lost);
        awaitPaths(host, PORTALS - lost.size());
        host.awaitRounds(2, TIMEOUT);
        addresses("add", lost);
        awaitPaths(host, PORTALS);
        host.finishLoad();
        host.checkFileSystem(LinuxHost.FileSystem.EXT4);
        assertThat(host.errors()).isEmpty();
    }

    private static void awaitPaths(LinuxHost host, int count) throws Exception {
        Waiting.until(
                count + " paths",
                TIMEOUT,
                () -> host.multipath().readyPaths() == count,
                host::multipathText);
    }

    private static void addresses(String verb, List<String> addresses) throws Exception {
        for (String address : addresses) {
            cluster.address(verb, address);
        }
    }
}
