package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.EngineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Queries other nodes about this one when its own directory is inconclusive.
 *
 * <p>Before formatting an empty directory: whether this node has been a member before. If an
 * operator left bootstrap on and the disk was lost, or a later voter lost its disk, the node could
 * vote twice in a term. Nodes that do not respond, or have restarted since, cannot tell, so this
 * check catches the mistake but is no proof.
 *
 * <p>When Ratis has closed itself: whether this node lost its vote, or was removed, while it was
 * down.
 */
final class FirstStart {
    private static final long ANSWER_MILLIS_MAX = 2000;

    private FirstStart() {}

    /** Another node's reply. */
    private record Answer(NodeId witness, GroupInfoReply info) {
        boolean isOfLeader() {
            return info.getRoleInfoProto().getRole() == RaftPeerRole.LEADER;
        }

        boolean knowsLogOf(NodeId node) {
            return info.getCommitInfos().stream()
                    .anyMatch(commit ->
                            isNamed(commit.getServer(), node) && commit.getCommitIndex() > 0);
        }

        boolean countsAsVoter(NodeId node) {
            return info.getConf().map(conf -> names(conf.getPeersList(), node)).orElse(false);
        }

        boolean countsAsListener(NodeId node) {
            return info.getConf().map(conf -> isOnlyListener(conf, node)).orElse(false);
        }

        private static boolean isOnlyListener(RaftConfigurationProto conf, NodeId node) {
            return names(conf.getListenersList(), node) && !names(conf.getPeersList(), node);
        }

        private static boolean names(List<RaftPeerProto> peers, NodeId node) {
            return peers.stream().anyMatch(peer -> isNamed(peer, node));
        }

        private static boolean isNamed(RaftPeerProto peer, NodeId node) {
            return peer.getId().toStringUtf8().equals(Peers.id(node).toString());
        }
    }

    /**
     * Before the first start in an empty directory.
     *
     * @throws EngineException if another node knows of this node's log, or counts it as a voter
     */
    static void check(EngineConfig config, RaftProperties properties, RaftDirectory.Use use) {
        List<Answer> answers = ask(config, properties, Peers.toRatis(config.voters()));
        NodeId self = config.node();
        if (use == RaftDirectory.Use.FORMAT_AS_VOTER) {
            refuseIf(config, answers, a -> a.knowsLogOf(self), "knows that it held a log");
            return;
        }
        List<Answer> leaders = answers.stream().filter(Answer::isOfLeader).toList();
        refuseIf(
                config,
                leaders.isEmpty() ? answers : leaders,
                a -> a.countsAsVoter(self),
                "counts on its vote");
    }

    private static void refuseIf(
            EngineConfig config, List<Answer> answers, Predicate<Answer> which, String what) {
        answers.stream()
                .filter(which)
                .findFirst()
                .ifPresent(answer -> {
                    throw new EngineException.LostLog(
                            RaftDirectory.lost(
                                    config, "is empty, but " + answer.witness() + " " + what));
                });
    }

    /** Whether any of these nodes lists this one as a listener. */
    static boolean isListenerTo(
            EngineConfig config, RaftProperties properties, Collection<RaftPeer> others) {
        return ask(config, properties, others).stream()
                .anyMatch(answer -> answer.countsAsListener(config.node()));
    }

    /** Whether the leader, if it is a voter in {@code own}, confirms this node's removal. */
    static boolean isRemoved(
            EngineConfig config, RaftProperties properties, RaftConfiguration own) {
        return ask(config, properties, own.getAllPeers()).stream()
                .anyMatch(answer -> showsRemoval(answer.info(), config.node(), own));
    }

    /**
     * Whether a leader has committed entries past {@code own}, which names this node, and has a
     * configuration without it. The indexes rule out a deposed leader that never knew this node.
     */
    static boolean showsRemoval(GroupInfoReply info, NodeId self, RaftConfiguration own) {
        return own.getLogEntryIndex() >= 0
                && Peers.members(own).stream().anyMatch(peer -> peer.getId().equals(Peers.id(self)))
                && info.getRoleInfoProto().getRole() == RaftPeerRole.LEADER
                && info.getLogInfoProto().getCommitted().getIndex() > own.getLogEntryIndex()
                && info.getConf().filter(conf -> !isMember(conf, self)).isPresent();
    }

    static boolean isMember(RaftConfigurationProto conf, NodeId node) {
        return Stream.of(
                        conf.getPeersList(),
                        conf.getListenersList(),
                        conf.getOldPeersList(),
                        conf.getOldListenersList())
                .anyMatch(peers -> Answer.names(peers, node));
    }

    private static List<Answer> ask(
            EngineConfig config, RaftProperties properties, Collection<RaftPeer> peers) {
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(config.clusterId()), peers);
        Parameters parameters = RaftTls.parameters(config);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<Optional<Answer>>> calls =
                    peers.stream()
                            .map(peer -> Peers.node(peer.getId()))
                            .filter(node -> !node.equals(config.node()))
                            .map(node ->
                                    CompletableFuture.supplyAsync(
                                                    () -> ask(node, properties, parameters, group),
                                                    threads)
                                            .completeOnTimeout(
                                                    Optional.empty(),
                                                    ANSWER_MILLIS_MAX,
                                                    TimeUnit.MILLISECONDS))
                            .toList();
            List<Answer> answers = new ArrayList<>();
            calls.forEach(call -> call.join().ifPresent(answers::add));
            threads.shutdownNow();
            return answers;
        }
    }

    private static Optional<Answer> ask(
            NodeId other, RaftProperties properties, Parameters parameters, RaftGroup group) {
        try (RaftClient client =
                RaftClient.newBuilder()
                        .setProperties(properties)
                        .setParameters(parameters)
                        .setRaftGroup(group)
                        .setRetryPolicy(RetryPolicies.noRetry())
                        .build()) {
            return Optional.of(
                    new Answer(
                            other,
                            client.getGroupManagementApi(Peers.id(other))
                                    .info(group.getGroupId())));
        } catch (IOException | RuntimeException e) {
            return Optional.empty(); // unreachable, or not started yet
        }
    }
}
