package io.ashlar.systemtests.kubernetes;

import io.ashlar.systemtests.cluster.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * kubectl for one cluster and user.
 *
 * @param prefix the program and its global options
 */
record Kubectl(List<String> prefix) {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** With the permissions of the controller's pods. */
    Kubectl asController() throws IOException, InterruptedException {
        String account = controllerPod().path("serviceAccountName").asString();
        return new Kubectl(command("--as=system:serviceaccount:ashlar-csi:" + account));
    }

    /** The pod specification of the controller's Deployment. */
    JsonNode controllerPod() throws IOException, InterruptedException {
        return get("-n ashlar-csi deployment/ashlar-csi-controller").at("/spec/template/spec");
    }

    /**
     * @param words arguments, separated by spaces
     * @param more arguments that may contain spaces
     */
    Program.Result attempt(String words, String... more) throws IOException, InterruptedException {
        return Program.run(TIMEOUT, Map.of("NO_PROXY", "*"), command(words, more));
    }

    /** Like {@link #attempt}, but returns the output and fails if kubectl does. */
    String run(String words, String... more) throws IOException, InterruptedException {
        return attempt(words, more).orThrow().output().strip();
    }

    JsonNode get(String words) throws IOException, InterruptedException {
        return JsonMapper.shared().readTree(run("get -o json " + words));
    }

    List<JsonNode> list(String words) throws IOException, InterruptedException {
        return get(words).path("items").valueStream().toList();
    }

    void create(String yaml) throws IOException, InterruptedException {
        Path file = Files.writeString(Files.createTempFile("manifest", ".yaml"), yaml);
        try {
            run("create -f", file.toString());
        } finally {
            Files.delete(file);
        }
    }

    /** Merges YAML into the object that the words name. */
    void patch(String words, String yaml) throws IOException, InterruptedException {
        run("patch --type=merge " + words, "--patch=" + yaml);
    }

    private List<String> command(String words, String... more) {
        return Stream.of(prefix, List.of(words.split(" ")), List.of(more))
                .flatMap(List::stream)
                .toList();
    }
}
