package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.packages.Packages;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The host role's CHAP user is the name with which iscsid logs in. */
@Tag("deploy")
@Tag("needs.root")
final class InitiatorNameIT {
    private static final String FILE = "/etc/iscsi/initiatorname.iscsi";

    /** The iSCSI tasks alone, which need no cluster. */
    private static final String PLAYBOOK =
            """
            - hosts: ashlar_hosts
              gather_facts: false
              tasks:
                - ansible.builtin.include_role: {name: ashlar_host, tasks_from: iscsi}
                  vars:
                    cluster: {target: "iqn.2026-01.io.ashlar:test"}
                    portals: ["203.0.113.11:3260"]
                    ashlar_host_attach: false
                    ashlar_host_chap_secret: secret-of-the-host
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                // A new RHEL 9.
                "rm | iqn[.][0-9a-z.:-]+",
                // An image of Debian.
                "echo GenerateName=yes > | iqn[.][0-9a-z.:-]+",
                "printf 'GenerateName=yes\\n InitiatorName=iqn.2026-01.org.example:app \\r\\n' > | iqn.2026-01.org.example:app"
            })
    void aHostGetsANameUnlessItHasOne(String command, String expected) throws Exception {
        try (Servers servers = new Servers()) {
            servers.prepare();
            Servers.Server host = servers.boot("app", 9, 0);
            var ansible = new Ansible(servers);
            ansible.host(host);
            Files.createSymbolicLink(
                    servers.directory().resolve("roles"),
                    Packages.HOME.resolve("deploy/ansible/roles").toAbsolutePath());
            Path playbook = Files.writeString(servers.directory().resolve("iscsi.yml"), PLAYBOOK);
            servers.ssh(host, command + " " + FILE).orThrow();

            ansible.play(playbook.toString()).orThrow();

            String record = "iscsiadm -m node -T iqn.2026-01.io.ashlar:test";
            String user =
                    servers.ssh(host, record + " | sed -n 's/^node.session.auth.username = //p'")
                            .orThrow()
                            .output();
            assertThat(user).matches(expected + "\n");
            assertThat(servers.ssh(host, "cat " + FILE).output())
                    .containsOnlyOnce("Name=")
                    .contains("InitiatorName=" + user.strip());
            assertThat(Ansible.changes(ansible.play(playbook.toString()).orThrow())).isZero();

            servers.ssh(host, "rm -r /etc/iscsi/nodes && touch /etc/iscsi/nodes").orThrow();
            Program.Result failed = ansible.play(playbook.toString(), "-vvv");
            assertThat(failed.exitCode()).isNotZero();
            assertThat(failed.output())
                    .containsPattern(
                            "the path to 203.0.113.11:3260 .exit code [0-9]+.: .*iscsiadm: ")
                    .doesNotContain("secret-of-the-host");
        }
    }
}
