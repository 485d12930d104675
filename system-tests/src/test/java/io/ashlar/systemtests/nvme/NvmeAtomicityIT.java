package io.ashlar.systemtests.nvme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Promises of the NVMe target that depend on the whole cluster. */
@ExtendWith(WithCluster.class)
@Tag("interfaces")
final class NvmeAtomicityIT {
    private static final int BLOCK_BYTES = 512;
    private static final int COMPARE_FAILURE = 0x285;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static String subsystem;

    /** A host on each node increments one counter, while its volume changes the owner. */
    @Test
    void fusedCompareAndWriteLosesNoUpdate(DevCluster cluster) throws Exception {
        int namespace = volume(cluster, "counter");
        var isDone = new AtomicBoolean();
        var successes = new AtomicLong();
        var conflicts = new AtomicLong();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> hosts = new ArrayList<>();
            for (int node : List.of(1, 2, 3)) {
                hosts.add(
                        threads.submit(() -> {
                            try (var host = connect(cluster, node)) {
                                while (!isDone.get()) {
                                    byte[] seen = host.read(namespace, 0, BLOCK_BYTES);
                                    byte[] next =
                                            ByteBuffer.allocate(BLOCK_BYTES)
                                                    .putLong(ByteBuffer.wrap(seen).getLong() + 1)
                                                    .array();
                                    List<Integer> statuses =
                                            host.compareAndWrite(namespace, seen, next);
                                    if (statuses.contains(0)) {
                                        assertThat(statuses).containsOnly(0);
                                        successes.incrementAndGet();
                                    } else if (statuses.contains(COMPARE_FAILURE)) {
                                        conflicts.incrementAndGet();
                                    }
                                }
                            }
                            return null;
                        }));
            }
            try {
                for (int owner : List.of(1, 2, 3, 1)) {
                    cluster.own(owner, "counter");
                    long wanted = successes.get() + 100;
                    Waiting.until("the counter grows", TIMEOUT, () -> successes.get() > wanted);
                }
            } finally {
                isDone.set(true);
            }
            for (Future<?> host : hosts) {
                host.get();
            }
        }
        assertThat(conflicts).hasPositiveValue();
        try (var host = connect(cluster, 1)) {
            assertThat(ByteBuffer.wrap(host.read(namespace, 0, BLOCK_BYTES)).getLong())
                    .isEqualTo(successes.get());
        }
    }

    @Test
    void aWriteOfTheAtomicSizeIsNeverTorn(DevCluster cluster) throws Exception {
        int namespace = volume(cluster, "atomic");
        int bytes;
        try (var host = connect(cluster, 1)) {
            bytes = host.atomicBytes(namespace);
            Waiting.until(
                    "the first write",
                    TIMEOUT,
                    () -> host.tryWrite(namespace, filled(bytes, 1), bytes));
            assertThat(host.tryWrite(namespace, filled(bytes, 2), bytes / 2)).isFalse();
        }
        assertThat(version(cluster, 2, namespace, bytes)).isOne();

        var acknowledged = new AtomicLong(1);
        for (int round = 0; round < 2; round++) {
            try (var host = connect(cluster, 1);
                    ExecutorService thread = Executors.newSingleThreadExecutor()) {
                long enough = acknowledged.get() + 20;
                Future<?> writer =
                        thread.submit(() -> {
                            while (true) {
                                if (host.tryWrite(
                                        namespace, filled(bytes, acknowledged.get() + 1), bytes)) {
                                    acknowledged.incrementAndGet();
                                }
                            }
                        });
                try {
                    Waiting.until(
                            "reads have overlapped writes",
                            TIMEOUT,
                            () -> version(cluster, 3, namespace, bytes) > enough);
                } finally {
                    cluster.killAtOnce(1, 2, 3);
                }
                assertThatThrownBy(writer::get).hasCauseInstanceOf(IOException.class);
            }
            cluster.start();
            assertThat(version(cluster, 2, namespace, bytes))
                    .isBetween(acknowledged.get(), acknowledged.get() + 1);
            cluster.assertReplicasEqual();
        }
    }

    /** Only a group's first read, which has no read lease yet, may go to its primary. */
    @Test
    void readsStayOnTheOwnersNode(DevCluster cluster) throws Exception {
        int namespace = volume(cluster, "local");
        cluster.own(1, "local");
        int chunks = 16;
        int rounds = 100;
        int blocksApart = (4 << 20) / BLOCK_BYTES;
        try (var host = connect(cluster, 1)) {
            for (int chunk = 0; chunk < chunks; chunk++) {
                host.write(namespace, (long) chunk * blocksApart, filled(4096, chunk));
            }
            double before = remoteReads(cluster);
            double localBefore = cluster.api(1).metric("ashlar_groups_reads_total");
            for (int i = 0; i < chunks * rounds; i++) {
                assertThat(host.read(namespace, (long) (i % chunks) * blocksApart, 4096))
                        .isEqualTo(filled(4096, i % chunks));
            }
            assertThat(remoteReads(cluster) - before).isLessThan(0.2 * chunks * rounds);
            assertThat(cluster.api(1).metric("ashlar_groups_reads_total") - localBefore)
                    .isGreaterThan(0.8 * chunks * rounds);
        }
    }

    private static double remoteReads(DevCluster cluster) throws Exception {
        return cluster.api(2).metric("ashlar_groups_reads_total")
                + cluster.api(3).metric("ashlar_groups_reads_total");
    }

    /** Reads the range, which must be of one write. */
    private static long version(DevCluster cluster, int node, int namespace, int bytes)
            throws IOException {
        try (var host = connect(cluster, node)) {
            byte[] data = host.read(namespace, 0, bytes);
            long version = ByteBuffer.wrap(data).getLong();
            assertThat(Arrays.mismatch(data, filled(bytes, version)))
                    .as("where write %d is torn", version)
                    .isEqualTo(-1);
            return version;
        }
    }

    private static byte[] filled(int bytes, long value) {
        ByteBuffer data = ByteBuffer.allocate(bytes);
        while (data.hasRemaining()) {
            data.putLong(value);
        }
        return data.array();
    }

    /** Returns the namespace id, when all nodes know it. */
    private static int volume(DevCluster cluster, String name) throws Exception {
        cluster.volume(name, "64MiB");
        int id = 0;
        for (int node = 1; node <= DevCluster.NODES; node++) {
            id = cluster.api(node).volume(name).path("id").asInt();
        }
        subsystem = cluster.api(1).status().path("subsystemNqn").asString();
        return id;
    }

    private static NvmeController connect(DevCluster cluster, int node) throws IOException {
        return new NvmeController(
                cluster.nvmePort(node), subsystem, "nqn.2026-11.io.ashlar:atomicity" + node);
    }
}
