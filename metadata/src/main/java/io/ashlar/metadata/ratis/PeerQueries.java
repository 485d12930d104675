package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.Voter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocking queries to one node at one address. They need neither a leader nor a local server.
 *
 * <p>An address query is a stale read: a version byte (1) and a node id of 4 bytes. The reply is
 * that node's Raft address in UTF-8. It is empty if the node or the version is unknown. A query of
 * the single byte 2 asks for the state machine's view.
 */
final class PeerQueries {
    private static final Logger LOG = LoggerFactory.getLogger(PeerQueries.class);
    private static final byte VERSION = 1;
    private static final int QUERY_BYTES = 1 + Integer.BYTES;
    private static final ByteString VIEW_QUERY = ByteString.copyFrom(new byte[] {2});

    private final RaftProperties properties;
    private final Parameters parameters;
    private final RaftGroupId group;

    PeerQueries(EngineConfig config, RaftProperties properties) {
        this.properties = properties;
        this.parameters = RaftTls.parameters(config);
        this.group = RaftGroupId.valueOf(config.clusterId());
    }

    /** The peer's Raft status; empty unless this very node of this cluster answers there. */
    Optional<GroupInfoReply> info(Voter peer) {
        RaftPeerId id = Peers.id(peer.node());
        try (RaftClient client = clientOf(peer)) {
            return Optional.of(client.getGroupManagementApi(id).info(group))
                    .filter(info ->
                            info.getRoleInfoProto().getSelf().getId().equals(id.toByteString()));
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} does not answer: {}", peer, e.toString());
            return Optional.empty();
        }
    }

    /** The Raft address that {@code witness} has for {@code node}. */
    Optional<String> addressOf(NodeId node, Voter witness) {
        ByteBuffer query = ByteBuffer.allocate(QUERY_BYTES).put(VERSION).putInt(node.value());
        try (RaftClient client = clientOf(witness)) {
            RaftClientReply reply =
                    client.io()
                            .sendStaleRead(
                                    Message.valueOf(ByteString.copyFrom(query.flip())),
                                    RaftLog.INVALID_LOG_INDEX,
                                    Peers.id(witness.node()));
            return Optional.ofNullable(reply.getMessage())
                    .map(message -> message.getContent().toStringUtf8())
                    .filter(address -> !address.isEmpty());
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} does not answer: {}", witness, e.toString());
            return Optional.empty();
        }
    }

    /** The Raft groups that a node belongs to, of any cluster; empty if it does not respond. */
    List<UUID> logs(Voter peer) {
        try (RaftClient client = clientOf(peer)) {
            return client.getGroupManagementApi(Peers.id(peer.node())).list().getGroupIds().stream()
                    .map(RaftGroupId::getUuid)
                    .toList();
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} does not answer: {}", peer, e.toString());
            return List.of();
        }
    }

    byte[] view(Voter peer) throws IOException {
        try (RaftClient client = clientOf(peer, RatisProperties.forView(properties))) {
            RaftClientReply reply =
                    client.io()
                            .sendStaleRead(
                                    Message.valueOf(VIEW_QUERY),
                                    RaftLog.INVALID_LOG_INDEX,
                                    Peers.id(peer.node()));
            return succeeded(reply).getMessage().getContent().toByteArray();
        }
    }

    void append(Voter leader, byte[] entry) throws IOException {
        try (RaftClient client = clientOf(leader)) {
            succeeded(client.io().send(Message.valueOf(ByteString.copyFrom(entry))));
        }
    }

    /** Returns when the leader has committed the change. */
    void configure(Voter leader, SetConfigurationRequest.Arguments change) throws IOException {
        try (RaftClient client = clientOf(leader)) {
            succeeded(client.admin().setConfiguration(change));
        }
    }

    private static RaftClientReply succeeded(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException(RatisEngine.failure(reply, null).getMessage());
        }
        return reply;
    }

    /**
     * The server side of {@link #addressOf} and {@link #view}. Any other query gets an empty reply.
     */
    static Message answer(
            Message query, Function<NodeId, Optional<String>> addresses, Supplier<byte[]> view) {
        if (query.getContent().equals(VIEW_QUERY)) {
            return Message.valueOf(ByteString.copyFrom(view.get()));
        }
        ByteBuffer in = query.getContent().asReadOnlyByteBuffer();
        if (in.remaining() != QUERY_BYTES || in.get() != VERSION) {
            return Message.EMPTY;
        }
        return addresses.apply(new NodeId(in.getInt())).map(Message::valueOf).orElse(Message.EMPTY);
    }

    private RaftClient clientOf(Voter peer) {
        return clientOf(peer, properties);
    }

    private RaftClient clientOf(Voter peer, RaftProperties settings) {
        RaftPeer there =
                RaftPeer.newBuilder()
                        .setId(Peers.id(peer.node()))
                        .setAddress(RaftAddresses.exactly(peer.raftAddress()))
                        .build();
        return RaftClient.newBuilder()
                .setProperties(settings)
                .setParameters(parameters)
                .setRaftGroup(RaftGroup.valueOf(group, there))
                .setRetryPolicy(RetryPolicies.noRetry())
                .build();
    }
}
