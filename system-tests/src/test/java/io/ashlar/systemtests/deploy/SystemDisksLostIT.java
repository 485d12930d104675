package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.deploy.Servers.Server;
import io.ashlar.systemtests.packages.Packages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * "Every system disk is lost" of docs/recovery.md, as printed and by {@code recover.yml}, where the
 * commands run as root and the nodes as the package's service.
 */
@Tag("deploy")
@Tag("needs.root")
final class SystemDisksLostIT {
    private static final Pattern COMMAND = Pattern.compile(" {4,}(\\S.*?) +# on nodes? ([0-9, ]+)");

    /** Leaves a fresh installation, with another id for the user, and root's copy of the keys. */
    private static final String REINSTALL =
            """
            set -e
            systemctl disable --now ashlar
            cp /etc/ashlar/cluster.keys /root
            find /etc/ashlar /var/lib/ashlar -mindepth 1 -delete
            rm /etc/systemd/system/ashlar.service.d/mounts.conf
            systemctl daemon-reload
            usermod --uid 777 ashlar
            install -m 600 /root/cluster.keys /etc/ashlar
            """;

    /** Leaves a server without the package and the mounts. */
    private static final String ERASE =
            """
            set -e
            systemctl disable --now ashlar
            dpkg --purge ashlar
            umount /srv/ashlar/disk*
            sed -i /ashlar/d /etc/fstab
            rm -rf /srv/ashlar /etc/ashlar /var/lib/ashlar /etc/systemd/system/ashlar.service.d
            systemctl daemon-reload
            """;

    private InstalledCluster cluster;
    private String token = "";

    @Test
    void theServiceRunsAgainAndReadsEncryptedData() throws Exception {
        try (Servers servers = new Servers()) {
            cluster = InstalledCluster.shared(servers);
            String checksum =
                    cluster.ssh(
                            1,
                            """
                            set -e
                            head -c 8M /dev/urandom > /root/db.img
                            ashlar volume import /root/db.img db --encrypted >&2
                            ashlar snapshot create db before >&2
                            sha256sum < /root/db.img
                            """);
            for (int node = 1; node <= 3; node++) {
                cluster.ssh(node, REINSTALL);
            }

            followProcedure();
            assertServes(checksum);

            recoverWithPlaybook(servers);
            assertServes(checksum);

            recoverSurvivorWithPlaybook();
            assertThat(cluster.ssh(1, checksum("db@before"))).isEqualTo(checksum);
        }
    }

    private void assertServes(String checksum) throws Exception {
        cluster.awaitHealthy();
        for (int node = 1; node <= 3; node++) {
            assertThat(cluster.ssh(node, checksum("db@before"))).isEqualTo(checksum);
            cluster.ssh(node, "systemctl is-enabled ashlar");
            assertThat(cluster.ssh(node, "systemctl show -P After ashlar"))
                    .contains("srv-ashlar-disk1.mount");
        }
    }

    private void recoverWithPlaybook(Servers servers) throws Exception {
        Path keys = servers.directory().resolve("cluster.keys");
        Files.writeString(keys, cluster.ssh(1, "cat /etc/ashlar/cluster.keys"));
        for (int node = 1; node <= 3; node++) {
            cluster.ssh(node, ERASE);
        }

        // The inventory names a blank disk, which install.yml would format.
        Server third = cluster.node(3);
        String blank = third.disks().get(1);
        cluster.ansible().node(third, 3, third.disks());
        assertThat(refused("-e", "confirm=true")).contains(blank, "formats nothing");
        assertThat(cluster.ssh(3, "wipefs --no-act " + blank)).isEmpty();
        cluster.ansible().node(third, 3, third.disks().subList(0, 1));

        assertThat(play("-e", "cluster_keys=" + keys).orThrow().output())
                .contains("Surveyed: nodes 1, 2, 3", "confirm=true");
        assertThat(cluster.ashlar("status").path("inTouch").asBoolean()).isFalse();
        play("-e", "confirm=true").orThrow();
    }

    /** The servers that are lost do not answer Ansible either. */
    private void recoverSurvivorWithPlaybook() throws Exception {
        for (int node = 2; node <= 3; node++) {
            cluster.ssh(node, "systemctl stop ashlar");
            cluster.ansible().makeUnreachable(cluster.node(node));
        }
        cluster.ssh(1, "systemctl stop ashlar");

        assertThat(refused("-e", "confirm=true")).contains("--lost 2,3");
        play("-e", "lost=2,3", "-e", "confirm=true").orThrow();
        assertThat(cluster.ashlar("status").path("leader").asInt()).isEqualTo(1);
    }

    private Program.Result play(String... arguments) throws Exception {
        return cluster.ansible().play("recover.yml", arguments);
    }

    private String refused(String... arguments) throws Exception {
        Program.Result result = play(arguments);
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.output();
    }

    private void followProcedure() throws Exception {
        List<Matcher> commands =
                Files.readAllLines(Packages.HOME.resolve("docs/recovery.md")).stream()
                        .dropWhile(line -> !line.equals("## Every system disk is lost"))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("#"))
                        .map(COMMAND::matcher)
                        .filter(Matcher::matches)
                        .toList();
        for (Matcher command : commands) {
            for (String node : command.group(2).split(", ", -1)) {
                run(Integer.parseInt(node), command.group(1));
            }
        }
    }

    private void run(int node, String command) throws Exception {
        if (command.equals("ashlar node token")) {
            token = cluster.ssh(node, command).strip();
        } else if (command.startsWith("ashlar recovery start")) {
            runReadOnly(node, command + " --dry-run");
            cluster.ssh(node, command + " --yes");
        } else {
            cluster.ssh(node, command.replace("TOKEN", token));
        }
    }

    private void runReadOnly(int node, String command) throws Exception {
        String listing = "find /etc/ashlar /etc/systemd/system -printf '%p %u %m %T@\\n' | sort";
        String before = cluster.ssh(node, listing);
        cluster.ssh(node, command);
        assertThat(cluster.ssh(node, listing)).as(command).isEqualTo(before);
    }

    private static String checksum(String snapshot) {
        return "rm -f /root/image && ashlar volume export --clear %s /root/image >&2 && sha256sum < /root/image"
                .formatted(snapshot);
    }
}
