package io.ashlar.systemtests.guest;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Forks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * One cluster, at first without volumes, and one guest in a network of their own. Needs root, for a
 * network namespace.
 */
public final class KernelLab implements AutoCloseable {
    public static final Path HOME =
            Path.of(System.getProperty("ashlar.home")).toAbsolutePath().normalize();
    public static final Path TARGET = Path.of(System.getProperty("ashlar.target")).toAbsolutePath();

    /** The guest's own name; open-iscsi can take others for single sessions. */
    public static final String INITIATOR = "iqn.2001-04.org.example:guest";

    private final long began = System.nanoTime();
    private final Fabric fabric;
    private final DevCluster cluster;
    private final Guest guest;

    public KernelLab(GuestImage image) throws IOException, InterruptedException {
        fabric = new Fabric();
        cluster =
                new DevCluster(
                        HOME,
                        Forks.path("kernel-cluster"),
                        fabric.nodes(),
                        0,
                        List.of("--heap", "512m"),
                        Map.of());
        try {
            cluster.destroy();
            cluster.start();
            cluster.ashlar(1, "volume", "delete", "demo", "--now", "--yes").orThrow();
            say("the cluster is healthy");
            guest =
                    new Guest(
                            Machine.withInitiator(image, fabric, INITIATOR),
                            Forks.path("guest-run"));
        } catch (IOException | InterruptedException | AssertionError e) {
            try (Fabric closedLast = fabric) {
                cluster.destroy();
            }
            throw e;
        }
    }

    public DevCluster cluster() {
        return cluster;
    }

    public Fabric fabric() {
        return fabric;
    }

    public Guest guest() {
        return guest;
    }

    /** IP address of a node's portal. */
    public String address(int node) {
        return cluster.portal(node).getAddress().getHostAddress();
    }

    /** Address and port of a node's portal. */
    public String portal(int node) {
        return address(node) + ":" + cluster.portal(node).getPort();
    }

    /** A file with a secret, for {@code ashlar host chap}. */
    public String secretFile(String name, String secret) throws IOException {
        Path file = Forks.path("secret-" + name);
        Files.writeString(file, secret);
        return file.toString();
    }

    /** Whether hosts may move volumes. */
    public void explicitAlua(boolean isExplicit) throws IOException, InterruptedException {
        cluster.api(1).change("PATCH", "/v1/settings", "{\"explicitAlua\": " + isExplicit + "}");
    }

    /** A line of the report, with the time. */
    public void say(String what) {
        System.out.printf("%6.1f s %s%n", (System.nanoTime() - began) / 1e9, what);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (Fabric closedLast = fabric;
                Guest closedFirst = guest) {
            cluster.keepLogs(Forks.path("kernel-logs"));
            cluster.destroy();
        }
    }
}
