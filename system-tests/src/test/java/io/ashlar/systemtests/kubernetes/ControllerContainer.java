package io.ashlar.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.csi.rpc.UnixSockets;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The driver's container of the controller Deployment, outside the guest: a read-only chroot of the
 * image, with the user, arguments, environment and volumes that the API server has for it.
 */
final class ControllerContainer implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Runs in its own mount namespace. */
    private static final String START =
            """
            mount --bind "$ROOT" "$ROOT"
            mount --bind "$ROOT/$WRITABLE" "$ROOT/$WRITABLE"
            mount -t proc proc "$ROOT/proc"
            for device in null random urandom; do
                touch "$ROOT/dev/$device"
                mount --bind /dev/$device "$ROOT/dev/$device"
            done
            chmod 777 "$ROOT/$WRITABLE"
            mount -o remount,bind,ro "$ROOT"
            exec chroot --userspec="$OWNER" "$ROOT" "$@"
            """;

    /** Not in the build directory, since a socket's path has at most 107 characters. */
    private final Path directory = Files.createTempDirectory("csi");

    private final Path root = Files.createDirectory(directory.resolve("root"));
    private final ControlPlane controlPlane;
    private final Kubectl kubectl;
    private Process process;
    private ManagedChannel channel;

    ControllerContainer(ControlPlane controlPlane) throws IOException {
        this.controlPlane = controlPlane;
        kubectl = controlPlane.kubectl();
    }

    /** Returns a channel to the socket that the sidecars' arguments name. */
    ManagedChannel start(Path image, DevCluster.Site site, Path log)
            throws IOException, InterruptedException {
        JsonNode pod = kubectl.controllerPod();
        JsonNode driver = pod.at("/containers/0");
        List<String> command = new ArrayList<>(site.prefix());
        command.addAll(List.of("unshare", "--mount", "sh", "-ec", START, "sh"));
        unpack(image).at("/config/Entrypoint").forEach(word -> command.add(word.asString()));
        command.addAll(arguments(driver));
        controlPlane.writeAccount(
                root.resolve("account"), pod.path("serviceAccountName").asString());
        command.add("--service-account-dir=/account");
        Map<String, String> environment = new HashMap<>(Map.of("ROOT", root.toString()));
        environment.put(
                "OWNER",
                pod.at("/securityContext/runAsUser") + ":" + pod.at("/securityContext/runAsGroup"));
        for (JsonNode volume : pod.path("volumes")) {
            String mountPath = mountPath(driver, volume);
            Path mounted = Files.createDirectories(Path.of(root + mountPath));
            if (volume.has("secret")) {
                writeSecret(volume.at("/secret/secretName").asString(), mounted);
            } else {
                environment.put("WRITABLE", mountPath);
            }
        }
        process = Program.start(environment, command, directory.resolve("out"), log);
        Path socket = Path.of(root + sidecarSocket(pod));
        Waiting.until(
                "the controller listens",
                TIMEOUT,
                () -> {
                    assertThat(process.isAlive())
                            .as("the controller runs: %s", Files.readString(log))
                            .isTrue();
                    return Files.exists(socket);
                });
        assertThat(directory.resolve("out")).as("warnings of the JVM").content().isEmpty();
        channel = UnixSockets.connect(socket);
        return channel;
    }

    /** Returns the image's configuration. */
    private JsonNode unpack(Path image) throws IOException, InterruptedException {
        extract(image, directory);
        JsonNode index = JsonMapper.shared().readTree(directory.resolve("index.json"));
        JsonNode manifest = JsonMapper.shared().readTree(blob(index.at("/manifests/0")));
        for (JsonNode layer : manifest.path("layers")) {
            extract(blob(layer), root);
        }
        return JsonMapper.shared().readTree(blob(manifest.path("config")));
    }

    private Path blob(JsonNode descriptor) {
        return directory.resolve("blobs/" + descriptor.path("digest").asString().replace(':', '/'));
    }

    private static void extract(Path archive, Path to) throws IOException, InterruptedException {
        Program.run(TIMEOUT, "tar", "-xf", archive.toString(), "-C", to.toString()).orThrow();
    }

    private List<String> arguments(JsonNode container) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>();
        container.path("args").forEach(argument -> arguments.add(argument.asString()));
        for (JsonNode variable : container.path("env")) {
            JsonNode source = variable.at("/valueFrom/configMapKeyRef");
            JsonNode configMap =
                    kubectl.get("-n ashlar-csi configmap/" + source.path("name").asString());
            String value =
                    configMap.path("data").required(source.path("key").asString()).asString();
            String reference = "$(" + variable.path("name").asString() + ")";
            arguments.replaceAll(argument -> argument.replace(reference, value));
        }
        return arguments;
    }

    private static String mountPath(JsonNode container, JsonNode volume) {
        return container
                .path("volumeMounts")
                .valueStream()
                .filter(mount -> mount.path("name").equals(volume.path("name")))
                .findFirst()
                .orElseThrow()
                .path("mountPath")
                .asString();
    }

    private void writeSecret(String name, Path to) throws IOException, InterruptedException {
        for (var file : kubectl.get("-n ashlar-csi secret/" + name).path("data").properties()) {
            Files.write(to.resolve(file.getKey()), file.getValue().binaryValue());
        }
    }

    private static String sidecarSocket(JsonNode pod) {
        String option = "--csi-address=";
        List<String> addresses =
                pod.findValues("args").stream()
                        .flatMap(JsonNode::valueStream)
                        .map(JsonNode::asString)
                        .filter(argument -> argument.startsWith(option))
                        .toList();
        assertThat(addresses)
                .hasSize(pod.path("containers").size() - 1)
                .containsOnly(addresses.getFirst());
        return addresses.getFirst().substring(option.length());
    }

    @Override
    public void close() throws IOException, InterruptedException {
        if (channel != null) {
            channel.shutdownNow();
        }
        if (process != null) {
            Program.end(process);
        }
        Program.run(TIMEOUT, "rm", "-rf", "--one-file-system", directory.toString()).orThrow();
    }
}
