package io.ashlar.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.metadata.state.ControlState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Protects restarts: nothing sees or acts on the states that a replay of the log passes. */
@Tag("cluster")
class LogReplayIT {
    private static final int ENTRIES = 300;

    @TempDir Path root;

    @Test
    void watchersAndBarriersSeeOnlyTheEndOfTheLog() throws IOException {
        try (LocalCluster cluster = LocalCluster.ofThree(root, 10 * ENTRIES, 100)) {
            ControlState expected = writeLogAndStop(cluster);
            List<Long> seen = new CopyOnWriteArrayList<>();
            // Alone it has no leader, so the watch begins before the replay.
            cluster.start(1, false).client().watch(Runnable::run, view -> seen.add(view.index()));
            cluster.start(2, false);

            assertThat(cluster.barrierHeld(1)).isEqualTo(expected.index());
            assertThat(cluster.client(1).state()).isEqualTo(expected);
            assertThat(seen).hasSize(2).endsWith(expected.index());
            assertThat(cluster.halts).isEmpty();
        }
    }

    @Test
    void aLeaderActsOnlyAfterItsReplay() throws IOException {
        try (LocalCluster cluster = LocalCluster.ofThree(root, 10 * ENTRIES, 100)) {
            ControlState expected = writeLogAndStop(cluster);
            List<MetadataClient> clients =
                    List.of(cluster.start(1, false).client(), cluster.start(2, false).client());

            long firstView =
                    await().pollInterval(Duration.ofMillis(1))
                            .atMost(Duration.ofMinutes(1))
                            .until(() -> viewOfLeader(clients), index -> index >= 0);
            assertThat(firstView).isEqualTo(expected.index());
        }
    }

    private static long viewOfLeader(List<MetadataClient> clients) {
        return clients.stream()
                .filter(MetadataClient::isLeader)
                .mapToLong(client -> client.state().index())
                .findFirst()
                .orElse(-1);
    }

    /** Deletes the snapshots of the clean stop, which a crash would not have written. */
    private ControlState writeLogAndStop(LocalCluster cluster) throws IOException {
        int leader = cluster.leader();
        cluster.preparePool(leader);
        for (int i = 0; i < ENTRIES; i++) {
            cluster.applied(leader, LocalCluster.volume("v" + i));
        }
        IntStream.rangeClosed(1, 3).forEach(cluster::barrierHeld);
        ControlState state = cluster.client(1).state();
        IntStream.rangeClosed(1, 3).forEach(cluster::stop);
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith("snapshot.")) {
                    Files.delete(file);
                }
            }
        }
        return state;
    }
}
