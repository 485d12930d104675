package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.packages.Packages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The packages work away from the source tree, on a machine without Java. */
@Tag("deploy")
final class PackageIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final int PORTS = Integer.getInteger("ashlar.portOffset", 0) + 340;

    private static Packages packages;

    @TempDir Path directory;

    @BeforeAll
    static void build() throws Exception {
        packages = Packages.build();
    }

    private static String run(String... command) throws Exception {
        return Program.run(TIMEOUT, command).orThrow().output();
    }

    /** With nothing on the PATH but the few programs that the command needs. */
    private String ashlar(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("env", "-i", "-C", directory.toString()));
        command.add("PATH=" + directory.resolve("path"));
        command.add("ASHLAR_LOGIN=cluster/login.json");
        command.add(directory.resolve("un packed/bin/ashlar").toString());
        command.addAll(List.of(arguments));
        Program.Result result = Program.run(TIMEOUT, Map.of(), command).orThrow();
        assertThat(result.errors()).as("warnings of the JVM").doesNotContainIgnoringCase("warning");
        return result.output();
    }

    @Test
    void theTarballRunsASecureClusterWithoutAnInstalledJava() throws Exception {
        Path unpacked = Files.createDirectory(directory.resolve("un packed"));
        unpackTarball(unpacked);
        Path path = Files.createDirectory(directory.resolve("path"));
        for (String program : List.of("sh", "dirname", "readlink", "setsid")) {
            String found = run("sh", "-c", "command -v " + program).strip();
            Files.createSymbolicLink(path.resolve(program), Path.of(found));
        }
        byte[] image = new byte[4 << 20];
        new Random(1).nextBytes(image);
        Files.write(directory.resolve("in.img"), image);
        try {
            String welcome =
                    ashlar(
                            "dev",
                            "--detach",
                            "--secure",
                            "--dir",
                            "cluster",
                            "--heap",
                            "512m",
                            "--port-offset",
                            "" + PORTS);
            String console = welcome.replaceFirst("(?s).*console +(https://\\S+).*", "$1");
            assertThat(run("curl", "-fsSk", "--noproxy", "*", console + "manual/install.html"))
                    .contains("<title>Install - Ashlar ");
            ashlar("volume", "import", "in.img", "image");
            ashlar("snapshot", "create", "image", "now");
            ashlar("volume", "export", "image@now", "out.img");
            assertThat(directory.resolve("out.img")).hasBinaryContent(image);
            assertThat(directory.resolve("cluster/node1/node.log"))
                    .content()
                    .doesNotContain("BoringSSL does not load");
        } finally {
            ashlar("dev", "stop", "--dir", "cluster");
        }
        assertThat(unpacked.resolve("share/ashlar/monitoring/alerts.yml")).isNotEmptyFile();
        assertThat(unpacked.resolve("share/doc/THIRD-PARTY-NOTICES"))
                .content()
                .contains("RocksDB", "OpenJDK", "mdBook");
    }

    @Test
    void theBillOfMaterialsListsEveryLibraryWithItsLicense() throws Exception {
        unpackTarball(directory);
        JsonNode bom = JsonMapper.shared().readTree(directory.resolve("share/doc/ashlar.cdx.json"));
        assertThat(bom.path("bomFormat").asString()).isEqualTo("CycloneDX");
        String version = bom.at("/metadata/component/version").asString();
        assertThat(run(directory + "/bin/ashlar", "--version"))
                .startsWith("ashlar " + version + "+");
        List<String> listed =
                bom.path("components")
                        .valueStream()
                        .map(component ->
                                component.path("name").asString()
                                        + "-"
                                        + component.path("version").asString())
                        .toList();
        try (Stream<Path> files = Files.list(directory.resolve("lib"))) {
            assertThat(
                            files.map(file -> file.getFileName().toString())
                                    .filter(name ->
                                            name.endsWith(".jar")
                                                    && !name.matches(
                                                            "ashlar(-cli-" + version + ")?.jar")))
                    .hasSizeGreaterThan(50)
                    .allMatch(jar -> listed.stream().anyMatch(jar::startsWith));
        }
        assertThat(listed).anyMatch(name -> name.startsWith("openjdk-25"));
        assertThat(bom.path("components"))
                .allMatch(component -> !component.path("licenses").isEmpty());
    }

    @Test
    void theAotCachesHoldNoMachineCode() throws Exception {
        // Protects servers that lack an instruction set extension of the build machine.
        unpackTarball(directory);
        for (var cache :
                Map.of("cli.aot", "-XX:+UseSerialGC", "node.aot", "-XX:+UseZGC").entrySet()) {
            String log =
                    run(
                            directory + "/runtime/bin/java",
                            "-Xmx256m",
                            cache.getValue(),
                            "--enable-native-access=ALL-UNNAMED",
                            "-XX:AOTMode=on",
                            "-XX:AOTCache=" + directory + "/lib/" + cache.getKey(),
                            "-Xlog:aot",
                            "-jar",
                            directory + "/lib/ashlar.jar",
                            "--version");
            assertThat(log).as(cache.getKey()).contains("(ReadOnly)").doesNotContain("(Code)");
        }
    }

    @Test
    @Tag("needs.systemd")
    void systemdAcceptsTheUnitOfTheDeb() throws Exception {
        run("dpkg-deb", "--extract", packages.deb().toString(), directory.toString());
        assertThat(directory.resolve("usr/share/man/man1/ashlar-node-run.1.gz")).isNotEmptyFile();
        assertThat(directory.resolve("usr/share/bash-completion/completions/ashlar"))
                .isNotEmptyFile();
        for (String name : List.of("alerts.yml", "dashboard.json", "prometheus.yml")) {
            assertThat(directory.resolve("usr/share/ashlar/monitoring").resolve(name))
                    .hasSameBinaryContentAs(
                            Packages.HOME.resolve("deploy/monitoring").resolve(name));
        }
        Program.Result result =
                Program.run(
                        TIMEOUT,
                        "systemd-analyze",
                        "verify",
                        "--man=no",
                        "--recursive-errors=no",
                        "--root=" + directory,
                        directory.resolve("lib/systemd/system/ashlar.service").toString());
        assertThat(result.orThrow().errors()).isEmpty();
    }

    private void unpackTarball(Path into) throws Exception {
        run(
                "tar",
                "-xf",
                packages.tarball().toString(),
                "--strip-components=1",
                "-C",
                into.toString());
    }
}
