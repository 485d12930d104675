package io.ashlar.systemtests.csi;

import static io.ashlar.systemtests.csi.Sidecars.MIB;
import static io.ashlar.systemtests.csi.Sidecars.claim;
import static io.ashlar.systemtests.csi.Sidecars.readWriteOnce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.csi.model.Ids;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.GuestWithFiles;
import io.ashlar.systemtests.kubernetes.ControlPlane;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;

/**
 * A node with Linux 6.12 changes to CHAP and DH-HMAC-CHAP while it writes to a volume of each
 * protocol. A real API server enforces the chart's permissions. Each step builds on the previous
 * ones.
 */
@Tag("kubernetes")
@Tag("needs.root")
@Tag("needs.micromamba")
@Isolated // the plugin runs in an emulated guest, and waits only a minute for Kubernetes
final class CsiAuthenticationIT {
    private static final String HOST = ".2026-11.io.ashlar:csi:k8s:";

    private static final String INSTALL =
            """
            kubectl create namespace ashlar-csi
            helm install ashlar-csi '%s/integrations/kubernetes/chart' -n ashlar-csi --set 'api={a},existingSecret=s'
            echo '{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "guest"}}' | kubectl create -f -
            """;

    /** Each writer stops at its first error. */
    private static final String START_WRITER =
            """
            cat > /run/writer << 'END'
            for ((i = 1; ; i++)); do
                printf '%%-4096s' $i | dd of=$1 bs=4096 iflag=fullblock oflag=direct seek=$i conv=fsync,notrunc status=none || exit
                echo $i >> $1.written
                sleep 0.5
            done
            END
            touch %1$s.written
            setsid bash /run/writer %1$s &> /dev/null &
            """;

    private static final String SESSIONS =
            """
            cat /sys/class/nvme/nvme*/{state,dhchap_secret} /sys/class/iscsi_session/*/{state,password} || true
            """;

    private static final String FOREIGN_SECRET =
            """
            echo '{"apiVersion": "v1", "kind": "Secret", "type": "csi.ashlar.io/node", "stringData": {"chap": "the-other-secret"},
                "metadata": {"name": "other", "labels": {"csi.ashlar.io/node": "%s"},
                "annotations": {"csi.ashlar.io/node": "other"}}}' |
                kubectl -n ashlar-csi-nodes create -f - %s
            """;

    private final List<Attached> disks = new ArrayList<>();
    private GuestWithFiles guest;
    private Driver driver;
    private GuestNode node;
    private ControlPlane kubernetes;
    private Sidecars csi;

    @Test
    void aNodeChangesToAuthenticationWithoutAnIoError() throws Exception {
        try (var network = new GuestWithFiles();
                var storage = new Driver("csi-authentication", network.nodes());
                var worker = new GuestNode(network, storage.directory())) {
            guest = network;
            driver = storage;
            node = worker;
            csi = driver.start();
            try (var controlPlane =
                    new ControlPlane(guest.nodes(), driver.directory().resolve("kubernetes"))) {
                kubernetes = controlPlane;
                writeWithoutAuthentication();
                upgradeTheController();
                upgradeTheNode();
                refuseImpostors();
                reconnect();
                replaceLostSecrets();
                protectTheSecrets();
                authenticateANewNodeFromItsFirstMapping();
            }
        }
    }

    private void writeWithoutAuthentication() throws Exception {
        node.boot(GuestImage.debian13());
        guest.run("multipathd; until multipathd show daemon | grep -q idle; do sleep 1; done");
        for (String protocol : List.of("nvme-tcp", "iscsi")) {
            Attached disk = attach(protocol, GuestNode.ID);
            disk.stage();
            guest.run(START_WRITER.formatted(disk.publish("pod", false)));
            disks.add(disk);
        }
        assertWritersContinue();
    }

    /** The controller must not lock out a node whose plugin is still the former one. */
    private void upgradeTheController() throws Exception {
        kubernetes.awaitReady();
        shell(INSTALL.formatted(Driver.HOME)).orThrow();
        kubernetes.writeAccount(driver.directory().resolve("controller"), "ashlar-csi-controller");
        kubernetes.writeAccount(
                driver.directory().resolve("node"),
                "ashlar-csi-node --bound-object-kind=Node --bound-object-name=guest");
        csi = driver.startController("upgraded", options("controller"));
        attach("iscsi", GuestNode.ID);
        assertThat(isAuthenticated("iqn", "guest")).isFalse();
    }

    private void upgradeTheNode() throws Exception {
        restartThePlugin("");
        await(
                "both hosts must authenticate",
                () -> isAuthenticated("iqn", "guest") && isAuthenticated("nqn", "guest"));
        assertThat(hasOnlyNewSessions()).as("%s", guest.run(SESSIONS)).isTrue();
        assertWritersContinue();
    }

    private void refuseImpostors() throws Exception {
        assertThatThrownBy(() -> driver.connect(disks.getFirst().context(), 1).close())
                .isInstanceOf(IOException.class);
        Map<String, String> iscsi = disks.getLast().context();
        Program.Result login =
                Program.run(
                        Driver.TIMEOUT,
                        "qemu-img",
                        "info",
                        "--image-opts",
                        "driver=iscsi,transport=tcp,portal=%s,target=%s,lun=%s,initiator-name=%s"
                                .formatted(
                                        driver.cluster().address(1),
                                        iscsi.get("target"),
                                        iscsi.get("lun"),
                                        iscsi.get("initiator")));
        assertThat(login.errors()).contains("Authentication failure");
    }

    /** A restarted plugin also runs a discovery, which needs CHAP. */
    private void reconnect() throws Exception {
        restartThePlugin("");
        driver.cluster().kill(1);
        assertWritersContinue();
        driver.cluster().restart(1);
        await("all sessions are up again", this::hasOnlyNewSessions);
        assertWritersContinue();
        String log = node.log();
        assertThat(log.substring(log.lastIndexOf("listens on")))
                .doesNotContain("cannot update the paths");
    }

    private void replaceLostSecrets() throws Exception {
        List<String> former = secrets();
        restartThePlugin("rm /run/kubelet/state/secrets-guest");
        await("all sessions have the new secrets", this::hasOnlyNewSessions);
        assertThat(secrets()).doesNotContainAnyElementsOf(former);
        assertWritersContinue();
        assertThat(shell("kubectl -n ashlar-csi-nodes get -o name secrets").orThrow().output())
                .hasLineCount(1);
        assertThat(
                        node.log()
                                + Files.readString(driver.directory().resolve("upgraded.log"))
                                + disks)
                .doesNotContain(former)
                .doesNotContain(secrets());
    }

    private void protectTheSecrets() throws Exception {
        String asNode = "--token=$(< node/token)";
        assertThat(shell("kubectl -n ashlar-csi-nodes get secrets " + asNode).errors())
                .contains("forbidden");
        assertThat(shell(FOREIGN_SECRET.formatted(Ids.hash("other"), asNode)).errors())
                .contains("only its own secrets");
    }

    private void authenticateANewNodeFromItsFirstMapping() throws Exception {
        shell(FOREIGN_SECRET.formatted(Ids.hash("other"), "")).orThrow();
        attach("iscsi", "node:other");
        assertThat(isAuthenticated("iqn", "other")).isTrue();
    }

    private void restartThePlugin(String script) throws Exception {
        node.killAfter(script);
        node.start(options("node"));
    }

    private String[] options(String account) {
        return new String[] {
            "--secrets-namespace=ashlar-csi-nodes",
            "--kubernetes-api=" + kubernetes.address(),
            "--service-account-dir=" + driver.directory().resolve(account)
        };
    }

    private Attached attach(String protocol, String nodeId) {
        var volume =
                csi.create(
                        claim("pvc-" + UUID.randomUUID(), 64 * MIB)
                                .putParameters("protocol", protocol));
        var capability = readWriteOnce("block");
        return new Attached(node, volume, capability, csi.publish(volume, nodeId, capability));
    }

    private boolean isAuthenticated(String kind, String name)
            throws IOException, InterruptedException {
        JsonNode host = driver.admin().get("/hosts/" + kind + HOST + name);
        return host.path(kind.equals("iqn") ? "chap" : "dhchap").asString("").equals("ONE_WAY");
    }

    private List<String> secrets() throws IOException, InterruptedException {
        return guest.run("cat /run/kubelet/state/secrets-guest").lines().toList();
    }

    /**
     * Whether each protocol has three sessions that are up and have the node's secret, and no
     * others.
     */
    private boolean hasOnlyNewSessions() throws IOException, InterruptedException {
        List<String> secrets = secrets();
        List<String> expected =
                Stream.of("live", secrets.getLast(), "LOGGED_IN", secrets.getFirst())
                        .flatMap(line -> Collections.nCopies(DevCluster.NODES, line).stream())
                        .toList();
        return guest.run(SESSIONS).lines().toList().equals(expected);
    }

    private void assertWritersContinue() throws Exception {
        for (Attached disk : disks) {
            int wanted = written(disk) + 2;
            await("the writer continues", () -> written(disk) >= wanted);
            String records =
                    guest.run(
                            "dd if=%s bs=%d count=1 iflag=direct status=none | tr -s ' \\0' '\\n'"
                                    .formatted(disk.path("pod"), (wanted + 1) * 4096));
            assertThat(records.lines().map(Integer::valueOf))
                    .isEqualTo(IntStream.rangeClosed(1, wanted).boxed().toList());
        }
    }

    private int written(Attached disk) throws IOException, InterruptedException {
        return Integer.parseInt(guest.run("wc -l < %s.written".formatted(disk.path("pod"))));
    }

    private void await(String what, Waiting.Condition condition) throws InterruptedException {
        Waiting.until(
                what,
                Driver.TIMEOUT.multipliedBy(2),
                () -> {
                    Thread.sleep(Duration.ofSeconds(2));
                    return condition.holds();
                },
                node::log);
    }

    private Program.Result shell(String commands) throws IOException, InterruptedException {
        return kubernetes.shell(driver.directory(), commands);
    }
}
