package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.cli.setup.NodeJvm;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code check}, {@code cluster init} and a node's start agree about real faulty directories. */
@Tag("needs.root")
class StorageFaultsTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1L << 30;
    private static final String ADDRESS = Loopback.NETWORK + 1;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final UUID CLUSTER = UUID.randomUUID();

    private record Result(int exitCode, String output, String errors) {}

    @TempDir private Path root;
    private Mounts mounts;
    private Path metadata;
    private final List<Process> nodes = new ArrayList<>();

    @BeforeEach
    void prepare() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        mounts = new Mounts(root);
        metadata = directory("metadata");
    }

    @AfterEach
    void cleanUp() throws Exception {
        for (Process node : nodes) {
            node.destroyForcibly().waitFor(TIMEOUT);
        }
        if (mounts != null) {
            mounts.close();
        }
    }

    private Path directory(String name) throws IOException {
        return Files.createDirectories(root.resolve(name));
    }

    private static Result run(String words, String... more) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] arguments =
                Stream.concat(Stream.of(words.split(" ")), Stream.of(more)).toArray(String[]::new);
        int code =
                Main.commandLine(arguments)
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true))
                        .execute(arguments);
        return new Result(code, out.toString(), err.toString());
    }

    private String[] options(Path... disks) {
        return Stream.concat(
                        Stream.of("--metadata=" + metadata),
                        Stream.of(disks).map(disk -> "--data=" + disk))
                .toArray(String[]::new);
    }

    /** Each as severity, code, subject and message. */
    private static List<String> findings(String... options) {
        JsonNode report =
                JsonMapper.shared().readTree(run("check --only=disks -o json", options).output());
        return report.path("findings")
                .valueStream()
                .map(each ->
                        "%s %s %s %s"
                                .formatted(
                                        each.path("severity").asString(),
                                        each.path("code").asString(),
                                        each.path("subject").asString(),
                                        each.path("message").asString()))
                .toList();
    }

    private Result init(String... options) {
        return run(
                "cluster init --dry-run --port-offset=13400 --voters=%1$s --address=%1$s --config=%2$s"
                        .formatted(ADDRESS, root.resolve("new.yaml")),
                options);
    }

    /** Both commands name the fault with the same words. */
    private Result assertFound(String finding, Path subject, String... options) {
        String prefix = finding + " " + subject + " ";
        List<String> all = findings(options);
        assertThat(all).anyMatch(line -> line.startsWith(prefix));
        Result init = init(options);
        all.stream()
                .filter(line -> line.startsWith(prefix))
                .forEach(line ->
                        assertThat(init.errors())
                                .contains(subject + ": " + line.substring(prefix.length())));
        return init;
    }

    private void assertRefused(String code, Path subject, String... options) {
        assertThat(assertFound("CRITICAL " + code, subject, options).exitCode()).isEqualTo(1);
    }

    private void assertWarned(String finding, Path subject, String... options) {
        assertThat(assertFound(finding, subject, options).exitCode()).isZero();
    }

    private Path configure(UUID cluster, int node, Path data) throws IOException {
        return Files.writeString(
                root.resolve("node.yaml"),
                """
                cluster: %s
                node: %s
                addresses: {iscsi: '%3$s:13260', data: '%3$s:17460', liveness: '%3$s:17461',
                  raft: '%3$s:17462', api: '%3$s:17480'}
                voters: [{node: %2$s, raft: '%3$s:17462'}]
                bootstrap: true
                metadataDirectory: %4$s
                dataDirectories: [%5$s]
                pool: {placementGroups: 1, replicas: 1, inSyncMin: 1}
                log: {file: node.log}
                limits: {deviceReserveBytes: 16MiB}
                """
                        .formatted(cluster, node, ADDRESS, metadata, data));
    }

    private Process start(Path configuration) throws IOException {
        List<String> command =
                NodeJvm.node(configuration, "256m", List.of("-XX:TieredStopAtLevel=1"));
        Process node =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(root.resolve("console").toFile())
                        .start();
        nodes.add(node);
        return node;
    }

    @Test
    void aNoexecMetadataDirectoryIsRefusedBeforeADiskIsChanged() throws Exception {
        metadata = mounts.mount("noexec", "--bind", "-o", "noexec", metadata);
        Path data = directory("data");
        assertRefused("METADATA_NOEXEC", metadata, options(data));

        Process node = start(configure(CLUSTER, 1, data));
        assertThat(node.waitFor(TIMEOUT)).isTrue();
        assertThat(node.exitValue()).isEqualTo(1);
        assertThat(root.resolve("console")).content().contains(metadata + ": it is mounted noexec");
        assertThat(data).isEmptyDirectory();
        assertThat(metadata).isEmptyDirectory();
    }

    @Test
    void noexecIsHarmlessWhereNoLibraryIsLoaded() throws Exception {
        metadata = mounts.mount("noexec", "--bind", "-o", "noexec", metadata);
        Path data = mounts.mount("disk", "--bind", "-o", "noexec", directory("data"));
        assertThat(findings("--witness", "--metadata=" + metadata))
                .noneMatch(line -> line.contains("NOEXEC"));
        Files.createSymbolicLink(metadata.resolve("native"), directory("libraries"));
        assertThat(findings(options(data))).noneMatch(line -> line.contains("NOEXEC"));
    }

    @Test
    void aDiskOf200MibIsTooSmallForDataAndForAnIndex() throws Exception {
        Path small = mounts.ext4("small", 200 * MIB);
        assertRefused("DISK_TOO_SMALL", small, options(small));

        Path data = directory("data");
        assertThat(findings("--metadata=" + metadata, "--data=" + data, "--index=" + small))
                .anyMatch(line -> line.startsWith("CRITICAL DISK_TOO_SMALL " + small));
        assertThat(
                        init(
                                        "--metadata=" + metadata,
                                        "--data=" + data,
                                        "--index=" + data + "=" + small)
                                .errors())
                .contains(small + ": its disk is too small");
    }

    @Test
    void aDiskThatIsMostlyReserveGetsAWarning() throws Exception {
        Path small = mounts.ext4("small", 3 * GIB);
        assertWarned("WARNING DISK_TOO_SMALL", small, options(small));
    }

    @Test
    void aFullMetadataDiskIsCritical() throws Exception {
        metadata = mounts.ext4("small", 32 * MIB);
        assertRefused("METADATA_DISK_LOW", metadata, options(directory("data")));
    }

    @Test
    void foreignFilesAreNamed() throws Exception {
        Path data = directory("data");
        Files.createFile(data.resolve("precious"));
        assertRefused("FOREIGN_DATA", data, options(data));
        assertThat(findings("--config=" + configure(CLUSTER, 1, data)))
                .anyMatch(line -> line.matches("CRITICAL FOREIGN_DATA .*precious.*"));
    }

    @Test
    void aDataDirectoryMayNotContainAnotherDirectoryOfTheNode() throws Exception {
        Path data = directory("data");
        Path link = Files.createSymbolicLink(root.resolve("link"), data);
        assertRefused("DISK_SHARED", data, options(data, link));
        metadata = data.resolve("metadata");
        assertThat(findings(options(data)))
                .anyMatch(line -> line.startsWith("CRITICAL DISK_SHARED " + data));
    }

    /** A node that release 0.6.0 would start: on a small disk in memory. */
    @Test
    void aNodeStartsOnAVolatileDiskWhichOtherNodesMayNotTake() throws Exception {
        Path data = mounts.mount("memory", "-t", "tmpfs", "-o", "size=200m", "tmpfs");
        Path log = Files.createFile(root.resolve("node.log"));
        Process node = start(configure(CLUSTER, 1, data));
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> !node.isAlive() || Files.readString(log).contains("is up:"));
        assertThat(health()).contains("WRITES_NOT_DURABLE", data + " (its file system is tmpfs)");
        node.destroyForcibly().waitFor(TIMEOUT);
        assertThat(log).content().contains("is up:", "FILE_SYSTEM_VOLATILE");

        assertThat(findings("--config=" + configure(CLUSTER, 1, data)))
                .noneMatch(line -> line.contains("FOREIGN_DATA") || line.contains("TOO_SMALL"));
        for (Path owned : List.of(metadata, data)) {
            String prefix = "CRITICAL FOREIGN_DATA " + owned + " it belongs to ";
            assertThat(findings("--config=" + configure(UUID.randomUUID(), 1, data)))
                    .anyMatch(line -> line.startsWith(prefix + "cluster " + CLUSTER));
            assertThat(findings("--config=" + configure(CLUSTER, 2, data)))
                    .anyMatch(line -> line.startsWith(prefix + "node 1"));
            assertRefused("FOREIGN_DATA", owned, options(data));
        }
        Path identity = data.resolve("ashlar-device");
        Files.writeString(identity, Files.readString(identity).replace("node 1", "node 2"));
        assertThat(findings("--config=" + configure(CLUSTER, 2, data)))
                .anyMatch(line -> line.startsWith("CRITICAL DISK_UNUSABLE " + data));
    }

    private static String health() {
        return run("health -o json --api=http://" + ADDRESS + ":17480").output();
    }

    @Test
    void aRunningNodeReportsADiskThatNoLongerGetsFlushes() throws Exception {
        Path disk = mounts.loop(root.resolve("image"), 8 * GIB);
        Path data = mounts.ext4("data", disk);
        start(configure(CLUSTER, 1, data));
        Awaitility.await().atMost(TIMEOUT).until(() -> health().contains("conditions"));
        assertThat(health()).doesNotContain("WRITES_NOT_DURABLE");

        mounts.stopFlushes(disk);
        Awaitility.await().atMost(TIMEOUT).until(() -> health().contains("WRITES_NOT_DURABLE"));
    }

    @Test
    void theSetUpRefusesAnyDirectoryInMemory() throws Exception {
        Path memory = mounts.mount("memory", "-t", "tmpfs", "-o", "size=16g", "tmpfs");
        assertRefused("FILE_SYSTEM_VOLATILE", memory, options(memory));
        metadata = memory;
        assertRefused("FILE_SYSTEM_VOLATILE", memory, options(directory("data")));
    }

    @Test
    void aConfiguredNodeNeedsItsMetadataDirectory() throws Exception {
        metadata = root.resolve("missing");
        assertThat(findings("--config=" + configure(CLUSTER, 1, directory("data"))))
                .anyMatch(line -> line.startsWith("CRITICAL DISK_NOT_MOUNTED " + metadata));
    }

    @Test
    void aLoopDeviceInMemoryIsVolatileAtAnyDepth() throws Exception {
        Path image = mounts.tmpfs("memory").resolve("image");
        Path outer = mounts.ext4("outer", mounts.loop(image, 16 * GIB));
        Path inner = mounts.ext4("inner", mounts.loop(outer.resolve("image"), 8 * GIB));
        assertRefused("FILE_SYSTEM_VOLATILE", inner, options(inner));
        Files.delete(image);
        assertThat(findings(options(inner)))
                .anyMatch(line -> line.startsWith("CRITICAL FILE_SYSTEM_VOLATILE " + inner));
    }

    @Test
    void anOverlayWithItsUpperDirectoryInMemoryIsVolatile() throws Exception {
        mounts.tmpfs("memory");
        String layers =
                "lowerdir=%s,upperdir=%s,workdir=%s"
                        .formatted(
                                directory("lower"),
                                directory("memory/upper"),
                                directory("memory/work"));
        Path data = mounts.mount("overlay", "-t", "overlay", "-o", layers, "overlay");
        assertThat(findings(options(data)))
                .anyMatch(line -> line.startsWith("CRITICAL FILE_SYSTEM_VOLATILE " + data));
    }

    /** The backing file is in devtmpfs, but the data is not. */
    @Test
    void aLoopDeviceOnABlockDeviceIsJudgedByThatDevice() throws Exception {
        Path lower = mounts.loop(root.resolve("image"), 8 * GIB);
        Path data = mounts.ext4("data", mounts.loop(lower));
        assertThat(findings(options(data))).noneMatch(line -> line.contains("devtmpfs"));
        mounts.stopFlushes(lower);
        assertRefused("WRITE_CACHE_NOT_FLUSHED", data, options(data));
    }

    @Test
    void twoLoopDevicesOnOneDiskShareIt() throws Exception {
        metadata = mounts.tmpfs("memory");
        Path disk = mounts.ext4("disk", 32 * GIB);
        Path first = mounts.ext4("first", mounts.loop(disk.resolve("1"), 8 * GIB));
        Path second = mounts.ext4("second", mounts.loop(disk.resolve("2"), 8 * GIB));
        assertThat(findings(options(first, second)))
                .contains("WARNING DISK_SHARED " + second + " it shares a disk with " + first);
    }

    @Test
    void twoBtrfsSubvolumesShareTheirDisksOfWhichAnyCanBeVolatile() throws Exception {
        metadata = mounts.mount("small", "-t", "tmpfs", "tmpfs");
        Path disk = mounts.loop(root.resolve("image"), 8 * GIB);
        Path inMemory = mounts.loop(mounts.tmpfs("memory").resolve("image"), 8 * GIB);
        Mounts.run("mkfs.btrfs", "-q", "-d", "single", "-m", "single", disk, inMemory);
        Path top = mounts.mount("top", "-o", "device=" + inMemory, disk);
        for (String name : List.of("a", "b")) {
            Mounts.run("btrfs", "subvolume", "create", top.resolve(name));
        }
        Path first = top.resolve("a");
        Path second = mounts.mount("second", "-o", "subvol=b", disk);
        assertRefused("FILE_SYSTEM_VOLATILE", first, options(first, second));
        assertThat(findings(options(first, second)))
                .contains("WARNING DISK_SHARED " + second + " it shares a disk with " + first)
                .anyMatch(line -> line.startsWith("CRITICAL FILE_SYSTEM_VOLATILE " + first));
    }
}
