package io.ashlar.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.SecureCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestWithFiles;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A secure Ashlar cluster, and a Kubernetes cluster of one node in which the output of {@code
 * bin/package} is installed as the manual describes. The logs stay in {@code
 * target/kubernetes/run}.
 */
final class Installation implements AutoCloseable {
    private static final Path DIRECTORY = ControlPlane.TARGET.resolve("run");
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /** The kubelet's longest pause after a failed mount. A registration does not end it. */
    private static final Duration MOUNT_BACKOFF_MAX = Duration.ofSeconds(122);

    /** Each poll starts kubectl, which takes CPU time from the guest. */
    private static final Duration POLL_PAUSE = Duration.ofSeconds(2);

    private final long beganNanos = System.nanoTime();
    private final GuestWithFiles guest = new GuestWithFiles();
    private final SecureCluster storage =
            new SecureCluster(ControlPlane.HOME, DIRECTORY.resolve("cluster"), guest.nodes());
    private ControlPlane controlPlane;
    private ControllerContainer controller;
    private WorkerNode node;
    private Sidecars sidecars;

    Installation() throws IOException, InterruptedException {}

    void start() throws IOException, InterruptedException {
        storage.close();
        Program.run(TIMEOUT, "rm", "-rf", DIRECTORY.toString()).orThrow();
        Path image = buildImage();
        controlPlane = new ControlPlane(guest.nodes(), DIRECTORY.resolve("control-plane"));
        storage.start();
        storage.run("ashlar volume delete demo --now --yes");
        controlPlane.awaitReady();
        controlPlane.addSnapshotClassCrd();
        install(image.resolveSibling(""));
        controller = new ControllerContainer(controlPlane);
        sidecars =
                new Sidecars(
                        kubectl().asController(),
                        controller.start(
                                image, guest.nodes(), DIRECTORY.resolve("controller.log")));
        node = new WorkerNode(guest, controlPlane.kubeconfig(), image, DIRECTORY.resolve("guest"));
        await("the node plugin is registered", this::isPluginRegistered);
    }

    private static Path buildImage() throws IOException, InterruptedException {
        List<String> command =
                List.of(
                        ControlPlane.HOME.resolve("bin/package").toString(),
                        DIRECTORY.resolve("package").toString());
        Map<String, String> environment =
                Map.of("ASHLAR_NO_BUILD", "1", "ASHLAR_TRAINING_SECONDS", "0");
        Program.Result result = Program.run(BUILD_TIMEOUT, environment, command).orThrow();
        return result.output()
                .lines()
                .filter(file -> file.endsWith(".oci.tar"))
                .map(Path::of)
                .findFirst()
                .orElseThrow(() -> new AssertionError(result));
    }

    private void install(Path packages) throws IOException, InterruptedException {
        storage.run(Manual.find("(ashlar project create .*)").getFirst());
        String create = Manual.find("(ashlar token create .*) [|] head -n 1 > token").getFirst();
        String token = storage.run(create).lines().findFirst().orElseThrow();
        Files.writeString(packages.resolve("token"), token + "\n");
        Files.copy(storage.caFile(), packages.resolve("ca.crt"));
        String commands = Manual.helmInstallation();
        for (int id = 1; id <= DevCluster.NODES; id++) {
            commands = commands.replace("192.0.2." + id, storage.address(id));
        }
        assertThat(commands).doesNotContain("192.0.2.");
        // Without kube-proxy, the service address leads nowhere.
        controlPlane
                .shell(packages, commands + " --set kubernetesApi=" + controlPlane.address())
                .orThrow();
    }

    boolean isPluginRegistered() throws IOException, InterruptedException {
        return kubectl()
                .get("csinodes")
                .at("/items/0/spec/drivers/0/name")
                .asString("")
                .equals("csi.ashlar.io");
    }

    Kubectl kubectl() {
        return controlPlane.kubectl();
    }

    SecureCluster storage() {
        return storage;
    }

    WorkerNode node() {
        return node;
    }

    Sidecars sidecars() {
        return sidecars;
    }

    /** Waits, and meanwhile attaches and detaches volumes. */
    void await(String what, Waiting.Condition condition) throws InterruptedException {
        await(what, TIMEOUT, condition);
    }

    /** The pod needs the plugin's start, the kubelet's next retry, and then its own start. */
    void awaitRestartAfterBoot(Workload workload) throws InterruptedException {
        await(
                "pod " + workload.name() + " runs again",
                TIMEOUT.plus(MOUNT_BACKOFF_MAX).plus(TIMEOUT),
                workload::hasRestarted);
    }

    private void await(String what, Duration timeout, Waiting.Condition condition)
            throws InterruptedException {
        Waiting.until(
                what,
                timeout,
                () -> {
                    try {
                        sidecars.syncAttachments();
                    } catch (StatusRuntimeException e) {
                        throw new AssertionError("the controller service failed", e);
                    }
                    if (condition.holds()) {
                        return true;
                    }
                    Thread.sleep(POLL_PAUSE);
                    return false;
                },
                () -> warnings() + "\n" + node.logs(20));
        System.out.printf("%4.0f s %s%n", (System.nanoTime() - beganNanos) / 1e9, what);
    }

    private String warnings() throws IOException, InterruptedException {
        return kubectl().run("events --all-namespaces --types=Warning");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (guest;
                storage;
                ControlPlane closedSecond = controlPlane;
                ControllerContainer closedFirst = controller) {
            if (node != null) {
                Files.writeString(DIRECTORY.resolve("warnings.log"), warnings());
                node.keepLogs("worker.log");
            }
        }
    }
}
