package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.common.CliException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cluster init}, {@code node join} and {@code node run}, with the node's own checks. */
class SetupTest {
    private static final int OFFSET = 12_400;
    private static final String NETWORK = Loopback.NETWORK;
    private static final String VOTERS = NETWORK + "1," + NETWORK + "2," + NETWORK + "3";

    private record Result(int exitCode, String output, String errors) {}

    @TempDir Path root;

    private static Result run(List<String> words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] arguments = words.toArray(String[]::new);
        int code =
                Main.commandLine(arguments)
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true))
                        .execute(arguments);
        return new Result(code, out.toString(), err.toString());
    }

    /** A name that YAML would misread unless it is quoted. */
    private Path machine(int number) {
        return root.resolve("it's #" + number + ", [é]");
    }

    private Result setUp(int number, String... words) throws IOException {
        Path machine = machine(number);
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--address", NETWORK + number, "--port-offset", "" + OFFSET));
        all.addAll(List.of("--data", Files.createDirectories(machine.resolve("disk")).toString()));
        all.addAll(List.of("--metadata", machine.resolve("metadata").toString()));
        all.addAll(List.of("--config", machine.resolve("etc/node.yaml").toString()));
        return run(all);
    }

    private Result init() throws IOException {
        return setUp(1, "cluster", "init", "--insecure", "--voters", VOTERS);
    }

    private Result join(int number) throws IOException {
        return setUp(number, "node", "join", "--from", machine(1).resolve("etc").toString());
    }

    @Test
    void votersGetOneClusterOneKeyAndAMarkerInsteadOfBootstrap() throws IOException {
        assertThat(init().output()).contains("node 1 of cluster", "ashlar node join");
        assertThat(join(3).output()).contains("node 3 of cluster");
        List<String> first = Files.readAllLines(machine(1).resolve("etc/node.yaml"));
        assertThat(Files.readAllLines(machine(3).resolve("etc/node.yaml")))
                .startsWith(first.getFirst(), "node: 3")
                .noneMatch(line -> line.contains("bootstrap"));
        Path keys = machine(3).resolve("etc/cluster.keys");
        assertThat(keys).hasSameBinaryContentAs(machine(1).resolve("etc/cluster.keys"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(keys)))
                .isEqualTo("rw-------");
        assertThat(machine(3).resolve("metadata/bootstrap")).exists();

        assertThat(init().errors()).contains("has a node already");
        assertThat(machine(1).resolve("etc/node.yaml")).content().startsWith(first.getFirst());

        Result notAVoter = join(4);
        assertThat(notAVoter.exitCode()).isEqualTo(CliException.EXIT_UNREACHABLE);
        assertThat(notAVoter.errors()).contains("start it first");
    }

    @Test
    void aNewClusterIsSecureAndCannotBeJoinedWithACopy() throws IOException {
        assertThat(setUp(1, "cluster", "init", "--voters", VOTERS).output())
                .contains("--token TOKEN");
        assertThat(machine(1).resolve("etc/node.yaml"))
                .content()
                .contains("security: {directory: tls}");
        Path key = machine(1).resolve("etc/tls/ca.key");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-------");
        assertThat(join(2).errors()).contains("that cluster is secure");
        assertThat(setUp(2, "node", "join", "--token", "ashlar-join-1.cut").errors())
                .contains("not a complete join token");
        assertThat(secure(machine(1).resolve("etc/node.yaml")).errors()).contains("--new-ca");
    }

    private static Result secure(Path configuration) {
        return run(List.of("cluster", "secure", "--config", configuration.toString()));
    }

    @Test
    void securingKeepsTheConfigurationAndItsComments() throws IOException {
        Path file = root.resolve("node.yaml");
        String text =
                "# ours\r\ncluster: 6ba7b810-9dad-41d1-80b4-00c04fd430c8\r\nmetadataDirectory: . # here";
        for (String saved : List.of("\uFEFF" + text, text + "\r\nsecurity: none\r\n")) {
            Files.writeString(file, saved);
            assertThat(secure(file).exitCode()).isZero();
            assertThat(Files.readAllLines(file))
                    .isEqualTo((text + "\nsecurity: {directory: tls}").lines().toList());
        }
        String flow = "{cluster: 6ba7b810-9dad-41d1-80b4-00c04fd430c8, metadataDirectory: .}";
        Files.writeString(file, flow);
        assertThat(secure(file).errors()).contains("cannot be edited automatically");
        assertThat(file).hasContent(flow);
    }

    /** Root sets up a node that runs as another user, and later adds a key. */
    @Test
    @Tag("needs.root")
    void filesForTheNodeBelongToItsUser() throws IOException {
        UserPrincipal user =
                root.getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByName("nobody");
        Files.setOwner(Files.createDirectories(machine(1).resolve("metadata")), user);
        assertThat(setUp(1, "cluster", "init", "--voters", VOTERS).exitCode()).isZero();
        Path keys = machine(1).resolve("etc/cluster.keys");
        for (String file : List.of("etc/cluster.keys", "etc/tls/node.key", "metadata/bootstrap")) {
            assertThat(Files.getOwner(machine(1).resolve(file))).as(file).isEqualTo(user);
        }

        Files.delete(keys);
        assertThat(run(List.of("key", "create", keys.toString())).output()).contains("made");
        assertThat(Files.getOwner(keys)).isEqualTo(user);
    }

    @Test
    @Tag("needs.root")
    void aNewKeyKeepsTheOwnerOfTheFileAndALinkToIt() throws IOException {
        Path keys = root.resolve("elsewhere.keys");
        run(List.of("key", "create", keys.toString()));
        UserPrincipal user =
                root.getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByName("nobody");
        Files.setOwner(keys, user);
        Path link = Files.createSymbolicLink(root.resolve("link"), keys);
        for (Path file : List.of(keys, link)) {
            assertThat(run(List.of("key", "create", file.toString())).output()).contains("newer");
            assertThat(Files.getOwner(file)).isEqualTo(user);
        }
        assertThat(link).isSymbolicLink();
    }

    @Test
    void eachHostAddressGetsPortals() throws IOException {
        Result result =
                setUp(
                        1,
                        "cluster",
                        "init",
                        "--voters",
                        VOTERS,
                        "--dry-run",
                        "--host-address",
                        NETWORK + 1,
                        "--host-address",
                        "0::1");
        assertThat(result.output())
                .contains(
                        "iscsi: [\"" + NETWORK + "1:15660\", \"[::1]:15660\"]",
                        "nvme: [\"" + NETWORK + "1:16820\", \"[::1]:16820\"]",
                        "nvmeDiscovery: [\"" + NETWORK + "1:20409\", \"[::1]:20409\"]");
    }

    @Test
    void anRdmaAddressOfAnotherMachineIsRefused() throws IOException {
        Result result =
                setUp(1, "cluster", "init", "--voters", VOTERS, "--rdma-address", "198.51.100.77");
        assertThat(result.errors())
                .contains("addresses.nvmeRdma", "198.51.100.77:16820", "no such address");
        assertThat(machine(1).toFile().list()).containsExactly("disk");
    }

    @Test
    void aPortInUseIsReportedAndNothingIsWritten() throws IOException {
        try (var taken = new ServerSocket(3260 + OFFSET, 1, InetAddress.ofLiteral(NETWORK + 1))) {
            assertThat(init().errors()).contains("addresses.iscsi", "the port is in use");
        }
        assertThat(machine(1).toFile().list()).containsExactly("disk");
    }

    @Test
    void aDiskThatHoldsFilesIsRefused() throws IOException {
        Files.createFile(Files.createDirectories(machine(1).resolve("disk")).resolve("precious"));
        Result result = init();
        assertThat(result.exitCode()).isEqualTo(CliException.EXIT_FAILED);
        assertThat(result.errors()).contains("is not empty");
    }

    @Test
    void wrongVotersAreAUsageError() throws IOException {
        assertThat(setUp(1, "cluster", "init", "--voters", NETWORK + "1," + NETWORK + "2").errors())
                .contains("1, 3, 5 or 7");
        assertThat(setUp(4, "cluster", "init", "--voters", VOTERS).errors())
                .contains("does not include");
        assertThat(setUp(1, "cluster", "init", "--voters", "store1").errors())
                .contains("not an IP address");
    }

    @Test
    void nodeRunPassesItsOptionsOn() {
        Result result =
                run(List.of("node", "run", "--dry-run", "--heap", "3g", "--jvm-option=-Dx=y"));
        assertThat(result.output().lines())
                .contains("-Xmx3g", "-XX:MaxDirectMemorySize=3072m", "-Dx=y")
                .endsWith("--config", "/etc/ashlar/node.yaml");
        assertThat(run(List.of("node", "run", "--dry-run", "--heap", "3")).errors())
                .contains("such as 768m");
    }

    private Result dryRun(String... options) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "node",
                                "run",
                                "--dry-run",
                                "--config",
                                machine(1).resolve("etc/node.yaml").toString()));
        words.addAll(List.of(options));
        return run(words);
    }

    /** Protects who checks a change before a restart. */
    @Test
    void aDryRunOfTheNodeRefusesWhatItsStartWould() throws IOException {
        assertThat(dryRun().exitCode()).as("no configuration").isEqualTo(2);
        setUp(1, "cluster", "init", "--voters", VOTERS);
        assertThat(dryRun().errors()).doesNotContain("would not start");
        assertThat(machine(1).resolve("metadata/lock")).doesNotExist();
        assertThat(machine(1).resolve("disk")).isEmptyDirectory();

        assertThat(dryRun("--jvm-option=-XX:+NoSuch").errors()).contains("Unrecognized VM option");
        assertThat(dryRun("--heap", "999999g").errors()).contains("more than this machine's");
        try (var _ = new ServerSocket(3260 + OFFSET, 1, InetAddress.ofLiteral(NETWORK + 1))) {
            assertThat(dryRun().errors()).contains("the port is in use");
            try (var lock =
                            FileChannel.open(
                                    Files.createFile(machine(1).resolve("metadata/lock")),
                                    StandardOpenOption.WRITE);
                    var _ = lock.lock()) {
                assertThat(dryRun().exitCode()).as("the node is running").isZero();
            }
        }
        Files.delete(machine(1).resolve("etc/tls/node.key"));
        Result keyless = dryRun();
        assertThat(keyless.errors()).contains("node.key cannot be used");
        assertThat(keyless.exitCode()).isEqualTo(1);
    }

    @Test
    void aDryRunOfTheSetUpRefusesAPlaceThatItCannotWrite() throws IOException {
        Files.createFile(Files.createDirectories(machine(1)).resolve("etc"));
        assertThat(setUp(1, "cluster", "init", "--voters", VOTERS, "--dry-run").errors())
                .contains("is not a directory");
    }
}
