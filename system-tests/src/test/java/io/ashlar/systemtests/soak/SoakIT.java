package io.ashlar.systemtests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.mirror.MirrorSite;
import io.ashlar.systemtests.multipath.MultipathClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Two secure clusters run a verifying load, snapshots, locks, clones, erasure coding, backups and a
 * mirror at once, under faults. No data may be wrong, and every {@link Quantity} must level off.
 * The results are in {@code target/soak}.
 */
@Tag("soak")
@Tag("needs.gnuplot-nox")
@Tag("needs.qemu-utils")
@Tag("needs.qemu-block-extra")
@Isolated
final class SoakIT {
    private static final int MINUTES = Integer.getInteger("ashlar.minutes", 120);
    private static final int GIBIBYTES = Integer.getInteger("ashlar.gibibytes", 20);
    private static final long SEED = Long.getLong("ashlar.seed", 1);

    /** Until then, the bounded histories are still filling. */
    private static final int JUDGED_FROM_MINUTES = 90;

    /** More than the logs of 64 groups retain. A short run needs no full caches. */
    private static final int CACHE_WRITES = MINUTES < JUDGED_FROM_MINUTES ? 1000 : 140_000;

    /** More than the audit log retains, and enough for Raft to purge its log during the run. */
    private static final int CONTROL_CHANGES = MINUTES < JUDGED_FROM_MINUTES ? 100 : 6000;

    private static final Duration SAMPLE_PERIOD = Duration.ofMinutes(1);
    private static final int SAMPLES_PER_HEAP_SAMPLE = Math.max(1, MINUTES / 30);
    private static final Duration POLL_PERIOD = Duration.ofSeconds(5);
    private static final long LATE_BYTES = 128 << 20;
    private static final Path RESULTS = Path.of(System.getProperty("ashlar.target"), "soak");
    private static final LoadPlan PLAN =
            LoadPlan.DEFAULT.withWorkers(2, 2).withRegionBytes(8 << 20).withSeed(SEED);

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final Curves curves = new Curves();
    private final VerifyingLoad load = new VerifyingLoad(PLAN);
    private final List<MultipathClient> hosts = new ArrayList<>();
    private final Set<String> backups = new HashSet<>();
    private final Set<String> recoveryPoints = new HashSet<>();

    private final MirrorSite source =
            new MirrorSite("source", RESULTS, 400)
                    .with("--heap", Faults.SOURCE_HEAP)
                    .with("--devices", "2")
                    .with("--device-size", (7 + GIBIBYTES / 3) + "GiB");
    private final MirrorSite destination =
            new MirrorSite("destination", RESULTS, 410).with("--device-size", "4GiB");
    private Administrator admin;

    @BeforeEach
    void start() throws Exception {
        destroyClusters();
        Program.run(Duration.ofMinutes(1), "rm", "-rf", RESULTS.toString()).orThrow();
        Files.createDirectories(RESULTS.resolve("repository"));
        assertThat(Files.getFileStore(RESULTS).getUsableSpace() >> 30)
                .as("free GiB; use -Dashlar.gibibytes for less data")
                .isGreaterThan(20 + 3L * GIBIBYTES / 2);
        source.start();
        destination.start();
        fillCaches(source);
        fillCaches(destination);
        admin = new Administrator(source.cluster);
        source.run("ashlar pool set default --code 2+1 --cold-after 1min --force");
        source.run("ashlar volume create archive --any-host --size " + GIBIBYTES + "GiB");
        source.run("ashlar volume create load --any-host --size " + PLAN.spanBytes());
        source.run(
                "ashlar volume create history --any-host --encrypted --size "
                        + SnapshotChurn.BYTES);
        fillHistories();
    }

    private void fillHistories() throws Exception {
        List<Callable<?>> changes = new ArrayList<>();
        for (int i = 0; i < CONTROL_CHANGES; i++) {
            Map<String, ?> labels = Map.of("labels", Map.of("change", Integer.toString(i)));
            changes.add(() -> admin.send("PATCH", "/v1/volumes/history/labels", labels));
        }
        try (var threads = Executors.newFixedThreadPool(8)) {
            for (Future<?> change : changes.stream().map(threads::submit).toList()) {
                change.get();
            }
        }
    }

    /**
     * The groups' logs and the cache of block locations are bounded, but at the soak's rate they
     * would grow for hours. Each write adds an entry to both.
     */
    private static void fillCaches(MirrorSite site) throws Exception {
        site.run("ashlar volume create filler --any-host --size 16GiB");
        String writes = "qemu-img bench -w -f raw -d 32 -s 4k -S 64k -c " + CACHE_WRITES;
        List<String> command = new ArrayList<>(List.of(writes.split(" ")));
        command.add(site.cluster.url(site.cluster.owner(1, "filler"), site.lun("filler")));
        System.out.print(Program.run(Duration.ofMinutes(20), Map.of(), command).orThrow().output());
        site.run("ashlar volume delete filler --now --yes");
    }

    @AfterEach
    void stop() throws Exception {
        for (MultipathClient host : hosts) {
            host.kill();
        }
        for (MirrorSite site : List.of(source, destination)) {
            site.cluster.keepLogs(RESULTS.resolve("logs-" + site.name));
        }
        destroyClusters();
    }

    private void destroyClusters() throws Exception {
        source.cluster.destroy();
        destination.cluster.destroy();
    }

    private MultipathClient attach(Administrator cluster, String volume) throws Exception {
        hosts.add(cluster.attach(volume));
        return hosts.getLast();
    }

    @Test
    void allDataStaysRightAndNothingGrows() throws Exception {
        Archive archive =
                new Archive(
                        admin, attach(admin, "archive"), (long) GIBIBYTES << 30, random.split());
        archive.fill();
        archive.awaitEncodedShare(0.95);
        MultipathClient history = attach(admin, "history");
        SnapshotChurn churn = new SnapshotChurn(admin, history, random.split());
        MultipathClient host = attach(admin, "load");
        load.fill(host);
        protect();

        PacedTarget paced = new PacedTarget(host, Duration.ofMillis(50));
        Faults faults = new Faults(source.cluster, destination.cluster, SEED);
        load.start(paced);
        try (var snapshots = new Repeater("snapshots", Duration.ofSeconds(2), churn::round);
                var reader = new Repeater("archive", Duration.ofMillis(100), archive::step)) {
            soak(paced, faults, List.of(snapshots, reader));
        }
        System.out.println(load.stop(Duration.ofMinutes(2)));
        Waiting.until(
                "both clusters are healthy",
                Duration.ofMinutes(15),
                () -> faults.conditions().isEmpty());

        load.verifyAll(host);
        churn.contents().verifyAll(history);
        verifyEncodedData(archive);
        verifyBackupAndMirror(churn.contents());
        hosts.forEach(each -> assertThat(each.log().violations()).isEmpty());
        churn.assertAllHappened(MINUTES);
        assertAllHappened(faults);
        judgeTrends();
    }

    private void protect() throws Exception {
        source.run(
                "ashlar snapshot schedule set often archive,load --every 1min --keep 5 --lock 2min");
        source.run(
                "ashlar backup repository add nas "
                        + RESULTS.resolve("repository")
                        + " --key-file nas.key");
        source.run(
                "ashlar backup policy set often history,load --repository nas --every 1min --keep-last 5 --verify-every 10min");
        source.run("ashlar mirror peer invite destination > invitation");
        destination.run("ashlar mirror peer add source invitation");
        source.run("ashlar mirror set shop history load --rpo 1min");
    }

    private void soak(PacedTarget paced, Faults faults, List<Repeater> activities)
            throws Exception {
        List<NodeSampler> samplers =
                List.of(
                        new NodeSampler(source.name, source.cluster, RESULTS),
                        new NodeSampler(destination.name, destination.cluster, RESULTS));
        Instant began = Instant.now();
        for (int sample = 1; sample <= MINUTES; sample++) {
            Instant due = began.plus(SAMPLE_PERIOD.multipliedBy(sample));
            do {
                load.check();
                for (Repeater activity : activities) {
                    activity.check();
                }
                faults.injectIfDue();
                Thread.sleep(POLL_PERIOD);
            } while (Instant.now().isBefore(due));
            double minute = Duration.between(began, Instant.now()).toSeconds() / 60.0;
            sampleLatency("writes", paced.takeWrites(), minute);
            sampleLatency("reads", paced.takeReads(), minute);
            for (NodeSampler sampler : samplers) {
                sampler.sample(curves, minute);
                if ((sample - 1) % SAMPLES_PER_HEAP_SAMPLE == 0) {
                    sampler.sampleHeap(curves, minute);
                }
            }
            backups.add(admin.get("/v1/backup-policies/often").at("/last/id").asString(""));
            recoveryPoints.add(admin.get("/v1/mirrors/shop").path("recoveryPoint").asString(""));
            if (sample > 1) {
                curves.draw(RESULTS);
            }
        }
    }

    private void sampleLatency(String name, Histogram micros, double minute) {
        if (micros.getTotalCount() > 0) {
            curves.add(
                    Quantity.MEDIAN_LATENCY, name, minute, micros.getValueAtPercentile(50) / 1e3);
            curves.add(Quantity.P99_LATENCY, name, minute, micros.getValueAtPercentile(99) / 1e3);
        }
    }

    /** New data shows that encoding has not stopped. */
    private void verifyEncodedData(Archive archive) throws Exception {
        archive.awaitEncodedShare(0.95);
        source.run("ashlar volume create late --any-host --size " + LATE_BYTES);
        Archive late = new Archive(admin, attach(admin, "late"), LATE_BYTES, random.split());
        late.fill();
        archive.verifyAll();
        late.awaitEncodedShare(0.5); // expiring snapshots take some encoded data away
        late.verifyAll();
    }

    private void verifyBackupAndMirror(ModelVolume history) throws Exception {
        source.run("ashlar backup run often --wait");
        source.run("ashlar backup restore nas often --suffix .restored --wait");
        source.run("ashlar mirror failover shop");
        Administrator peer = new Administrator(destination.cluster);
        for (String volume : List.of("history", "load")) {
            source.lun(volume + ".restored");
            destination.lun(volume);
        }
        history.verifyAll(attach(admin, "history.restored"));
        load.verifyAll(attach(admin, "load.restored"));
        history.verifyAll(attach(peer, "history"));
        load.verifyAll(attach(peer, "load"));
    }

    /** A feature that has stopped early would level off too. */
    private void assertAllHappened(Faults faults) throws Exception {
        System.out.printf(
                "%d operations, %d faults; seen: %d backups, %d recovery points%n",
                load.operations(), faults.count(), backups.size(), recoveryPoints.size());
        assertThat(faults.count()).as("faults").isGreaterThan(MINUTES / 8);
        assertThat(backups).hasSizeGreaterThan(MINUTES / 2);
        assertThat(recoveryPoints).hasSizeGreaterThan(MINUTES / 2);
        assertThat(admin.get("/v1/snapshots?volume=archive"))
                .as("scheduled snapshots")
                .hasSizeBetween(5, 10);
    }

    private void judgeTrends() throws Exception {
        List<Curves.Trend> trends = curves.trends();
        trends.forEach(System.out::println);
        if (MINUTES < JUDGED_FROM_MINUTES) {
            System.out.println("the run was too short to judge these");
            return;
        }
        assertThat(new NodeSampler(source.name, source.cluster, RESULTS).firstRaftIndex())
                .as("first index of the Raft log")
                .isPositive();
        for (Curves.Trend trend : trends) {
            if (trend.quantity().isLatency()) {
                Goal.atMost(
                        "soak: " + trend.quantity().title + " of " + trend.name(),
                        trend.last(),
                        trend.limit(),
                        "ms");
            }
        }
        assertThat(trends)
                .filteredOn(trend -> !trend.quantity().isLatency() && trend.grows())
                .isEmpty();
    }
}
