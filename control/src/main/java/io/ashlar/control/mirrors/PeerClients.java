package io.ashlar.control.mirrors;

import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.state.ControlState;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** This node's client for each peer. Thread-safe. */
public final class PeerClients implements AutoCloseable {
    private record Entry(MirrorPeer.Link link, PeerClient client) {}

    private final ControlAccess control;
    private final Supplier<ClusterKeys> keys;
    private final PeerClient.Connector connector;
    private final Map<String, Entry> entries = new HashMap<>();

    public PeerClients(
            ControlAccess control, Supplier<ClusterKeys> keys, PeerClient.Connector connector) {
        this.connector = connector;
        this.control = control;
        this.keys = keys;
    }

    /** Throws a {@link ControlException} unless the clusters are paired. */
    public static MirrorPeer.Link link(ControlState state, String peer) {
        MirrorPeer known = state.mirrors().peers().get(peer);
        return ControlException.found(
                known == null ? null : known.link().orElse(null),
                "this cluster is not paired with a peer " + Names.quoted(peer),
                "run 'ashlar mirror peer invite' on one cluster, and 'ashlar mirror peer add' on the other");
    }

    public synchronized PeerClient of(String peer) {
        MirrorPeer.Link link = link(control.newest(), peer);
        Entry entry = entries.get(peer);
        if (entry != null && entry.link().equals(link)) {
            return entry.client();
        }
        byte[] token = keys.get().open(MirrorPeer.purpose(peer), link.token()).orElse(null);
        if (token == null) {
            throw ControlException.conflict(
                    "no_key",
                    "cluster key "
                            + link.token().key()
                            + ", which encrypts the token of peer "
                            + peer
                            + ", is missing",
                    "put it back into the key file");
        }
        if (entry != null) {
            entries.remove(peer);
            entry.client().close();
        }
        PeerClient client =
                connector.connect(peer, link, new String(token, StandardCharsets.US_ASCII));
        entries.put(peer, new Entry(link, client));
        return client;
    }

    /** Closes the clients of the peers that no longer exist. */
    synchronized void closeRemoved() {
        ControlState state = control.newest();
        for (String peer : List.copyOf(entries.keySet())) {
            if (!state.mirrors().peers().containsKey(peer)) {
                Objects.requireNonNull(entries.remove(peer)).client().close();
            }
        }
    }

    @Override
    public synchronized void close() {
        entries.values().forEach(entry -> entry.client().close());
    }
}
