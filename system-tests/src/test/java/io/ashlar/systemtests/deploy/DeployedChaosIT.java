package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.deploy.Servers.Server;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.packages.Packages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code bin/chaos --inventory} against a secure cluster that the playbook has installed. */
@Tag("remote")
@Tag("needs.root")
final class DeployedChaosIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Prints the timers of faults, and every effect of one. */
    private static final String TRACES =
            """
            systemctl list-units --no-legend --plain --state=active 'ashlar-chaos-*.timer'
            ip rule | grep blackhole
            systemctl is-active ashlar | grep -vx active
            grep '^State:.*stopped' /proc/$(systemctl show -P MainPID ashlar)/status
            true
            """;

    private final Servers servers = new Servers();
    private List<Server> nodes;

    @AfterEach
    void powerOff() throws Exception {
        servers.close();
    }

    @Test
    void theHarnessTestsTheClusterAndLeavesItAsItWas() throws Exception {
        InstalledCluster cluster = InstalledCluster.shared(servers);
        nodes = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
        cluster.ansible().play("install.yml", "--list-hosts").orThrow(); // writes the inventory
        int lun = ashlar("volume show load").path("anyHostLun").asInt();
        byte[] data = new byte[256 << 10];
        new Random(1).nextBytes(data);
        try (MultipathClient host = cluster.connect(SessionOptions.INITIATOR_NAME, lun)) {
            host.write(0, data);
        }

        List<String> objects = volumesAndHosts();
        aDryRunOnlyPrints();
        aRunPassesAndLeavesNoFault();
        anInterruptUndoes("pause", "stopped");
        slowDownStarts();
        anInterruptUndoes("restart", "inactive");
        assertThat(volumesAndHosts()).isEqualTo(objects);
        cluster.awaitHealthy();
        aTimerUndoesTheFaultOfAKilledHarness();

        try (MultipathClient host = cluster.connect(SessionOptions.INITIATOR_NAME, lun)) {
            assertThat(host.read(0, data.length / host.blockBytes())).isEqualTo(data);
        }
    }

    /** A node with many disks takes minutes to start. */
    private void slowDownStarts() throws Exception {
        onAll(
                """
                mkdir -p /run/systemd/system/ashlar.service.d
                printf '[Service]\\nExecStartPre=/bin/sleep 100\\n' > /run/systemd/system/ashlar.service.d/slow.conf
                systemctl daemon-reload
                """);
    }

    private void aDryRunOnlyPrints() throws Exception {
        String processes = onAll("systemctl show -P MainPID ashlar");
        assertThat(Program.run(TIMEOUT, Map.of(), chaos("--dry-run")).orThrow().output())
                .contains("--signal=KILL", "--signal=STOP", "blackhole", "skipped: bit-flip");
        assertThat(onAll("systemctl show -P MainPID ashlar")).isEqualTo(processes);
        assertThat(onAll(TRACES)).isEmpty();
    }

    private void aRunPassesAndLeavesNoFault() throws Exception {
        String kinds = "kill,pause,restart,partition-node";
        List<String> command = chaos("--minutes", "1.5", "--seed", "1", "--faults", kinds);
        Program.Result run = Program.run(TIMEOUT, Map.of(), command);
        System.out.println(run.output());
        assertThat(run.orThrow().output()).containsPattern("replicas +passed");
        assertThat(onAll(TRACES)).isEmpty();
    }

    private void anInterruptUndoes(String fault, String trace) throws Exception {
        Process harness = startUntil(fault, trace);
        try {
            harness.destroy();
            assertThat(harness.waitFor(TIMEOUT)).isTrue();
        } finally {
            Program.end(harness);
        }
        assertThat(onAll(TRACES)).isEmpty();
    }

    /** The test starts the timers' services itself, instead of waiting two minutes. */
    private void aTimerUndoesTheFaultOfAKilledHarness() throws Exception {
        do {
            Program.end(startUntil("partition-node", "blackhole"));
        } while (!onAll(TRACES).contains("blackhole")); // the fault had just ended
        onAll(
                """
                for timer in $(systemctl list-units --no-legend --plain 'ashlar-chaos-*.timer' | cut -d' ' -f1); do
                    systemctl show -P TimersMonotonic $timer | grep -q 'OnActiveUSec=2min' || exit 1
                    systemctl start --wait ${timer%.timer}.service && systemctl stop $timer || exit 1
                done
                """);
        assertThat(onAll(TRACES)).isEmpty();
        Waiting.until(
                "a healthy cluster",
                TIMEOUT,
                () -> ashlar("status").path("health").asString().equals("HEALTHY"),
                () -> ashlar("status").toString());
    }

    private Process startUntil(String fault, String trace) throws Exception {
        Path log = servers.directory().resolve("chaos-" + fault + ".log");
        List<String> command = chaos("--minutes", "10", "--faults", fault, "--workloads", "admin");
        Process harness = Program.start(Map.of(), command, log, log);
        try {
            Waiting.until(
                    "the fault " + fault,
                    TIMEOUT,
                    () -> !harness.isAlive() || onAll(TRACES).contains(trace),
                    () -> Files.readString(log));
            assertThat(harness.isAlive()).as(Files.readString(log)).isTrue();
            return harness;
        } catch (Exception | AssertionError e) {
            Program.end(harness);
            throw e;
        }
    }

    private List<String> chaos(String... options) {
        List<String> command = new ArrayList<>(List.of(Packages.HOME + "/bin/chaos"));
        command.addAll(List.of("--inventory", servers.directory() + "/inventory.json"));
        command.addAll(List.of("--store", servers.directory() + "/chaos"));
        command.addAll(List.of(options));
        return command;
    }

    private String onAll(String script) throws Exception {
        StringBuilder output = new StringBuilder();
        for (Server node : nodes) {
            output.append(servers.ssh(node, script).orThrow().output());
        }
        return output.toString();
    }

    private JsonNode ashlar(String verb) throws Exception {
        Program.Result result = servers.ssh(nodes.getFirst(), "ashlar " + verb + " -o json");
        return JsonMapper.shared().readTree(result.orThrow().output());
    }

    private List<String> volumesAndHosts() throws Exception {
        List<String> names = new ArrayList<>();
        for (String verb : List.of("volume list", "host list")) {
            ashlar(verb).forEach(item -> names.add(item.path("name").asString()));
        }
        return names;
    }
}
