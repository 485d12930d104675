package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.Voter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/** Converts between node ids and Ratis peers. */
final class Peers {
    private static final String PREFIX = "node";

    private Peers() {}

    static RaftPeerId id(NodeId node) {
        return RaftPeerId.valueOf(PREFIX + node.value());
    }

    static NodeId node(RaftPeerId id) {
        return new NodeId(Integer.parseInt(id.toString().substring(PREFIX.length())));
    }

    static List<RaftPeer> toRatis(Collection<Voter> voters) {
        return voters.stream()
                .map(voter ->
                        RaftPeer.newBuilder()
                                .setId(id(voter.node()))
                                .setAddress(name(voter))
                                .build())
                .toList();
    }

    /**
     * The name under which a peer's connections are resolved, see {@link RaftAddresses}. A bare
     * address, as earlier versions wrote it, might later belong to another node.
     */
    private static String name(Voter voter) {
        return id(voter.node()) + "@" + voter.raftAddress();
    }

    /** The address that a peer of that name had when it entered the configuration. */
    static String address(String name) {
        return name.substring(name.indexOf('@') + 1);
    }

    /** A non-voting member. */
    static RaftPeer listener(Voter node) {
        return RaftPeer.newBuilder()
                .setId(id(node.node()))
                .setAddress(name(node))
                .setStartupRole(RaftPeerRole.LISTENER)
                .build();
    }

    /** Voters and listeners. */
    static List<RaftPeer> members(RaftConfiguration conf) {
        List<RaftPeer> peers = new ArrayList<>(conf.getAllPeers(RaftPeerRole.FOLLOWER));
        peers.addAll(conf.getAllPeers(RaftPeerRole.LISTENER));
        return peers;
    }

    static List<Voter> fromRatis(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(peer -> new Voter(node(peer.getId()), address(peer.getAddress())))
                .sorted((a, b) -> a.node().compareTo(b.node()))
                .toList();
    }
}
