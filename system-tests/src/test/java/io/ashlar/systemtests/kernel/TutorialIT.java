package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.guest.Guest;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.Machine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The indented commands of docs/tutorial.md as printed, with the test guest in place of Debian's
 * image. The VM has the tutorial's disk options, and an agent in place of a login.
 */
@Tag("backup")
@Tag("needs.root")
@Tag("needs.jq")
@Tag("needs.qemu-block-extra")
@Tag("needs.qemu-utils")
final class TutorialIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int PORT_OFFSET = Integer.getInteger("ashlar.portOffset", 0) + 320;
    private static final String PROMPT = "vm# ";

    @TempDir private Path directory;
    private DevCluster cluster;
    private final List<String> printedInVm = new ArrayList<>();

    @Test
    void theFileSurvivesARollbackAndARestore() throws Exception {
        cluster =
                new DevCluster(
                        KernelLab.HOME,
                        directory.resolve("cluster"),
                        PORT_OFFSET,
                        List.of(),
                        Map.of());
        try (var _ = cluster) {
            cluster.start();
            Files.createFile(directory.resolve("variables"));
            shell("qemu-img convert -O qcow2 '" + GuestImage.get().disk() + "' debian.qcow2");
            Iterator<String> commands =
                    Files.readAllLines(KernelLab.HOME.resolve("docs/tutorial.md")).stream()
                            .filter(line -> line.startsWith("    "))
                            .map(String::strip)
                            .iterator();
            while (commands.hasNext()) {
                String command = commands.next();
                if (command.equals("boot")) {
                    bootAndRun(commands);
                } else {
                    shell(command.replace(":3260/", ":" + cluster.portal(1).getPort() + "/"));
                }
            }
        }
        assertThat(printedInVm).containsExactly("", "", "important", "important");
    }

    private void bootAndRun(Iterator<String> commands) throws Exception {
        List<String> disk = shell("printf '%s\\n' $DISK").lines().toList();
        Machine machine =
                new Machine(List.of("qemu-system-x86_64"), disk)
                        .and("-accel", GuestImage.THREAD_PER_CPU);
        try (Guest guest = new Guest(machine, KernelLab.TARGET.resolve("tutorial"))) {
            for (String line = commands.next();
                    !line.equals(PROMPT + "poweroff");
                    line = commands.next()) {
                assertThat(line).startsWith(PROMPT);
                printedInVm.add(
                        guest.run(TIMEOUT, line.substring(PROMPT.length()))
                                .orThrow()
                                .output()
                                .strip());
            }
            guest.shutDown();
        }
    }

    /** Variables last from one command to the next. */
    private String shell(String command) throws Exception {
        String script =
                "cd \"$1\"; . ./variables; PATH=$2:$PATH; set -a\n"
                        + command
                        + "\nexport -p > variables";
        return Program.run(
                        TIMEOUT,
                        Map.of("ASHLAR_NO_BUILD", "1", "ASHLAR_API", cluster.apiUrl(1)),
                        List.of(
                                "bash",
                                "-ec",
                                script,
                                "bash",
                                directory.toString(),
                                KernelLab.HOME.resolve("bin").toString()))
                .orThrow()
                .output();
    }
}
