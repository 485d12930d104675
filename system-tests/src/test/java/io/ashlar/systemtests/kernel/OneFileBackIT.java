package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.guest.Initiators;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.WithLab;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** "Get one file back" of docs/clones.md as printed, on the host that has the original mounted. */
@ExtendWith(WithLab.class)
@Tag("kernel")
@Tag("needs.root")
final class OneFileBackIT {
    private static final String HOST = "iqn.2001-04.org.example:restore";
    private static final String SESSION = "restore";

    /** The file is durable, but its directory entry is only in the journal. */
    private static final String WRITE =
            """
            mkfs.ext4 -q -F $DISK
            mkdir -p /srv
            mount -t ext4 -o commit=600 $DISK /srv
            echo important > /srv/report.txt
            sync /srv/report.txt
            """;

    private KernelLab lab;
    private Initiators initiators;

    @Test
    void aFileThatIsOnlyInTheJournalComesBack(KernelLab shared) throws Exception {
        lab = shared;
        initiators = new Initiators(lab);
        ashlar("host create $HOST");
        ashlar("volume create docs --size 64MiB");
        ashlar("volume map docs $HOST");
        initiators.login(SESSION, HOST, 1);
        try {
            onHost("docs", WRITE);
            ashlar("snapshot create docs monday");
            onHost("docs", "rm /srv/report.txt");
            for (String command : commands()) {
                if (command.startsWith("ashlar ")) {
                    ashlar(command.substring("ashlar ".length()));
                } else {
                    onHost("docs-monday", command);
                }
            }
            assertThat(onHost("docs", "cat /srv/report.txt")).isEqualTo("important\n");
            assertThat(lab.guest().kernelLog()).contains("recovery complete");
        } finally {
            lab.guest().run(Duration.ofMinutes(1), "umount /srv");
            initiators.logout();
        }
        ashlar("snapshot delete docs@monday --yes");
        ashlar("volume delete docs --now --yes");
    }

    private static List<String> commands() throws Exception {
        return Files.readAllLines(KernelLab.HOME.resolve("docs/clones.md")).stream()
                .dropWhile(line -> !line.equals("## Get one file back"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("       "))
                .map(line -> line.strip().replaceFirst("\\s+# .*", ""))
                .toList();
    }

    private void ashlar(String command) throws Exception {
        String confirmed = command.startsWith("volume delete docs-") ? command + " --yes" : command;
        lab.cluster().ashlar(1, confirmed.replace("$HOST", HOST).split(" ")).orThrow();
    }

    /** Runs a script with the volume's device, if the host has one, as {@code DISK}. */
    private String onHost(String volume, String script) throws Exception {
        String wwn = lab.cluster().api(1).get("/v1/volumes/" + volume).path("wwn").asString();
        String start =
                """
                udevadm settle
                for file in $(grep -l naa.%s /sys/block/sd*/device/wwid); do
                    file=${file#/sys/block/}
                    DISK=/dev/${file%%%%/*}
                done
                set -e
                """
                        .formatted(wwn);
        return lab.guest().run(Duration.ofMinutes(2), start + script).orThrow().output();
    }
}
