package io.ashlar.benchmarks.peers;

import io.ashlar.benchmarks.peers.Comparison.Subject;
import io.ashlar.benchmarks.peers.stores.AshlarCluster;
import io.ashlar.benchmarks.peers.stores.CephCluster;
import io.ashlar.benchmarks.peers.stores.Lun;
import io.ashlar.benchmarks.peers.stores.Store;
import io.ashlar.benchmarks.peers.stores.TgtServer;
import io.ashlar.benchmarks.tools.BenchmarkException;
import io.ashlar.benchmarks.tools.Programs;
import io.ashlar.benchmarks.tools.Publishable;
import io.ashlar.benchmarks.tools.SourceTree;
import io.ashlar.benchmarks.tools.Workplace;
import io.ashlar.chunkstore.rocks.index.CacheShare;
import io.ashlar.chunkstore.rocks.index.Unit;
import io.ashlar.common.Sizes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares Ashlar with the machine's floor, another Ashlar build, Ceph and tgt. */
@Command(
        name = "bin/test bench peers",
        description = {
            "Loads Ashlar, the floor, Ceph and tgt in turn, and prints how they compare.",
            "All of it runs on loopback, in a temporary directory below benchmarks/target. It needs"
                    + " a quiet machine and root."
        },
        sortOptions = false,
        mixinStandardHelpOptions = true)
final class PeersBenchmark implements Runnable {
    private static final String DEMO = AshlarCluster.DEMO;

    /** The units of the index in one MiB of a volume. */
    private static final int UNITS_PER_MIB = (1 << 20) / (Unit.BLOCKS * Sizes.BLOCK_BYTES);

    private static final int REDUCED_HEAP_MIB_MIN = 128;

    private static final int WHOLE_PASS_SECONDS = 120;

    @Option(
            names = "--stores",
            split = ",",
            paramLabel = "STORE",
            description =
                    "Of ashlar (over iSCSI), nvme, replicated, encrypted, floor, ceph and tgt; default: all.")
    private List<String> stores =
            List.of("ashlar", "nvme", "replicated", "encrypted", "floor", "ceph", "tgt");

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            description =
                    "Of write-4k-1, write-4k-32, three-4k-32, small-4k-32, large-4k-32, read-4k-1,"
                            + " read-4k-32, write-256k-8, read-256k-8, uncached-4k-1, uncached-4k-32, aged-256k-8, reread-256k-8,"
                            + " rebuild, first and idle; default: all.")
    private List<String> rows = Arrays.stream(Row.values()).map(Row::id).toList();

    @Option(
            names = "--build",
            paramLabel = "DIR",
            description = "The built source tree to measure; default: this one.")
    private @Nullable Path build;

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description =
                    "Another built source tree, which runs at the same time and is loaded in turn.")
    private @Nullable Path baseline;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Per row and store; the median counts. Default: ${DEFAULT-VALUE}.")
    private int rounds = 3;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Of each round; default: ${DEFAULT-VALUE}.")
    private int seconds = 2;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            description =
                    "Each store is loaded until its rate is steady, but for at most N seconds; default: ${DEFAULT-VALUE}.")
    private int warmUp = 600;

    @Option(
            names = "--dev-settings",
            description =
                    "Run Ashlar without TLS, and with a small heap and the parallel collector.")
    private boolean hasDevSettings;

    @Option(
            names = "--event-loops",
            paramLabel = "N",
            description = "Of each node; default: half of the cores.")
    private @Nullable Integer eventLoops;

    @Option(
            names = "--size",
            paramLabel = "MIB",
            description = "Of each volume; default: ${DEFAULT-VALUE}.")
    private int mebibytes = 1024;

    @Option(
            names = "--reduced-heap",
            paramLabel = "MIB",
            description =
                    "Of the nodes for small-4k-32 and large-4k-32. It sets the size of their index"
                            + " cache, and so that of the volumes; default: ${DEFAULT-VALUE}.")
    private int reducedHeap = 512;

    @Option(
            names = "--large-seconds",
            paramLabel = "N",
            description = "How long each of these two rows is measured; default: ${DEFAULT-VALUE}.")
    private int largeSeconds = 120;

    @Option(
            names = "--volumes",
            paramLabel = "N",
            description = "Also measure idle nodes with N volumes.")
    private int volumes;

    @Option(
            names = "--add",
            description = "Keep earlier results for the rows that this run does not measure.")
    private boolean add;

    @Option(
            names = "--publish",
            description =
                    "Put the results into docs/figures.md, where they replace those of the same stores. The build must be committed, and every store steady.")
    private boolean publish;

    @Option(
            names = "--fio",
            description = "Load with fio by way of qemu-nbd, to check our own initiator by it.")
    private boolean fio;

    public static void main(String[] arguments) {
        System.exit(Programs.run(new PeersBenchmark(), arguments));
    }

    @Override
    public void run() {
        if (rounds < 1 || seconds < 1 || mebibytes < 1 || warmUp < 0) {
            throw new BenchmarkException(
                    "--rounds, --seconds and --size must be at least 1, and --warm-up at least 0");
        }
        if (reducedHeap < REDUCED_HEAP_MIB_MIN || largeSeconds < 1) {
            throw new BenchmarkException(
                    "--reduced-heap must be at least %s, and --large-seconds at least 1"
                            .formatted(REDUCED_HEAP_MIB_MIN));
        }
        Set<Contestant> contestants = EnumSet.noneOf(Contestant.class);
        stores.forEach(id -> contestants.add(Contestant.of(id)));
        if (baseline != null) {
            contestants.add(Contestant.BASELINE);
        } else if (contestants.contains(Contestant.BASELINE)) {
            throw new BenchmarkException("the store 'baseline' needs --baseline DIR");
        }
        Set<Row> chosen = EnumSet.noneOf(Row.class);
        rows.forEach(id -> chosen.add(Row.of(id)));
        if (chosen.contains(Row.FIRST)) {
            chosen.add(Row.WRITE_4K_32);
        }
        if (chosen.contains(Row.REREAD_256K_8)) {
            chosen.add(Row.AGED_256K_8);
        }
        boolean hasReducedCache = chosen.removeIf(Row::hasReducedCache);
        List<Row> wanted = List.copyOf(chosen);
        Figures figures =
                new Figures(
                        SourceTree.HOME
                                .resolve("benchmarks/target")
                                .resolve(fio ? "peers-fio.json" : "peers.json"),
                        add);
        if (publish) {
            checkPublishable(figures);
        }
        // The daemons of Ceph would disturb the others, so the peers run by themselves.
        List<Contestant> peers =
                contestants.stream()
                        .filter(one -> one == Contestant.CEPH || one == Contestant.TGT)
                        .toList();
        peers.forEach(contestants::remove);
        if (hasReducedCache) {
            try (Workplace place = new Workplace()) {
                withReducedCache(place, contestants, figures);
            }
        }
        if (!wanted.isEmpty()) {
            try (Workplace place = new Workplace()) {
                sideBySide(place, contestants, wanted, figures);
            }
        }
        for (Contestant peer : peers) {
            if (wanted.stream().anyMatch(peer::runs)) {
                try (Workplace place = new Workplace()) {
                    peer(place, peer, wanted, figures);
                }
            }
        }
        System.out.println();
        System.out.print(figures);
        if (publish) {
            figures.publish(SourceTree.HOME.resolve("docs/figures.md"));
        }
    }

    /** Fails before the run instead of after it. */
    private void checkPublishable(Figures earlier) {
        Publishable.check(settings());
        earlier.checkPublishable();
        try (Workplace place = new Workplace()) {
            Stream.of(SourceTree.HOME, build, baseline)
                    .filter(Objects::nonNull)
                    .forEach(tree -> SourceTree.checkPublishable(SourceTree.version(place, tree)));
        }
    }

    private void peer(Workplace place, Contestant peer, List<Row> wanted, Figures figures) {
        Initiator initiator = new Initiator(place, fio);
        Comparison comparison = new Comparison(place, initiator, figures, settings());
        Store store =
                peer == Contestant.CEPH
                        ? new CephCluster(place, mebibytes)
                        : TgtServer.ofFile(place, mebibytes);
        Subject subject = new Subject(peer, store, null);
        List<Row> loads = wanted.stream().filter(Row::isSteadyLoad).toList();
        initiator.fill(store.lun());
        warmUp(comparison, List.of(subject), loads);
        loads.forEach(row -> comparison.measure(List.of(subject), row, rounds, seconds));
        if (wanted.contains(Row.IDLE)) {
            comparison.idle(subject, 0);
        }
    }

    /** Both builds get volumes of the same size, which follows from the cache of this build. */
    private void withReducedCache(Workplace place, Set<Contestant> contestants, Figures figures) {
        Initiator initiator = new Initiator(place, false);
        String settings = settings() + ", a heap of " + reducedHeap + " MiB";
        Comparison comparison = new Comparison(place, initiator, figures, settings);
        int cachedMebibytes = CacheShare.units((long) reducedHeap << 20, 1) / UNITS_PER_MIB;
        List<String> heap =
                List.of(
                        "--jvm-option=-Xms" + reducedHeap + "m",
                        "--jvm-option=-Xmx" + reducedHeap + "m");
        List<Subject> subjects = new ArrayList<>();
        for (Contestant contestant : contestants) {
            if (!contestant.runs(Row.LARGE_4K_32)) {
                continue;
            }
            Path tree = contestant == Contestant.BASELINE ? baseline : build;
            AshlarCluster cluster =
                    start(
                            place,
                            SourceTree.built(tree == null ? SourceTree.HOME : tree),
                            subjects.size(),
                            heap);
            cluster.create(Row.SMALL_4K_32.id(), cachedMebibytes / 8, Map.of());
            cluster.create(Row.LARGE_4K_32.id(), cachedMebibytes * 10, Map.of());
            Store large = cluster.volume(Row.LARGE_4K_32.id());
            initiator.fillSparsely(large.lun());
            subjects.add(new Subject(contestant, large, cluster));
            checkSteady(comparison.warmUpIndex(subjects.getLast(), cluster, warmUp));
        }
        comparison.measureWithReducedCache(subjects, largeSeconds);
    }

    private void sideBySide(
            Workplace place, Set<Contestant> contestants, List<Row> wanted, Figures figures) {
        Initiator initiator = new Initiator(place, fio);
        Comparison comparison = new Comparison(place, initiator, figures, settings());
        List<Row> loads = wanted.stream().filter(Row::isSteadyLoad).toList();
        List<Subject> subjects = new ArrayList<>();
        List<AshlarCluster> clusters = new ArrayList<>();
        List<Contestant> own =
                contestants.stream()
                        .filter(one -> one.isAshlar() && one != Contestant.BASELINE)
                        .toList();
        Path tree = SourceTree.built(build == null ? SourceTree.HOME : build);
        Path other = baseline == null ? null : SourceTree.built(baseline);
        if (!own.isEmpty()) {
            clusters.add(start(place, tree, 0, List.of()));
            subjects.addAll(prepare(comparison, initiator, clusters.getLast(), own, wanted));
        }
        if (other != null) {
            clusters.add(start(place, other, 1, List.of()));
            subjects.addAll(
                    prepare(
                            comparison,
                            initiator,
                            clusters.getLast(),
                            List.of(Contestant.BASELINE),
                            wanted));
        }
        if (contestants.contains(Contestant.FLOOR)) {
            subjects.add(new Subject(Contestant.FLOOR, new Floor(place, mebibytes), null));
        }
        for (Row row : loads) {
            if (row == Row.AGED_256K_8) {
                clusters.forEach(cluster -> initiator.age(cluster.volume(DEMO).lun()));
                comparison.measure(subjects, row, 1, WHOLE_PASS_SECONDS);
            } else {
                comparison.measure(subjects, row, rounds, seconds);
            }
        }
        for (Subject subject : subjects) {
            AshlarCluster cluster = subject.cluster();
            if (cluster == null) {
                continue;
            }
            List<Row> rowsOfStore = wanted.stream().filter(subject.contestant()::runs).toList();
            if (rowsOfStore.contains(Row.IDLE)) {
                comparison.idle(subject, 0);
            }
            if (rowsOfStore.contains(Row.FIRST)) {
                comparison.afterRestart(subject, cluster);
            }
            if (rowsOfStore.contains(Row.REBUILD)) {
                comparison.rebuild(subject, cluster);
            }
            if (volumes > 0 && subject.contestant().runs(Row.IDLE)) {
                for (int i = 1; i <= volumes; i++) {
                    cluster.create("idle-" + i, 1024, Map.of());
                }
                comparison.idle(subject, volumes);
            }
        }
    }

    /** Creates, fills and warms up the contestants' volumes in a cluster that has just started. */
    private List<Subject> prepare(
            Comparison comparison,
            Initiator initiator,
            AshlarCluster cluster,
            List<Contestant> contestants,
            List<Row> wanted) {

        initiator.fill(cluster.volume(DEMO).lun());
        List<Row> loads = wanted.stream().filter(Row::isSteadyLoad).toList();
        List<Subject> subjects = new ArrayList<>();
        for (Contestant contestant : contestants) {
            Store store =
                    cluster.volume(
                            DEMO,
                            contestant == Contestant.NVME ? Lun.Protocol.NVME : Lun.Protocol.ISCSI);
            if (hasOwnVolume(contestant)) {
                cluster.create(contestant.id(), mebibytes, contestant.settings());
                store = cluster.volume(contestant.id());
                initiator.fill(store.lun());
            }
            if (wanted.contains(Row.THREE_4K_32) && contestant.runs(Row.THREE_4K_32)) {
                for (String name : Row.THREE_4K_32.volumes()) {
                    if (!name.equals(DEMO)) {
                        cluster.create(name, mebibytes, Map.of());
                        initiator.fill(cluster.volume(name).lun());
                    }
                }
            }
            subjects.add(new Subject(contestant, store, cluster));
        }
        warmUp(comparison, subjects, loads);
        return subjects;
    }

    private void warmUp(Comparison comparison, List<Subject> subjects, List<Row> loads) {
        checkSteady(comparison.warmUp(subjects, loads, warmUp));
    }

    private void checkSteady(String outcome) {
        if (publish) {
            Publishable.check(outcome);
        }
    }

    private AshlarCluster start(Workplace place, Path tree, int slot, List<String> more) {
        List<String> options = new ArrayList<>(more);
        if (!hasDevSettings) {
            options.addAll(AshlarCluster.SERVER_HEAP);
        }
        if (eventLoops != null) {
            options.addAll(List.of("--event-loops", eventLoops.toString()));
        }
        return new AshlarCluster(
                place, tree, mebibytes, slot, hasDevSettings ? "" : AshlarCluster.TLS, options);
    }

    private String settings() {
        return (hasDevSettings ? Publishable.DEV_SETTINGS : "with TLS and ZGC")
                + (eventLoops == null ? "" : ", " + eventLoops + " event loops");
    }

    private static boolean hasOwnVolume(Contestant contestant) {
        return !contestant.settings().isEmpty();
    }
}
