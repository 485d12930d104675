package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.deploy.Servers.Server;
import io.ashlar.systemtests.packages.Packages;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that is installed from the tarball as docs/install.md describes, under umask 027. */
@Tag("deploy")
@Tag("needs.root")
final class ManualInstallIT {
    private static final Servers SERVERS = new Servers();
    private static Server server;

    @BeforeAll
    static void install() throws Exception {
        Packages packages = Packages.build();
        SERVERS.prepare();
        server = SERVERS.boot("store1", 1, 1);
        Files.copy(
                packages.tarball(),
                server.root().resolve("root/ashlar-VERSION-linux-amd64.tar.gz"));
        ssh(documentedCommands("## The tarball"));
        ssh(
                """
                install -d /srv/disk-1 && mkfs.ext4 -q %2$s && mount %2$s /srv/disk-1
                ashlar cluster init --voters %1$s --address %1$s --data /srv/disk-1
                sed -i 's/^security: {/&names: [ashlar.example.org], /' /etc/ashlar/node.yaml
                echo 'ASHLAR_OPTIONS="--heap 512m"' > /etc/default/ashlar
                systemctl daemon-reload && systemctl enable --now ashlar || { journalctl -u ashlar; false; }
                """
                        .formatted(server.address(), server.disks().getFirst()));
    }

    /** The first indented block after the heading. */
    private static String documentedCommands(String heading) throws Exception {
        return String.join(
                "\n",
                Files.readAllLines(Packages.HOME.resolve("docs/install.md")).stream()
                        .dropWhile(line -> !line.equals(heading))
                        .dropWhile(line -> !line.startsWith("    "))
                        .takeWhile(line -> line.startsWith("    "))
                        .toList());
    }

    @AfterAll
    static void powerOff() throws Exception {
        SERVERS.close();
    }

    private static String ssh(String script) throws Exception {
        return SERVERS.ssh(server, "set -e; umask 027\n" + script).orThrow().output();
    }

    @Test
    void theUnitWaitsForTheDataDiskAndDoesNotRequireIt() throws Exception {
        assertThat(ssh("systemctl show -P After ashlar")).contains("srv-disk\\\\x2d1.mount");
        assertThat(ssh("systemctl show -P RequiresMountsFor ashlar"))
                .contains("/var/lib/ashlar")
                .doesNotContain("/srv");
    }

    @Test
    void theShippedNginxConfigurationServesTheConsoleAndTheApi() throws Exception {
        ssh(
                """
                cd /etc/nginx
                sed 's/192.0.2.1:/%s:/; /backup;/d' /opt/ashlar/share/ashlar/nginx/ashlar.conf > conf.d/ashlar.conf
                cp /etc/ashlar/tls/ca.crt ashlar-ca.crt
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ashlar.example.org -keyout proxy.key -out proxy.crt
                systemctl start nginx
                """
                        .formatted(server.address()));
        String curl =
                "curl -sS --fail-with-body --cacert /etc/nginx/proxy.crt --resolve ashlar.example.org:443:127.0.0.1"
                        + " https://ashlar.example.org";
        assertThat(ssh(curl + "/")).containsIgnoringCase("<!doctype html>");
        String change =
                curl
                        + "/v1/hosts -H \"Authorization: Bearer $(cat /var/lib/ashlar/local.token)\""
                        + " -H 'Origin: https://ashlar.example.org' --json '{\"name\": \"proxied\"}'";
        Waiting.until(
                "a host is created through the proxy",
                Duration.ofMinutes(2),
                () -> SERVERS.ssh(server, change).output().contains("proxied"),
                () -> SERVERS.ssh(server, change).toString());
    }
}
