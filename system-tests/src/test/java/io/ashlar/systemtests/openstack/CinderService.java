package io.ashlar.systemtests.openstack;

import io.ashlar.api.ApiClient;
import io.ashlar.api.TlsContexts;
import io.ashlar.systemtests.cluster.JsonApi;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Debian 13's Cinder with the packaged driver, on loopback. It uses SQLite, and has no Keystone,
 * Nova or Glance. {@code -Dashlar.cinder=DIRECTORY} names where it is unpacked, and {@code
 * -Dashlar.cinder.hostRelease=true} selects the Cinder of this machine's Debian release.
 */
final class CinderService implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String PROJECT = "0123456789abcdef0123456789abcdef";

    /** Without Keystone's token check, Cinder takes the caller's identity from these headers. */
    private static final Map<String, String> HEADERS =
            Map.of(
                    "OpenStack-API-Version", "volume 3.69",
                    "X-User-Id", "nova",
                    "X-Project-Id", PROJECT,
                    "X-Roles", "admin",
                    "X-Service-Roles", "service");

    private static final String PIPELINE =
            """
            [pipeline:api]
            pipeline = faultwrap context v3
            [composite:osapi_volume]
            use = call:cinder.api:root_app_factory
            /v3: api
            [filter:faultwrap]
            paste.filter_factory = cinder.api.middleware.fault:FaultWrapper.factory
            [filter:context]
            paste.filter_factory = cinder.api.middleware.auth:CinderKeystoneContext.factory
            [app:v3]
            paste.app_factory = cinder.api.v3.router:APIRouter.factory
            """;

    private static final String CONFIGURATION =
            """
            [DEFAULT]
            host = controller
            my_ip = 127.0.0.1
            osapi_volume_listen = 127.0.0.1
            osapi_volume_listen_port = %2$d
            transport_url = fake:/
            state_path = %1$s
            api_paste_config = %1$s/paste.ini
            debug = true
            quota_volumes = -1
            quota_snapshots = -1
            scheduler_max_attempts = 1
            reinit_driver_count = 1
            # Of the services in one process, only the last sends heartbeats.
            service_down_time = 86400
            backend_stats_polling_interval = 3
            periodic_interval = 3
            periodic_fuzzy_delay = 0
            scheduler_driver_init_wait_time = 1
            [database]
            connection = sqlite:///%1$s/cinder.sqlite
            sqlite_synchronous = false
            [oslo_concurrency]
            lock_path = %1$s
            """;

    private final Path tests;
    private final Path directory;
    private final Path debian13;
    private final Path python;
    private final List<String> configurationOptions = new ArrayList<>();
    private Process process;

    /** Unpacks Cinder unless that was done, and builds and unpacks the driver's package. */
    CinderService(Path home, Path directory) throws IOException, InterruptedException {
        this.tests = home.resolve("integrations/cinder/tests");
        this.directory = directory;
        Path kept = directory.resolveSibling("cinder");
        kept = Path.of(System.getProperty("ashlar.cinder", kept.toString())).toAbsolutePath();
        String build = home.resolve("system-tests/src/test/cinder/build").toString();
        debian13 = kept.resolve("debian13");
        run(build, debian13.toString(), "13");
        if (Boolean.getBoolean("ashlar.cinder.hostRelease")) {
            run(build, kept.toString());
            python = kept.resolve("python3");
        } else {
            python = debian13.resolve("python3");
        }
        String deb = run(tests.resolveSibling("package").toString(), directory.toString(), "1");
        run("dpkg-deb", "-x", deb, directory.resolve("driver").toString());
    }

    private static String run(String... command) throws IOException, InterruptedException {
        return Program.run(TIMEOUT, command).orThrow().output().strip();
    }

    /**
     * Debian 13's Python and os-brick. Debian 12's os-brick does not recognize the NVMe/TCP
     * controllers of Linux 6.1, whose addresses include {@code src_addr}.
     */
    Path debian13() {
        return debian13;
    }

    /** The directory of the test's Python programs. */
    Path tests() {
        return tests;
    }

    private Map<String, String> environment() {
        return Map.of("PYTHONPATH", directory + "/driver/usr/lib/python3/dist-packages");
    }

    Program.Result runUnitTests() throws IOException, InterruptedException {
        return Program.run(
                TIMEOUT,
                environment(),
                List.of(python.toString(), "-m", "unittest", "discover", tests.toString()));
    }

    /**
     * Starts the services, and returns their API.
     *
     * @param configurations the contents of configuration files; later ones take precedence
     */
    JsonApi start(String... configurations) throws IOException, InterruptedException {
        int port = freePort();
        Files.writeString(directory.resolve("paste.ini"), PIPELINE);
        List<String> files = new ArrayList<>(List.of(CONFIGURATION.formatted(directory, port)));
        files.addAll(List.of(configurations));
        List<String> command =
                new ArrayList<>(List.of(python.toString(), tests + "/run_cinder.py"));
        for (int i = 0; i < files.size(); i++) {
            Path file = Files.writeString(directory.resolve("cinder" + i + ".conf"), files.get(i));
            configurationOptions.add("--config-file=" + file);
        }
        command.addAll(configurationOptions);
        process = Program.start(environment(), command, directory.resolve("cinder.out"), logFile());
        var http = new ApiClient(TlsContexts.none(), Duration.ofSeconds(30));
        var api = new JsonApi(http, "http://127.0.0.1:%d/v3/%s".formatted(port, PROJECT), HEADERS);
        Waiting.until(
                "Cinder's API answers",
                TIMEOUT,
                () -> {
                    if (!process.isAlive()) {
                        throw new AssertionError("Cinder has ended; see " + logFile());
                    }
                    return api.get("/volumes").has("volumes");
                });
        return api;
    }

    /** Has the driver upload a volume on a host with this IQN, and returns what it has read. */
    String uploadToImage(String backend, String volume, String iqn)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                python.toString(),
                                tests + "/upload_to_image.py",
                                backend,
                                volume,
                                iqn));
        command.addAll(configurationOptions);
        return Program.run(TIMEOUT, environment(), command).orThrow().output();
    }

    /** Changes Cinder's database directly. */
    void sql(String statement) throws IOException, InterruptedException {
        run("sqlite3", "-cmd", ".timeout 60000", directory + "/cinder.sqlite", statement);
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private Path logFile() {
        return directory.resolve("cinder.log");
    }

    /** Everything that the services have logged, including debug messages. */
    String log() throws IOException {
        return Files.readString(logFile()) + Files.readString(directory.resolve("cinder.out"));
    }

    @Override
    public void close() throws InterruptedException {
        if (process != null) {
            Program.end(process);
        }
    }
}
