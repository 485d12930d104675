package io.ashlar.replication.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.engine.LeaderContact;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Through which leader a takeover may be requested (docs/dev/protocol.md, "Nodes without Raft").
 */
final class RaftWatchTest {
    private static final long POLL_NANOS = 250_000_000L;
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId LEADER = new NodeId(2);
    private static final NodeId OTHER = new NodeId(3);

    private long now = POLL_NANOS;
    private int nodeCount = 3;
    private long logStallNanos;
    private LeaderContact contact = LeaderContact.UNKNOWN;
    private final RaftWatch watch =
            new RaftWatch(SELF, () -> now, metadata(), () -> nodeCount, () -> logStallNanos);

    @Test
    void aLeaderDoesNotCountForATakeoverFromItself() {
        // Protects the groups of a leader without a majority, which its followers still hear.
        poll(new LeaderContact(false, 0, true, Optional.of(LEADER)), 1);
        assertThat(watch.hasLeaderBesides(LEADER)).isFalse();
        assertThat(watch.hasLeaderBesides(OTHER)).isTrue();
    }

    @Test
    void aSilentLeaderDoesNotCount() {
        poll(LeaderContact.NO_LEADER, 5);
        assertThat(watch.hasLeaderBesides(OTHER)).isFalse();
        assertThat(watch.lacksRaft()).as("without evidence that others have Raft").isFalse();
    }

    @Test
    void aFollowerWhoseLogHangsLacksRaftAlthoughHeartbeatsArrive() {
        // Protects the groups whose primary's view would stay behind.
        var heartbeat = new LeaderContact(false, 0, true, Optional.of(LEADER));
        poll(heartbeat, 1);
        while (logStallNanos < 12 * POLL_NANOS) {
            logStallNanos += POLL_NANOS;
            poll(heartbeat, 1);
            watch.onLeaderWorks();
        }
        assertThat(watch.lacksRaft()).isTrue();

        logStallNanos = 0;
        poll(heartbeat, 1);

        assertThat(watch.lacksRaft()).isFalse();
    }

    @Test
    void aLateHeartbeatDoesNotIsolateTheLeader() {
        poll(new LeaderContact(true, 0, true), 1);
        for (int polls = 1; polls <= 4; polls++) {
            poll(new LeaderContact(true, polls * POLL_NANOS, true), 1);
            assertThat(watch.lacksRaft()).isFalse();
        }
        poll(new LeaderContact(true, 5 * POLL_NANOS, true), 1);
        assertThat(watch.lacksRaft()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderIsUnreachableOnlyIfAMajorityCannotConnect(boolean canConnect) {
        // Protects a healthy leader with one deaf follower and one that is late.
        poll(new LeaderContact(true, 0, true), 1);
        watch.onLeaderWanted(LEADER, canConnect);
        watch.onLeaderWanted(OTHER, canConnect);
        poll(new LeaderContact(true, 0, true), 1);
        assertThat(watch.isUnreachableLeader()).isEqualTo(!canConnect);
    }

    @ParameterizedTest
    @CsvSource({"6, false", "7, true"})
    void aLeaderIsAlsoUnreachableIfMostNodesCannotConnect(int listeners, boolean isUnreachable) {
        // Protects the listeners from a firewall on the leader that admits only the voters.
        nodeCount = 12;
        poll(new LeaderContact(true, 0, true), 1);
        boolean isAnswered = false;
        for (int i = 0; i < listeners; i++) {
            isAnswered = watch.onLeaderWanted(new NodeId(4 + i), false);
        }

        poll(new LeaderContact(true, 0, true), 1);

        assertThat(isAnswered).isNotEqualTo(isUnreachable);
        assertThat(watch.isUnreachableLeader()).isEqualTo(isUnreachable);
    }

    @Test
    void aRestartOfTheEngineNeitherBeginsNorEndsTheVerdict() {
        poll(LeaderContact.UNKNOWN, 10);
        assertThat(watch.onLeaderWorks()).isFalse();
        poll(LeaderContact.NO_LEADER, 5);
        watch.onLeaderWorks();

        poll(LeaderContact.UNKNOWN, 2);
        assertThat(watch.lacksRaft()).isTrue();

        poll(new LeaderContact(false, 0, true, Optional.of(LEADER)), 1);
        assertThat(watch.lacksRaft()).isFalse();
    }

    private void poll(LeaderContact present, int times) {
        contact = present;
        for (int i = 0; i < times; i++) {
            now += POLL_NANOS;
            watch.poll();
        }
    }

    /** The watch asks only for its contact and the voters. */
    private MetadataClient metadata() {
        return (MetadataClient)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {MetadataClient.class},
                        (_, method, _) ->
                                method.getName().equals("voters")
                                        ? List.of(SELF, LEADER, OTHER)
                                        : contact);
    }
}
