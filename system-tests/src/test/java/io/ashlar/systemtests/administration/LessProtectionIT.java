package io.ashlar.systemtests.administration;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.WithCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Protects volumes from scripts, which have no terminal, and may run at the same time. */
@Tag("interfaces")
@ExtendWith(WithCluster.class)
final class LessProtectionIT {
    private static final int VOLUMES = 12;

    private static Program.Result run(DevCluster cluster, String command) throws Exception {
        return cluster.ashlar(1, command.split(" "));
    }

    @Test
    void aScriptDropsNothingWithoutYes(DevCluster cluster, @TempDir Path files) throws Exception {
        for (int i = 0; i < VOLUMES; i++) {
            cluster.api(1)
                    .change(
                            "POST",
                            "/v1/volumes",
                            "{\"name\": \"vm%s\", \"size\": \"1MiB\"}".formatted(i));
        }
        Path repository = Files.createDirectory(files.resolve("nas"));
        run(cluster, "backup repository add nas %s --key-file %s/key".formatted(repository, files))
                .orThrow();
        run(cluster, "backup policy set vms --add vm0 --repository nas --label tier=gold")
                .orThrow();
        run(cluster, "snapshot schedule set vms --add vm0 --every 1d --keep 7").orThrow();
        addAllAtOnce(cluster);

        String replace = "snapshot schedule set vms vm0 --every 1d --keep 7";
        Program.Result refused = run(cluster, replace);
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.errors()).contains("pass --yes to stop the snapshots of vm1, vm10, ");
        assertThat(run(cluster, replace + " --dry-run").orThrow().output())
                .contains("this would set schedule vms, and stop the snapshots of vm1, ");
        assertThat(cluster.ashlarJson(2, "snapshot", "schedule", "list").findValue("volumes"))
                .hasSize(VOLUMES);
        assertThat(cluster.ashlarJson(2, "backup", "status", "vms").path("volumes"))
                .hasSize(VOLUMES);

        run(cluster, "backup policy set vms --remove vm1 --yes").orThrow();
        run(cluster, "volume label vm1 tier=gold").orThrow();
        assertThat(run(cluster, "volume label vm1 --remove tier").errors())
                .contains("pass --yes to stop the backups of vm1 by policy vms");
        run(cluster, "volume label vm1 --remove tier --yes").orThrow();

        run(cluster, "snapshot schedule delete vms --yes").orThrow();
        run(cluster, "backup policy delete vms --yes").orThrow();
        run(cluster, "backup repository delete nas").orThrow();
        for (int i = 0; i < VOLUMES; i++) {
            cluster.api(1).change("DELETE", "/v1/volumes/vm" + i + "?now=true", "");
        }
    }

    private static void addAllAtOnce(DevCluster cluster) throws Exception {
        List<Callable<Object>> requests = new ArrayList<>();
        for (int i = 1; i < VOLUMES; i++) {
            int node = 1 + i % DevCluster.NODES;
            String body = "{\"addVolumes\": [\"vm%s\"]}".formatted(i);
            for (String path : List.of("/v1/schedules/vms", "/v1/backup-policies/vms")) {
                requests.add(() -> cluster.api(node).change("PUT", path, body));
            }
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Object> request : threads.invokeAll(requests)) {
                request.get();
            }
        }
    }
}
