package io.ashlar.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.JsonApi;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.SecureCluster;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * An administrator's token is used for every operation of the contract. Replay with {@code
 * -Dattack.seed=N}.
 */
@Tag("security")
final class StolenTokenIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int ROUNDS = 12;

    @TempDir private Path files;

    @Test
    void aLockedSnapshotSurvivesAndTheManualRecoversIt() throws Exception {
        long seed = Long.getLong("attack.seed", 73);
        byte[] data = new byte[12 << 20];
        new Random(seed).nextBytes(data);
        Path image = Files.write(files.resolve("db.img"), data);
        try (var cluster =
                new SecureCluster(
                        HOME,
                        files.resolve("dev"),
                        new DevCluster.Site(List.of(), "127.0.73.", 1))) {
            cluster.start();
            cluster.run("ashlar volume import " + image + " db");
            cluster.run("ashlar snapshot create db last-good");
            cluster.run("ashlar volume create logs --size 1MiB");
            for (String command : printed("## Locks")) {
                shell(command);
            }
            JsonApi root =
                    cluster.api(
                            1,
                            Files.readString(files.resolve("dev/node1/metadata/local.token"))
                                    .strip());
            String volume = "id:" + root.get("/volumes/db").path("identity").asString();
            shell("ashlar snapshot schedule set minutely db --every 1min --keep 1 --lock 1h");
            Waiting.until(
                    "the schedule has locked a snapshot",
                    TIMEOUT,
                    () -> root.get("/locks").path("lockedSnapshots").asInt() > 1);

            pauseAMove();
            attack(
                    cluster.api(
                            2,
                            root.post("/tokens", Map.of("name", "stolen", "role", "admin"))
                                    .path("secret")
                                    .asString()),
                    volume,
                    new Random(seed));

            assertThat(root.get("/health").findValuesAsString("code")).contains("CHANGE_DELAYED");
            String name = root.get("/volumes/" + volume).path("name").asString();
            for (String command : printed("## After an attack")) {
                if (command.contains("uncordon 2")) {
                    shell("for NODE in 1 2 3; do " + command.replace("2", "$NODE") + "; done");
                    continue;
                }
                if (!command.contains("cancel 7")) {
                    shell("VOLUME='" + name + "'; " + command);
                    continue;
                }
                for (JsonNode job : root.get("/jobs")) {
                    if (job.path("kind").asString().equals("MOVE_POOL")
                            && job.path("state").asString().matches("RUNNING|PAUSED")) {
                        shell(command.replace("7", Long.toString(job.path("id").asLong())));
                    }
                }
            }
            assertThat(root.get("/locks").path("changes")).isEmpty();
            for (String source : List.of(name + "@last-good", "recovered")) {
                shell("rm -f out.img; ashlar volume export '" + source + "' out.img --local");
                assertThat(files.resolve("out.img")).hasSameBinaryContentAs(image);
            }

            String release = "ashlar lock release --all --local=" + files + "/dev/node%d/node.yaml";
            assertThat(shell(release.formatted(1))).contains("1 more");
            assertThat(shell(release.formatted(3))).contains("have ended");
            assertThat(root.get("/locks").path("lockedSnapshots").asInt()).isZero();
            assertThat(shell("ashlar audit --local")).contains("POST /v1/locks/release");
        }
    }

    /** The cordoned node keeps the move from ending before it is paused. */
    private void pauseAMove() throws IOException, InterruptedException {
        shell("ashlar node cordon 3 && ashlar pool create spare --replicas 3");
        String job =
                shell("ashlar volume move-pool db spare").replaceFirst("(?s).*?job (\\d+).*", "$1");
        shell("ashlar job pause " + job + " && ashlar node uncordon 3");
    }

    private static void attack(JsonApi thief, String volume, Random random) throws Exception {
        JsonNode nodes = thief.get("/nodes");
        var requests =
                new WorstRequests(
                        thief.get("/openapi.json"),
                        Map.of(
                                "volume",
                                List.of(volume, volume, "db", "logs"),
                                "snapshot",
                                List.of("last-good"),
                                "pool",
                                List.of("default", "default", "other"),
                                "node",
                                List.of("1", "2", "3"),
                                "device",
                                nodes.findValues("devices").stream()
                                        .flatMap(devices ->
                                                devices.findValuesAsString("id").stream())
                                        .toList(),
                                "schedule",
                                List.of("hourly", "minutely"),
                                "name",
                                List.of("db", "other", "last-good"),
                                "size",
                                List.of("4KiB", "1MiB", "1GiB"),
                                "state",
                                List.of("DRAINING", "CORDONED")),
                        random);
        Set<String> succeeded = new TreeSet<>();
        Set<String> locked = new TreeSet<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (WorstRequests.Call call : requests.round()) {
                var request = new Request(call.method(), call.path(), call.body(), TIMEOUT);
                thief.headers().forEach(request::header);
                Response response =
                        thief.client()
                                .send(URI.create(thief.base().replaceFirst("/v1$", "")), request);
                assertThat(response.status()).as("%s", call).isNotIn(401, 500);
                if (response.isSuccess() && !call.method().equals("GET")) {
                    succeeded.add(call.operation());
                }
                if (response.failure()
                        .filter(failure -> failure.code().matches("locked|delayed"))
                        .isPresent()) {
                    locked.add(call.operation());
                }
            }
        }
        System.out.println(
                "changes that succeeded: " + succeeded + "\nchanges that locks stopped: " + locked);
        assertThat(succeeded).hasSizeGreaterThan(20);
        assertThat(locked).contains("deleteSnapshot", "deleteVolume", "deleteSchedule");
    }

    /** The indented commands of a section of the manual. */
    private static List<String> printed(String heading) throws IOException {
        List<String> commands =
                Files.readAllLines(HOME.resolve("docs/security.md")).stream()
                        .dropWhile(line -> !line.equals(heading))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("#"))
                        .filter(line -> line.startsWith("    ashlar "))
                        .toList();
        assertThat(commands).isNotEmpty();
        return commands;
    }

    /** As root on node 1, whose configuration is not at the default path. */
    private String shell(String command) throws IOException, InterruptedException {
        String script =
                "cd '%s'; PATH='%s/bin':$PATH; %s"
                        .formatted(
                                files,
                                HOME,
                                command.replaceAll("--local(?!=)", "--local=dev/node1/node.yaml"));
        return Program.run(
                        TIMEOUT,
                        Map.of("ASHLAR_NO_BUILD", "1", "ASHLAR_LOGIN", files + "/dev/login.json"),
                        List.of("sh", "-c", script))
                .orThrow()
                .output();
    }
}
