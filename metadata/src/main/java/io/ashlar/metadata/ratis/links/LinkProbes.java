package io.ashlar.metadata.ratis.links;

import io.ashlar.common.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Detects when a peer's Raft port becomes reachable again. After an outage, TCP retransmits on the
 * old connections and gRPC reconnects with exponential backoff of up to two minutes, and Ratis
 * exposes neither setting. The engine replaces these connections instead.
 *
 * <p>A probe is a bare TCP handshake. The peer's kernel answers it, so a slow or paused peer keeps
 * its connections. An outage that fits between two probes leaves less than 2 s of backoff.
 * Thread-safe; each peer is probed on its own platform thread: a virtual one wakes two threads each
 * time.
 */
public final class LinkProbes implements AutoCloseable {

    private static final long INTERVAL_UP_MILLIS = 1_000;
    private static final long INTERVAL_DOWN_MILLIS = 200;

    private final Function<NodeId, Optional<String>> addresses;
    private final Consumer<NodeId> onHealed;
    private final Map<NodeId, Thread> threads = new ConcurrentHashMap<>();
    private final Set<NodeId> down = ConcurrentHashMap.newKeySet();
    private volatile Set<NodeId> members = Set.of();
    private volatile Set<NodeId> inUse = Set.of();
    private volatile boolean isClosed;

    public LinkProbes(Function<NodeId, Optional<String>> addresses, Consumer<NodeId> onHealed) {
        this.addresses = addresses;
        this.onHealed = onHealed;
    }

    /**
     * Sets the peers to probe.
     *
     * @param members all peers; one that is down is probed until it is back or no longer a member
     * @param inUse the members that this node sends requests to in its current role
     */
    public void watch(Set<NodeId> members, Set<NodeId> inUse) {
        this.members = Set.copyOf(members);
        this.inUse = Set.copyOf(inUse);
        for (NodeId peer : inUse) {
            threads.computeIfAbsent(
                    peer,
                    _ ->
                            Thread.ofPlatform()
                                    .daemon()
                                    .name("metadata-probe-" + peer)
                                    .start(() -> run(peer)));
        }
    }

    /** Whether the last probe of a peer has failed. */
    public boolean isDown(NodeId peer) {
        return down.contains(peer);
    }

    private void run(NodeId peer) {
        boolean isDown = false;
        var port = new PortProbe();
        try {
            while (!isClosed && (isDown ? members : inUse).contains(peer)) {
                boolean wasDown = isDown;
                isDown = addresses.apply(peer).filter(port::accepts).isEmpty();
                if (isDown) {
                    down.add(peer);
                } else if (wasDown) {
                    down.remove(peer);
                    onHealed.accept(peer);
                }
                Thread.sleep(isDown ? INTERVAL_DOWN_MILLIS : INTERVAL_UP_MILLIS);
            }
        } catch (InterruptedException _) {
            // Closed.
        } finally {
            down.remove(peer);
            threads.remove(peer);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        threads.values().forEach(Thread::interrupt);
    }
}
