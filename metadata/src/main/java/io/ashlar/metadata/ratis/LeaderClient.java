package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.Voter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards requests to the leader. Calls block a virtual thread each. A client that failed is
 * replaced, which resets its connections' backoff and its list of voters.
 */
final class LeaderClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderClient.class);
    private static final int ATTEMPTS = 8;
    private static final TimeDuration BETWEEN_ATTEMPTS =
            TimeDuration.valueOf(150, TimeUnit.MILLISECONDS);

    private final RaftProperties properties;
    private final Parameters parameters;
    private final RaftServer.Division division;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("metadata-forward-", 0).factory());
    private @Nullable RaftClient client;

    /** The leader known when the client was created. */
    private @Nullable RaftPeerId leaderOfClient;

    /** The answers of the proposals in flight, and the client that sent each. */
    private final Map<CompletableFuture<Void>, RaftClient> proposals = new ConcurrentHashMap<>();

    private boolean isClosed;

    LeaderClient(RaftProperties properties, Parameters parameters, RaftServer.Division division) {
        this.parameters = parameters;
        this.properties = properties;
        this.division = division;
    }

    /** A request to the leader. */
    private interface Call {
        RaftClientReply on(RaftClient client) throws IOException;
    }

    CompletableFuture<Void> send(Message message, Duration timeout) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        Call propose =
                present -> {
                    proposals.put(answer, present);
                    try {
                        return present.io().send(message);
                    } finally {
                        proposals.remove(answer);
                    }
                };
        return call(propose, answer, timeout);
    }

    /**
     * Compares and sets the voters; a voter that loses its vote and is not leaving becomes a
     * listener. Ratis also compares the listeners, which may change at any time, so the call is
     * retried if they did.
     */
    CompletableFuture<Void> changeVoters(
            List<Voter> expected, List<Voter> voters, Set<NodeId> leaving, Duration timeout) {
        return changeVoters(expected, voters, leaving, timeout, ATTEMPTS);
    }

    private CompletableFuture<Void> changeVoters(
            List<Voter> expected,
            List<Voter> voters,
            Set<NodeId> leaving,
            Duration timeout,
            int attempts) {
        List<RaftPeer> listeners = listeners();
        TreeMap<NodeId, RaftPeer> following = new TreeMap<>();
        listeners.forEach(peer -> following.put(Peers.node(peer.getId()), peer));
        expected.forEach(voter -> following.put(voter.node(), Peers.listener(voter)));
        voters.forEach(voter -> following.remove(voter.node()));
        following.keySet().removeAll(leaving);
        SetConfigurationRequest.Arguments arguments =
                SetConfigurationRequest.Arguments.newBuilder()
                        .setServersInCurrentConf(Peers.toRatis(expected))
                        .setListenersInCurrentConf(listeners)
                        .setServersInNewConf(Peers.toRatis(voters))
                        .setListenersInNewConf(List.copyOf(following.values()))
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .build();
        return call(client -> client.admin().setConfiguration(arguments), timeout)
                .exceptionallyComposeAsync(
                        error ->
                                attempts > 1 && !listeners.equals(listeners())
                                        ? changeVoters(
                                                expected, voters, leaving, timeout, attempts - 1)
                                        : CompletableFuture.failedFuture(
                                                RatisEngine.failure(null, error)),
                        threads);
    }

    private List<RaftPeer> listeners() {
        return List.copyOf(division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER));
    }

    /** Asks the voters to add this node as a listener. */
    CompletableFuture<Void> follow(List<Voter> voters, Voter self, Duration timeout) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        threads.execute(() -> {
            try (RaftClient joining = clientOf(Peers.toRatis(voters))) {
                RaftClientReply reply =
                        joining.admin().setConfiguration(withListener(voters, self));
                if (reply.isSuccess()) {
                    done.complete(null);
                } else {
                    done.completeExceptionally(RatisEngine.failure(reply, null));
                }
            } catch (IOException | RuntimeException e) {
                done.completeExceptionally(RatisEngine.failure(null, e));
            }
        });
        return done.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Names all listeners, conditional on the present ones: Ratis's mode ADD keeps the voters, but
     * replaces the listeners by those of the request.
     */
    private SetConfigurationRequest.Arguments withListener(List<Voter> voters, Voter self)
            throws IOException {
        RaftConfigurationProto conf = newestConfiguration(voters);
        List<RaftPeer> present = ProtoUtils.toRaftPeers(conf.getPeersList());
        List<RaftPeer> listeners = ProtoUtils.toRaftPeers(conf.getListenersList());
        List<RaftPeer> wanted = new ArrayList<>(listeners);
        RaftPeer listener = Peers.listener(self);
        if (!present.contains(listener) && !listeners.contains(listener)) {
            wanted.add(listener);
        }
        return SetConfigurationRequest.Arguments.newBuilder()
                .setServersInCurrentConf(present)
                .setListenersInCurrentConf(listeners)
                .setServersInNewConf(present)
                .setListenersInNewConf(wanted)
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .build();
    }

    /** The leader's, or else that of the node which has committed most. */
    private RaftConfigurationProto newestConfiguration(List<Voter> voters) throws IOException {
        List<GroupInfoReply> replies = new ArrayList<>();
        for (Voter voter : voters) {
            try (RaftClient client =
                    clientOf(Peers.toRatis(List.of(voter)), RetryPolicies.noRetry())) {
                GroupInfoReply reply =
                        client.getGroupManagementApi(Peers.id(voter.node()))
                                .info(division.getMemberId().getGroupId());
                replies.add(reply);
                if (reply.getRoleInfoProto().getRole() == RaftPeerRole.LEADER) {
                    break;
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("{} does not answer: {}", voter, e.toString());
            }
        }
        return replies.stream()
                .max(
                        Comparator.comparingLong(
                                reply -> reply.getLogInfoProto().getCommitted().getIndex()))
                .flatMap(GroupInfoReply::getConf)
                .orElseThrow(() -> new IOException("none of " + voters + " answers"));
    }

    CompletableFuture<Void> transferLeadership(RaftPeerId to, Duration timeout) {
        return call(client -> client.admin().transferLeadership(to, timeout.toMillis()), timeout);
    }

    private CompletableFuture<Void> call(Call call, Duration timeout) {
        return call(call, new CompletableFuture<>(), timeout);
    }

    private CompletableFuture<Void> call(
            Call call, CompletableFuture<Void> answer, Duration timeout) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((_, error) -> {
                    if (error == null) {
                        done.complete(null);
                    } else {
                        done.completeExceptionally(RatisEngine.failure(null, error));
                    }
                });
        try {
            threads.execute(() -> attempt(call, answer));
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(new EngineException("the engine is closed", e));
        }
        return done;
    }

    private void attempt(Call call, CompletableFuture<Void> answer) {
        RaftClient present = null;
        try {
            followLeader();
            present = client();
            RaftClientReply reply = call.on(present);
            if (reply.isSuccess()) {
                answer.complete(null);
            } else {
                answer.completeExceptionally(RatisEngine.failure(reply, null));
            }
        } catch (IOException | RuntimeException e) {
            if (present != null) {
                replace(present);
            }
            answer.completeExceptionally(e);
        }
    }

    private synchronized RaftClient client() {
        if (isClosed) {
            throw new EngineException("the engine is closed");
        }
        RaftClient present = client;
        if (present == null) {
            Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
            if (voters.isEmpty()) {
                throw new EngineException("this node has not joined the cluster yet");
            }
            leaderOfClient = division.getInfo().getLeaderId();
            present = clientOf(voters);
            client = present;
        }
        return present;
    }

    /**
     * If the leader has changed, fails the proposals sent to the former one, so that they are
     * repeated. If it is paused or its packets are dropped, they would wait for their timeout, and
     * so would closing their client.
     */
    void followLeader() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        RaftClient former = null;
        synchronized (this) {
            if (client != null && leader != null && !leader.equals(leaderOfClient)) {
                former = client;
                client = null;
            }
        }
        if (former != null) {
            abandon(former);
        }
    }

    private void abandon(RaftClient former) {
        proposals.forEach((answer, sender) -> {
            if (sender == former) {
                answer.completeExceptionally(new EngineException("the leader has changed"));
            }
        });
        Thread.ofVirtual().name("metadata-forward-close").start(() -> closeQuietly(former));
    }

    /** Drops the connection to a peer; the client retries its calls on a new one. */
    void reconnect(RaftPeerId peer, IOException reason) {
        RaftClient present;
        synchronized (this) {
            present = client;
        }
        if (present != null) {
            present.getClientRpc().handleException(peer, reason, true);
        }
    }

    private RaftClient clientOf(Collection<RaftPeer> voters) {
        return clientOf(
                voters,
                RetryPolicies.retryUpToMaximumCountWithFixedSleep(ATTEMPTS, BETWEEN_ATTEMPTS));
    }

    private RaftClient clientOf(Collection<RaftPeer> voters, RetryPolicy retries) {
        RaftPeerId leader = division.getInfo().getLeaderId();
        boolean hasAddress = voters.stream().anyMatch(voter -> voter.getId().equals(leader));
        return RaftClient.newBuilder()
                .setProperties(properties)
                .setParameters(parameters)
                .setRaftGroup(RaftGroup.valueOf(division.getMemberId().getGroupId(), voters))
                .setLeaderId(hasAddress ? leader : null)
                .setRetryPolicy(retries)
                .build();
    }

    private void replace(RaftClient failed) {
        synchronized (this) {
            if (client == failed) {
                client = null;
            }
        }
        closeQuietly(failed);
    }

    @Override
    public void close() {
        RaftClient last;
        synchronized (this) {
            isClosed = true;
            last = client;
            client = null;
        }
        threads.shutdownNow();
        if (last != null) {
            closeQuietly(last);
        }
    }

    private static void closeQuietly(RaftClient client) {
        try {
            client.close();
        } catch (IOException e) {
            LOG.debug("closing a client", e);
        }
    }
}
