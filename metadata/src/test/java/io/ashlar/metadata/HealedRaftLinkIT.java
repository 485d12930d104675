package io.ashlar.metadata;

import static org.awaitility.Awaitility.await;

import io.ashlar.metadata.engine.Voter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Raft replaces the connections that an outage has left in backoff. */
@Tag("cluster")
class HealedRaftLinkIT {
    private static final Duration OUTAGE = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir Path root;
    private final List<Relay> relays = new ArrayList<>();
    private LocalCluster cluster;

    /** Three voters, each reachable only through its relay. */
    @BeforeEach
    void start() throws IOException {
        cluster = new LocalCluster(root, 6, 3, 1000, 100);
        for (int node = 1; node <= 3; node++) {
            Voter hidden = cluster.voters.get(node + 2);
            relays.add(new Relay(cluster.voters.get(node - 1).raftAddress(), hidden.raftAddress()));
            cluster.start(cluster.config(node, true, cluster.directory(node), hidden));
        }
        cluster.preparePool(cluster.leader());
    }

    @AfterEach
    void stop() throws IOException {
        for (Relay relay : relays) {
            relay.close();
        }
        cluster.close();
    }

    @Test
    void aFollowerGetsTheLogAgain() throws IOException {
        int leader = cluster.leader();
        int follower = cluster.follower();
        relays.get(follower - 1).cut();
        cluster.applied(leader, LocalCluster.volume("missed"));
        await().during(OUTAGE).atMost(TIMEOUT).until(() -> !hasVolume(follower, "missed"));
        relays.get(follower - 1).heal();
        await().atMost(TIMEOUT).until(() -> hasVolume(follower, "missed"));
    }

    @Test
    void healedLinksCarryVotesAndForwardedCommands() throws IOException {
        cluster.applied(cluster.follower(), LocalCluster.volume("before"));
        for (Relay relay : relays) {
            relay.cut();
        }
        await().during(OUTAGE)
                .atMost(TIMEOUT)
                .until(() ->
                        cluster.servers.values().stream().noneMatch(s -> s.client().isLeader()));
        for (Relay relay : relays) {
            relay.heal();
        }
        cluster.leader();
        for (int node = 1; node <= 3; node++) {
            cluster.barrierHeld(node);
            cluster.applied(node, LocalCluster.volume("after" + node));
        }
    }

    private boolean hasVolume(int node, String name) {
        return cluster.client(node).state().volumeNamed(name).isPresent();
    }
}
