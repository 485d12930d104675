package io.ashlar.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.files.FileTree;
import io.ashlar.common.time.WallClock;
import io.ashlar.metadata.recovery.Choices;
import io.ashlar.metadata.recovery.RecoveryProposal;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.startup.NodeProcess;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A whole node in this process, with the data directories {@code one} and {@code two}. */
final class RealNode implements AutoCloseable {
    static final Choices NO_OPTIONS =
            new Choices(Set.of(), Optional.empty(), Set.of(), false, Optional.empty());

    final Path home;

    private final List<OperatorException> fatal = new CopyOnWriteArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private NodeProcess process;

    /** Node 1 founds the cluster, as its only voter. */
    RealNode(Path root, int id, RealNode first) throws IOException {
        home = root.resolve("node" + id);
        for (String name : List.of("metadata", "one", "two")) {
            Files.createDirectories(home.resolve(name));
        }
        List<String> at = freeAddresses();
        String text =
                """
                cluster: %s
                node: %s
                addresses: {iscsi: '%s', data: '%s', liveness: '%s', raft: '%s', api: '%s'}
                voters: [{node: 1, raft: '%s'}]
                metadataDirectory: metadata
                dataDirectories: [one, two]
                eventLoops: 1
                warmUpSeconds: 0
                limits: {deviceReserveBytes: 64MiB, memtableBytes: 8MiB, blockCacheBytes: 8MiB}
                """
                        .formatted(
                                Fixtures.CLUSTER,
                                id,
                                at.get(0),
                                at.get(1),
                                at.get(2),
                                at.get(3),
                                at.get(4),
                                first == null
                                        ? at.get(3)
                                        : first.configuration().addresses().raft());
        Files.writeString(home.resolve("node.yaml"), text);
        if (first == null) {
            Files.createFile(home.resolve("metadata").resolve(NodeConfiguration.BOOTSTRAP_MARKER));
        }
    }

    private static List<String> freeAddresses() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return sockets.stream().map(socket -> "127.0.0.1:" + socket.getLocalPort()).toList();
    }

    NodeConfiguration configuration() {
        return ConfigurationFile.read(home.resolve("node.yaml"));
    }

    void start() {
        process = NodeProcess.start(configuration(), fatal::add);
    }

    void stop() {
        if (process != null) {
            process.close();
        }
    }

    void erase(String directory) throws IOException {
        FileTree.delete(home.resolve(directory));
        Files.createDirectory(home.resolve(directory));
    }

    /** Leaves an empty mount point. */
    void unmount(String disk) throws IOException {
        Files.move(home.resolve(disk), home.resolve(disk + ".away"));
        Files.createDirectory(home.resolve(disk));
    }

    void mount(String disk) throws IOException {
        Files.delete(home.resolve(disk));
        Files.move(home.resolve(disk + ".away"), home.resolve(disk));
    }

    String deviceIn(String disk) {
        return RocksChunkDevice.identify(home.resolve(disk)).orElseThrow().toString();
    }

    /** The size and the time of the last change of each file. */
    Map<Path, String> filesIn(String disk) throws IOException {
        Map<Path, String> all = new TreeMap<>();
        try (Stream<Path> files = Files.walk(home.resolve(disk))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.put(
                        home.resolve(disk).relativize(file),
                        Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return all;
    }

    /** As {@code ashlar recovery start} does. */
    RemoteNodes stopAll(Choices choices, boolean stopsCluster) {
        var nodes = new RemoteNodes(configuration(), Optional.empty(), System::nanoTime, _ -> {});
        nodes.stop(choices, List.of(), stopsCluster);
        return nodes;
    }

    /** Returns the report. */
    String recover(Choices choices, boolean stopsCluster) {
        try (RemoteNodes nodes = stopAll(choices, stopsCluster)) {
            var proposal = new RecoveryProposal(nodes, choices, WallClock.system().millis());
            proposal.apply();
            return proposal.report();
        }
    }

    String send(String method, String path, String body) throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(
                                URI.create("http://" + configuration().addresses().api() + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body));
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    void await(String path, String... texts) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .failFast(() -> assertThat(fatal).isEmpty())
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(send("GET", path, "")).contains(texts));
    }

    void awaitReady() {
        await("/v1/local", "\"ready\":true", "\"inTouch\":true");
    }

    @Override
    public void close() {
        stop();
        http.close();
    }
}
