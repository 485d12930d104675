package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.metadata.LocalCluster;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.EngineStatus.Role;
import io.ashlar.metadata.engine.Voter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** The engines of one Raft group, within this JVM. */
final class TestEngines implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(40);

    final List<Voter> nodes;
    final List<RatisEngine> engines = new CopyOnWriteArrayList<>();
    private final UUID cluster = UUID.randomUUID();
    private final Queue<String> halts = new ConcurrentLinkedQueue<>();
    private final EngineConfig.Timing timing;

    TestEngines(int count, Duration electionMin) {
        nodes = LocalCluster.voters(count);
        timing = new EngineConfig.Timing(electionMin, electionMin.plusSeconds(1), 1000, 100);
    }

    /** Starts all nodes; those after the first {@code voters} join as listeners. */
    void startAll(Path parent, int voters) {
        for (Voter node : nodes) {
            engines.add(start(node, parent, nodes.subList(0, voters), engines.size() < voters));
        }
        List<RatisEngine> listeners = List.copyOf(engines.subList(voters, nodes.size()));
        listeners.forEach(RatisEngine::follow);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> listeners.stream().allMatch(e -> e.status().role() == Role.LISTENER));
        assertAllApplyAnEntry();
    }

    RatisEngine start(Voter node, Path parent, List<Voter> voters, boolean isFirstVoter) {
        var config =
                new EngineConfig(
                        node.node(),
                        node.raftAddress(),
                        cluster,
                        parent.resolve(node.node().toString()),
                        voters,
                        isFirstVoter,
                        new UUID(1, 1),
                        timing,
                        halts::add,
                        Optional.empty());
        return RatisEngine.start(config, new RatisEngineIT.TextMachine());
    }

    RatisEngine leader() {
        return engines.stream()
                .filter(engine -> engine.status().role() == Role.LEADER)
                .findFirst()
                .orElseThrow();
    }

    void assertAllApplyAnEntry() {
        RatisEngine first = engines.getFirst();
        await("a commit")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    first.propose("x".getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(3))
                            .join();
                    first.readBarrier(Duration.ofSeconds(3)).join();
                });
        long index = first.status().appliedIndex();
        await("all nodes apply it")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> engines.stream().allMatch(e -> e.status().appliedIndex() >= index));
        assertThat(halts).isEmpty();
    }

    @Override
    public void close() {
        engines.forEach(RatisEngine::close);
    }
}
