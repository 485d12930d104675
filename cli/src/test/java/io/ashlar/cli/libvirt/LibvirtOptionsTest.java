package io.ashlar.cli.libvirt;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.FakeCluster;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xml.sax.InputSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The choices and the escaping of {@code volume show}. {@code LibvirtIT} runs its output. */
class LibvirtOptionsTest {
    private static final String ODD = "iqn.x:'<&\"$(false)";
    private static final String STATUS =
            """
            {"target": "iqn.t", "nodes": [
              {"id": 1, "up": true, "addresses": {"iscsiPortals": ["192.0.2.1:3260"], "nvmePortals": []}},
              {"id": 2, "up": %s, "addresses": {"iscsiPortals": ["[2001:db8::2]:3261"], "nvmePortals": []}}]}
            """;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCluster();
        String odd = JsonMapper.shared().writeValueAsString(ODD);
        cluster.answers.put("/v1/status", STATUS.formatted(true));
        cluster.answers.put(
                "/v1/hosts",
                """
                [{"name": "iqn.x:a", "chap": "NONE", "nqns": ["nqn.x:a"]},
                 {"name": %s, "chap": "ONE_WAY"}, {"name": "iqn.x:fenced", "fenced": true}]
                """
                        .formatted(odd));
        cluster.volumes.put(
                "v",
                """
                {"name": "v", "identity": "00000000-0000-0001-0000-000000000002", "owner": 2,
                 "health": "HEALTHY", "logicalBlockBytes": 4096, "primaries": {}, "mappings": [
                   {"host": "iqn.x:a", "volume": "v", "lun": 3, "readOnly": true},
                   {"host": %s, "volume": "v", "lun": 300}]}
                """
                        .formatted(odd));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String show(int exitCode, String... options) {
        cluster.out.getBuffer().setLength(0);
        cluster.err.getBuffer().setLength(0);
        List<String> words = new ArrayList<>(List.of("volume", "show", "v"));
        words.addAll(List.of(options));
        assertThat(cluster.ashlar(words.toArray(String[]::new)))
                .as(cluster.err.toString())
                .isEqualTo(exitCode);
        return (exitCode == 0 ? cluster.out : cluster.err).toString();
    }

    private static String select(String xml, String path) throws Exception {
        return XPathFactory.newInstance()
                .newXPath()
                .evaluate(path, new InputSource(new StringReader(xml)));
    }

    @Test
    void theDefaultIsTheMultipathDevice() throws Exception {
        String xml = show(0, "--xml");
        assertThat(select(xml, "/disk/source/@dev"))
                .isEqualTo("/dev/disk/by-id/dm-uuid-mpath-3602a5100000000010000000000000002");
        assertThat(select(xml, "/disk/blockio/@logical_block_size")).isEqualTo("4096");
        assertThat(xml).doesNotContain("readonly");
        assertThat(show(0)).startsWith("volume       v\n").contains(xml, "-p '[2001:db8::2]:3261'");

        assertThat(show(0, "-o", "json")).doesNotContain("libvirt");
        JsonNode json = JsonMapper.shared().readTree(show(0, "-o", "json", "--xml"));
        assertThat(json.path("libvirt").path("xml").asString()).isEqualTo(xml);

        cluster.answers.put("/v1/status", STATUS.formatted(true).replace("::2", "::2%eth0"));
        assertThat(show(0)).contains("volume       v\n", "No libvirt commands", "--portal");
        cluster.answers.remove("/v1/status");
        assertThat(show(0)).contains("volume       v\n", "No libvirt commands");
    }

    @Test
    void qemuGetsTheHostsLunAndALiveNode() throws Exception {
        String xml = show(0, "--xml", "--via", "qemu", "--host", "NQN.x:a");
        assertThat(select(xml, "/disk/source/@name")).isEqualTo("iqn.t/3");
        assertThat(select(xml, "//host/@name")).isEqualTo("2001:db8::2");
        assertThat(select(xml, "//host/@port")).isEqualTo("3261");
        assertThat(select(xml, "//iqn/@name")).isEqualTo("iqn.x:a");
        assertThat(xml).contains("<readonly/>").doesNotContain("auth");

        cluster.answers.put("/v1/status", STATUS.formatted(false));
        assertThat(show(0, "--xml", "--via", "qemu", "--host", ODD))
                .contains("iqn.t/300", "192.0.2.1");
    }

    @Test
    void wrongChoicesNameTheRemedy() {
        assertThat(show(1, "--via", "qemu")).contains("choose one with --host: iqn.x:a");
        assertThat(show(1, "--host", "iqn.x:b")).contains("ashlar volume map v iqn.x:b");
        assertThat(show(1, "--host", "iqn.x:fenced")).contains("ashlar host unfence");
        assertThat(show(1, "--via", "nvme")).contains("no node has a portal");
        assertThat(show(2, "--target", "hda")).contains("like vdb");
        assertThat(show(2, "--portal", "a;b")).contains("is not a portal");
        assertThat(show(2, "--xml", "--commands")).contains("exclude each other");
    }

    @Test
    void aMissingDeviceStopsTheCommandsWithTheRemedy(@TempDir Path directory) throws Exception {
        String tools = "iscsiadm() { :; }; timeout() { return 124; }; virsh() { echo attached; }\n";
        assertThat(shell(directory, tools + show(0, "--commands"), 1))
                .contains("did not appear", "mapped to this host", "multipath -ll")
                .doesNotContain("attached");
    }

    /** Returns the script's output and errors. */
    private static String shell(Path directory, String script, int exitCode) throws Exception {
        Process shell =
                new ProcessBuilder("sh", "-ec", script)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }

    @Test
    void theShellPassesEveryValueUnchanged(@TempDir Path directory) throws Exception {
        String domain = "it's $(false) `false`\nEOF";
        Files.writeString(directory.resolve("my 'secret'"), "c0rrect'$horse%s\r\n");
        String commands =
                show(
                        0,
                        "--commands",
                        "--via=qemu",
                        "--host=" + ODD,
                        "--domain=" + domain,
                        "--secret-file=my 'secret'");
        String virsh = "virsh() { printf '%s|' \"$@\" > $1.arguments; cat > $1.input; }\n";
        assertThat(shell(directory, virsh + commands, 0)).isEmpty();

        assertThat(directory.resolve("attach-device.arguments"))
                .content()
                .contains("|--domain|" + domain + "|");
        assertThat(directory.resolve("secret-set-value.input")).hasContent("c0rrect'$horse%s");
        String xml = Files.readString(directory.resolve("attach-device.input"));
        assertThat(select(xml, "//auth/@username")).isEqualTo(ODD);
        assertThat(select(Files.readString(directory.resolve("secret-define.input")), "//uuid"))
                .isEqualTo(select(xml, "//auth/secret/@uuid"));
    }
}
