package io.ashlar.benchmarks.features;

import io.ashlar.benchmarks.peers.stores.AshlarCluster;
import io.ashlar.benchmarks.tools.BenchmarkException;
import io.ashlar.benchmarks.tools.ThreadTimes;
import io.ashlar.benchmarks.tools.Workplace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A secure cluster with a server's settings, and the programs that a user runs against it. */
final class Rig {
    static final Duration LIMIT = Duration.ofMinutes(30);
    static final int S3_PORT = 20_600;
    private static final String SECRET = "benchmark-secret";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(150);

    /** A restarted node would otherwise wait for two minutes before its rebuild. */
    private static final String CONFIGURATION = AshlarCluster.TLS + "\nwarmUpSeconds: 0";

    final Workplace place;
    final AshlarCluster cluster;
    private final Path build;
    private final List<String> options;
    private @Nullable AshlarCluster peer;
    private boolean hasS3;

    /**
     * @param build an unpacked package, or a built source tree
     * @param options more options of {@code ashlar dev}
     */
    Rig(Workplace place, Path build, List<String> options) {
        this.place = place;
        this.build = build;
        this.options = Stream.concat(AshlarCluster.SERVER_HEAP.stream(), options.stream()).toList();
        this.cluster = new AshlarCluster(place, build, 1, 0, CONFIGURATION, this.options);
    }

    Path file(String name) {
        return place.directory().resolve(name);
    }

    void remove(Path... files) {
        place.run(LIMIT, "rm", "-rf", files);
    }

    /** Runs a program, and returns what it has used. */
    Results.Client run(Object... words) {
        String output =
                place.run(
                        LIMIT,
                        "env",
                        "ASHLAR_LOGIN=" + cluster.loginFile(),
                        "AWS_SECRET_ACCESS_KEY=" + SECRET,
                        "RESTIC_PASSWORD=" + SECRET,
                        "time",
                        "--format=\\n%U %S %M",
                        words);
        String[] used = output.lines().toList().getLast().split(" ", -1);
        return new Results.Client(
                Double.parseDouble(used[0]) + Double.parseDouble(used[1]),
                Long.parseLong(used[2]) >> 10);
    }

    Results.Client ashlar(Object... words) {
        return run(build.resolve("bin/ashlar"), words);
    }

    /** Runs a command that starts a job, and waits for the end of that job. */
    Results.Client job(Object... words) {
        Results.Client client = ashlar(words);
        String job =
                "/v1/jobs/"
                        + cluster.get("/v1/jobs")
                                .valueStream()
                                .filter(each -> each.hasNonNull("volume"))
                                .mapToLong(each -> each.path("id").asLong())
                                .max()
                                .orElseThrow();
        await(job + " ends", () -> cluster.get(job).hasNonNull("ended"));
        return client;
    }

    void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new BenchmarkException(
                        "not within " + LIMIT.toMinutes() + " minutes: " + what);
            }
            Workplace.sleep(POLL_INTERVAL);
        }
    }

    String url(String volume) {
        return cluster.volume(volume).lun().url();
    }

    /** The processes of all clusters. */
    List<Long> nodes() {
        return Stream.concat(Stream.of(cluster), Stream.ofNullable(peer))
                .flatMap(each -> each.volume(AshlarCluster.DEMO).processes().stream())
                .toList();
    }

    /** Deletes a volume with its snapshots. */
    static void delete(AshlarCluster from, String volume) {
        for (JsonNode snapshot : from.get("/v1/snapshots?volume=" + volume)) {
            from.request(
                    "DELETE",
                    "/v1/volumes/" + volume + "/snapshots/" + snapshot.path("name").asString(),
                    Map.of());
        }
        from.request("DELETE", "/v1/volumes/" + volume + "?now=true", Map.of());
    }

    /** Waits until the nodes are nearly idle, so that no earlier work delays the next. */
    void settle() {
        List<Long> nodes = nodes();
        Workplace.await(
                "the nodes are idle",
                LIMIT,
                () -> {
                    ThreadTimes before = ThreadTimes.of(nodes);
                    Workplace.sleep(Duration.ofMillis(400));
                    return ThreadTimes.of(nodes).since(before).threads().values().stream()
                                    .mapToDouble(ThreadTimes.Use::cpuSeconds)
                                    .sum()
                            < 0.03 * nodes.size();
                },
                () -> "");
    }

    /** Starts an S3 server if necessary, and returns the options that name it. */
    List<String> s3() {
        if (!hasS3) {
            place.start(
                    "s3",
                    "env",
                    "AWS_SECRET_ACCESS_KEY=" + SECRET,
                    place.home().resolve("bin/s3-server"),
                    file("s3"),
                    S3_PORT);
            Workplace.await(
                    "the S3 server is ready",
                    LIMIT,
                    () -> Files.exists(file("s3/ready")),
                    () -> place.said("s3"));
            hasS3 = true;
        }
        return List.of("--endpoint", "http://127.0.0.1:" + S3_PORT, "--access-key-id", "writer");
    }

    /** Starts and pairs a second cluster if necessary. */
    AshlarCluster peer() {
        if (peer == null) {
            peer = new AshlarCluster(place, build, 1, 1, CONFIGURATION, options);
            String invitation =
                    cluster.request("POST", "/v1/mirror-peers/destination/invitation", Map.of())
                            .path("secret")
                            .asString();
            peer.request("PUT", "/v1/mirror-peers/source", Map.of("invitationSecret", invitation));
        }
        return peer;
    }
}
