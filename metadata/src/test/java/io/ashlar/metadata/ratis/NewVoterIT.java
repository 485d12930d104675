package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.metadata.engine.EngineStatus.Role;
import io.ashlar.metadata.engine.Voter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader is elected although the term has ended while the second voter was being added. */
@Tag("cluster")
@Isolated // Ratis's injection points apply to the whole JVM
class NewVoterIT {
    private static final Duration TIMEOUT = TestEngines.TIMEOUT;
    private static final String APPEND = "RaftServerImpl.appendEntries";

    @TempDir Path root;

    /** The term must last until the joint configuration arrives, also on a busy machine. */
    private final TestEngines group = new TestEngines(2, Duration.ofSeconds(4));

    private final List<Voter> nodes = group.nodes;
    private final List<RatisEngine> engines = group.engines;

    @AfterEach
    void stop() {
        CodeInjectionForTesting.remove(APPEND);
        group.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatHasOnlyTheJointConfigurationVotes(boolean restarts) {
        group.startAll(root, 1);
        RatisEngine first = engines.getFirst();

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
            engines.set(1, group.start(nodes.getLast(), root, nodes.subList(0, 1), false));
        }
        CodeInjectionForTesting.remove(APPEND);

        group.assertAllApplyAnEntry();
        assertThat(first.status().voters()).containsExactlyInAnyOrderElementsOf(nodes);
    }
}
