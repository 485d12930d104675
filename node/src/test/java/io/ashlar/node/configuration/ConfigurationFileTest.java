package io.ashlar.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ashlar.chunkstore.QueuePolicy;
import io.ashlar.common.HostPort;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.node.exit.OperatorException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigurationFileTest {
    private static final String GOOD =
            """
            cluster: 6ba7b810-9dad-41d1-80b4-00c04fd430c8
            node: 1
            failureDomain: rack-1
            addresses:
              iscsi: '127.0.0.1:3260'
              data: '127.0.0.1:7460'
              liveness: '127.0.0.1:7461'
              raft: '127.0.0.1:7462'
              api: '127.0.0.1:7480'
            voters:
              - {node: 1, raft: '127.0.0.1:7462'}
              - {node: 2, raft: '127.0.0.2:7462'}
              - {node: 3, raft: '127.0.0.3:7462'}
            bootstrap: true
            metadataDirectory: metadata
            dataDirectories: [data]
            keyFile: cluster.keys
            pool: {placementGroups: 64, replicas: 3, inSyncMin: 2, compression: lz4}
            log: {file: node.log, level: info}
            limits: {deviceBytes: 20GiB, deviceReserveBytes: 256MiB}
            deviceQueue: deadline
            """;

    @TempDir Path directory;

    @BeforeEach
    void makeDirectories() throws IOException {
        Files.createDirectory(directory.resolve("metadata"));
        Files.createDirectory(directory.resolve("data"));
    }

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("node.yaml"), text);
    }

    /** Protects the meaning of every key. */
    @Test
    void readsEveryKey() throws IOException {
        NodeConfiguration read = ConfigurationFile.read(write(GOOD));
        assertThat(read.cluster()).hasToString("6ba7b810-9dad-41d1-80b4-00c04fd430c8");
        assertThat(read.node().value()).isEqualTo(1);
        assertThat(read.failureDomain()).isEqualTo("rack-1");
        assertThat(read.addresses().iscsi()).containsExactly(new HostPort("127.0.0.1", 3260));
        assertThat(read.addresses().api().port()).isEqualTo(7480);
        assertThat(read.voters()).hasSize(3);
        assertThat(read.bootstrap()).isTrue();
        assertThat(read.metadataDirectory()).isEqualTo(directory.resolve("metadata"));
        assertThat(read.dataDirectories()).containsExactly(directory.resolve("data"));
        assertThat(read.keyFile()).contains(directory.resolve("cluster.keys"));
        assertThat(read.pool())
                .isEqualTo(new NodeConfiguration.FirstPool(64, 3, 2, Compression.LZ4));
        assertThat(read.log().file()).isEqualTo(directory.resolve("node.log"));
        assertThat(read.limits().deviceBytes()).isEqualTo(20L << 30);
        assertThat(read.limits().deviceReserveBytes()).isEqualTo(256L << 20);
        assertThat(read.deviceQueue()).isEqualTo(QueuePolicy.DEADLINE);
    }

    @Test
    void onlyAServersHeapWarmsUpByDefault() throws IOException {
        assertThat(ConfigurationFile.read(write(GOOD + "warmUpSeconds: 30\n")).warmUp())
                .hasSeconds(30);
        assertThat(WarmUpLimit.defaultFor(768L << 20)).isZero();
        assertThat(WarmUpLimit.defaultFor(2L << 30)).isEqualTo(120);
    }

    @Test
    void eventLoopsDefaultToHalfOfTheCores() throws IOException {
        assertThat(ConfigurationFile.read(write(GOOD + "eventLoops: 24\n")).eventLoops())
                .isEqualTo(24);
        assertThat(ConfigurationFile.read(write(GOOD)).eventLoops())
                .isEqualTo(EventLoopCount.defaultFor(Runtime.getRuntime().availableProcessors()));
        assertThat(Stream.of(1, 2, 9, 32, 128).map(EventLoopCount::defaultFor))
                .containsExactly(1, 1, 4, 16, 16);
    }

    @Test
    void ucxIsUsedOnlyIfTheTransportNamesIt() throws IOException {
        String section = "ucx: {device: 'mlx5_0:1', sharedMemory: false}\n";
        String trusted = "transport: ucx\nsecurity: {directory: tls, encryptData: false}\n";
        assertThat(ConfigurationFile.read(write(GOOD + section)).ucx()).isEmpty();
        assertThat(ConfigurationFile.read(write(GOOD + trusted)).ucx())
                .contains(new UcxSettings(true, Optional.empty()));
        assertThat(ConfigurationFile.read(write(GOOD + trusted + section)).ucx())
                .contains(new UcxSettings(false, Optional.of("mlx5_0:1")));
    }

    /** Protects configurations of before there was NVMe, and where it is served by default. */
    @Test
    void aNodeServesNvmeIfItHasAnAddressForIt() throws IOException {
        assertThat(ConfigurationFile.read(write(GOOD)).addresses().nvme()).isEmpty();
        String queues = "  nvme: '127.0.0.1:4420'\n";
        String with = GOOD.replace("voters:\n", queues + "voters:\n");
        assertThat(ConfigurationFile.read(write(with)).addresses().nvme())
                .contains(
                        new NodeConfiguration.Nvme(
                                List.of(new HostPort("127.0.0.1", 4420)),
                                List.of(new HostPort("127.0.0.1", 8009)),
                                List.of()));
        String both = with.replace(queues, queues + "  nvmeDiscovery: '127.0.0.1:4420'\n");
        assertThatThrownBy(() -> ConfigurationFile.read(write(both)))
                .hasMessageContaining("is also addresses.nvme;");
    }

    /** Protects RoCE, where one address and port serve both TCP and RDMA. */
    @Test
    void rdmaPortalsHaveTheirOwnPorts() throws IOException {
        String tcp = "\n  nvme: 127.0.0.1";
        assertThat(rdmaPortals("127.0.0.1" + tcp)).containsExactly("127.0.0.1:4420");
        assertThat(rdmaPortals("['[::1]', '[::1]:4421']" + tcp))
                .containsExactly("[::1]:4420", "[::1]:4421");
        assertThatThrownBy(() -> rdmaPortals("[127.0.0.1, '127.0.0.1:4420']" + tcp))
                .hasMessageContaining("is also addresses.nvmeRdma[0]");
        assertThatThrownBy(() -> rdmaPortals("0.0.0.0" + tcp))
                .hasMessageContaining("name one interface");
        assertThatThrownBy(() -> rdmaPortals("127.0.0.1"))
                .hasMessageContaining("addresses.nvmeRdma: needs addresses.nvme");
    }

    private List<String> rdmaPortals(String value) throws IOException {
        String text = GOOD.replace("voters:\n", "  nvmeRdma: " + value + "\nvoters:\n");
        return ConfigurationFile.read(write(text)).addresses().advertisedRdma();
    }

    /** Protects hosts on two fabrics: each NVMe address gets one discovery port. */
    @Test
    void aNodeHasSeveralPortals() throws IOException {
        String portals =
                "['127.0.0.1:3260', '[::1]:3260']\n  nvme: ['[::1]:4420', '[::1]:4421', '127.0.0.1:4420']";
        NodeConfiguration.Addresses read =
                ConfigurationFile.read(write(GOOD.replace("'127.0.0.1:3260'", portals)))
                        .addresses();
        assertThat(read.iscsi())
                .containsExactly(new HostPort("127.0.0.1", 3260), new HostPort("::1", 3260));
        assertThat(read.nvme().orElseThrow().queues()).hasSize(3);
        assertThat(read.nvme().orElseThrow().discovery())
                .containsExactly(new HostPort("::1", 8009), new HostPort("127.0.0.1", 8009));
    }

    /** Protects what may be left out, and what it is then. */
    @Test
    void fillsInWhatMayBeLeftOut() throws IOException {
        String shortest =
                GOOD.replace("failureDomain: rack-1\n", "")
                        .replace("bootstrap: true\n", "")
                        .replaceAll("(?m)^(keyFile|pool|log|limits|deviceQueue): .*\n", "");
        NodeConfiguration read = ConfigurationFile.read(write(shortest));
        assertThat(read.failureDomain()).isEqualTo("host-1");
        assertThat(read.bootstrap()).isFalse();
        assertThat(read.keyFile()).isEmpty();
        assertThat(read.pool())
                .isEqualTo(new NodeConfiguration.FirstPool(64, 3, 2, Compression.NONE));
        assertThat(read.log().file()).isEqualTo(directory.resolve("metadata/node.log"));
        assertThat(read.limits().deviceBytes()).isEqualTo(Long.MAX_VALUE);
        assertThat(read.deviceQueue()).isEqualTo(QueuePolicy.AUTO);
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                wrong("node: 1\n", "nod: 1\n", "node: missing; add a whole number, 1 to 65535"),
                wrong("bootstrap: true", "bootstrp: true", "bootstrp: unknown key; known here: "),
                wrong("node: 1\n", "node: 0\n", "node: '0' is not a whole number in 1 to 65535"),
                wrong("node: 1\n", "node: one\n", "node: 'one' is not a whole number"),
                wrong("6ba7b810", "6ba7", "cluster: '6ba7-9dad-41d1-80b4-00c04fd430c8' is not a"),
                wrong("rack-1", "'rack 1'", "failureDomain: 'rack 1' is not 1 to 64 letters"),
                wrong("'127.0.0.1:3260'", "3260", "addresses.iscsi: '3260' is not ADDRESS:PORT"),
                wrong("'127.0.0.1:3260'", "[]", "addresses.iscsi: is not a list with at least one"),
                wrong(
                        "'127.0.0.1:3260'",
                        "['127.0.0.1:3260', '::1:3260']",
                        "addresses.iscsi[1]: '::1:3260': write an IPv6 address in brackets"),
                wrong("'127.0.0.1:3260'", "[[x]]", "addresses.iscsi[0]: is not a plain value"),
                wrong(
                        "'127.0.0.1:3260'",
                        "['[::1]:3260', '[0::1]:3260']",
                        "addresses.iscsi[1]: [0::1]:3260 is also addresses.iscsi[0]"),
                wrong(
                        "'127.0.0.1:3260'",
                        "[" + "'[::1]:3260', ".repeat(9) + "]",
                        "addresses.iscsi: has 9 entries; write at most 8"),
                wrong("127.0.0.1:3260", "node-a:3260", "addresses.iscsi: 'node-a' is not an IP"),
                wrong(
                        "127.0.0.1:3260",
                        "0.0.0.0:3260",
                        "is not an address that others can connect"),
                wrong("127.0.0.1:3260", "127.0.0.1:70000", "port '70000' is not in 1 to 65535"),
                wrong("127.0.0.1:3260", "::1:3260", "write an IPv6 address in brackets"),
                wrong(
                        "127.0.0.1:7460",
                        "127.0.0.1:3260",
                        "is also addresses.iscsi; choose another"),
                wrong("  data: '127.0.0.1:7460'\n", "", "addresses.data: missing; add an address"),
                wrong("  data: '", "  dta: 'x'\n  data: '", "addresses.dta: unknown key"),
                wrong("{node: 3, raft", "{node: 2, raft", "voters: names node 2 twice"),
                wrong("{node: 3, ", "{nod: 3, ", "voters[2].node: missing"),
                wrong(
                        "{node: 1, raft: '127.0.0.1:",
                        "{node: 4, raft: '127.0.0.1:",
                        "bootstrap: is set"),
                wrong("{node: 1, raft: '127.0.0.1:", "{node: 1, raft: '127.0.0.9:", "make them eq"),
                wrong("  - {node: 3, raft: '127.0.0.3:7462'}\n", "", "names 2 nodes; let 1, 3, 5"),
                wrong("bootstrap: true", "bootstrap: maybe", "bootstrap: 'maybe' is not true or"),
                wrong("Directory: metadata", "Directory: meta", "create it, or mount its disk"),
                wrong("bootstrap: true", "security: off", "'none', or a mapping such as"),
                wrong("bootstrap: true", "security: {}", "security.directory: missing"),
                wrong(
                        "bootstrap: true",
                        "security: {directory: tls, encrypt: false}",
                        "security.encrypt: unknown key"),
                wrong(
                        "bootstrap: true",
                        "security: {directory: tls, certificateLifetime: 1s}",
                        "not between 10s and"),
                wrong(
                        "bootstrap: true",
                        "security: {directory: tls, names: ['a b']}",
                        "is not a DNS name"),
                wrong("[data]", "[]", "dataDirectories: is not a list with at least one entry"),
                wrong("[data]", "data", "dataDirectories: is not a list with at least one entry"),
                wrong("[data]", "[other]", "dataDirectories[0]: "),
                wrong("[data]", "[data, data]", "is used twice; give each its own directory"),
                wrong("[data]", "[metadata]", "is used twice; give each its own directory"),
                wrong("Groups: 64", "Groups: 60", "pool.placementGroups: 60 is not a power of two"),
                wrong("replicas: 3", "replicas: 9", "pool.replicas: '9' is not a whole number in"),
                wrong("inSyncMin: 2", "inSyncMin: 4", "pool.inSyncMin: '4' is not a whole number"),
                wrong(
                        "compression: lz4",
                        "compression: zip",
                        "pool.compression: there is no 'zip'"),
                wrong("level: info", "level: loud", "log.level: 'loud' is not one of error, warn"),
                wrong("file: node.log", "file: no/node.log", "log.file: "),
                wrong("20GiB", "20GB", "limits.deviceBytes: '20GB': write GiB"),
                wrong("20GiB", "much", "limits.deviceBytes: 'much' is not a size"),
                wrong("256MiB", "1KiB", "deviceReserveBytes: '1KiB' is less than 16 MiB"),
                wrong(
                        "Queue: deadline",
                        "Queue: fast",
                        "deviceQueue: there is no 'fast'; write auto,"),
                wrong("keyFile:", "warmUpSeconds: 601\nkeyFile:", "warmUpSeconds: "),
                wrong("keyFile:", "nbdPort: 0\nkeyFile:", "nbdPort: "),
                wrong("keyFile:", "eventLoops: 0\nkeyFile:", "eventLoops: "),
                wrong("keyFile:", "eventLoops: 65\nkeyFile:", "eventLoops: "),
                wrong("keyFile:", "transport: rdma\nkeyFile:", "transport: there is no 'rdma'"),
                wrong("keyFile:", "ucx: {device: all}\nkeyFile:", "ucx.device: 'all' is not one"),
                wrong("keyFile:", "ucx: {sharedMemory: false}\nkeyFile:", "ucx.device: is missing"),
                wrong(
                        "keyFile:",
                        "transport: ucx\nsecurity: {directory: tls}\nkeyFile:",
                        "transport: UCX does not encrypt"),
                wrong("node: 1\n", "node: 1\nnode: 2\n", "is not valid YAML"),
                wrong("addresses:\n", "addresses: [\n", "is not valid YAML"));
    }

    private static Arguments wrong(String right, String wrong, String complaint) {
        return Arguments.of(right, wrong, complaint);
    }

    /** Protects operators: each mistake gives one line with file, key, problem and remedy. */
    @ParameterizedTest(name = "{2}")
    @MethodSource("mistakes")
    void tellsEachMistakeInOneLine(String right, String wrong, String complaint)
            throws IOException {
        assertThat(GOOD).contains(right);
        Path file = write(GOOD.replaceFirst(java.util.regex.Pattern.quote(right), wrong));
        OperatorException e =
                catchThrowableOfType(OperatorException.class, () -> ConfigurationFile.read(file));
        assertThat(e).isNotNull();
        assertThat(e.getMessage()).startsWith(file.toString()).contains(complaint);
        assertThat(e.getMessage().lines()).hasSize(1);
        assertThat(e.getMessage()).contains(";");
        assertThat(e.exitCode()).isEqualTo(OperatorException.EXIT_CONFIGURATION);
    }

    /** Protects operators who name a file that is not there, or is something else. */
    @Test
    void tellsWhenTheFileIsMissingOrNoMapping() throws IOException {
        Path missing = directory.resolve("no.yaml");
        assertThat(
                        catchThrowableOfType(
                                OperatorException.class, () -> ConfigurationFile.read(missing)))
                .hasMessageContaining("no such file");
        Path list = write("[1, 2]\n");
        assertThat(
                        catchThrowableOfType(
                                OperatorException.class, () -> ConfigurationFile.read(list)))
                .hasMessageContaining("is not a mapping");
    }

    /** Protects who edits the file on another system, or has it written by a template. */
    @Test
    void readsTheFileHoweverItWasSaved() throws IOException {
        NodeConfiguration expected = ConfigurationFile.read(write(GOOD));
        Path file = directory.resolve("node.yaml");
        String windows = "\uFEFF" + GOOD.replace("\n", "\r\n");
        Files.write(file, windows.getBytes(StandardCharsets.UTF_8));
        assertThat(ConfigurationFile.read(file)).isEqualTo(expected);
        Files.write(file, windows.getBytes(StandardCharsets.UTF_16LE));
        assertThat(ConfigurationFile.read(file)).isEqualTo(expected);
        Files.write(file, ("# f\u00FCr\n" + GOOD).getBytes(StandardCharsets.ISO_8859_1));
        assertThat(ConfigurationFile.read(file)).isEqualTo(expected);
        String quoted =
                GOOD.replace("node: 1", "node: '1'")
                        .replace("bootstrap: true", "bootstrap: 'True'")
                        .replace("replicas: 3", "replicas: \"3\"");
        assertThat(ConfigurationFile.read(write(quoted))).isEqualTo(expected);
    }

    /** Protects who cannot see what is wrong: a tab looks like blanks. */
    @ParameterizedTest
    @ValueSource(strings = {"\tiscsi: '127.0.0.1:3260'", "  iscsi:\t'127.0.0.1:3260'\n\tx: 1"})
    void namesATab(String line) throws IOException {
        Path file = write(GOOD.replace("  iscsi: '127.0.0.1:3260'", line));
        assertThat(
                        catchThrowableOfType(
                                OperatorException.class, () -> ConfigurationFile.read(file)))
                .hasMessageContaining(
                        "node.yaml:" + (line.startsWith("\t") ? 5 : 6) + ": has a tab");
    }

    /** Protects who writes YAML 1.1, as Ansible does. */
    @Test
    void readsYesAndNo() throws IOException {
        assertThat(
                        ConfigurationFile.read(
                                        write(GOOD.replace("bootstrap: true", "bootstrap: no")))
                                .bootstrap())
                .isFalse();
        assertThat(
                        ConfigurationFile.read(
                                        write(GOOD.replace("bootstrap: true", "bootstrap: Yes")))
                                .bootstrap())
                .isTrue();
    }

    @Test
    void readsTheLayout() throws IOException {
        NodeLayout layout =
                ConfigurationFile.read(
                                write(
                                        GOOD
                                                + "site: east\ndeviceClasses: {data: HDD}\nindexDirectories: {data/: ssd}\n"))
                        .layout();

        Path data = directory.resolve("data");
        assertThat(layout)
                .isEqualTo(
                        new NodeLayout(
                                false,
                                "east",
                                Map.of(data, DeviceClass.HDD),
                                Map.of(data, directory.resolve("ssd"))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    witness: true | a witness has no disks
                    site: two words | is not a valid name
                    deviceClasses: {data: tape} | write nvme, ssd or hdd
                    deviceClasses: {other: ssd} | is not in dataDirectories
                    indexDirectories: {data: data/index} | is in a data directory
                    indexDirectories: ssd | is not a mapping
                    """)
    void refusesAWrongLayout(String line, String message) {
        assertThatThrownBy(() -> ConfigurationFile.read(write(GOOD + line + "\n")))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining(message);
    }
}
