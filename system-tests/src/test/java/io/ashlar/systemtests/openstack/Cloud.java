package io.ashlar.systemtests.openstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.SecureCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestWithFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A secure cluster and Cinder, set up with the commands and configuration of the manual. */
final class Cloud implements AutoCloseable {
    static final String ISCSI = "ashlar-iscsi";
    static final String NVME = "ashlar-nvme";

    /** NVMe/TCP through node 3 only; every call of the driver is made twice. */
    static final String REPEATING = "repeating";

    static final String CHAP_KEY = "9f2c41d07be84a6c8d35e1f0a7b96c52";

    private static final Path HOME =
            Path.of(System.getProperty("ashlar.home")).toAbsolutePath().normalize();
    private static final Path DIRECTORY =
            Path.of(System.getProperty("ashlar.target"), "openstack").toAbsolutePath();

    private static final String MORE_BACKENDS =
            """
            [DEFAULT]
            enabled_backends = %s, repeating, admin-token, no-pool
            [repeating]
            volume_driver = repeating_driver.RepeatingDriver
            volume_backend_name = repeating
            ashlar_protocol = nvme-tcp
            ashlar_portal_networks = %s/32
            [admin-token]
            volume_driver = ashlar_cinder.driver.AshlarDriver
            ashlar_token = %s
            [no-pool]
            volume_driver = ashlar_cinder.driver.AshlarDriver
            ashlar_pool = misspelled
            """;

    private final String manual = Files.readString(HOME.resolve("docs/openstack.md"));
    private final Map<String, String> types = new HashMap<>();
    private final GuestWithFiles guest = new GuestWithFiles();
    private final SecureCluster cluster =
            new SecureCluster(HOME, DIRECTORY.resolve("cluster"), guest.nodes());
    private final NovaStub nova = new NovaStub();
    private CinderService service;
    private CinderClient cinder;
    private String token;

    Cloud() throws IOException, InterruptedException {}

    void start() throws Exception {
        cluster.close();
        Program.run(Duration.ofMinutes(1), "rm", "-rf", DIRECTORY.toString()).orThrow();
        service = new CinderService(HOME, Files.createDirectories(DIRECTORY));
        cluster.start();
        // It is visible to all hosts, so os-brick would keep its NVMe controllers connected.
        cluster.api(1, cluster.adminToken()).delete("/volumes/demo?defer=true");
        runFromManual("ashlar project create");
        token = runFromManual("ashlar token create").lines().findFirst().orElseThrow();
        String printed =
                inManual("(?s)```ini\n(.*?)```")
                        .replace("/etc/cinder/ashlar-ca.crt", cluster.caFile().toString())
                        .replace("CHAP_KEY", CHAP_KEY)
                        .replace("TOKEN", token);
        for (int node = 1; node <= 3; node++) {
            printed = printed.replace("192.0.2." + node, cluster.address(node));
        }
        assertThat(printed).doesNotContain("192.0.2.");
        String more =
                MORE_BACKENDS.formatted(
                        inManual("enabled_backends = (.*)"),
                        cluster.address(3),
                        cluster.adminToken());
        cinder = new CinderClient(service.start(printed, more, nova.configuration()));
        for (String backend : List.of(ISCSI, NVME, REPEATING)) {
            Waiting.until(
                    "the scheduler knows " + backend,
                    CinderClient.TIMEOUT,
                    () -> cinder.capabilities(backend).has("total_capacity_gb"));
            types.put(backend, cinder.type(backend, Map.of()));
        }
    }

    private String inManual(String regex) {
        Matcher matcher = Pattern.compile(regex).matcher(manual);
        assertThat(matcher.find()).as("the manual has %s", regex).isTrue();
        return matcher.group(1);
    }

    /** Runs the manual's command that starts with these words. */
    String runFromManual(String start) throws IOException, InterruptedException {
        return cluster.run(inManual("(?m)^ +(" + start + " .*)"));
    }

    SecureCluster cluster() {
        return cluster;
    }

    CinderService service() {
        return service;
    }

    NovaStub nova() {
        return nova;
    }

    CinderClient cinder() {
        return cinder;
    }

    /** The secret of the project's token. */
    String token() {
        return token;
    }

    /** The id of a volume type without QoS. */
    String type(String backend) {
        return types.get(backend);
    }

    ComputeHost bootComputeHost() throws IOException, InterruptedException {
        return new ComputeHost(guest, service, DIRECTORY.resolve("guest"));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (NovaStub fourth = nova;
                GuestWithFiles third = guest;
                SecureCluster second = cluster;
                CinderService first = service) {
            // closes all four
        }
    }
}
