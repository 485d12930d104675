package io.ashlar.systemtests.backup;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Runs command lines as an operator types them, in a directory and with the S3 server's
 * credentials.
 */
record Shell(DevCluster cluster, Path directory, S3Server s3) {
    private static final String HOME = System.getProperty("ashlar.home");

    Program.Result tryTo(String command) throws IOException, InterruptedException {
        Map<String, String> environment = new HashMap<>(S3Server.CREDENTIALS);
        environment.putAll(
                Map.of(
                        "ASHLAR_NO_BUILD",
                        "1",
                        "AWS_EC2_METADATA_DISABLED",
                        "true",
                        "ASHLAR_API",
                        cluster.apiUrl(1),
                        "S3_URL",
                        s3.url()));
        String script = "cd '%s'; PATH='%s/bin':$PATH; %s".formatted(directory, HOME, command);
        return Program.run(MirroredVolume.TIMEOUT, environment, List.of("sh", "-c", script));
    }

    String run(String command) throws IOException, InterruptedException {
        String output = tryTo(command).orThrow().output();
        System.out.print("$ " + command + "\n" + output);
        return output;
    }

    JsonNode policy(String name) throws IOException, InterruptedException {
        return cluster.api(1).get("/v1/backup-policies/" + name);
    }

    void awaitCondition(String code, boolean isRaised) throws InterruptedException {
        Waiting.until(
                code + (isRaised ? " is raised" : " is cleared"),
                MirroredVolume.TIMEOUT,
                () ->
                        cluster.api(1)
                                        .get("/v1/health")
                                        .path("conditions")
                                        .findValuesAsString("code")
                                        .contains(code)
                                == isRaised);
    }
}
