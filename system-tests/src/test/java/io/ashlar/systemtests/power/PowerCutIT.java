package io.ashlar.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.load.VerifyingLoad;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The whole rack loses its power, again and again; {@code -Dashlar.cuts=50} for a long run. */
@Tag("needs.root")
final class PowerCutIT {
    private static final Path DIRECTORY =
            Path.of(System.getProperty("ashlar.target"), "power").toAbsolutePath().normalize();
    private static final long DISK_BYTES = 12L << 30;
    private static final int CUTS = Integer.getInteger("ashlar.cuts", 2);
    private static final int LOAD_MILLIS_MAX = 5_000;
    private static final int START_MILLIS_MAX = 10_000;
    private static final String ONLY_COPY = "only-copy";
    private static final String CACHED = "cached";

    private final SplittableRandom random = random();

    private static SplittableRandom random() {
        long seed = Long.getLong("ashlar.seed", ThreadLocalRandom.current().nextLong());
        System.out.println("power cuts with -Dashlar.seed=" + seed);
        return new SplittableRandom(seed);
    }

    @Test
    void theDisksOfTheseTestsLoseWhatWasNotFlushed() throws Exception {
        // Protects the other test from disks that lose nothing.
        byte[] data = new byte[1 << 20];
        random.nextBytes(data);
        Path mounted = DIRECTORY.resolve("mounted");
        try (CuttableDisk disk = new CuttableDisk(DIRECTORY, mounted, DISK_BYTES, "discard")) {
            disk.start();
            Path flushed = mounted.resolve("flushed");
            Path written = mounted.resolve("written");
            try (FileChannel channel =
                    FileChannel.open(
                            flushed, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(data));
                channel.force(true);
            }
            Files.write(written, data);
            disk.cut(random);
            disk.start();
            assertThat(flushed).hasBinaryContent(data);
            assertThat(written).doesNotExist();
        }
    }

    @Test
    void whatWasAcknowledgedSurvivesALossOfAllPower() throws Exception {
        // Protects the only copy: kill -9 leaves what the kernel has in memory.
        cut(1, List.of("--devices", "1", "--event-loops", "2"));
    }

    @Test
    @Tag("faults")
    void whatWasAcknowledgedSurvivesOneLossAfterAnother() throws Exception {
        // Protects a disk that has recovered before, and a cached volume that is written alone.
        cut(CUTS, List.of());
    }

    private void cut(int cuts, List<String> options) throws Exception {
        Path directory = DIRECTORY.resolve("cluster");
        int portOffset = Integer.getInteger("ashlar.portOffset", 0) + 300;
        try (Rack rack = new Rack(directory, DISK_BYTES, "discard")) {
            rack.start();
            DevCluster cluster =
                    new DevCluster(
                            Path.of(System.getProperty("ashlar.home")),
                            directory,
                            rack.site(),
                            portOffset,
                            options,
                            Map.of());
            try (cluster) {
                cluster.start();
                cutAgainAndAgain(cluster, rack, cuts);
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.logTails());
                throw failure;
            }
        }
    }

    private void cutAgainAndAgain(DevCluster cluster, Rack rack, int cuts) throws Exception {
        VolumeInUse forced = new VolumeInUse(cluster, ONLY_COPY, random.nextLong());
        cluster.ashlar(1, "pool", "create", CACHED).orThrow();
        VolumeInUse cached =
                new VolumeInUse(
                        cluster,
                        CACHED,
                        random.nextLong(),
                        "--durability",
                        "replicated",
                        "--pool",
                        CACHED);
        for (int cut = 1; cut <= cuts; cut++) {
            // Every other time there is nobody whose fsync keeps what the cached volume has.
            boolean isAlone = cut % 2 == 0;
            List<VolumeInUse> busy = isAlone ? List.of(cached) : List.of(cached, forced);
            for (VolumeInUse volume : busy) {
                volume.start();
            }
            List<String> taken = isAlone ? List.of() : takeSnapshots(cluster);
            cached.flush();
            Thread.sleep(random.nextInt(LOAD_MILLIS_MAX));
            for (VolumeInUse volume : busy) {
                volume.expectPowerCut();
            }
            System.out.printf("cut %d: %s%n", cut, rack.cut(random));
            for (VolumeInUse volume : busy) {
                volume.awaitEnd();
            }

            if (cuts > 1 && random.nextBoolean()) {
                cutWhileItStarts(cluster, rack);
            }
            rack.start();
            cluster.start();
            forced.verify(VerifyingLoad::verifyAll);
            cached.verify((load, volume) ->
                    System.out.printf(
                            "%d sectors of the cached volume lost what was not flushed%n",
                            load.verifyLasting(volume)));
            cluster.assertReplicasEqual();
            assertThat(snapshots(cluster)).containsExactlyElementsOf(taken);
            for (String name : taken) {
                cluster.api(1)
                        .change("DELETE", "/v1/volumes/" + ONLY_COPY + "/snapshots/" + name, "");
            }
        }
    }

    /** Power comes back for a moment only. */
    private void cutWhileItStarts(DevCluster cluster, Rack rack) throws Exception {
        int millis = random.nextInt(START_MILLIS_MAX);
        rack.start();
        Thread start =
                Thread.ofPlatform()
                        .start(() -> {
                            try {
                                cluster.start();
                            } catch (Exception | AssertionError e) {
                                // the power went
                            }
                        });
        Thread.sleep(millis);
        System.out.printf("cut %d ms after the start: %s%n", millis, rack.cut(random));
        start.interrupt();
        start.join();
    }

    /** One after the other, for a while; returns the names of all that were acknowledged. */
    private List<String> takeSnapshots(DevCluster cluster) throws Exception {
        Duration time = Duration.ofMillis(random.nextInt(LOAD_MILLIS_MAX));
        long end = System.nanoTime() + time.toNanos();
        List<String> taken = new ArrayList<>();
        while (System.nanoTime() < end) {
            String name = "s" + taken.size();
            cluster.api(1)
                    .change(
                            "POST",
                            "/v1/snapshots",
                            "{\"volumes\": [\"%s\"], \"name\": \"%s\"}".formatted(ONLY_COPY, name));
            taken.add(name);
        }
        return taken;
    }

    private static List<String> snapshots(DevCluster cluster) throws Exception {
        List<String> names = new ArrayList<>();
        for (JsonNode snapshot : cluster.ashlarJson(1, "snapshot", "list", ONLY_COPY)) {
            names.add(snapshot.path("name").asString());
        }
        return names;
    }
}
