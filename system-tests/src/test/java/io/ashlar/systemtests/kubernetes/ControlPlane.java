package io.ashlar.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** etcd and Kubernetes' API server, controller manager and scheduler, in a network namespace. */
public final class ControlPlane implements AutoCloseable {
    static final Path HOME =
            Path.of(System.getProperty("ashlar.home")).toAbsolutePath().normalize();
    static final Path SOURCES = HOME.resolve("system-tests/src/test/kubernetes");
    static final Path TARGET =
            Path.of(System.getProperty("ashlar.target"), "kubernetes").toAbsolutePath();
    static final Path PROGRAMS = TARGET.resolve("programs/bin");

    private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private final Path directory;
    private final Process process;
    private final String address;

    /** Starts it on the site's first address; {@link #awaitReady} waits for it. */
    public ControlPlane(DevCluster.Site site, Path directory)
            throws IOException, InterruptedException {
        address = site.address(1) + ":6443";
        this.directory = Files.createDirectories(directory);
        Program.run(INSTALL_TIMEOUT, SOURCES.resolve("build").toString(), TARGET.toString())
                .orThrow();
        List<String> command = new ArrayList<>(site.prefix());
        command.add(SOURCES.resolve("control-plane").toString());
        command.addAll(List.of(PROGRAMS.toString(), directory.toString(), site.address(1)));
        process =
                Program.start(
                        Map.of(), command, directory.resolve("out"), directory.resolve("errors"));
    }

    /** The API server's. */
    public String address() {
        return address;
    }

    /**
     * Writes the files that the kubelet gives to a pod of the driver.
     *
     * @param account the service account's name, and further options for its token
     */
    public void writeAccount(Path to, String account) throws IOException, InterruptedException {
        Files.createDirectories(to);
        Files.copy(directory.resolve("server.crt"), to.resolve("ca.crt"));
        Files.writeString(
                to.resolve("token"), kubectl().run("-n ashlar-csi create token " + account));
    }

    Path kubeconfig() {
        return directory.resolve("kubeconfig");
    }

    Kubectl kubectl() {
        return new Kubectl(
                List.of(
                        PROGRAMS.resolve("kubectl").toString(),
                        "--kubeconfig=" + kubeconfig(),
                        "--cache-dir=" + directory.resolve("cache")));
    }

    public void awaitReady() throws InterruptedException {
        Waiting.until(
                "the controller manager creates the default service account",
                START_TIMEOUT,
                () -> {
                    assertThat(process.isAlive())
                            .as(
                                    "the control plane runs: %s",
                                    Files.readString(directory.resolve("errors")))
                            .isTrue();
                    return Files.exists(directory.resolve("scheduler.log"))
                            && kubectl().attempt("get serviceaccount default").exitCode() == 0;
                });
    }

    /**
     * @param name of a file in {@link #SOURCES}
     * @param resources that it defines, separated by commas
     */
    void addCrds(String name, String resources) throws IOException, InterruptedException {
        kubectl().run("create -f", SOURCES.resolve(name).toString());
        Waiting.until(
                "the CRDs are served",
                START_TIMEOUT,
                () -> kubectl().attempt("get " + resources).exitCode() == 0);
    }

    void addSnapshotClassCrd() throws IOException, InterruptedException {
        addCrds("snapshot-class-crd.yaml", "volumesnapshotclasses");
    }

    /** Runs shell commands as an administrator would, with helm and kubectl for this cluster. */
    public Program.Result shell(Path workingDirectory, String commands)
            throws IOException, InterruptedException {
        Map<String, String> environment =
                Map.of(
                        "PATH",
                        searchPath(),
                        "KUBECONFIG",
                        kubeconfig().toString(),
                        "HOME",
                        directory.toString(),
                        "NO_PROXY",
                        "*");
        return Program.run(
                START_TIMEOUT,
                environment,
                List.of("bash", "-ec", "cd \"$0\"\n" + commands, workingDirectory.toString()));
    }

    static String searchPath() {
        return PROGRAMS + ":" + System.getenv("PATH");
    }

    @Override
    public void close() throws InterruptedException {
        Program.end(process);
    }
}
