package io.ashlar.systemtests.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The commands for many VMs, and what they say when they refuse. */
@ExtendWith(WithCluster.class)
@Tag("volumes")
final class ClonesIT {
    private static final String HOST = "iqn.2001-04.org.example:clones";

    @TempDir private Path directory;

    private static String run(DevCluster cluster, String command) throws Exception {
        return cluster.ashlar(1, command.split(" ")).orThrow().output();
    }

    private static JsonNode refusal(DevCluster cluster, String command) throws Exception {
        Program.Result result = cluster.ashlar(1, (command + " -o json").split(" "));
        assertThat(result.exitCode()).as(command).isEqualTo(1);
        return JsonMapper.shared().readTree(result.errors().lines().toList().getLast());
    }

    private static String code(DevCluster cluster, String command) throws Exception {
        return refusal(cluster, command).path("code").asString();
    }

    @Test
    void aGoldenImageIsClonedMappedAndRetired(DevCluster cluster) throws Exception {
        run(cluster, "volume create golden --size 8MiB");
        run(cluster, "snapshot create golden v1");
        run(cluster, "host create " + HOST);
        run(cluster, "host-group create clones");
        run(cluster, "host-group add clones " + HOST);

        assertThat(code(cluster, "volume clone golden@v1 web1 golden")).isEqualTo("exists");
        assertThat(code(cluster, "volume clone golden@v1 web1 --group typo"))
                .isEqualTo("not_found");
        assertThat(cluster.api(1).volumes().toString()).doesNotContain("web1");

        assertThat(run(cluster, "volume clone golden@v1 web1 web2 --group clones").lines())
                .hasSize(2)
                .allMatch(line ->
                        line.matches(
                                "volume web. is a clone of golden@v1; the hosts of clones see it as LUN \\d+"));
        JsonNode clones =
                cluster.ashlarJson(
                        1,
                        "volume clone golden@v1 web1 web2 web3 --group clones --exist-ok"
                                .split(" "));
        assertThat(clones.valueStream().map(clone -> clone.at("/mappings/0/host").asString()))
                .containsExactly(HOST, HOST, HOST);
        JsonNode single =
                cluster.ashlarJson(
                        1, "volume", "clone", "golden", "web4", "--host", HOST, "--lun", "77");
        assertThat(single.at("/mappings/0/lun").asInt()).isEqualTo(77);

        for (String deletion :
                new String[] {
                    "volume delete golden",
                    "volume delete golden --now",
                    "snapshot delete golden@v1"
                }) {
            assertThat(refusal(cluster, deletion + " --yes").path("remedy").asString())
                    .startsWith("delete it with --defer");
        }
        run(cluster, "volume delete golden --defer --yes");
        assertThat(run(cluster, "volume show web3")).contains("mapped to    1 host");
    }

    @Test
    void aDryRunOfAShrinkFindsDataBeyondTheNewEnd(DevCluster cluster) throws Exception {
        byte[] image = new byte[8 << 20];
        Arrays.fill(image, 0, 5 << 20, (byte) 1);
        Path file = Files.write(directory.resolve("disk.raw"), image);
        assertThat(run(cluster, "volume import " + file + " shrunk"))
                .startsWith("volume shrunk imported from ");

        assertThat(code(cluster, "volume resize shrunk -s 4MiB --shrink --dry-run"))
                .isEqualTo("holds_data");
        run(cluster, "volume resize shrunk -s 6MiB --shrink --dry-run");
        assertThat(cluster.api(1).get("/v1/volumes/shrunk").path("bytes").asLong())
                .isEqualTo(image.length);
        assertThat(cluster.ashlarJson(1, "snapshot", "list", "shrunk")).isEmpty();
    }

    @Test
    void aVolumeThatTakesAFormerNameTellsItsNewWwid(DevCluster cluster) throws Exception {
        run(cluster, "volume create disk --size 8MiB");
        run(
                cluster,
                "backup repository add clones "
                        + Files.createDirectory(directory.resolve("backups"))
                        + " --key-file "
                        + directory.resolve("key"));
        run(cluster, "backup policy set clones disk --repository clones --wait");
        run(cluster, "volume delete disk --defer --yes");

        String warnings =
                cluster.ashlar(1, "backup", "restore", "clones", "clones").orThrow().errors();
        assertThat(warnings)
                .contains(
                        "new WWID, 3"
                                + cluster.api(1).get("/v1/volumes/disk").path("wwn").asString());
        assertThat(run(cluster, "job list --all"))
                .contains("fill of volume disk")
                .doesNotContain("flatten");
        Waiting.until(
                "it is filled",
                Duration.ofMinutes(1),
                () -> cluster.api(1).get("/v1/restores").isEmpty());
        run(cluster, "backup policy delete clones --yes");
        run(cluster, "backup repository delete clones --yes");

        run(cluster, "volume delete disk --yes");
        assertThat(cluster.ashlar(1, "volume", "create", "disk", "-s", "8MiB").errors())
                .contains("new WWID");
    }

    @Test
    void aPoolWithTooManyReplicasNamesTheFailureDomains(DevCluster cluster) throws Exception {
        assertThat(refusal(cluster, "pool create wide --replicas 5").path("message").asString())
                .contains("5 replicas needs 4 in sync", "failure domain", "only 3");
    }
}
