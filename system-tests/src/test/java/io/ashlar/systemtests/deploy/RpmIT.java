package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.packages.Packages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The playbooks install and upgrade the RPM. The server is Debian with dnf and rpm, since the tests
 * have no image of another distribution.
 */
@Tag("deploy")
@Tag("needs.root")
@Tag("needs.rpm")
final class RpmIT {
    /** What Debian has installed, and rpm does not know of. */
    private static final String BASE =
"""
Name: base
Version: 1
Release: 1
Summary: base
License: none
Provides: /bin/sh, /usr/sbin/useradd, util-linux, smartmontools
Provides: libc.so.6()(64bit), libstdc++.so.6()(64bit), libz.so.1()(64bit)
%description
%files
""";

    private static final String WITH_DNF =
"""
{"ansible_facts": {"pkg_mgr": "dnf", "architecture": "x86_64"}}
""";

    @Test
    void aNodeIsInstalledReinstalledAndRemovedWithoutItsData(@TempDir Path directory)
            throws Exception {
        Path rpm = Packages.build().rpm().orElseThrow();
        Path spec = Files.writeString(directory.resolve("base.spec"), BASE);
        Program.run(
                        Duration.ofMinutes(1),
                        "rpmbuild",
                        "-bb",
                        "--define",
                        "_topdir " + directory,
                        "--define",
                        "_build_name_fmt base.rpm",
                        spec.toString())
                .orThrow();
        try (Servers servers = new Servers()) {
            servers.prepare();
            Servers.Server server = servers.boot("store1", 1, 1);
            Files.copy(directory.resolve("RPMS/base.rpm"), server.root().resolve("root/base.rpm"));
            servers.ssh(
                            server,
                            "echo '%_dbpath /var/lib/rpm' > /root/.rpmmacros && rpm --install /root/base.rpm")
                    .orThrow();
            var ansible = new Ansible(servers);
            ansible.node(server, 1, server.disks());
            ansible.set("ashlar_package", rpm.toString());
            ansible.set("ashlar_run_options", "--heap 512m");
            ansible.set("ashlar_drain_failing_disks", true);
            ansible.set("ashlar_restart_pause", 1);
            ansible.set("ashlar_volumes", List.of(Map.of("name", "kept", "size", "16MiB")));
            assertThat(ansible.play("install.yml").output())
                    .contains("a file like ashlar_*_amd64.deb");
            ansible.play("install.yml", "-e", WITH_DNF).orThrow();
            assertThat(Ansible.changes(ansible.play("install.yml", "-e", WITH_DNF).orThrow()))
                    .isZero();

            servers.ssh(server, "touch /var/cache/ashlar.upgrading")
                    .orThrow(); // as after an interrupted upgrade
            ansible.play("upgrade.yml", "-e", WITH_DNF, "-e", "ashlar_allow_pause=true").orThrow();
            assertThat(
                            servers.ssh(
                                            server,
                                            "ashlar volume list && cat /etc/default/ashlar && rpm --verify ashlar | cut -c14-")
                                    .orThrow()
                                    .output())
                    .contains("kept", "--heap 512m")
                    .doesNotContain("/usr/");
            // The cache is used only if the jars have kept their times.
            servers.ssh(server, "JAVA_TOOL_OPTIONS=-XX:AOTMode=on ashlar --version").orThrow();

            assertThat(
                            servers.ssh(
                                            server,
                                            "rpm --erase ashlar && ! systemctl is-active ashlar && ! test -e /usr/lib/ashlar && cat /etc/ashlar/node.yaml")
                                    .orThrow()
                                    .output())
                    .contains("drainFailing");
        }
    }
}
