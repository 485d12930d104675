package io.ashlar.systemtests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Forks;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import tools.jackson.databind.JsonNode;

/** One of the two secure clusters, as its operator and its hosts use it. */
public final class MirrorSite {
    static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    public static final Duration TIMEOUT = Duration.ofMinutes(2);
    public static final int MIB = 1 << 20;

    public final String name;
    public DevCluster cluster;
    private final Path files;
    private final int portOffset;
    private final List<String> options =
            new ArrayList<>(
                    List.of(
                            "--secure",
                            "--devices",
                            "1",
                            "--event-loops",
                            "2",
                            "--device-size",
                            "768MiB"));
    private Path build;
    private NodeApi api;

    public MirrorSite(String name, Path files, int portOffset) {
        this(name, HOME, files, portOffset);
    }

    /**
     * @param build the source tree of its nodes and its command
     */
    public MirrorSite(String name, Path build, Path files, int portOffset) {
        this.name = name;
        this.files = files;
        this.portOffset = portOffset;
        use(build);
    }

    /** Makes node 3 a witness, before the first start. */
    public MirrorSite withWitness() {
        options.add("--witness");
        use(build);
        return this;
    }

    /** Sets an option of {@code ashlar dev}, before the first start. */
    public MirrorSite with(String option, String value) {
        if (options.contains(option)) {
            options.set(options.indexOf(option) + 1, value);
        } else {
            options.addAll(List.of(option, value));
        }
        use(build);
        return this;
    }

    /** For commands, and for the nodes that start from now on. */
    void useThisBuild() {
        use(HOME);
    }

    private void use(Path tree) {
        build = tree;
        cluster =
                new DevCluster(
                        tree,
                        Forks.path("mirror-" + name + "-" + portOffset),
                        Integer.getInteger("ashlar.portOffset", 0) + portOffset,
                        options,
                        Map.of());
    }

    void restart(int node) throws Exception {
        cluster.stopNode(node);
        start();
    }

    public void start() throws Exception {
        cluster.start();
        api = cluster.api(1);
    }

    void kill() throws Exception {
        cluster.killAtOnce(1, 2, 3);
    }

    public NodeApi api() {
        return api;
    }

    public Path loginFile() {
        return cluster.directory().resolve("login.json");
    }

    Program.Result tryTo(String command) throws Exception {
        return Program.run(
                TIMEOUT,
                Map.of("ASHLAR_NO_BUILD", "1", "ASHLAR_LOGIN", loginFile().toString()),
                List.of(
                        "sh",
                        "-ec",
                        "cd '%s'; PATH='%s/bin':$PATH; %s".formatted(files, build, command)));
    }

    public String run(String command) throws Exception {
        String output = tryTo(command).orThrow().output();
        System.out.print(Instant.now() + " " + name + "$ " + command + "\n" + output);
        return output;
    }

    public void assertRefuses(String command, String reason) throws Exception {
        Program.Result result = tryTo(command);
        assertThat(result.errors()).as(command).contains(reason);
        assertThat(result.exitCode()).isNotZero();
    }

    void reach(MirrorSite peer, WideAreaLink link) throws Exception {
        StringBuilder command = new StringBuilder("ashlar mirror peer set " + peer.name);
        for (int node = 1; node <= DevCluster.NODES; node++) {
            command.append(' ').append(link.to(URI.create(peer.cluster.apiUrl(node))));
        }
        run(command.toString());
    }

    JsonNode mirror() throws Exception {
        return api.get("/v1/mirrors/shop");
    }

    public void await(String field, String pattern) throws Exception {
        Waiting.until(
                field + " on " + name + " is " + pattern,
                TIMEOUT,
                () -> mirror().at("/" + field).asString("").matches(pattern));
    }

    public List<String> healthCodes() throws Exception {
        return api.get("/v1/health").path("conditions").findValuesAsString("code");
    }

    /** Maps the volume to every host, if it is not yet. */
    public int lun(String volume) throws Exception {
        if (!api.volume(volume).path("anyHostLun").isNumber()) {
            run("ashlar volume map " + volume + " --any-host");
        }
        return api.volume(volume).path("anyHostLun").asInt();
    }

    public Program.Result io(String volume, String command) throws Exception {
        return Program.run(
                TIMEOUT,
                "qemu-io",
                "-f",
                "raw",
                "-d",
                "unmap",
                "-c",
                command,
                cluster.url(1, lun(volume)));
    }

    public void writeRandom(String volume, long offset, int bytes) throws Exception {
        byte[] data = new byte[bytes];
        new Random().nextBytes(data);
        io(
                        volume,
                        "write -s "
                                + Files.write(files.resolve("random"), data)
                                + " "
                                + offset
                                + " "
                                + bytes)
                .orThrow();
    }

    /** Of what a host reads. */
    public List<String> checksums(String... volumes) throws Exception {
        List<String> sums = new ArrayList<>();
        for (String volume : volumes) {
            sums.add(
                    tryTo(
                                    "qemu-img convert -f raw -O raw "
                                            + cluster.url(1, lun(volume))
                                            + " image; sha256sum image")
                            .orThrow()
                            .output());
        }
        return sums;
    }

    /** An earlier host has ended, perhaps without a logout. */
    MultipathClient host(String volume) throws Exception {
        run("ashlar volume map " + volume + " --any-host --assume-detached");
        return cluster.host(
                volume,
                lun(volume),
                MultipathOptions.DEFAULT.withGiveUp(Duration.ofSeconds(20)),
                1,
                2,
                3);
    }
}
