package io.ashlar.systemtests.csi;

import io.ashlar.csi.v1.Volume;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.JsonApi;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.SecureCluster;
import io.ashlar.systemtests.nvme.NvmeController;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A secure cluster with a project, and the driver's controller service as a process. */
final class Driver implements AutoCloseable {
    static final Path HOME =
            Path.of(System.getProperty("ashlar.home")).toAbsolutePath().normalize();
    static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));
    static final Path JARS = HOME.resolve("integrations/csi/target/dist/lib");
    static final String MAIN = "io.ashlar.csi.Main";
    static final String PROJECT = "k8s";
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path directory;
    private final SecureCluster cluster;
    private final List<AutoCloseable> started = new ArrayList<>();
    private JsonApi admin;

    Driver(String name, DevCluster.Site site) {
        directory = Path.of(System.getProperty("ashlar.target"), name).toAbsolutePath();
        cluster = new SecureCluster(HOME, directory.resolve("cluster"), site);
    }

    /**
     * A command line for a JVM that starts quickly. An AOT cache holds no machine code, since a
     * guest has another CPU.
     */
    static List<String> java(String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                JAVA_HOME + "/bin/java",
                                "-Xmx128m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:-UsePerfData",
                                "-XX:+UnlockDiagnosticVMOptions",
                                "-XX:-AOTAdapterCaching",
                                "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(List.of(arguments));
        return command;
    }

    Sidecars start() throws Exception {
        cluster.close();
        Program.run(TIMEOUT, "rm", "-rf", directory.toString()).orThrow();
        Files.createDirectories(directory);
        cluster.start();
        admin = cluster.api(DevCluster.NODES, cluster.adminToken());
        admin.post("/projects", Map.of("name", PROJECT, "quotas", Map.of("bytes", 1L << 40)));
        Files.writeString(directory.resolve("token"), createToken("operator") + "\n");
        Files.copy(cluster.caFile(), directory.resolve("ca.crt"));
        return startController("controller");
    }

    String createToken(String role) throws IOException, InterruptedException {
        return admin.post("/tokens", Map.of("name", role, "role", role, "project", PROJECT))
                .path("secret")
                .asString();
    }

    Sidecars startController(String name, String... options) throws IOException {
        var controller =
                new ControllerProcess(
                        directory,
                        name,
                        Stream.of(1, 2, 3).map(cluster::address).toList(),
                        options);
        started.add(controller);
        return controller.sidecars();
    }

    Path directory() {
        return directory;
    }

    SecureCluster cluster() {
        return cluster;
    }

    JsonApi admin() {
        return admin;
    }

    JsonNode show(Volume volume) throws IOException, InterruptedException {
        return admin.get("/volumes/id:" + volume.getVolumeId());
    }

    /** A read through the node's API first makes sure that it knows of the mapping. */
    NvmeController connect(Map<String, String> context, int node) throws Exception {
        cluster.api(node, cluster.adminToken()).get("/mappings");
        return new NvmeController(
                new InetSocketAddress(cluster.address(node), 4420),
                context.get("target"),
                context.get("initiator"));
    }

    @Override
    public void close() throws Exception {
        try (cluster) {
            for (AutoCloseable each : started) {
                each.close();
            }
        }
    }
}
