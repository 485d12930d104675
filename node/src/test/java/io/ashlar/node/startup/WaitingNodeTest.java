package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.NodeId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.identity.BootId;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.node.recovery.MetadataFiles;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A whole node on a control state of format version 4. It is the only voter, as after a recovery.
 * Node 2 has replicas and node 3 has none; both ran an old release, and are gone.
 */
@Tag("long")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class WaitingNodeTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String REMEDY =
            "upgrade and start nodes 2, 3, or run 'ashlar node remove ID'";

    @TempDir Path home;
    private final List<Integer> ports = new ArrayList<>();
    private final List<OperatorException> fatal = new CopyOnWriteArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private NodeConfiguration configuration;

    @BeforeEach
    void writeOldData() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 0; i < 15; i++) {
            sockets.add(new ServerSocket(0, 1, InetAddress.ofLiteral(LOOPBACK)));
        }
        for (ServerSocket socket : sockets) {
            ports.add(socket.getLocalPort());
            socket.close();
        }
        FakeMetadata metadata = new FakeMetadata();
        metadata.apply(new ClusterCommand.InitializeCluster(Fixtures.CLUSTER));
        for (int node = 3; node >= 1; node--) {
            configuration = configure(node);
            DeviceConfig disk =
                    configuration.device(
                            configuration.dataDirectories().getFirst(), new BootTimeClock());
            var devices =
                    new LinkedHashMap<>(
                            Map.of(RocksChunkDevice.format(disk, RandomSource.system()), 1L << 30));
            var registration =
                    new ClusterCommand.RegisterNode(
                            configuration.record(1, BootId.read(), devices));
            metadata.apply(new ClusterCommand.Announce(registration, new Build("0.6.0", 1, 4)));
        }
        metadata.apply(new ClusterCommand.FinalizeUpgrade(4));
        var holders = metadata.state().nodes().headMap(new NodeId(3)).values();
        metadata.apply(
                new ClusterCommand.CreatePool("default", 2, 1, Planner.place(2, 2, holders)));
        var raft =
                new MetadataConfig(
                        configuration.node(),
                        Fixtures.CLUSTER,
                        new MetadataFiles(configuration.metadataDirectory()).raft(),
                        configuration.addresses().raft().toString(),
                        List.of(),
                        false,
                        BootId.read(),
                        MetadataConfig.Timing.DEFAULT,
                        _ -> {},
                        Optional.empty());
        new ControlPlaneRepair(raft, List.of()).createLog(metadata.state());
    }

    private NodeConfiguration configure(int node) throws IOException {
        Path directory = home.resolve("node" + node);
        Files.createDirectories(directory.resolve("metadata"));
        Files.createDirectories(directory.resolve("data"));
        List<String> at =
                ports.subList(5 * node - 5, 5 * node).stream()
                        .map(port -> LOOPBACK + ":" + port)
                        .toList();
        String text =
                """
                cluster: %s
                node: %s
                addresses: {iscsi: '%s', data: '%s', liveness: '%s', raft: '%s', api: '%s'}
                voters: [{node: 1, raft: '%s:%s'}]
                metadataDirectory: metadata
                dataDirectories: [data]
                eventLoops: 1
                warmUpSeconds: 0
                limits: {deviceReserveBytes: 64MiB, memtableBytes: 8MiB, blockCacheBytes: 8MiB}
                """
                        .formatted(
                                Fixtures.CLUSTER,
                                node,
                                at.get(0),
                                at.get(1),
                                at.get(2),
                                at.get(3),
                                at.get(4),
                                LOOPBACK,
                                ports.get(3));
        return ConfigurationFile.read(Files.writeString(directory.resolve("node.yaml"), text));
    }

    @AfterEach
    void noneWasFatal() {
        http.close();
        assertThat(fatal).isEmpty();
    }

    @Test
    void servesOnlyAfterTheOtherNodesAreGivenUp() throws Exception {
        Map<Path, FileTime> disk = diskFiles();
        try (NodeProcess _ = NodeProcess.start(configuration, fatal::add)) {
            await("/v1/upgrade", REMEDY);
            assertThat(send("GET", "/v1/status")).contains(REMEDY);
            assertThat(send("POST", "/v1/upgrade/finalize")).contains("format_version", REMEDY);
            assertThat(send("GET", "/v1/ok-to-stop?nodes=2")).contains("\"ok\":false", REMEDY);
            assertThat(send("GET", "/metrics")).contains("UPGRADE_WAITING");
            assertThatThrownBy(this::connectAsHost).isInstanceOf(ConnectException.class);
            assertThat(send("DELETE", "/v1/nodes/2?dryRun=true")).contains("would no longer wait");
            assertThat(send("DELETE", "/v1/nodes/3")).isEmpty();
            assertThat(send("GET", "/v1/upgrade")).contains("waits for node 2\"");
            assertThat(diskFiles()).isEqualTo(disk);

            assertServesWithoutNode2();
        }
    }

    /** As when only its Raft log was restored from an old copy. */
    @Test
    void waitsWithAStateThatIsOlderThanItsDirectory() throws Exception {
        try (NodeDirectory directory = configuration.openDirectory()) {
            directory.noteFormat(FormatVersion.NEWEST.number());
        }
        try (NodeProcess _ = NodeProcess.start(configuration, fatal::add)) {
            await("/v1/upgrade", REMEDY);
            assertThatThrownBy(this::connectAsHost).isInstanceOf(ConnectException.class);
            assertThat(send("DELETE", "/v1/nodes/3")).isEmpty();
            assertServesWithoutNode2();
        }
    }

    private void assertServesWithoutNode2() throws Exception {
        assertThat(send("DELETE", "/v1/nodes/2")).contains("in_use", "no longer waits");
        await("/v1/local", "\"ready\":true");
        connectAsHost();
        assertThat(send("GET", "/v1/audit")).contains("DELETE /v1/nodes/2");
        assertThat(send("GET", "/v1/upgrade")).contains("\"version\":5").doesNotContain(REMEDY);
        assertThat(send("POST", "/v1/upgrade/finalize")).contains("not supported by node 2");
    }

    private void connectAsHost() throws IOException {
        new Socket(LOOPBACK, ports.getFirst()).close();
    }

    private Map<Path, FileTime> diskFiles() throws IOException {
        Map<Path, FileTime> times = new TreeMap<>();
        try (Stream<Path> files = Files.walk(configuration.dataDirectories().getFirst())) {
            for (Path file : files.toList()) {
                times.put(file, Files.getLastModifiedTime(file));
            }
        }
        return times;
    }

    private String send(String method, String path) throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(
                                URI.create("http://" + configuration.addresses().api() + path))
                        .method(method, HttpRequest.BodyPublishers.noBody());
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    private void await(String path, String text) throws InterruptedException {
        while (fatal.isEmpty()) {
            try {
                if (send("GET", path).contains(text)) {
                    return;
                }
            } catch (IOException _) {
                // the node restarts
            }
            Thread.sleep(100);
        }
        throw fatal.getFirst();
    }
}
