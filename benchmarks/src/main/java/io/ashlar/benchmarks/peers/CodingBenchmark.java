package io.ashlar.benchmarks.peers;

import io.ashlar.benchmarks.peers.stores.AshlarCluster;
import io.ashlar.benchmarks.peers.stores.CephCluster;
import io.ashlar.benchmarks.peers.stores.Store;
import io.ashlar.benchmarks.tools.BenchmarkException;
import io.ashlar.benchmarks.tools.Load;
import io.ashlar.benchmarks.tools.Programs;
import io.ashlar.benchmarks.tools.Workplace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * Six nodes with a server's settings, and a replicated pool beside a 4+2 pool. Each pool has one
 * volume for reads and one for writes.
 */
@Command(
        name = "bin/test bench coding",
        description =
                "Prints space, small writes, cold reads, and the rates of encoding and rebuild.",
        mixinStandardHelpOptions = true)
final class CodingBenchmark implements Runnable {
    private static final int NODES = 6;
    private static final int MEBIBYTES = 512;
    private static final long BYTES = (long) MEBIBYTES << 20;
    private static final int SECONDS = 2;
    private static final int DECODING_WARM_UP_SECONDS = 15;

    /** A restarted node would otherwise wait for two minutes before its rebuild. */
    private static final String CONFIGURATION = AshlarCluster.TLS + "\nwarmUpSeconds: 0";

    private static final String REPLACED = "ashlar_coding_replaced_bytes_total ";
    private static final List<Load> WRITES = List.of(Row.WRITE_4K_1.load(), Row.WRITE_4K_32.load());
    private static final List<Load> READS =
            List.of(new Load("readonce", 4096, 1), new Load("readonce", 256 << 10, 8));

    @Option(names = "--rounds", description = "Per row; default: ${DEFAULT-VALUE}.")
    private int rounds = 5;

    @Option(names = "--warm-up", description = "Seconds at most; default: ${DEFAULT-VALUE}.")
    private int warmUpSeconds = 600;

    @Option(names = "--no-ceph", description = "Leaves Ceph out.")
    private boolean isWithoutCeph;

    @Option(names = "--no-ashlar", description = "Measures only Ceph.")
    private boolean isWithoutAshlar;

    public static void main(String[] arguments) {
        System.exit(Programs.run(new CodingBenchmark(), arguments));
    }

    @Override
    public void run() {
        if (rounds < 1 || warmUpSeconds < 1) {
            throw new BenchmarkException("--rounds and --warm-up must be at least 1");
        }
        try (Workplace place = new Workplace()) {
            Initiator initiator = new Initiator(place, false);
            if (!isWithoutAshlar) {
                measureAshlar(place, initiator);
            }
            if (!isWithoutCeph) {
                measureCeph(place, initiator);
            }
        }
    }

    private void measureAshlar(Workplace place, Initiator initiator) {
        var cluster =
                new AshlarCluster(
                        place,
                        place.home(),
                        MEBIBYTES,
                        0,
                        CONFIGURATION,
                        List.of("--nodes=" + NODES, "--heap", "2g"));
        cluster.createPool("coded", cluster.groupCount());
        initiator.fill(cluster.volume("demo").lun());
        List<Store> cold =
                List.of(cluster.volume("demo"), filled(cluster, initiator, "cold", "coded"));
        List<Store> hot =
                List.of(
                        filled(cluster, initiator, "hot", "default"),
                        filled(cluster, initiator, "hot-coded", "coded"));
        System.out.println(cold.getFirst().version() + ": replicated, then 4+2");
        encode(cluster, 2 * BYTES);
        System.out.printf(
                Locale.ROOT,
                "space: %.2f, %.2f%n",
                space(cluster, "default") / (2 * BYTES),
                space(cluster, "coded") / (2 * BYTES));

        warmUp(initiator, cold, hot);
        compare("healthy", READS, initiator, cold, cluster::evictPageCache);
        compare("healthy", WRITES, initiator, hot, () -> {});
        cluster.request("DELETE", "/v1/volumes/hot?now=true", Map.of());
        cluster.request("DELETE", "/v1/volumes/hot-coded?now=true", Map.of());
        cluster.await("the deleted volume is freed", () -> cluster.encodedBytes("coded") <= BYTES);
        filled(cluster, initiator, "fresh", "coded");
        printRate("encoding", BYTES, encode(cluster, 2 * BYTES));

        cluster.stopLastNode();
        READS.forEach(load -> initiator.run(cold.getLast().lun(), load, DECODING_WARM_UP_SECONDS));
        compare("degraded", READS, initiator, cold, cluster::evictPageCache);
        cluster.startLastNode();
        cluster.awaitHealthy();
        measureRebuilds(cluster);
        cluster.stop();
    }

    private static Store filled(
            AshlarCluster cluster, Initiator initiator, String name, String pool) {
        cluster.create(name, MEBIBYTES, Map.of("pool", pool));
        Store volume = cluster.volume(name);
        initiator.fill(volume.lun());
        return volume;
    }

    private void warmUp(Initiator initiator, List<Store> cold, List<Store> hot) {
        Supplier<List<Double>> pass =
                () ->
                        Stream.concat(rates(initiator, READS, cold), rates(initiator, WRITES, hot))
                                .toList();
        System.out.println(WarmUp.run(cold.getFirst(), warmUpSeconds, pass));
    }

    private static Stream<Double> rates(Initiator initiator, List<Load> loads, List<Store> stores) {
        return loads.stream()
                .flatMap(load ->
                        stores.stream()
                                .map(store ->
                                        initiator.run(store.lun(), load, SECONDS).perSecond()));
    }

    /**
     * Returns the time from the first new stripe until {@code bytes} are encoded. Afterwards the
     * pool has the default cold time.
     */
    private static Duration encode(AshlarCluster cluster, long bytes) {
        long before = cluster.encodedBytes("coded");
        cluster.request("PUT", "/v1/pools/coded/settings", Map.of("code", "4+2", "coldSeconds", 1));
        cluster.await("encoding begins", () -> cluster.encodedBytes("coded") > before);
        long begun = System.nanoTime();
        cluster.await(
                "all data is encoded",
                () -> {
                    Workplace.sleep(Duration.ofMillis(200));
                    JsonNode pool = cluster.capacity("coded");
                    return pool.path("encoded").path("liveBytes").asLong() > 0.99 * bytes
                            && pool.path("replicatedBytes").asLong() < 0.01 * BYTES;
                });
        Duration duration = Duration.ofNanos(System.nanoTime() - begun);
        Workplace.sleep(Duration.ofSeconds(5));
        cluster.request("PUT", "/v1/pools/coded/settings", Map.of("coldSeconds", 3600));
        return duration;
    }

    /** Replicas and fragments are rebuilt together, so the fragments are measured again alone. */
    private static void measureRebuilds(AshlarCluster cluster) {
        AshlarCluster.Rebuild replicas = cluster.rebuildNode();
        printRate("rebuild of replicas, beside fragments", replicas.bytes(), replicas.duration());
        Runnable awaitFragments =
                () -> cluster.await("the fragments are rebuilt", () -> groupsLeft(cluster) == 0);
        awaitFragments.run();
        cluster.request("DELETE", "/v1/volumes/demo?now=true", Map.of());
        AshlarCluster.Rebuild fragments = cluster.rebuildNode(REPLACED, REPLACED, awaitFragments);
        printRate("rebuild of fragments", fragments.bytes(), fragments.duration());
    }

    private static int groupsLeft(AshlarCluster cluster) {
        return cluster.get("/v1/pools/coded").path("coding").path("groupsLeft").asInt();
    }

    /** The stored blocks, with the stripe maps. */
    private static double space(AshlarCluster cluster, String pool) {
        JsonNode found = cluster.capacity(pool);
        return found.path("replicas").asDouble() * found.path("replicatedBytes").asLong()
                + found.path("encoded").path("fragmentBytes").asLong(0);
    }

    private void measureCeph(Workplace place, Initiator initiator) {
        var ceph = new CephCluster(place, MEBIBYTES, true);
        initiator.fill(ceph.lun());
        System.out.println(ceph.version() + ": 4+2");
        compare("healthy", READS, initiator, List.of(ceph), ceph::dropCaches);
        System.out.printf(Locale.ROOT, "space: %.2f%n", ceph.codedBytes() / (double) BYTES);
        WRITES.forEach(load -> initiator.run(ceph.lun(), load, SECONDS));
        compare("healthy", WRITES, initiator, List.of(ceph), () -> {});
        ceph.stopLastOsd();
        compare("degraded", READS, initiator, List.of(ceph), ceph::dropCaches);
    }

    /** Loads the stores in turn, in alternating order, and prints the medians of their rounds. */
    private void compare(
            String state,
            List<Load> loads,
            Initiator initiator,
            List<Store> stores,
            Runnable beforeRound) {
        for (Load load : loads) {
            Map<Store, List<Initiator.Report>> reports = new LinkedHashMap<>();
            stores.forEach(store -> reports.put(store, new ArrayList<>()));
            for (int round = 0; round < rounds; round++) {
                beforeRound.run();
                for (Store store : round % 2 == 0 ? stores : stores.reversed()) {
                    reports.computeIfAbsent(store, _ -> new ArrayList<>())
                            .add(initiator.run(store.lun(), load, SECONDS));
                }
            }
            System.out.printf(
                    "%s %s KiB, depth %s, %s: %s%n",
                    load.pattern(),
                    load.bytes() >> 10,
                    load.depth(),
                    state,
                    reports.values().stream()
                            .map(CodingBenchmark::summary)
                            .collect(Collectors.joining("; ")));
        }
    }

    private static String summary(List<Initiator.Report> reports) {
        List<Double> rates = reports.stream().map(Initiator.Report::perSecond).toList();
        return String.format(
                Locale.ROOT,
                "%,.0f/s (%,.0f to %,.0f), median %,.0f us",
                GuardBenchmark.median(rates),
                Collections.min(rates),
                Collections.max(rates),
                GuardBenchmark.median(reports.stream().map(Initiator.Report::p50).toList()));
    }

    private static void printRate(String what, long bytes, Duration duration) {
        double seconds = duration.toNanos() / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%s: %.0f MiB/s (%s MiB in %.1f s)%n",
                what,
                bytes / seconds / (1 << 20),
                bytes >> 20,
                seconds);
    }
}
