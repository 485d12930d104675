package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.Voter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the Raft addresses of the other nodes, and finds those that have moved.
 *
 * <p>A node that has moved can usually reach the others and registers its new address. If many have
 * moved at once, no registration can be committed. So while this node has no leader, it also probes
 * the addresses in its configuration file, and accepts one only if the expected node identifies
 * itself there, since an address may have been reassigned. Thread-safe.
 */
final class PeerAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddresses.class);

    /** Checks without a leader between two searches. */
    private static final int CHECKS_PER_SEARCH = 4;

    /** Failed searches before a warning is logged. */
    private static final int SEARCHES_BEFORE_WARNING = 5;

    private final EngineConfig config;
    private final PeerQueries queries;
    private final Consumer<NodeId> onMoved;
    private final Consumer<GroupInfoReply> onAnswer;

    /** The names that each node's connections have had while this process lives. */
    private final Map<NodeId, Set<String>> names = new ConcurrentHashMap<>();

    private final Map<NodeId, String> registered = new ConcurrentHashMap<>();

    /** From the log's newest configuration. */
    private final Map<NodeId, String> configured = new ConcurrentHashMap<>();

    /** Addresses at which nodes have identified themselves since they last registered. */
    private final Map<NodeId, String> found = new ConcurrentHashMap<>();

    private final AtomicBoolean isSearching = new AtomicBoolean();

    /** Used by the watchdog's thread. */
    private int checks;

    private volatile int searches;

    /**
     * @param onMoved called for a node that has moved, so that its old connections are closed
     * @param onAnswer gets the status of each node that a search finds
     */
    PeerAddresses(
            EngineConfig config,
            PeerQueries queries,
            Consumer<NodeId> onMoved,
            Consumer<GroupInfoReply> onAnswer) {
        this.config = config;
        this.queries = queries;
        this.onMoved = onMoved;
        this.onAnswer = onAnswer;
    }

    /** The address that connections to a node use now. */
    Optional<String> addressOf(NodeId node) {
        return Optional.ofNullable(found.getOrDefault(node, registered.get(node)))
                .or(() -> Optional.ofNullable(configured.get(node)));
    }

    /** Sets the addresses from the newest control state. */
    void onRegistered(Map<NodeId, String> addresses) {
        addresses.forEach((node, address) -> {
            if (!address.equals(registered.put(node, address))) {
                found.remove(node);
                point(node);
            }
        });
    }

    /** Records the members of the Raft configuration. */
    void onConfiguration(RaftConfiguration conf) {
        Peers.members(conf)
                .forEach(peer -> {
                    NodeId node = Peers.node(peer.getId());
                    configured.put(node, Peers.address(peer.getAddress()));
                    if (names.computeIfAbsent(node, _ -> ConcurrentHashMap.newKeySet())
                            .add(peer.getAddress())) {
                        point(node);
                    }
                });
    }

    /** Points the node's connections at its current address. */
    private void point(NodeId node) {
        String address = found.getOrDefault(node, registered.get(node));
        if (address != null) {
            boolean hasMoved = false;
            for (String name : names.getOrDefault(node, Set.of())) {
                hasMoved |= RaftAddresses.all().put(name, address);
            }
            if (hasMoved) {
                onMoved.accept(node);
            }
        }
    }

    /** This node has contact with a leader. */
    void onInTouch() {
        checks = 0;
        searches = 0;
    }

    /** This node has no leader: periodically searches for the others, on a separate thread. */
    void onOutOfTouch(RaftConfiguration conf) {
        if (++checks % CHECKS_PER_SEARCH != 0 || !isSearching.compareAndSet(false, true)) {
            return;
        }
        Collection<RaftPeer> peers = Peers.members(conf);
        Thread.ofVirtual()
                .name("metadata-search")
                .start(() -> {
                    try {
                        search(peers);
                    } finally {
                        isSearching.set(false);
                    }
                });
    }

    private void search(Collection<RaftPeer> peers) {
        Set<NodeId> absent = new TreeSet<>();
        Map<NodeId, Set<String>> tried = new TreeMap<>();
        for (RaftPeer peer : peers) {
            NodeId node = Peers.node(peer.getId());
            if (!node.equals(config.node())) {
                absent.add(node);
                tried.put(node, candidates(node, peer));
            }
        }
        List<Thread> questions = new ArrayList<>();
        tried.forEach((node, addresses) ->
                addresses.forEach(address ->
                        questions.add(
                                Thread.startVirtualThread(() -> {
                                    if (isAt(node, address)) {
                                        onFound(node, address);
                                        synchronized (absent) {
                                            absent.remove(node);
                                        }
                                    }
                                }))));
        try {
            for (Thread question : questions) {
                question.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        searches = absent.isEmpty() ? 0 : searches + 1;
        if (searches == SEARCHES_BEFORE_WARNING) {
            tried.keySet().retainAll(absent);
            LOG.warn(
                    "{} has no contact with a Raft leader, and cannot reach {}; start them, or"
                            + " if they have other addresses now, name these under 'voters' in the"
                            + " configuration of each node",
                    config.node(),
                    tried);
        }
    }

    private Set<String> candidates(NodeId node, RaftPeer peer) {
        Set<String> addresses = new LinkedHashSet<>();
        String known = registered.get(node);
        if (known != null) {
            addresses.add(known);
        }
        config.voters().stream()
                .filter(voter -> voter.node().equals(node))
                .map(Voter::raftAddress)
                .forEach(addresses::add);
        addresses.add(Peers.address(peer.getAddress()));
        return addresses;
    }

    private void onFound(NodeId node, String address) {
        String before = found.getOrDefault(node, registered.get(node));
        found.put(node, address);
        if (!address.equals(before)) {
            LOG.info("{} is at {} now", node, address);
        }
        point(node);
    }

    /** Whether this very node answers there. */
    private boolean isAt(NodeId node, String address) {
        Optional<GroupInfoReply> info = queries.info(new Voter(node, address));
        info.ifPresent(onAnswer);
        return info.isPresent();
    }
}
