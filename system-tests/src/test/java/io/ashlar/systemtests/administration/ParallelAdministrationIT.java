package io.ashlar.systemtests.administration;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** Parallel clients of the API, such as a CSI driver, get no errors and do not disturb hosts. */
@ExtendWith(WithCluster.class)
@Tag("cluster")
@Isolated // a snapshot is refused if Raft commands keep taking more than a second
final class ParallelAdministrationIT {
    private static final int THREADS = 16;
    private static final int VOLUMES = 1_000;
    private static final String HOST = "/v1/hosts/iqn.2026-01.test:parallel";

    private interface Step {
        void run(NodeApi api, int volume) throws IOException, InterruptedException;
    }

    private final Set<Integer> luns = ConcurrentHashMap.newKeySet();

    @Test
    void sixteenThreadsManageAThousandVolumesWhileAHostWrites(DevCluster cluster) throws Exception {
        int lun = cluster.volume("written", "64MiB");
        NodeApi api = cluster.api(1);
        api.change("POST", "/v1/hosts", "{\"name\": \"iqn.2026-01.test:parallel\"}");
        int before = api.volumes().size();
        VerifyingLoad load =
                new VerifyingLoad(LoadPlan.DEFAULT.withRegionBytes(1 << 20).withWorkers(1, 0));
        try (MultipathClient host =
                cluster.host("writer", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            load.fill(host);
            load.start(host);
            forEachVolume(cluster, load, "create, map and snapshot", this::create);
            assertThat(luns).hasSize(VOLUMES);
            forEachVolume(cluster, load, "delete", ParallelAdministrationIT::delete);
            System.out.println(load.stop(Duration.ofMinutes(2)));
            load.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
        }
        assertThat(api.volumes()).hasSize(before);
        api.change("DELETE", HOST, "");
        cluster.awaitHealthy();
    }

    private static boolean isForAnyHost(int volume) {
        return volume % 2 == 0;
    }

    private void create(NodeApi api, int volume) throws IOException, InterruptedException {
        String body = "{\"name\": \"p%d\", \"size\": \"16MiB\", \"anyHost\": %s}";
        var created =
                api.change("POST", "/v1/volumes", body.formatted(volume, isForAnyHost(volume)));
        luns.add(
                isForAnyHost(volume)
                        ? created.path("anyHostLun").asInt()
                        : api.change("PUT", HOST + "/volumes/p" + volume, "{}")
                                .path("lun")
                                .asInt());
        api.change(
                "POST",
                "/v1/snapshots",
                "{\"volumes\": [\"p%d\"], \"name\": \"s\"}".formatted(volume));
    }

    private static void delete(NodeApi api, int volume) throws IOException, InterruptedException {
        api.change("DELETE", "/v1/volumes/p" + volume + "/snapshots/s", "");
        if (!isForAnyHost(volume)) {
            api.change("DELETE", HOST + "/volumes/p" + volume, "");
        }
        api.change("DELETE", "/v1/volumes/p" + volume + "?now=true", "");
    }

    private static void forEachVolume(
            DevCluster cluster, VerifyingLoad load, String what, Step step) throws Exception {
        long began = System.nanoTime();
        long operations = load.operations();
        AtomicInteger next = new AtomicInteger();
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            List<Future<?>> workers = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                NodeApi api = cluster.api(1 + i % DevCluster.NODES);
                workers.add(
                        threads.submit(() -> {
                            try {
                                for (int v = next.getAndIncrement();
                                        v < VOLUMES;
                                        v = next.getAndIncrement()) {
                                    step.run(api, v);
                                }
                                return null;
                            } finally {
                                next.set(VOLUMES); // a failure stops the other workers
                            }
                        }));
            }
            for (Future<?> worker : workers) {
                worker.get();
            }
        }
        load.check();
        assertThat(load.operations()).isGreaterThan(operations);
        System.out.println(what + ": " + Duration.ofNanos(System.nanoTime() - began));
    }
}
