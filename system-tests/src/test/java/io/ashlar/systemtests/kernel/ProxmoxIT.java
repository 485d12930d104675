package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.guest.Fabric;
import io.ashlar.systemtests.guest.Guest;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The Proxmox VE plugin, from its package, on two Linux guests with a secure cluster. The steps and
 * their assertions are in {@code integrations/proxmox/t/life-cycle.pl}. The guests run this
 * machine's Perl from a read-only mount.
 */
@Tag("integrations")
@Tag("needs.root")
@Tag("needs.libio-socket-ssl-perl")
@Tag("needs.libjson-perl")
@Isolated // the plugin waits only 10 s for all paths, and the guests are emulated
final class ProxmoxIT {
    private static final Path SOURCES = KernelLab.HOME.resolve("integrations/proxmox");
    private static final Path DIRECTORY = KernelLab.TARGET.resolve("proxmox");
    private static final Path CLUSTER = DIRECTORY.resolve("cluster");
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** As long as a prefix can be, so that long names must be shortened. */
    private static final String PREFIX = "proxmox-test-cluster";

    /**
     * Makes the guest a stock host with the package: without the host role's files, and with the
     * udev rules of kpartx, which multipath-tools depends on.
     */
    private static final String SET_UP =
            """
            set -e
            modprobe -a 9pnet_virtio 9p
            mount -t 9p -o ro,trans=virtio,cache=loose,msize=512000 %1$s /mnt
            mkdir -p /usr/share /etc/pve
            libraries=/usr/lib/x86_64-linux-gnu
            for directory in /usr/share/perl $libraries/perl $libraries/perl5 $libraries/perl-base; do
                ln -s /mnt$directory $directory
            done
            rm /etc/udev/rules.d/59-ashlar.rules /etc/multipath/conf.d/ashlar.conf
            cp -r '/mnt%2$s'/* /
            udevadm control --reload
            multipathd
            """;

    private static final String PERL =
            """
            libraries=/mnt/usr/lib/x86_64-linux-gnu
            $libraries/ld-linux-x86-64.so.2 --library-path $libraries /mnt/usr/bin/perl -T \\
                -I /usr/share/perl5 -I /mnt/usr/share/perl5 -I '/mnt%1$s/t/lib' '/mnt%1$s/t/life-cycle.pl' %2$s
            """;

    @Test
    void unitTestsPass() throws Exception {
        run("prove", "-T", "-I" + SOURCES + "/lib", "-I" + SOURCES + "/t/lib", SOURCES + "/t");
    }

    @Test
    void imagesKeepTheirDataThroughTheLifeCycle(@TempDir Path files) throws Exception {
        GuestImage image = GuestImage.get();
        try (Fabric fabric = new Fabric()) {
            var cluster =
                    new DevCluster(KernelLab.HOME, CLUSTER, fabric.nodes(), 0, List.of(), Map.of());
            cluster.destroy();
            try {
                String address = fabric.nodes().address(1);
                cluster.dev("--detach", "--secure", "--heap", "512m", "--address", address);
                writeHostFiles(files, image, fabric, createProject());
                try (Guest source = boot(image, fabric, 1, files);
                        Guest target = boot(image, fabric, 2, files)) {
                    lifeCycle(cluster, source, target);
                }
                assertThat(api("GET", "/v1/volumes").findValuesAsString("name"))
                        .containsExactlyInAnyOrder(
                                "demo", "pve:" + PREFIX + ".vm-100-disk-0", "pve:b.vm-100-disk-7");
                for (String list : List.of("snapshots", "mappings", "trash")) {
                    assertThat(api("GET", "/v1/" + list)).as(list).isEmpty();
                }
            } finally {
                cluster.keepLogs(DIRECTORY.resolve("logs"));
                cluster.destroy();
            }
        }
    }

    private static void lifeCycle(DevCluster cluster, Guest source, Guest target) throws Exception {
        steps(source, "refused_configurations add_storage names snapshots");
        steps(source, "partitioned_disk physical_volume reused_lun transfers migration_source");
        // The default configuration names a map by its WWID.
        target.run(TIMEOUT, "rm /etc/multipath.conf && multipathd reconfigure").orThrow();
        steps(target, "add_storage migration_target");
        steps(source, "migration_end");
        cluster.killNode(1);
        steps(target, "node_down");
        cluster.startNode(1);
        steps(target, "node_back");
        steps(source, "delete_elsewhere");
        steps(target, "remove_storage");
    }

    /** Returns its token. It has volumes of another pool and of another Proxmox cluster. */
    private static String createProject() throws Exception {
        api("POST", "/v1/projects", "{'name': 'pve', 'quotas': {'bytes': 1073741824}}");
        api("POST", "/v1/pools", "{'name': 'other', 'placementGroups': 1}");
        String volume = "{'name': 'pve:%s', 'size': '1MiB', 'pool': '%s'}";
        api("POST", "/v1/volumes", volume.formatted(PREFIX + ".vm-100-disk-0", "other"));
        api("POST", "/v1/volumes", volume.formatted("b.vm-100-disk-7", "default"));
        return api("POST", "/v1/tokens", "{'name': 'plugin', 'role': 'operator', 'project': 'pve'}")
                .path("secret")
                .asString();
    }

    /** The files that the hosts get, below {@code root}. */
    private static void writeHostFiles(Path root, GuestImage image, Fabric fabric, String token)
            throws Exception {
        String deb = run(SOURCES + "/package", DIRECTORY.toString(), "1.0").strip();
        run("dpkg-deb", "--extract", deb, root.toString());
        run(
                "bash",
                "-c",
                "dpkg-deb --fsys-tarfile \"$0\"/kpartx_*.deb | tar -x -C \"$1\" ./lib/udev",
                image.archive().resolveSibling("packages").toString(),
                root.resolve("usr").toString());

        Path pve = Files.createDirectories(root.resolve("etc/pve"));
        Files.copy(CLUSTER.resolve("node1/tls/ca.crt"), pve.resolve("ashlar-ca.crt"));
        String nodes =
                Stream.of(1, 2, 3).map(fabric.nodes()::address).collect(Collectors.joining(","));
        Files.writeString(
                pve.resolve("storage.cfg"),
                "ashlar: ashlar-test\n\tashlar-nodes %s\n\tashlar-prefix %s\n"
                        .formatted(nodes, PREFIX));

        Path home = Files.createDirectories(root.resolve("root"));
        Files.writeString(home.resolve("token"), token);
        run(
                "openssl",
                "req",
                "-x509",
                "-newkey=ed25519",
                "-noenc",
                "-subj=/CN=other",
                "-keyout=" + home.resolve("other.key"),
                "-out=" + home.resolve("other.crt"));
    }

    private static Guest boot(GuestImage image, Fabric fabric, int number, Path files)
            throws Exception {
        String initiator = "iqn.1993-08.org.debian:01:PVE" + number;
        var guest =
                new Guest(
                        Machine.withInitiator(image, fabric, number, initiator).andHostFiles(),
                        DIRECTORY.resolve("host" + number));
        try {
            guest.run(TIMEOUT, SET_UP.formatted(Machine.HOST_FILES, files)).orThrow();
            return guest;
        } catch (IOException | InterruptedException | AssertionError e) {
            guest.close();
            throw e;
        }
    }

    private static void steps(Guest host, String steps) throws Exception {
        Program.Result result = host.run(TIMEOUT, PERL.formatted(SOURCES, steps));
        System.out.print(result.output());
        if (result.exitCode() != 0) {
            String state = "multipath -ll; iscsiadm -m session; dmesg | tail -60";
            System.out.print(host.run(TIMEOUT, state).output());
        }
        assertThat(result.exitCode()).as(steps).isZero();
    }

    /** Sends a request as an administrator. Single quotes in the body stand for double ones. */
    private static JsonNode api(String method, String path, String... body) throws Exception {
        var command = new ArrayList<>(List.of(KernelLab.HOME + "/bin/ashlar", "api", method, path));
        for (String json : body) {
            command.add("--body=" + json.replace('\'', '"'));
        }
        Map<String, String> environment =
                Map.of("ASHLAR_NO_BUILD", "1", "ASHLAR_LOGIN", CLUSTER + "/login.json");
        return JsonMapper.shared()
                .readTree(Program.run(TIMEOUT, environment, command).orThrow().output());
    }

    private static String run(String... command) throws Exception {
        return Program.run(TIMEOUT, command).orThrow().output();
    }
}
