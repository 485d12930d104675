package io.ashlar.replication.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.engine.LeaderContact;
import java.lang.reflect.Proxy;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Through which leader a takeover may be requested (docs/protocol.md, "Nodes without Raft"). */
final class RaftWatchTest {
    private static final long POLL_NANOS = 250_000_000L;
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId LEADER = new NodeId(2);
    private static final NodeId OTHER = new NodeId(3);

    private long now = POLL_NANOS;
    private LeaderContact contact = LeaderContact.FOLLOWING;
    private final RaftWatch watch = new RaftWatch(SELF, () -> now, metadata());

    @Test
    void aLeaderDoesNotCountForATakeoverFromItself() {
        // Protects the groups of a leader without a majority, which its followers still hear.
        poll(new LeaderContact(false, 0, true, Optional.of(LEADER)), 1);
        assertThat(watch.hasLeaderBesides(LEADER)).isFalse();
        assertThat(watch.hasLeaderBesides(OTHER)).isTrue();
    }

    @Test
    void aSilentLeaderDoesNotCount() {
        poll(LeaderContact.NO_LEADER, 4);
        assertThat(watch.hasLeaderBesides(OTHER)).isFalse();
        assertThat(watch.lacksRaft()).as("without evidence that others have Raft").isFalse();
    }

    private void poll(LeaderContact present, int times) {
        contact = present;
        for (int i = 0; i < times; i++) {
            now += POLL_NANOS;
            watch.poll();
        }
    }

    /** A follower's watch asks only for its contact. */
    private MetadataClient metadata() {
        return (MetadataClient)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {MetadataClient.class},
                        (_, _, _) -> contact);
    }
}
