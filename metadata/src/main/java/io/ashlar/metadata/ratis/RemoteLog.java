package io.ashlar.metadata.ratis;

import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.Voter;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.util.ProtoUtils;

/** Blocking requests to other nodes' engines, by a node whose own engine need not run. */
public final class RemoteLog {
    private static final long ANSWER_MILLIS_MAX = 2000;

    private final EngineConfig config;
    private final PeerQueries queries;

    public RemoteLog(EngineConfig config) {
        RaftAddresses.all();
        this.config = config;
        RaftProperties properties = RatisProperties.of(config, new RaftDirectory(config));
        this.queries = new PeerQueries(config, properties);
    }

    /** The Raft groups of each of these nodes that responds. */
    public Map<Voter, List<UUID>> logsOf(Collection<Voter> peers) {
        Map<Voter, CompletableFuture<List<UUID>>> calls = new LinkedHashMap<>();
        for (Voter peer : peers) {
            calls.put(
                    peer,
                    CompletableFuture.supplyAsync(
                                    () -> queries.logs(peer), Thread::startVirtualThread)
                            .completeOnTimeout(
                                    List.of(), ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS));
        }
        Map<Voter, List<UUID>> logs = new LinkedHashMap<>();
        calls.forEach((peer, call) -> logs.put(peer, call.join()));
        return logs;
    }

    /** The leader, if it is one of these nodes or one of them knows its address. */
    public Optional<Voter> leader(Collection<Voter> peers) {
        for (Voter peer : peers) {
            Optional<GroupInfoReply> info = queries.info(peer);
            if (info.filter(RemoteLog::leads).isPresent()) {
                return Optional.of(peer);
            }
            Optional<Voter> named =
                    info.map(reply ->
                                    reply.getRoleInfoProto()
                                            .getFollowerInfo()
                                            .getLeaderInfo()
                                            .getId()
                                            .getId())
                            .filter(id -> !id.isEmpty())
                            .map(id -> Peers.node(RaftPeerId.valueOf(id)))
                            .flatMap(node ->
                                    queries.addressOf(node, peer)
                                            .map(address -> new Voter(node, address)))
                            .filter(leader ->
                                    queries.info(leader).filter(RemoteLog::leads).isPresent());
            if (named.isPresent()) {
                return named;
            }
        }
        return Optional.empty();
    }

    private static boolean leads(GroupInfoReply info) {
        return info.getRoleInfoProto().getRole() == RaftPeerRole.LEADER;
    }

    /** The highest commit index that this node has reported to any of these nodes; 0 for none. */
    public long commitIndexKnownTo(Collection<Voter> peers) {
        List<CompletableFuture<Optional<GroupInfoReply>>> calls =
                peers.stream()
                        .map(peer ->
                                CompletableFuture.supplyAsync(
                                                () -> queries.info(peer),
                                                Thread::startVirtualThread)
                                        .completeOnTimeout(
                                                Optional.empty(),
                                                ANSWER_MILLIS_MAX,
                                                TimeUnit.MILLISECONDS))
                        .toList();
        return calls.stream()
                .flatMap(call -> call.join().stream())
                .flatMap(info -> info.getCommitInfos().stream())
                .filter(commit ->
                        commit.getServer().getId().equals(Peers.id(config.node()).toByteString()))
                .mapToLong(commit -> commit.getCommitIndex())
                .max()
                .orElse(0);
    }

    /** Returns when the leader has committed the entry. */
    public void append(Voter leader, byte[] entry) throws IOException {
        queries.append(leader, entry);
    }

    /** A node's {@link io.ashlar.metadata.engine.ReplicatedStateMachine#view}. */
    public byte[] viewOf(Voter peer) throws IOException {
        return queries.view(peer);
    }

    /**
     * Takes this node out of the configuration (docs/dev/protocol.md, "Rejoin"). That is committed
     * when this returns.
     *
     * @return the voters that remain, the leader first
     * @throws IOException if the outcome is unknown; it can be retried
     * @throws io.ashlar.metadata.engine.EngineException if this node is running elsewhere
     */
    public List<Voter> withdraw(Voter leader) throws IOException {
        refuseDuplicate(List.of(leader));
        RaftConfigurationProto conf =
                queries.info(leader)
                        .filter(RemoteLog::leads)
                        .flatMap(GroupInfoReply::getConf)
                        .orElseThrow(
                                () -> new IOException(leader.node() + " is no longer the leader"));
        List<RaftPeer> voters = ProtoUtils.toRaftPeers(conf.getPeersList());
        List<RaftPeer> listeners = ProtoUtils.toRaftPeers(conf.getListenersList());
        // Sent even if it changes nothing: Ratis refuses it while a change is uncommitted.
        queries.configure(
                leader,
                SetConfigurationRequest.Arguments.newBuilder()
                        .setServersInCurrentConf(voters)
                        .setListenersInCurrentConf(listeners)
                        .setServersInNewConf(others(voters))
                        .setListenersInNewConf(others(listeners))
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .build());
        return Stream.concat(
                        Stream.of(leader),
                        Peers.fromRatis(others(voters)).stream()
                                .filter(voter -> !voter.node().equals(leader.node())))
                .toList();
    }

    /**
     * @throws io.ashlar.metadata.engine.EngineException if this node runs elsewhere
     */
    public void refuseDuplicate(List<Voter> peers) {
        DuplicateCheck.run(config, queries, peers);
    }

    private List<RaftPeer> others(List<RaftPeer> peers) {
        return peers.stream()
                .filter(peer -> !peer.getId().equals(Peers.id(config.node())))
                .toList();
    }
}
