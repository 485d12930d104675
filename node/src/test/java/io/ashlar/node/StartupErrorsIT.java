package io.ashlar.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real processes in surroundings that are wrong: one clear line each, and nothing damaged. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("faults")
class StartupErrorsIT {
    private static final UUID CLUSTER = UUID.fromString("6ba7b810-9dad-41d1-80b4-00c04fd430c8");
    private static final UUID OTHER = UUID.fromString("6ba7b811-9dad-41d1-80b4-00c04fd430c8");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir Path home;

    private final List<Process> running = new ArrayList<>();
    private int[] ports;

    @BeforeEach
    void prepare() throws IOException {
        Files.createDirectory(home.resolve("metadata"));
        Files.createDirectory(home.resolve("data"));
        ports = freePorts(5);
    }

    @AfterEach
    void endProcesses() throws InterruptedException {
        for (Process process : running) {
            process.destroyForcibly().waitFor();
        }
    }

    private static int[] freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        int[] ports = new int[count];
        for (int i = 0; i < count; i++) {
            ServerSocket socket = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
            sockets.add(socket);
            ports[i] = socket.getLocalPort();
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return ports;
    }

    private String configuration(UUID cluster) {
        return """
        cluster: %s
        node: 1
        addresses:
          iscsi: '127.0.0.1:%d'
          data: '127.0.0.1:%d'
          liveness: '127.0.0.1:%d'
          raft: '127.0.0.1:%d'
          api: '127.0.0.1:%d'
        voters: [{node: 1, raft: '127.0.0.1:%d'}]
        bootstrap: true
        metadataDirectory: metadata
        dataDirectories: [data]
        pool: {placementGroups: 4, replicas: 1, inSyncMin: 1}
        log: {file: node.log}
        limits: {deviceReserveBytes: 64MiB, memtableBytes: 8MiB, blockCacheBytes: 8MiB}
        """
                .formatted(cluster, ports[0], ports[1], ports[2], ports[3], ports[4], ports[3]);
    }

    private Process start(String configuration, String... wrapper) throws IOException {
        Files.writeString(home.resolve("node.yaml"), configuration);
        List<String> line = new ArrayList<>(List.of(wrapper));
        line.addAll(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.ashlar.node.Main",
                        "--config",
                        home.resolve("node.yaml").toString()));
        ProcessBuilder builder = new ProcessBuilder(line);
        builder.redirectOutput(home.resolve("stdout").toFile());
        builder.redirectError(home.resolve("stderr").toFile());
        Process process = builder.start();
        running.add(process);
        return process;
    }

    /** Expects that the process ends by itself, with one line. */
    private String refusal(Process process, int exitCode) throws Exception {
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        List<String> lines = Files.readAllLines(home.resolve("stderr"));
        assertThat(lines).hasSize(1);
        assertThat(lines.getFirst()).startsWith("ashlar-node: ").contains(";");
        assertThat(process.exitValue()).isEqualTo(exitCode);
        return lines.getFirst();
    }

    /** A wrapper for {@link #start}; the script gets the directory as $0. */
    private String[] inMountNamespace(String script, String directory) {
        String path = home.resolve(directory).toString();
        return new String[] {"unshare", "--map-root-user", "--mount", "sh", "-c", script, path};
    }

    private void awaitHealthy() {
        awaitStatus("\"health\":\"HEALTHY\"");
    }

    private void awaitStatus(String text) {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request =
                    HttpRequest.newBuilder(
                                    URI.create("http://127.0.0.1:" + ports[4] + "/v1/status"))
                            .timeout(Duration.ofSeconds(5))
                            .build();
            Awaitility.await()
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() ->
                            client.send(request, HttpResponse.BodyHandlers.ofString())
                                    .body()
                                    .contains(text));
        }
    }

    private void stop(Process process) throws InterruptedException {
        process.destroy();
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isEqualTo(128 + 15);
    }

    private List<Path> filesIn(String directory) throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve(directory))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    /** Protects operators from a wrong configuration. */
    @Test
    void aWrongConfigurationIsToldInOneLine() throws Exception {
        String wrong = configuration(CLUSTER).replace("dataDirectories", "dataDirectory");
        String line = refusal(start(wrong), 2);
        assertThat(line).contains("node.yaml: dataDirectories: missing; add");
        assertThat(filesIn("metadata")).isEmpty();
    }

    /** Protects operators from a port in use; the disks are left as they were. */
    @Test
    void aPortInUseIsToldInOneLine() throws Exception {
        try (ServerSocket taken =
                new ServerSocket(ports[0], 1, InetAddress.ofLiteral("127.0.0.1"))) {
            String line = refusal(start(configuration(CLUSTER)), 1);
            assertThat(line)
                    .contains("addresses.iscsi: cannot listen on 127.0.0.1:" + taken.getLocalPort())
                    .contains("in use");
        }
        assertThat(filesIn("metadata")).isEmpty();
        assertThat(filesIn("data")).isEmpty();
    }

    /**
     * Protects the data of a cluster from a node of another one, from a second process, and from a
     * disk that is not mounted; afterwards it still starts as what it was.
     */
    @Test
    void directoriesOfAnotherClusterAreRefusedAndKept() throws Exception {
        Process first = start(configuration(CLUSTER));
        awaitHealthy();
        int[] its = ports;
        ports = freePorts(5);
        assertThat(refusal(start(configuration(CLUSTER)), 1))
                .contains("is in use by another process");
        ports = its;
        stop(first);

        assertThat(refusal(start(configuration(OTHER)), 1))
                .contains("metadata belongs to cluster " + CLUSTER)
                .contains("correct 'cluster'");

        Files.createDirectory(home.resolve("metadata2"));
        String otherWithData =
                configuration(OTHER).replace("Directory: metadata", "Directory: metadata2");
        assertThat(refusal(start(otherWithData), 1))
                .contains("belongs to cluster " + CLUSTER + ", not to this one, " + OTHER);

        Files.move(home.resolve("data"), home.resolve("unmounted"));
        Files.createDirectory(home.resolve("data"));
        Process withoutDisk = start(configuration(CLUSTER));
        awaitStatus("data is empty; mount its disk");
        stop(withoutDisk);
        assertThat(home.resolve("data")).isEmptyDirectory();
        Files.delete(home.resolve("data"));
        Process withoutDirectory = start(configuration(CLUSTER));
        awaitStatus("data is not a directory");
        stop(withoutDirectory);
        Files.move(home.resolve("unmounted"), home.resolve("data"));

        String remount = "mount --bind -o ro \"$0\" \"$0\" && exec \"$@\"";
        Process readOnly = start(configuration(CLUSTER), inMountNamespace(remount, "data"));
        awaitStatus("data is on a read-only file system");
        stop(readOnly);

        Process again = start(configuration(CLUSTER));
        awaitHealthy();
        stop(again);
    }

    /** Protects operators from libraries that read a path as a pattern or as a list. */
    @Test
    void directoriesMayHaveAnyName() throws Exception {
        String odd = "100% (a), ${b} #c";
        Files.createDirectories(home.resolve(odd + "/metadata"));
        Files.createDirectories(home.resolve(odd + "/data"));
        String configuration =
                configuration(CLUSTER)
                        .replace("Directory: metadata", "Directory: '" + odd + "/metadata'")
                        .replace("[data]", "['" + odd + "/data']")
                        .replace("log: {file: node.log}", "");
        for (int start = 0; start < 2; start++) {
            Process node = start(configuration);
            awaitHealthy();
            stop(node);
        }
        assertThat(home.resolve(odd + "/metadata/node.log")).isNotEmptyFile();
        assertThat(home.toFile().list())
                .noneMatch(name -> name.startsWith("100") && !name.equals(odd));
    }

    /** Protects operators from a disk that is full, for the control plane's log or for data. */
    @Test
    void aFullDiskIsToldInOneLine() throws Exception {
        for (String directory : new String[] {"metadata", "data"}) {
            String mount = "mount -t tmpfs -o size=1m tmpfs \"$0\" && exec \"$@\"";
            Process process = start(configuration(CLUSTER), inMountNamespace(mount, directory));
            assertThat(refusal(process, 1)).contains(directory).contains("is full: 1 MiB free");
        }
    }

    /** A parent that was created under umask 027 is named, instead of "is not a directory". */
    @Test
    void aParentThatMayNotBeEnteredIsNamed() throws Exception {
        Path parent = Files.createDirectories(home.resolve("disks/data")).getParent();
        Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rw-------"));
        try {
            // Root has no capabilities in a user namespace without a mapping.
            String configuration = configuration(CLUSTER).replace("[data]", "[disks/data]");
            assertThat(refusal(start(configuration, "unshare", "--user"), 2))
                    .contains("this user may not enter " + parent + ";");
        } finally {
            Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwx------"));
        }
    }

    /** Protects operators from a node that would run out of file descriptors. */
    @Test
    void aLowLimitOnOpenFilesIsToldInOneLine() throws Exception {
        String line = refusal(start(configuration(CLUSTER), "prlimit", "--nofile=400"), 1);
        assertThat(line).contains("the limit on open files is 400").contains("ulimit -n");
        assertThat(filesIn("data")).isEmpty();
    }

    /** Protects the store and Raft: clients cannot take the file descriptors that they need. */
    @Test
    void clientsLeaveFileDescriptorsForTheNode() throws Exception {
        int limit = 1024;
        Process node = start(configuration(CLUSTER), "prlimit", "--nofile=" + limit);
        awaitHealthy();
        Awaitility.await().atMost(PATIENCE).until(this::isLoginTaken);
        List<Socket> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 256; i++) {
                connect(ports[4], 1, clients);
            }
            int sessions = 0;
            for (int i = 0; i < limit; i++) {
                sessions += logsIn(connect(ports[0], 1 + i % 2, clients), i) ? 1 : 0;
                assertThat(openFiles(node)).isLessThan(limit - 200);
            }
            assertThat(sessions).isGreaterThan(128);
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
        awaitHealthy();
        Awaitility.await().atMost(PATIENCE).until(this::isLoginTaken);
        assertThat(home.resolve("node.log")).content().contains("the limit on open files is 1024");
        stop(node);
    }

    private boolean isLoginTaken() throws IOException {
        try (Socket socket = connect(ports[0], 1, new ArrayList<>())) {
            return logsIn(socket, 0);
        }
    }

    private static Socket connect(int port, int source, List<Socket> clients) throws IOException {
        InetAddress from = InetAddress.ofLiteral("127.0.0." + source);
        Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port, from, 0);
        clients.add(socket);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return socket;
    }

    /** Opens an iSCSI session with one Login Request (RFC 7143, section 11.12). */
    private static boolean logsIn(Socket socket, int host) throws IOException {
        byte[] keys =
                "InitiatorName=iqn.2026-11.test:host%s\0TargetName=iqn.2026-11.io.ashlar:%s\0"
                        .formatted(host, CLUSTER)
                        .getBytes(StandardCharsets.US_ASCII);
        ByteBuffer request = ByteBuffer.allocate(48 + (keys.length + 3) / 4 * 4);
        request.putShort(0, (short) 0x4387); // from the operational stage to full feature phase
        request.putInt(4, keys.length).put(48, keys);
        try {
            socket.getOutputStream().write(request.array());
            byte[] response = socket.getInputStream().readNBytes(48);
            return response.length == 48 && response[36] == 0; // Status-Class: success
        } catch (SocketException _) {
            return false; // reset by the node
        }
    }

    private static long openFiles(Process process) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc/" + process.pid() + "/fd"))) {
            return files.count();
        }
    }
}
