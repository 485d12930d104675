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
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader is elected although the term has ended while the second voter was being added. */
@Tag("cluster")
class NewVoterIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final String APPEND = "RaftServerImpl.appendEntries";

    @TempDir Path root;
    private final UUID cluster = UUID.randomUUID();
    private final List<Voter> nodes = LocalCluster.voters(2);
    private final List<RatisEngine> engines = new CopyOnWriteArrayList<>();
    private final Queue<String> halts = new ConcurrentLinkedQueue<>();

    private RatisEngine start(int index) {
        Voter node = nodes.get(index);
        var timing =
                new EngineConfig.Timing(Duration.ofSeconds(1), Duration.ofSeconds(2), 1000, 100);
        return RatisEngine.start(
                new EngineConfig(
                        node.node(),
                        node.raftAddress(),
                        cluster,
                        root.resolve(node.node().toString()),
                        nodes.subList(0, 1),
                        index == 0,
                        new UUID(1, 1),
                        timing,
                        halts::add),
                new RatisEngineIT.TextMachine());
    }

    @AfterEach
    void stop() {
        CodeInjectionForTesting.remove(APPEND);
        engines.forEach(RatisEngine::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatHasOnlyTheJointConfigurationVotes(boolean restarts) {
        engines.add(start(0));
        engines.add(start(1));
        RatisEngine first = engines.getFirst();
        engines.getLast().follow();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> engines.getLast().status().role() == Role.LISTENER);
        assertBothApplyAnEntry();

        var division = engines.getLast().run().division();
        CodeInjectionForTesting.put(
                APPEND,
                (_, _, _) -> {
                    if (!division.getRaftConf().getPreviousPeers().isEmpty()) {
                        throw new IllegalStateException("the test drops this append");
                    }
                    return true;
                });
        var _ = first.changeVoters(nodes.subList(0, 1), nodes, Set.of());
        await("the term ends").atMost(TIMEOUT).until(() -> first.status().role() != Role.LEADER);
        assertThat(division.getRaftConf().getPreviousPeers()).isNotEmpty();
        if (restarts) {
            engines.getLast().close();
            engines.set(1, start(1));
        }
        CodeInjectionForTesting.remove(APPEND);

        assertBothApplyAnEntry();
        assertThat(first.status().voters()).containsExactlyInAnyOrderElementsOf(nodes);
    }

    private void assertBothApplyAnEntry() {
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
        await("both apply it")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> engines.getLast().status().appliedIndex() >= index);
        assertThat(halts).isEmpty();
    }
}
