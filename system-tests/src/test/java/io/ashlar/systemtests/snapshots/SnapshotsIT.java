package io.ashlar.systemtests.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.LoadReport;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/** Snapshots are taken, cloned and deleted while hosts write. */
@ExtendWith(WithCluster.class)
@Tag("volumes")
final class SnapshotsIT {
    private static final int SNAPSHOTS = 50;
    private static final int TIMED = 100;

    /** So many rounds of {@link #TIMED} come before it counts; a dozen for the best figures. */
    private static final int WARM_UP_ROUNDS = Integer.getInteger("ashlar.warmUpRounds", 2);

    private static final int PAGE = 4096;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration WATCH = Duration.ofSeconds(4);

    /** Between two that are timed: hosts get nothing done while one is taken. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** What taking a snapshot may take at the caller (p99), in milliseconds. */
    private static final int TAKE_GOAL = 50;

    /** How much longer hosts may wait (p99) while a snapshot's data goes. */
    private static final double DELETE_GOAL = 1.5;

    @Test
    void noSnapshotOfTwoVolumesShowsTheSecondAheadOfTheFirst(DevCluster cluster) throws Exception {
        // Protects F5 for whoever keeps a log and its data on two volumes.
        int first = cluster.volume("counter-a", "16MiB");
        int second = cluster.volume("counter-b", "16MiB");
        cluster.own(1, "counter-a");
        cluster.own(2, "counter-b");
        AtomicBoolean isOver = new AtomicBoolean();
        try (MultipathClient a = cluster.host("pair", first, MultipathOptions.DEFAULT, 1, 2, 3);
                MultipathClient b =
                        cluster.host("pair-b", second, MultipathOptions.DEFAULT, 1, 2, 3)) {
            a.write(0, page(0));
            b.write(0, page(0));
            Counter counter = new Counter(a, b, isOver);
            Thread writer = Thread.ofPlatform().start(counter);
            for (int i = 0; i < SNAPSHOTS; i++) {
                long before = counter.acknowledged;
                take(cluster.api(1 + i % DevCluster.NODES), "pair" + i, "counter-a", "counter-b");
                counter.floors[i] = before;
            }
            isOver.set(true);
            writer.join(TIMEOUT);
            counter.check();
            long last = 0;
            for (int i = 0; i < SNAPSHOTS; i++) {
                long inFirst = counterIn(cluster, "counter-a", "pair" + i);
                long inSecond = counterIn(cluster, "counter-b", "pair" + i);
                assertThat(inFirst - inSecond).as("snapshot " + i).isBetween(0L, 1L);
                assertThat(inSecond).isGreaterThanOrEqualTo(counter.floors[i]);
                last = inSecond;
            }
            System.out.printf(
                    "%d snapshots of two volumes, the last at %d of %d%n",
                    SNAPSHOTS, last, counter.acknowledged);
            assertThat(last).as("it has counted meanwhile").isGreaterThan(SNAPSHOTS / 5);
        }
        for (String volume : new String[] {"counter-a", "counter-b"}) {
            for (int i = 0; i < SNAPSHOTS; i++) {
                delete(cluster.api(1), volume, "pair" + i);
            }
        }
    }

    /** Writes the same number to one volume, then to the other, again and again. */
    private static final class Counter implements Runnable {
        private final MultipathClient first;
        private final MultipathClient second;
        private final AtomicBoolean isOver;
        private final long[] floors = new long[SNAPSHOTS];
        private volatile long acknowledged;
        private volatile Exception failure;

        Counter(MultipathClient first, MultipathClient second, AtomicBoolean isOver) {
            this.first = first;
            this.second = second;
            this.isOver = isOver;
        }

        @Override
        public void run() {
            try {
                for (long i = 1; !isOver.get(); i++) {
                    first.write(0, page(i));
                    second.write(0, page(i));
                    acknowledged = i;
                }
            } catch (Exception e) {
                failure = e;
            }
        }

        void check() {
            if (failure != null) {
                throw new AssertionError("a host's write failed", failure);
            }
        }
    }

    private static byte[] page(long number) {
        ByteBuffer page = ByteBuffer.allocate(PAGE);
        while (page.hasRemaining()) {
            page.putLong(number);
        }
        return page.array();
    }

    private static long counterIn(DevCluster cluster, String volume, String snapshot)
            throws Exception {
        NodeApi api = cluster.api(1);
        JsonNode clone =
                api.change(
                        "POST",
                        path(volume, snapshot) + "/clone",
                        "{\"name\": \"look\", \"anyHost\": true}");
        byte[] page;
        try (MultipathClient host =
                cluster.host(
                        "look",
                        clone.path("anyHostLun").asInt(),
                        MultipathOptions.DEFAULT,
                        clone.path("owner").asInt())) {
            page = host.read(0, PAGE / host.blockBytes());
        }
        api.change("DELETE", "/v1/volumes/look?now=true", "");
        long number = ByteBuffer.wrap(page).getLong();
        assertThat(page).as("a page is written whole").isEqualTo(page(number));
        return number;
    }

    private static String path(String volume, String snapshot) {
        return "/v1/volumes/" + volume + "/snapshots/" + snapshot;
    }

    private static void take(NodeApi api, String name, String... volumes) throws Exception {
        String names = String.join("\", \"", volumes);
        api.change(
                "POST",
                "/v1/snapshots",
                "{\"volumes\": [\"%s\"], \"name\": \"%s\"}".formatted(names, name));
    }

    private static void delete(NodeApi api, String volume, String snapshot) throws Exception {
        api.change("DELETE", path(volume, snapshot), "");
    }

    @Test
    void hostsHardlyNoticeThatSnapshotsComeAndGo(DevCluster cluster) throws Exception {
        // Protects who takes one each minute: it is a moment's pause, and its end is none.
        int lun = cluster.volume("often", "128MiB");
        VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withSeed(36).withWorkers(2, 0));
        try (MultipathClient host = cluster.host("often", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            load.fill(host);
            load.start(host);
            NodeApi api = cluster.api(cluster.owner(1, "often"));
            for (int round = 0; round < WARM_UP_ROUNDS; round++) {
                tell("  while the nodes warm up", takeAndDelete(api, load, Duration.ZERO));
            }
            long[] nanos = takeAndDelete(api, load, PAUSE);
            load.stop(TIMEOUT);
            tell("taking a snapshot under load", nanos);
            Goal.atMost("taking a snapshot, p99", nanos[TIMED - 2] / 1e6, TAKE_GOAL, "ms");

            take(api, "half", "often");
            load.start(host);
            Thread.sleep(WATCH);
            LoadReport without = load.stop(TIMEOUT);
            load.start(host);
            delete(api, "often", "half");
            Thread.sleep(WATCH);
            LoadReport during = load.stop(TIMEOUT);
            System.out.printf("before: %s%nwhile a snapshot's data goes: %s%n", without, during);
            double longer = during.p99Micros() / without.p99Micros();
            Goal.atMost("hosts' p99 while a snapshot's data goes", longer, DELETE_GOAL, "times");
            load.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
        }
        cluster.assertReplicasEqual();
    }

    private static void tell(String what, long[] nanos) {
        System.out.printf(
                "%s: median %.1f ms, p99 %.1f ms%n",
                what, nanos[TIMED / 2] / 1e6, nanos[TIMED - 2] / 1e6);
    }

    /** How long each of many took, in order of that. */
    private static long[] takeAndDelete(NodeApi api, VerifyingLoad load, Duration pause)
            throws Exception {
        long[] nanos = new long[TIMED];
        for (int i = 0; i < TIMED; i++) {
            Thread.sleep(pause);
            long began = System.nanoTime();
            take(api, "often" + i, "often");
            nanos[i] = System.nanoTime() - began;
            load.check();
        }
        for (int i = 0; i < TIMED; i++) {
            delete(api, "often", "often" + i);
        }
        Arrays.sort(nanos);
        return nanos;
    }
}
