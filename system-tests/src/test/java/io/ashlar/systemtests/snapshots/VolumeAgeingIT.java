package io.ashlar.systemtests.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A volume's limits and costs depend on the snapshots that exist, not on those that ever did. */
@ExtendWith(WithCluster.class)
@Tag("volumes")
final class VolumeAgeingIT {
    private static final int BLOCK = 4096;
    private static final int SECTORS = BLOCK / 512;
    private static final int MIB = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Shared, because each client keeps its connections open. */
    private NodeApi api;

    @BeforeEach
    void connect(DevCluster cluster) {
        api = cluster.api(1);
    }

    private static byte[] filled(int bytes, int value) {
        byte[] data = new byte[bytes];
        Arrays.fill(data, (byte) value);
        return data;
    }

    private String snapshot(String volume, String name) throws Exception {
        String request = "{\"volumes\": [\"%s\"], \"name\": \"%s\"}".formatted(volume, name);
        api.change("POST", "/v1/snapshots", request);
        return "/v1/volumes/" + volume + "/snapshots/" + name;
    }

    private void delete(String path) throws Exception {
        api.change("DELETE", path, "");
    }

    private static double sum(DevCluster cluster, String metric) throws Exception {
        double sum = 0;
        for (int node = 1; node <= DevCluster.NODES; node++) {
            sum += cluster.api(node).metric(metric);
        }
        return sum;
    }

    @Test
    void aThousandRollbacksKeepOnlyWhatWasSnapshotted(DevCluster cluster) throws Exception {
        int rounds = 1000;
        int lun = cluster.volume("rolled", "16MiB");
        try (MultipathClient host =
                cluster.host("rolled", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            for (int round = 0; round < rounds; round++) {
                host.write((long) round * SECTORS, filled(BLOCK, 1 + round % 100));
                String path = snapshot("rolled", "s");
                host.write((long) round * 4 * SECTORS, filled(BLOCK, -1));
                api.change("POST", path + "/rollback?assumeDetached=true", "{\"keep\": \"kept\"}");
                delete(path);
                delete("/v1/volumes/rolled/snapshots/kept");
            }
            for (int block = 0; block < 4 * rounds; block++) {
                assertThat(host.read((long) block * SECTORS, SECTORS))
                        .as("block %d", block)
                        .isEqualTo(filled(BLOCK, block < rounds ? 1 + block % 100 : 0));
            }
        }
        String path = snapshot("rolled", "last");
        api.change("POST", path + "/clone", "{\"name\": \"rolled-clone\"}");
        delete("/v1/volumes/rolled?defer=true");
        String kept = api.get("/v1/deleted-volumes").path(0).path("identity").asString();
        delete("/v1/volumes/id:" + kept + "/snapshots/last?defer=true");
        delete("/v1/volumes/rolled-clone?defer=true");
        Waiting.until(
                "the source is purged", TIMEOUT, () -> api.get("/v1/deleted-volumes").isEmpty());
    }

    @Test
    void aTrimFreesWhatADeletedSnapshotHeld(DevCluster cluster) throws Exception {
        int mebibytes = 128;
        int lun = cluster.volume("trimmed", mebibytes + "MiB");
        long id = api.volume("trimmed").path("id").asLong();
        try (MultipathClient host =
                cluster.host("trimmed", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            for (long at = 0; at < mebibytes; at++) {
                host.write(at * MIB / 512, filled(MIB, 1));
            }
            delete(snapshot("trimmed", "s"));
            assertThat(api.storedBlocks(id)).isEqualTo(mebibytes * MIB / BLOCK);
            for (long at = 0; at < mebibytes; at += 4) {
                host.discard(at * MIB / 512, 4 * MIB / 512);
            }
            long began = System.nanoTime();
            Waiting.until("the blocks are freed", TIMEOUT, () -> api.storedBlocks(id) == 0);
            Goal.atMost(
                    "time until trimmed blocks are freed",
                    (System.nanoTime() - began) / 1e9,
                    30,
                    "s");
            assertThat(host.read(0, SECTORS)).isEqualTo(new byte[BLOCK]);
        }
    }

    @Test
    void diffAndReclaimOfTenChunksAmongFiftyThousandVisitTen(DevCluster cluster) throws Exception {
        int chunks = 50_000;
        int chunkSectors = 64 * 1024 / 512;
        String examined = "ashlar_groups_examined_chunks_total";
        int lun = cluster.volume("wide", chunks * 64 + "KiB", "--chunk-size", "65536");
        try (MultipathClient host = cluster.host("wide", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            byte[] sixteenChunks = new byte[MIB];
            for (int at = 0; at < MIB; at += 64 * 1024) {
                sixteenChunks[at] = 1;
            }
            for (long chunk = 0; chunk < chunks; chunk += 16) {
                host.write(chunk * chunkSectors, sixteenChunks);
            }
            String older = snapshot("wide", "older");
            for (long i = 0; i < 10; i++) {
                host.write(i * 4999 * chunkSectors, filled(BLOCK, 2));
            }
            String newer = snapshot("wide", "newer");

            double before = sum(cluster, examined);
            assertThat(api.get(newer + "/extents?from=older").path("extents")).hasSize(10);
            assertThat(sum(cluster, examined) - before).isEqualTo(10);

            String merged = "ashlar_groups_merged_bytes_total";
            double mergedBefore = sum(cluster, merged);
            delete(older);
            Waiting.until(
                    "the layers are merged",
                    TIMEOUT,
                    () -> sum(cluster, merged) - mergedBefore >= 10 * BLOCK);
            assertThat(sum(cluster, examined) - before).isEqualTo(20);
            delete(newer);
        }
        assertDeletionCostsFewKeysPerChunk(cluster, chunks);
    }

    private void assertDeletionCostsFewKeysPerChunk(DevCluster cluster, int chunks)
            throws Exception {
        String keys = "ashlar_device_index_keys_total";
        double keysBefore = sum(cluster, keys);
        long blocksBefore = blocksOnFirstNode(cluster);
        long began = System.nanoTime();
        cluster.ashlar(1, "volume", "delete", "wide", "--now", "--yes").orThrow();
        Waiting.until(
                "its blocks are freed",
                TIMEOUT,
                () -> blocksOnFirstNode(cluster) <= blocksBefore - chunks);
        double perChunk = (sum(cluster, keys) - keysBefore) / DevCluster.NODES / chunks;
        System.out.printf(
                "deleted in %.1f s, with %.1f keys per chunk%n",
                (System.nanoTime() - began) / 1e9, perChunk);
        assertThat(perChunk).isBetween(0.5, 4.0);
    }

    private static long blocksOnFirstNode(DevCluster cluster) throws Exception {
        return cluster.api(1).get("/v1/local/capacity").at("/blocks/1").asLong(0);
    }
}
